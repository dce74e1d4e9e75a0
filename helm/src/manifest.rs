//! The objects in a rendered manifest.

use std::fmt;

use kubepkg_core::error::shown;
use kubepkg_core::yaml::{self, go};
use serde_json::Value as Json;

use crate::documents::{self, Document, LIMITS};

/// Helm does not delete an object that has this annotation with the value [`KEEP`].
pub const RESOURCE_POLICY: &str = "helm.sh/resource-policy";
/// See [`RESOURCE_POLICY`].
pub const KEEP: &str = "keep";

/// Names an object in a cluster.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ObjectRef {
    /// Group and version, such as `apps/v1`.
    pub api_version: String,
    /// Kind.
    pub kind: String,
    /// Namespace. It has no meaning for cluster-scoped kinds.
    pub namespace: String,
    /// Name.
    pub name: String,
}

impl ObjectRef {
    /// Names `object`, which is in `default_namespace` unless it says otherwise.
    pub fn of(object: &Json, default_namespace: &str) -> ObjectRef {
        let text = |value: &Json| value.as_str().unwrap_or_default().to_owned();
        let namespace = match object["metadata"]["namespace"].as_str() {
            None | Some("") => default_namespace,
            Some(namespace) => namespace,
        };
        ObjectRef {
            api_version: text(&object["apiVersion"]),
            kind: text(&object["kind"]),
            namespace: namespace.to_owned(),
            name: text(&object["metadata"]["name"]),
        }
    }

    /// Whether the object is a CustomResourceDefinition.
    pub fn is_crd(&self) -> bool {
        self.kind == "CustomResourceDefinition"
            && self.api_version.starts_with("apiextensions.k8s.io/")
    }
}

impl fmt::Display for ObjectRef {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", shown(&self.kind), shown(&self.name))
    }
}

/// A document that cannot be parsed. The message does not quote it, because it may be a Secret.
#[derive(Debug, thiserror::Error)]
#[error("the YAML document that starts at line {line} is invalid")]
pub struct InvalidDocument {
    line: usize,
}

/// Parses the objects of `manifest`. Lists are replaced by their items.
pub fn objects(manifest: &str) -> Result<Vec<Json>, InvalidDocument> {
    let mut objects = Vec::new();
    for document in documents::split(manifest) {
        objects.extend(flatten(parse(&document)?));
    }
    Ok(objects)
}

/// Names the objects of `manifest`, holding only one document in memory at a time.
pub fn references(manifest: &str, namespace: &str) -> Result<Vec<ObjectRef>, InvalidDocument> {
    let mut references = Vec::new();
    for document in documents::split(manifest) {
        let objects = flatten(parse(&document)?);
        references.extend(
            objects
                .iter()
                .map(|object| ObjectRef::of(object, namespace)),
        );
    }
    references.retain(|object| !object.name.is_empty());
    Ok(references)
}

/// Whether `object` has the resource policy [`KEEP`].
pub fn is_kept(object: &Json) -> bool {
    let policy = object["metadata"]["annotations"][RESOURCE_POLICY].as_str();
    policy.is_some_and(|policy| policy.trim().eq_ignore_ascii_case(KEEP))
}

/// Gives every CRD in `manifest` the policy [`KEEP`]. Returns `None` if all have it already.
///
/// Helm reads the policy only at the top of a document, so lists that contain CRDs are split up.
pub fn keep_crds(manifest: &str) -> Result<Option<String>, InvalidDocument> {
    let is_crd = |object: &Json| ObjectRef::of(object, "").is_crd();
    let mut output = String::with_capacity(manifest.len());
    let mut changed = false;
    for document in documents::split(manifest) {
        let root = parse(&document)?;
        let kept = is_kept(&root);
        let objects = flatten(root);
        if kept || !objects.iter().any(is_crd) {
            let text = document.text.strip_prefix('\n').unwrap_or(document.text);
            output.extend(["---\n", text]);
            continue;
        }
        changed = true;
        let invalid = || InvalidDocument {
            line: document.line,
        };
        for mut object in objects {
            if is_crd(&object) {
                set_keep(&mut object).ok_or_else(invalid)?;
            }
            output.push_str("---\n");
            if let Some(template) = document.template {
                output.extend(["# Source: ", template, "\n"]);
            }
            output.push_str(&yaml::write::to_string(&object).map_err(|_| invalid())?);
        }
    }
    Ok(changed.then_some(output))
}

