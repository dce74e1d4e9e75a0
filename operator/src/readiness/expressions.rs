//! `healthCheckExprs`: CEL expressions whose variables are the top-level fields of an object.

use std::collections::HashMap;
use std::sync::{Arc, LazyLock};
use std::thread;

use cel::{Context, Env, ExecutionError, IdedExpr};
use kubepkg_core::api::HealthCheckExpr;
use kubepkg_core::error::shown;
use serde_json::Value;

use super::{Health, ObjectRef, group};

/// Real expressions have about 200 bytes.
const MAX_LENGTH: usize = 2048;

/// The parser and the interpreter recurse once for each link of `a.b.c`, without a limit. This
/// fits the longest chain of [`MAX_LENGTH`] bytes in a debug build. Unused pages cost nothing.
const STACK_SIZE: usize = 256 << 20;

static ENV: LazyLock<Arc<Env>> = LazyLock::new(|| {
    let mut env = Env::stdlib();
    // This fails only if the extension is added twice.
    let _ = env.add_extension(cel::extensions::strings);
    Arc::new(env)
});

/// The compiled expressions for one kind.
#[derive(Debug)]
pub(super) struct Expressions {
    source: HealthCheckExpr,
    in_progress: Option<IdedExpr>,
    failed: Option<IdedExpr>,
    current: IdedExpr,
}

impl Expressions {
    pub fn compile(source: &HealthCheckExpr) -> Result<Expressions, String> {
        let required = |field: &str, text: &str| {
            parse(text).map_err(|why| {
                format!(
                    "healthCheckExprs for {}: {field}: {why}",
                    shown(&source.kind)
                )
            })
        };
        let optional = |field, text: &str| {
            (!text.is_empty())
                .then(|| required(field, text))
                .transpose()
        };
        Ok(Expressions {
            in_progress: optional("inProgress", &source.in_progress)?,
            failed: optional("failed", &source.failed)?,
            current: required("current", &source.current)?,
            source: source.clone(),
        })
    }

    /// The version is ignored, so a chart that moves to a newer one keeps its check.
    pub fn applies_to(&self, object: &ObjectRef) -> bool {
        self.source.kind == object.kind
            && group(&self.source.api_version) == group(&object.api_version)
    }

    /// The first true expression of `inProgress`, `failed` and `current` decides.
    pub fn health(&self, object: &Value) -> Health {
        isolated(|| self.evaluate(object)).unwrap_or_else(Health::Progressing)
    }

    fn evaluate(&self, object: &Value) -> Health {
        let mut context = Context::with_env(Arc::clone(&ENV));
        // An object has no status until its controller has seen it.
        context.add_variable_from_value("status", HashMap::<String, cel::Value>::new());
        for (name, value) in object.as_object().into_iter().flatten() {
            context.add_variable_from_value(name, to_cel(value));
        }
        let report = |field: &str, result: &str, text: &str| {
            format!("health check {field} {result}: {}", shown(text))
        };
        let source = &self.source;
        let if_true: [fn(String) -> Health; 2] = [Health::Progressing, Health::Failed];
        let optional = [
            ("inProgress", &self.in_progress, &source.in_progress),
            ("failed", &self.failed, &source.failed),
        ];
        for ((field, expression, text), health) in optional.into_iter().zip(if_true) {
            match expression
                .as_ref()
                .map(|expression| context.resolve(expression))
            {
                // Controllers omit empty fields, so `status.failed > 0` must not block for ever.
                None | Some(Ok(cel::Value::Bool(false)) | Err(ExecutionError::NoSuchKey(_))) => {}
                Some(Ok(cel::Value::Bool(true))) => return health(report(field, "is true", text)),
                Some(other) => return Health::Progressing(report(field, &describe(other), text)),
            }
        }
        match context.resolve(&self.current) {
            Ok(cel::Value::Bool(true)) => Health::Ready,
            other => Health::Progressing(report("current", &describe(other), &source.current)),
        }
    }
}

fn parse(text: &str) -> Result<IdedExpr, String> {
    if text.trim().is_empty() || text.len() > MAX_LENGTH {
        return Err(format!("an expression must have 1 to {MAX_LENGTH} bytes"));
    }
    let first_line = |text: String| shown(text.lines().next().unwrap_or_default());
    isolated(|| {
        ENV.parser()
            .parse(text)
            .map_err(|errors| first_line(errors.to_string()))
    })?
}

/// Runs `work` on its own thread, so that neither deep recursion nor a panic stops the operator.
fn isolated<T: Send>(work: impl FnOnce() -> T + Send) -> Result<T, String> {
    thread::scope(|scope| {
        thread::Builder::new()
            .stack_size(STACK_SIZE)
            .spawn_scoped(scope, work)
            .map_err(|error| format!("cannot start the CEL interpreter: {error}"))?
            .join()
            .map_err(|_| "the CEL interpreter failed".to_owned())
    })
}

/// Never repeats a value, as CEL's own errors do: the object may be a Secret.
fn describe(result: cel::ResolveResult) -> String {
    match result {
        Ok(cel::Value::Bool(result)) => format!("is {result}"),
        Ok(_) => "is not a boolean".to_owned(),
        Err(ExecutionError::NoSuchKey(name) | ExecutionError::UndeclaredReference(name)) => {
            format!("cannot find \"{}\"", shown(&name))
        }
        Err(_) => "has an operand of the wrong type or range".to_owned(),
    }
}

/// `cel::to_value` would make positive numbers unsigned, and `spec.replicas - 1` an error.
fn to_cel(value: &Value) -> cel::Value {
    match value {
        Value::Null => cel::Value::Null,
        Value::Bool(value) => cel::Value::Bool(*value),
        Value::Number(number) => match number.as_i64() {
            Some(integer) => cel::Value::Int(integer),
            None => cel::Value::Float(number.as_f64().unwrap_or(f64::NAN)),
        },
        Value::String(text) => text.as_str().into(),
        Value::Array(items) => items.iter().map(to_cel).collect::<Vec<_>>().into(),
        Value::Object(fields) => {
            let fields = fields
                .iter()
                .map(|(name, value)| (name.as_str(), to_cel(value)));
            fields.collect::<HashMap<_, _>>().into()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn broken_and_oversized_expressions_are_refused() {
        let nested = format!("{}true{}", "(".repeat(900), ")".repeat(900));
        for text in ["", "a ==", "'open", "a = b", &nested, &"a".repeat(3000)] {
            assert!(parse(text).is_err(), "{text}");
        }
    }

    #[test]
    fn the_longest_chains_do_not_overflow_the_stack() {
        for link in [".a", "[0]", ".size()", "+1"] {
            let source = HealthCheckExpr {
                current: format!("a{}", link.repeat((MAX_LENGTH - 1) / link.len())),
                ..HealthCheckExpr::default()
            };
            let health =
                Expressions::compile(&source).map(|compiled| compiled.health(&Value::Null));
            assert_ne!(health, Ok(Health::Ready));
        }
    }
}
