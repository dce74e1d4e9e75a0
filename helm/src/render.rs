//! Rendering a chart.

use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value as Json;

use crate::binary::Helm;
use crate::chart::Chart;
use crate::documents;
use crate::error::Error;
use crate::process::{self, MAX_RENDERED, MAX_SECONDS, Output, RunError, message};

/// An added template that prints the effective values, after Helm has applied conditions, tags and
/// imports.
const VALUES_TEMPLATE: &str = "templates/kubepkg-zz-values.yaml";
const VALUES_TEXT: &str = "{\"kind\": \"KubepkgValues\", \"values\": {{ .Values | toJson }}}\n";

/// Options of `helm template`.
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// The content of values files, later ones win.
    pub values: Vec<Vec<u8>>,
    /// Arguments of `--set`.
    pub set: Vec<String>,
    /// Arguments of `--set-string`.
    pub set_string: Vec<String>,
    /// Version of Kubernetes.
    pub kube_version: Option<String>,
    /// API versions that the cluster is assumed to serve.
    pub api_versions: Vec<String>,
    /// Namespace.
    pub namespace: Option<String>,
    /// Name of the release.
    pub release_name: Option<String>,
}

/// An addition to the [`Options`] for a single rendering.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Extra {
    /// A value: `key=value`.
    Set(String),
    /// An additional API version.
    ApiVersion(String),
}

impl Extra {
    /// Returns the equivalent kubepkg flag.
    pub fn flag(&self) -> String {
        match self {
            Extra::Set(pair) => format!("--set {pair}"),
            Extra::ApiVersion(api) => format!("--api-version {api}"),
        }
    }
}

/// A rendered chart.
#[derive(Clone, Debug)]
pub struct Rendered {
    /// All documents, including hooks, tests and CRDs.
    pub text: String,
    /// The effective values, including those of enabled subcharts. Null if Helm failed earlier.
    pub values: Json,
    /// Helm's error message, if some documents are invalid YAML.
    pub complaint: Option<String>,
}

/// Renders a private copy of a chart, any number of times.
#[derive(Debug)]
pub struct Renderer<'a> {
    helm: &'a Helm,
    chart: &'a Chart,
    options: &'a Options,
    home: PathBuf,
    folder: PathBuf,
    values: Vec<PathBuf>,
}

/// The default release name.
const RELEASE: &str = "release-name";