fn set_keep(object: &mut Json) -> Option<()> {
    let metadata = object.get_mut("metadata")?.as_object_mut()?;
    let annotations = metadata.entry("annotations").or_insert(Json::Null);
    (annotations.is_null() || annotations.is_object())
        .then(|| annotations[RESOURCE_POLICY] = KEEP.into())
}

fn parse(document: &Document<'_>) -> Result<Json, InvalidDocument> {
    go::Document::read(document.text.as_bytes(), &LIMITS)
        .and_then(|parsed| parsed.decode(parsed.root()))
        .map(|decoded| decoded.value)
        .map_err(|_| InvalidDocument {
            line: document.line,
        })
}

/// Like Kubernetes clients, treats anything with `items` as a list, and gives items without a kind
/// the kind of their list.
fn flatten(mut object: Json) -> Vec<Json> {
    let list = ObjectRef::of(&object, "");
    let Some(Json::Array(items)) = object.get_mut("items") else {
        return Vec::from_iter(object.is_object().then_some(object));
    };
    let with_kind = |mut item: Json| {
        if item.is_object() && item["kind"].is_null() {
            item["apiVersion"] = list.api_version.as_str().into();
            item["kind"] = list.kind.trim_end_matches("List").into();
        }
        item
    };
    items.drain(..).map(with_kind).flat_map(flatten).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const CRD: &str = "apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition";
    const OTHER: &str = "---\n# Source: a.yaml\nkind: ConfigMap # unchanged\nmetadata: {name: a}\n";

    #[test]
    fn every_form_of_crd_is_kept() {
        for crd in [
            format!("{{{CRD}, metadata: {{name: x}}}}"),
            format!("{{{CRD}, metadata: {{name: x, annotations: null}}}}"),
            format!("{{{CRD}, metadata: {{name: x, annotations: {{{RESOURCE_POLICY}: ''}}}}}}"),
            format!("kind: List\nitems: [{{{CRD}, metadata: {{name: x}}}}]"),
            format!("{{{CRD}List, items: [{{metadata: {{name: x}}}}]}}"),
        ] {
            let kept = keep_crds(&format!("{OTHER}---\n{crd}\n{OTHER}"))
                .unwrap()
                .unwrap();
            assert!(kept.starts_with(OTHER) && kept.ends_with(OTHER), "{kept}");
            assert!(
                is_kept(&parse(&documents::split(&kept)[1]).unwrap()),
                "{kept}"
            );
            assert_eq!(keep_crds(&kept).unwrap(), None);
        }
    }

    #[test]
    fn keeping_changes_nothing_else() {
        let spec = r#"["on", "y", "1e3", "010", "=", "<<", 9223372036854775807, 1.5, " a\nb\n", {}, null]"#;
        let crd = format!("{{{CRD}, metadata: {{name: x, annotations: {{a: b}}}}, spec: {spec}}}");
        let kept = objects(&keep_crds(&crd).unwrap().unwrap()).unwrap();
        assert_eq!(kept[0]["spec"], spec.parse::<Json>().unwrap());
        assert_eq!(kept[0]["metadata"]["annotations"]["a"], "b");
    }

    #[test]
    fn objects_default_to_the_release_namespace() {
        let manifest = format!("{OTHER}---\nnull\n---\nmetadata: {{name: b, namespace: other}}\n");
        let found = references(&manifest, "web").unwrap();
        let namespaces: Vec<_> = found.iter().map(|object| &object.namespace).collect();
        assert_eq!(namespaces, ["web", "other"]);
    }

    #[test]
    fn invalid_documents_are_not_skipped() {
        assert_eq!(keep_crds(&format!("{OTHER}---\na: [")).unwrap_err().line, 5);
    }
}
