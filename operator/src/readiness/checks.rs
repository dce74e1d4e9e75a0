//! Turns a component's objects and install settings into the list of things to wait for.

use std::sync::Arc;

use kubepkg_core::api::Install;
use kubepkg_core::error::shown;
use serde_json::Value;

use super::expressions::Expressions;
use super::rules::{self, Rule};
use super::{Health, ObjectRef};

/// Everything that must hold before a component is ready.
#[derive(Debug)]
pub struct Checks(pub(super) Vec<Check>);

/// One test of one object.
#[derive(Debug)]
pub(super) struct Check {
    pub object: ObjectRef,
    test: Test,
}

#[derive(Debug)]
enum Test {
    Rule { rule: Rule, in_hook: bool },
    Expressions(Arc<Expressions>),
    Condition { name: String, status: String },
}

/// Checks the readiness settings of a component without a cluster.
///
/// # Errors
/// As [`Checks::new`].
pub fn validate(install: &Install) -> Result<(), String> {
    Checks::new(Vec::new(), "", install).map(drop)
}

impl Checks {
    /// The checks for a release of `objects` in `namespace`. Health expressions and `readyWhen`
    /// add to the rule of an object's kind.
    ///
    /// # Errors
    /// An expression does not compile, or `readyWhen` names an impossible object.
    pub fn new(
        objects: Vec<ObjectRef>,
        namespace: &str,
        install: &Install,
    ) -> Result<Checks, String> {
        let expressions = install
            .health_check_exprs
            .iter()
            .map(|source| Expressions::compile(source).map(Arc::new));
        let expressions = expressions.collect::<Result<Vec<_>, _>>()?;
        let in_hook = install.phase == "PreUpgrade";
        let legacy = install.wait_strategy == "legacy";
        let mut checks = Vec::new();
        let mut add = |mut object: ObjectRef, test| {
            if object.namespace.is_empty() {
                namespace.clone_into(&mut object.namespace);
            }
            checks.push(Check { object, test });
        };
        // An object with `generateName` cannot be looked up.
        for object in objects.iter().filter(|object| !object.name.is_empty()) {
            if let Some(rule) = rules::for_kind(&object.api_version, &object.kind, in_hook, legacy)
            {
                add(object.clone(), Test::Rule { rule, in_hook });
            }
            for matching in expressions.iter().filter(|entry| entry.applies_to(object)) {
                add(object.clone(), Test::Expressions(Arc::clone(matching)));
            }
        }
        for wanted in &install.ready_when {
            let mut segments = wanted
                .api_version
                .splitn(2, '/')
                .chain([&*wanted.name, &wanted.namespace]);
            if let Some(segment) = segments.find(|segment| !is_path_segment(segment)) {
                return Err(format!(
                    "readyWhen: \"{}\" is not a valid name",
                    shown(segment)
                ));
            }
            let object = ObjectRef {
                api_version: wanted.api_version.clone(),
                kind: wanted.kind.clone(),
                namespace: wanted.namespace.clone(),
                name: wanted.name.clone(),
            };
            let status = match wanted.status.as_str() {
                "" => "True",
                status => status,
            };
            add(
                object,
                Test::Condition {
                    name: wanted.condition.clone(),
                    status: status.to_owned(),
                },
            );
        }
        Ok(Checks(checks))
    }
}

fn is_path_segment(text: &str) -> bool {
    !text.starts_with('.')
        && text
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || "-._:".contains(c))
}

impl Check {
    /// Whether the object may be deleted once it has finished (`ttlSecondsAfterFinished`).
    fn is_job(&self) -> bool {
        self.object.api_version == "batch/v1" && self.object.kind == "Job"
    }

    /// Judges the live object; `None` if it does not exist.
    pub fn health(&self, live: Option<&Value>) -> Health {
        let Some(live) = live else {
            return self.health_if_missing();
        };
        let unsettled = rules::unsettled(live).filter(|_| !self.is_job());
        unsettled.unwrap_or_else(|| match &self.test {
            Test::Rule { rule, .. } => rule(live),
            Test::Expressions(expressions) => expressions.health(live),
            Test::Condition { name, status } => rules::has_condition(live, name, status),
        })
    }

    fn health_if_missing(&self) -> Health {
        match self.test {
            // An upgrade must not go on after a migration that may have failed.
            Test::Rule { in_hook: true, .. } if self.is_job() => Health::Failed(
                "it was deleted before its result was read; remove its ttlSecondsAfterFinished"
                    .to_owned(),
            ),
            Test::Rule { .. } if self.is_job() => Health::Ready,
            _ => Health::Progressing("it does not exist".to_owned()),
        }
    }
}

#[cfg(test)]
mod tests {
    use kubepkg_core::yaml::strict;
    use serde_json::json;

    use super::*;
    use crate::readiness::{items, text};

    #[test]
    fn objects_are_judged_as_the_table_says() {
        let groups: Vec<Value> = strict::from_str(include_str!("cases.yaml")).unwrap();
        for group in &groups {
            let object = ObjectRef {
                api_version: text(&group["apiVersion"]).to_owned(),
                kind: text(&group["kind"]).to_owned(),
                namespace: String::new(),
                name: "web".to_owned(),
            };
            let install: Option<Install> =
                serde_json::from_value(group["install"].clone()).unwrap();
            let checks = Checks::new(vec![object], "shop", &install.unwrap_or_default()).unwrap();
            for case in items(&group["cases"]) {
                let live = Some(case).filter(|case| case["missing"] != true);
                let verdict = checks.0.iter().find_map(|check| match check.health(live) {
                    Health::Ready => None,
                    Health::Progressing(why) => Some(why),
                    Health::Failed(why) => Some(format!("FAILED {why}")),
                });
                let verdict = verdict.as_deref().unwrap_or("READY");
                assert!(
                    verdict.starts_with(case["want"].as_str().unwrap()),
                    "{} {case}: {verdict}",
                    group["kind"]
                );
            }
        }
    }

    #[test]
    fn invalid_settings_are_named() {
        for (install, want) in [
            (
                json!({"healthCheckExprs": [{"kind": "Job", "current": "true", "failed": "("}]}),
                "healthCheckExprs for Job: failed: ",
            ),
            (
                json!({"readyWhen": [{"apiVersion": "v1", "name": "shop/web"}]}),
                "readyWhen: \"shop/web\"",
            ),
        ] {
            let error = validate(&serde_json::from_value(install).unwrap()).unwrap_err();
            assert!(error.starts_with(want), "{error}");
        }
    }
}
