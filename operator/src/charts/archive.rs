//! A chart archive, and how one is composed from a package tree.

use bytes::Bytes;
use kubepkg_core::api::{Component, Variant};
use kubepkg_core::error::shown;
use kubepkg_core::yaml::{self, YamlError, go};
use kubepkg_core::{Digest, chart, tree};
use kubepkg_helm::documents::LIMITS;
use serde_json::{Map, Value};

use crate::plan::values::merge;

const VALUES: &str = "values.yaml";

/// A chart as Helm installs it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Archive {
    /// The digest of `bytes`.
    pub digest: Digest,
    /// The `.tgz` file.
    pub bytes: Bytes,
}

impl Archive {
    /// Hashes `bytes`.
    pub fn new(bytes: Bytes) -> Archive {
        Archive {
            digest: Digest::sha256(&bytes),
            bytes,
        }
    }

    /// Packs the chart of `component`, with its libraries and values files, from a tree's layer.
    pub(super) fn compose(
        layer: &[u8],
        root: &str,
        variant: &Variant,
        component: &Component,
    ) -> Result<Archive, String> {
        let tree = tree::read_files(layer)
            .map_err(|error| format!("cannot unpack the package tree: {error}"))?;
        let (mut files, overlays) = tree::compose_chart(&tree, root, variant, component)
            .map_err(|error| error.to_string())?;
        if let Some(first) = files.get_mut(VALUES).filter(|_| !overlays.is_empty()) {
            let mut merged = Map::new();
            let texts = std::iter::once(&*first).chain(&overlays);
            for (name, text) in component.values_files.iter().zip(texts) {
                let values = read_values(text)
                    .map_err(|error| format!("values file {}: {error}", shown(name)))?;
                merge(&mut merged, &values);
            }
            *first = yaml::write::to_string(&merged)
                .map_err(|error| error.to_string())?
                .into();
        }
        // Helm skips these in a folder, but would render them from an archive.
        files.retain(|path, _| !path.starts_with("templates/."));
        let bytes = tree::pack_files("chart", &files).map_err(|error| error.to_string())?;
        chart::read(&bytes)
            .map_err(|error| format!("{} in the package tree: {error}", shown(&component.path)))?;
        Ok(Archive::new(bytes.into()))
    }

    /// Returns `platform` without the keys that the chart's `values.schema.json` forbids. Platform
    /// values go to every chart, and a chart with a closed schema refuses keys meant for others.
    pub fn accepted_values(&self, platform: &Value) -> Value {
        let mut values = platform.clone();
        if values.as_object().is_some_and(|values| !values.is_empty())
            && let Some(schema) = self.values_schema()
        {
            remove_forbidden(&mut values, &schema, &schema);
        }
        values
    }

    /// `None` also for a broken chart or schema, which Helm reports itself.
    fn values_schema(&self) -> Option<Value> {
        let chart = kubepkg_helm::Chart::from_archive("chart", &self.bytes).ok()?;
        serde_json::from_slice(chart.files().get("values.schema.json")?).ok()
    }
}

fn read_values(text: &[u8]) -> Result<Value, YamlError> {
    let document = go::Document::read(text, &LIMITS)?;
    let values: Option<Map<String, Value>> = document.decode(document.root())?.value;
    Ok(Value::Object(values.unwrap_or_default()))
}

fn remove_forbidden(values: &mut Value, schema: &Value, root: &Value) {
    let Value::Object(values) = values else {
        return;
    };
    let target = schema["$ref"]
        .as_str()
        .and_then(|target| root.pointer(target.strip_prefix('#')?));
    let schema = target.unwrap_or(schema);
    let closed = schema["additionalProperties"] == false && schema["patternProperties"].is_null();
    values.retain(|key, value| match schema["properties"].get(key) {
        Some(property) => {
            remove_forbidden(value, property, root);
            true
        }
        None => !closed,
    });
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn compose(files: &[(&str, &str)], component: Value) -> Result<Archive, String> {
        let chart = (
            "web/Chart.yaml",
            "apiVersion: v2\nname: web\nversion: 1.0.0\n",
        );
        let files = files
            .iter()
            .chain([&chart])
            .map(|&(path, text)| (path.into(), text.into()));
        let layer = tree::pack_files("root", &files.collect()).unwrap();
        let variant = json!({"libraries": [{"path": "lib/common"}], "components": [component]});
        let variant: Variant = serde_json::from_value(variant).unwrap();
        Archive::compose(&layer, "root", &variant, &variant.components[0])
    }

    #[test]
    fn a_composed_chart_has_its_libraries_and_merged_values() {
        let files = [
            ("web/values.yaml", "replaced: true"),
            ("web/a.yaml", "image: {name: web, tag: '1'}\nports: [1, 2]"),
            ("web/empty.yaml", "# nothing\n"),
            ("web/b.yaml", "image: {tag: '2'}\nports: [3]"),
            (
                "lib/common/Chart.yaml",
                "apiVersion: v2\nname: common\nversion: 1.0.0\n",
            ),
        ];
        let component = json!({
            "path": "web",
            "libraries": ["common"],
            "valuesFiles": ["a.yaml", "empty.yaml", "b.yaml"],
        });
        let archive = compose(&files, component).unwrap();
        let chart = kubepkg_helm::Chart::from_archive("web", &archive.bytes).unwrap();
        assert_eq!(
            chart.values,
            json!({"image": {"name": "web", "tag": "2"}, "ports": [3]})
        );
        assert_eq!(chart.subcharts[0].metadata.name, "common");
    }

    #[test]
    fn a_missing_or_broken_file_is_named() {
        let files = [("web/a.yaml", "a: 1"), ("web/b.yaml", "[1]")];
        for (component, want) in [
            (json!({"path": "../web"}), "lacks Chart.yaml"),
            (
                json!({"path": "web", "libraries": ["common"]}),
                "lacks library common",
            ),
            (
                json!({"path": "web", "valuesFiles": ["a.yaml", "b.yaml"]}),
                "values file b.yaml",
            ),
        ] {
            let error = compose(&files, component).unwrap_err();
            assert!(error.contains(want), "{error}");
        }
    }

    #[test]
    fn a_closed_schema_gets_only_the_platform_values_it_declares() {
        let schema = json!({"$ref": "#/$defs/all", "$defs": {"all": {
            "additionalProperties": false,
            "properties": {"global": {}, "tls": {"additionalProperties": false}},
        }}});
        let platform = json!({"domain": "a", "global": {"zone": "b"}, "tls": {"issuer": "c"}});
        let accepted = |files: &[(&str, &str)]| {
            compose(files, json!({"path": "web"}))
                .unwrap()
                .accepted_values(&platform)
        };
        assert_eq!(accepted(&[]), platform);
        assert_eq!(
            accepted(&[("web/values.schema.json", &schema.to_string())]),
            json!({"global": {"zone": "b"}, "tls": {}})
        );
    }
}
