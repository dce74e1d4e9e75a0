//! A chart and its subcharts, held in memory.

mod inspect;
mod read;

use std::collections::BTreeMap;
use std::path::Path;

use kubepkg_core::chart::{Dependency, Metadata, read_metadata};
use kubepkg_core::yaml::go;
use serde::Deserialize;
use serde_json::Value as Json;

use crate::documents::LIMITS;
use crate::error::Error;

pub use read::{MAX_FILE, MAX_FILES, MAX_TREE};

/// Maximum nesting of subcharts. Helm has no limit; real charts use up to three levels.
const MAX_LEVELS: usize = 16;

/// A chart.
#[derive(Clone, Debug)]
pub struct Chart {
    /// The folder or archive it was read from.
    pub origin: String,
    /// Its metadata.
    pub metadata: Metadata,
    /// Its default values.
    pub values: Json,
    /// The charts in its `charts/` folder.
    pub subcharts: Vec<Chart>,
    files: BTreeMap<String, Vec<u8>>,
}

/// `requirements.yaml`, where charts of API version v1 list their dependencies.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Requirements {
    dependencies: Vec<Dependency>,
}

impl Chart {
    /// Reads a chart from a folder or a `.tgz`.
    ///
    /// # Errors
    /// It is not a chart, exceeds [`MAX_TREE`] bytes, or has a path or link that leaves the chart.
    pub fn open(path: &Path) -> Result<Chart, Error> {
        let files = match path.is_dir() {
            true => read::folder(path)?,
            false => read::archive_file(path)?,
        };
        let mut budget = MAX_UNPACKED;
        Chart::parse(path.display().to_string(), files, 0, &mut budget)
    }

    /// Reads a `.tgz` from memory; `origin` names it in messages.
    ///
    /// # Errors
    /// As [`Chart::open`].
    pub fn from_archive(origin: &str, archive: &[u8]) -> Result<Chart, Error> {
        let files = read::archive(origin, archive)?;
        let mut budget = MAX_UNPACKED;
        Chart::parse(origin.to_owned(), files, 0, &mut budget)
    }

    /// Builds a chart from relative paths and their contents; `origin` names it in messages.
    ///
    /// # Errors
    /// As [`Chart::open`].
    pub fn from_files(
        origin: &str,
        files: impl IntoIterator<Item = (impl AsRef<Path>, impl AsRef<[u8]>)>,
    ) -> Result<Chart, Error> {
        let files = read::in_memory(origin, files)?;
        let mut budget = MAX_UNPACKED;
        Chart::parse(origin.to_owned(), files, 0, &mut budget)
    }

    /// `budget` is how many bytes the archives within it may unpack to.
    fn parse(
        origin: String,
        files: BTreeMap<String, Vec<u8>>,
        level: usize,
        budget: &mut u64,
    ) -> Result<Chart, Error> {
        let invalid = |source| Error::Chart {
            chart: origin.clone(),
            source,
        };
        let chart_yaml = files.get("Chart.yaml").ok_or_else(|| Error::File {
            file: origin.clone(),
            why: "this is no chart: there is no Chart.yaml in it".to_owned(),
        })?;
        let mut metadata = read_metadata(chart_yaml).map_err(invalid)?;
        if let Some(text) = files.get("requirements.yaml") {
            let requirements: Requirements = decode(&format!("{origin}/requirements.yaml"), text)?;
            metadata.dependencies.extend(requirements.dependencies);
        }
        let values = match files.get("values.yaml") {
            Some(text) => decode(&format!("{origin}/values.yaml"), text)?,
            None => Json::Null,
        };
        let subcharts = match level < MAX_LEVELS {
            true => subcharts(&origin, &files, level + 1, budget)?,
            false => Vec::new(),
        };
        Ok(Chart {
            origin,
            metadata,
            values,
            subcharts,
            files,
        })
    }

    /// Returns the name and version of each dependency that is missing from `charts/`.
    pub fn missing(&self) -> Vec<String> {
        let is_present = |name: &str| {
            self.subcharts
                .iter()
                .any(|chart| chart.metadata.name == name)
        };
        let mut missing: Vec<String> = self
            .metadata
            .dependencies
            .iter()
            .filter(|dependency| !is_present(&dependency.name))
            .map(|dependency| {
                format!("{} {}", dependency.name, dependency.version)
                    .trim()
                    .to_owned()
            })
            .collect();
        for chart in &self.subcharts {
            let inner = chart.missing().into_iter();
            missing.extend(inner.map(|name| format!("{name} (of {})", chart.metadata.name)));
        }
        missing
    }

    /// Returns the subchart that provides `dependency`.
    pub fn subchart(&self, dependency: &Dependency) -> Option<&Chart> {
        self.subcharts
            .iter()
            .find(|chart| chart.metadata.name == dependency.name)
    }

    /// The chart's files by relative path.
    pub fn files(&self) -> &BTreeMap<String, Vec<u8>> {
        &self.files
    }

    /// Whether it or a sub-chart has a template that renders manifests. Helpers and notes do not.
    pub fn has_templates(&self) -> bool {
        let renders = |path: &String| {
            let name = path.rsplit('/').next().unwrap_or_default();
            path.starts_with("templates/") && !name.starts_with(['_', '.']) && name != "NOTES.txt"
        };
        self.files.keys().any(renders) || self.subcharts.iter().any(Chart::has_templates)
    }