impl<'a> Renderer<'a> {
    /// Writes a copy of `chart` and the values into `scratch`, an empty folder.
    ///
    /// # Errors
    /// A dependency is missing, or a file cannot be written.
    pub fn new(
        helm: &'a Helm,
        chart: &'a Chart,
        options: &'a Options,
        scratch: &Path,
    ) -> Result<Renderer<'a>, Error> {
        let missing = chart.missing();
        if !missing.is_empty() {
            return Err(Error::Dependencies {
                chart: chart.origin.clone(),
                names: missing,
            });
        }
        let folder = scratch.join("chart");
        let home = scratch.join("home");
        std::fs::create_dir_all(&home).map_err(Error::io("make", &home))?;
        let own = std::iter::once((VALUES_TEMPLATE, VALUES_TEXT.as_bytes()));
        let files = chart.files().iter();
        for (path, content) in files
            .map(|(path, text)| (path.as_str(), text.as_slice()))
            .chain(own)
        {
            write(&folder.join(path), content)?;
        }
        let mut values = Vec::new();
        for (n, content) in options.values.iter().enumerate() {
            let path = scratch.join(format!("values-{n}.yaml"));
            write(&path, content)?;
            values.push(path);
        }
        Ok(Renderer {
            helm,
            chart,
            options,
            home,
            folder,
            values,
        })
    }

    /// Renders the chart with `extra` added to the options.
    ///
    /// # Errors
    /// It does not render with these values, or not within [`MAX_SECONDS`] and
    /// [`MAX_RENDERED`].
    pub fn render(&self, extra: &[Extra]) -> Result<Rendered, Error> {
        let output = self.run(self.command(extra))?;
        if output.status.success() {
            return Ok(rendered(output.stdout, None));
        }
        for (index, path) in self.values.iter().enumerate() {
            if let Some((_, cause)) = output.stderr.split_once(&format!("{}: ", path.display())) {
                return Err(Error::Values {
                    index,
                    message: message(cause),
                });
            }
        }
        // After one invalid document, Helm prints the others only with --debug.
        if output.stderr.contains("YAML parse error") {
            let mut command = self.command(extra);
            command.arg("--debug");
            let again = self.run(command)?;
            if !again.stdout.trim().is_empty() {
                return Ok(rendered(again.stdout, Some(message(&output.stderr))));
            }
        }
        Err(Error::Render {
            chart: self.chart.origin.clone(),
            message: self.without_paths(&message(&output.stderr)),
        })
    }

    /// Whether validation is skipped because the values schema has external references.
    pub fn skips_schema(&self) -> bool {
        self.chart.has_external_schema()
    }

    fn command(&self, extra: &[Extra]) -> Command {
        let options = self.options;
        let mut command = self.helm.command(&self.home);
        let release = options.release_name.as_deref().unwrap_or(RELEASE);
        command.arg("template").arg(release).arg(&self.folder);
        command.arg("--include-crds");
        for path in &self.values {
            command.arg("--values").arg(path);
        }
        let pairs = options.set.iter().map(|pair| ("--set", pair));
        let texts = options.set_string.iter().map(|pair| ("--set-string", pair));
        let apis = options
            .api_versions
            .iter()
            .map(|api| ("--api-versions", api));
        let single = [
            ("--kube-version", &options.kube_version),
            ("--namespace", &options.namespace),
        ];
        let single = single
            .into_iter()
            .filter_map(|(flag, value)| Some((flag, value.as_ref()?)));
        let more = extra.iter().map(|extra| match extra {
            Extra::Set(pair) => ("--set", pair),
            Extra::ApiVersion(api) => ("--api-versions", api),
        });
        for (flag, value) in pairs.chain(texts).chain(apis).chain(single).chain(more) {
            // joined, so that no value is taken for a flag
            command.arg(format!("{flag}={value}"));
        }
        if self.skips_schema() {
            command.arg("--skip-schema-validation");
        }
        command
    }

    fn run(&self, command: Command) -> Result<Output, Error> {
        let chart = || self.chart.origin.clone();
        process::run(command).map_err(|failure| match failure {
            RunError::TooLong => Error::TooLong {
                chart: chart(),
                seconds: MAX_SECONDS,
            },
            RunError::TooMuch => Error::TooMuch {
                chart: chart(),
                bytes: MAX_RENDERED,
            },
            RunError::Io(error) => Error::io("run", self.helm.program())(error),
        })
    }

    /// Removes the path of the private copy from a message.
    fn without_paths(&self, text: &str) -> String {
        let folder = format!("{}/", self.folder.display());
        text.replace(&folder, "")
            .replace(&self.folder.display().to_string(), &self.chart.origin)
    }
}

fn write(path: &Path, content: &[u8]) -> Result<(), Error> {
    if let Some(folder) = path.parent() {
        std::fs::create_dir_all(folder).map_err(Error::io("make", folder))?;
    }
    std::fs::write(path, content).map_err(Error::io("write", path))
}

/// Separates the effective values from the manifests.
fn rendered(text: String, complaint: Option<String>) -> Rendered {
    let mut values = Json::Null;
    let mut kept = String::with_capacity(text.len());
    for document in documents::split(&text) {
        let is_values = document
            .template
            .is_some_and(|template| template.ends_with(VALUES_TEMPLATE));
        if is_values {
            let json = document.text.lines().find(|line| line.starts_with('{'));
            let read = json.and_then(|line| serde_json::from_str::<Json>(line).ok());
            values = read.map_or(Json::Null, |mut read| read["values"].take());
        } else {
            kept.push_str("---");
            if !document.text.starts_with(['\n', '\r', ' ', '\t']) {
                kept.push('\n');
            }
            kept.push_str(document.text);
        }
    }
    Rendered {
        text: kept,
        values,
        complaint,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_values_are_taken_out() {
        let text = "---\n# Source: w/templates/a.yaml\nkind: A\n---\n# Source: w/templates/kubepkg-zz-values.yaml\n{\"kind\": \"KubepkgValues\", \"values\": {\"a\":{\"b\":true}}}\n---\n# Source: w/templates/c.yaml\nkind: C\n";
        let rendered = rendered(text.to_owned(), None);
        assert_eq!(rendered.values["a"]["b"], true);
        let sources: Vec<_> = documents::split(&rendered.text)
            .into_iter()
            .map(|d| d.template.unwrap())
            .collect();
        assert_eq!(sources, ["w/templates/a.yaml", "w/templates/c.yaml"]);
    }
}
