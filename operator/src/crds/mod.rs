//! The CustomResourceDefinitions, for any API group.
//!
//! Each file in `schemas/` holds the short names, columns and OpenAPI schema of one kind. Tests
//! compare the schemas with the types in [`crate::api`], and the result with `operator/crds/`.

#[cfg(test)]
mod tests;

use kubepkg_core::yaml::{strict, write};
use serde_json::{Value, json};

use crate::api::{Kind, VERSION};

const KINDS: [(Kind, &str); 5] = [
    (
        Kind::PackageSource,
        include_str!("schemas/package_source.yaml"),
    ),
    (Kind::Package, include_str!("schemas/package.yaml")),
    (
        Kind::PackageRevision,
        include_str!("schemas/package_revision.yaml"),
    ),
    (Kind::Repository, include_str!("schemas/repository.yaml")),
    (
        Kind::OperatorConfig,
        include_str!("schemas/operator_config.yaml"),
    ),
];

const SHARED: &str = include_str!("schemas/shared.yaml");

/// All versions have the same schema, so no conversion webhook is needed.
const SERVED: [&str; 3] = [VERSION, "v1beta1", "v1alpha1"];

/// The definitions of all kinds in `group`.
pub fn definitions(group: &str) -> Vec<Value> {
    KINDS
        .map(|(kind, text)| definition(group, kind, text))
        .into()
}

/// The definitions as a YAML stream for `kubectl apply`.
pub fn yaml(group: &str) -> String {
    definitions(group).iter().map(document).collect()
}

fn document(definition: &Value) -> String {
    let text = write::to_string(definition).expect("every JSON value can be written as YAML");
    format!("---\n{text}")
}

fn parse(text: &str) -> Value {
    strict::from_str(text).expect("the built-in schemas are valid YAML")
}

fn definition(group: &str, kind: Kind, text: &str) -> Value {
    let resource = kind.resource(group);
    let mut file = parse(text);
    expand(&mut file["schema"], &parse(SHARED));
    for (field, of_type) in [
        ("apiVersion", "string"),
        ("kind", "string"),
        ("metadata", "object"),
    ] {
        file["schema"]["properties"][field] = json!({"type": of_type});
    }
    if let Value::Array(columns) = &mut file["columns"] {
        columns.push(
            json!({"name": "Age", "type": "date", "jsonPath": ".metadata.creationTimestamp"}),
        );
    }
    let versions = SERVED.map(|name| {
        let mut version = json!({
            "name": name,
            "served": true,
            "storage": name == VERSION,
            "schema": {"openAPIV3Schema": file["schema"]},
            "subresources": {"status": {}},
            "additionalPrinterColumns": file["columns"],
        });
        if name != VERSION {
            version["deprecated"] = true.into();
        }
        version
    });
    json!({
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": format!("{}.{group}", resource.plural)},
        "spec": {
            "group": group,
            "scope": "Cluster",
            "names": {
                "kind": resource.kind,
                "plural": resource.plural,
                "shortNames": file["shortNames"],
                "categories": ["kubepkg"],
            },
            "versions": versions,
        },
    })
}

/// Replaces each `$ref`, which Kubernetes does not allow, with the shared schema it names.
/// Also bounds each `int32`: the API server does not, and the operator could not read the object.
fn expand(schema: &mut Value, shared: &Value) {
    let Value::Object(members) = schema else {
        return;
    };
    if let Some(Value::String(name)) = members.remove("$ref") {
        members.extend(shared[name].as_object().cloned().unwrap_or_default());
    }
    if members
        .get("format")
        .is_some_and(|format| format == "int32")
    {
        members.entry("minimum").or_insert(i32::MIN.into());
        members.entry("maximum").or_insert(i32::MAX.into());
    }
    for member in members.values_mut() {
        expand(member, shared);
    }
}