    /// Whether the values schema of this chart or a subchart has external references.
    pub fn has_external_schema(&self) -> bool {
        let is_external = |text: &[u8]| match serde_json::from_slice::<Json>(text) {
            Ok(schema) => has_external_reference(&schema),
            // Helm reports an invalid schema itself.
            Err(_) => false,
        };
        self.files
            .get("values.schema.json")
            .is_some_and(|text| is_external(text))
            || self.subcharts.iter().any(Chart::has_external_schema)
    }
}

/// Schema dialects that are built into the validator.
const DIALECTS: &[&str] = &["http://json-schema.org/", "https://json-schema.org/"];

fn has_external_reference(schema: &Json) -> bool {
    match schema {
        Json::Object(members) => members
            .iter()
            .any(|(name, value)| match (name.as_str(), value) {
                ("$ref" | "$dynamicRef" | "$schema" | "$id" | "id", Json::String(url)) => {
                    url.contains("://") && !DIALECTS.iter().any(|known| url.starts_with(known))
                }
                _ => has_external_reference(value),
            }),
        Json::Array(items) => items.iter().any(has_external_reference),
        _ => false,
    }
}

/// Reads YAML as Helm does.
fn decode<T: serde::de::DeserializeOwned>(file: &str, text: &[u8]) -> Result<T, Error> {
    let invalid = |source| Error::Yaml {
        file: file.to_owned(),
        source,
    };
    let document = go::Document::read(text, &LIMITS).map_err(invalid)?;
    let decoded = document.decode(document.root()).map_err(invalid)?;
    Ok(decoded.value)
}

/// Maximum unpacked bytes of all nested archives together. A limit for each is not enough, because
/// there may be thousands.
const MAX_UNPACKED: u64 = MAX_TREE;

/// The charts in the `charts/` folder: folders and archives.
fn subcharts(
    origin: &str,
    files: &BTreeMap<String, Vec<u8>>,
    level: usize,
    budget: &mut u64,
) -> Result<Vec<Chart>, Error> {
    let mut folders: BTreeMap<&str, BTreeMap<String, Vec<u8>>> = BTreeMap::new();
    let mut found = Vec::new();
    for (path, content) in files {
        let Some(below) = path.strip_prefix("charts/") else {
            continue;
        };
        match below.split_once('/') {
            // Helm ignores these too.
            _ if below.starts_with(['_', '.']) => {}
            Some((folder, rest)) => {
                let inner = folders.entry(folder).or_default();
                inner.insert(rest.to_owned(), content.clone());
            }
            None if below.ends_with(".tgz") => {
                let origin = format!("{origin}/{path}");
                let inner = read::archive(&origin, content)?;
                let unpacked: u64 = inner.values().map(|content| content.len() as u64).sum();
                *budget = budget.checked_sub(unpacked).ok_or_else(|| Error::File {
                    file: origin.clone(),
                    why: format!("the charts within it have more than {MAX_UNPACKED} bytes"),
                })?;
                found.push(Chart::parse(origin, inner, level, budget)?);
            }
            None => {}
        }
    }
    for (folder, inner) in folders {
        if inner.contains_key("Chart.yaml") {
            found.push(Chart::parse(
                format!("{origin}/charts/{folder}"),
                inner,
                level,
                budget,
            )?);
        }
    }
    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn chart(files: &[(&str, &str)]) -> Result<Chart, Error> {
        Chart::from_files("web", files.iter().copied())
    }

    const OWN: (&str, &str) = (
        "Chart.yaml",
        "apiVersion: v2\nname: web\nversion: 1.0.0\ndependencies:\n- {name: db, version: ~1, alias: main}\n- {name: mail, version: '2'}\n",
    );

    #[test]
    fn missing_dependencies_are_listed() {
        let db = (
            "charts/db/Chart.yaml",
            "apiVersion: v2\nname: db\nversion: 1.2.0\ndependencies: [{name: disk, version: '3'}]\n",
        );
        let web = chart(&[
            OWN,
            db,
            ("charts/db/values.yaml", "a: 1\n"),
            ("charts/README.md", "x"),
        ])
        .unwrap();
        assert_eq!(web.missing(), ["mail 2", "disk 3 (of db)"]);
        assert_eq!(web.subcharts.len(), 1);
        assert_eq!(
            web.subchart(&web.metadata.dependencies[0]).unwrap().values["a"],
            1
        );
    }

    #[test]
    fn a_folder_without_metadata_is_no_chart() {
        let error = chart(&[("values.yaml", "a: 1")]).unwrap_err();
        assert!(error.to_string().contains("no Chart.yaml"), "{error}");
    }

    #[test]
    fn external_schema_references_are_detected() {
        let own = ("Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\n");
        for (schema, out) in [
            (
                r#"{"$schema": "http://json-schema.org/draft-07/schema#", "description": "https://example.com"}"#,
                false,
            ),
            (
                r##"{"properties": {"a": {"$ref": "#/definitions/a"}}}"##,
                false,
            ),
            (
                r#"{"properties": {"a": {"$ref": "https://example.com/s.json"}}}"#,
                true,
            ),
            (r#"{"allOf": [{"$ref": "file:///etc/passwd"}]}"#, true),
        ] {
            let web = chart(&[own, ("values.schema.json", schema)]).unwrap();
            assert_eq!(web.has_external_schema(), out, "{schema}");
        }
    }
}
