//! Errors from reading and rendering charts.

use std::io;
use std::path::PathBuf;

use kubepkg_core::chart::ChartError;
use kubepkg_core::error::{Classify, Kind};
use kubepkg_core::yaml::YamlError;

use crate::binary::MIN_VERSION;

/// Why a chart or manifest could not be read or rendered.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// No Helm binary was found.
    #[error("Helm is needed to render charts, and there is none: looked for {}", all(.looked))]
    NoHelm {
        /// The paths that were tried.
        looked: Vec<PathBuf>,
    },
    /// This Helm cannot be used.
    #[error("this Helm cannot be used: {why}: {}", .program.display())]
    Helm {
        /// The program.
        program: PathBuf,
        /// What is wrong with it.
        why: String,
    },
    /// The chart does not render with these values.
    #[error("the chart does not render: {message}: {chart}")]
    Render {
        /// The chart.
        chart: String,
        /// Helm's message.
        message: String,
    },
    /// Helm cannot parse one of the given values files.
    #[error("the values file is not valid: {message}")]
    Values {
        /// Its position in [`Options::values`](crate::Options::values).
        index: usize,
        /// Helm's message.
        message: String,
    },
    /// Helm exceeded the time limit.
    #[error("Helm did not end within {seconds} s: {chart}")]
    TooLong {
        /// The chart.
        chart: String,
        /// The limit.
        seconds: u64,
    },
    /// Helm exceeded the output limit.
    #[error("the chart renders to more than {bytes} bytes: {chart}")]
    TooMuch {
        /// The chart.
        chart: String,
        /// The limit.
        bytes: usize,
    },
    /// Dependencies are missing from `charts/`.
    #[error("charts it includes are not in its charts/ folder: {}: {chart}", .names.join(", "))]
    Dependencies {
        /// The chart.
        chart: String,
        /// Name and version of each.
        names: Vec<String>,
    },
    /// The archive or its metadata is invalid.
    #[error("{source}: {chart}")]
    Chart {
        /// The folder or archive.
        chart: String,
        /// What is wrong.
        source: ChartError,
    },
    /// A file is invalid or too large.
    #[error("{why}: {file}")]
    File {
        /// The file.
        file: String,
        /// What is wrong.
        why: String,
    },
    /// A file contains invalid YAML.
    #[error("{source}: {file}")]
    Yaml {
        /// The file.
        file: String,
        /// What is wrong.
        source: YamlError,
    },
    /// A file or folder cannot be used.
    #[error("cannot {action} {}", .path.display())]
    Io {
        /// What was tried, e.g. "read".
        action: &'static str,
        /// The file or folder.
        path: PathBuf,
        /// The cause.
        source: io::Error,
    },
}

fn all(paths: &[PathBuf]) -> String {
    match paths {
        [] => "it nowhere, as PATH is empty".to_owned(),
        paths => {
            let paths: Vec<String> = paths.iter().map(|p| p.display().to_string()).collect();
            paths.join(", ")
        }
    }
}

impl Error {
    /// Returns the message without the chart's name.
    pub fn reason(&self) -> String {
        let text = self.to_string();
        match self.place() {
            Some(place) => text
                .strip_suffix(&format!(": {place}"))
                .map_or_else(|| text.clone(), str::to_owned),
            None => text,
        }
    }

    /// Returns a function for `map_err` that adds the action and the path.
    pub fn io(action: &'static str, path: impl Into<PathBuf>) -> impl FnOnce(io::Error) -> Error {
        let path = path.into();
        move |source| Error::Io {
            action,
            path,
            source,
        }
    }
}

impl Classify for Error {
    fn kind(&self) -> Kind {
        match self {
            Error::NoHelm { .. } => Kind::NotFound,
            Error::Io { source, .. } if source.kind() == io::ErrorKind::NotFound => Kind::NotFound,
            Error::Chart { .. } | Error::File { .. } | Error::Yaml { .. } => Kind::Refused,
            _ => Kind::Failed,
        }
    }

    fn place(&self) -> Option<String> {
        match self {
            Error::NoHelm { .. } | Error::Values { .. } => None,
            Error::Helm { program, .. } => Some(program.display().to_string()),
            Error::Render { chart, .. }
            | Error::TooLong { chart, .. }
            | Error::TooMuch { chart, .. }
            | Error::Dependencies { chart, .. }
            | Error::Chart { chart, .. } => Some(chart.clone()),
            Error::File { file, .. } | Error::Yaml { file, .. } => Some(file.clone()),
            Error::Io { path, .. } => Some(path.display().to_string()),
        }
    }

    fn hint(&self) -> Option<String> {
        Some(match self {
            Error::NoHelm { .. } | Error::Helm { .. } => format!(
                "install Helm {MIN_VERSION} or newer (https://helm.sh/docs/intro/install) so that it is \
                 on PATH, or name it: --helm /path/to/helm"
            ),
            Error::Render { .. } => "give it the values it needs with --set KEY=VALUE or --values \
                                     FILE; kubepkg itself passes none"
                .to_owned(),
            Error::Values { .. } => "correct the file; it must be a YAML map of values".to_owned(),
            Error::Dependencies { chart, .. } => format!(
                "nothing is fetched here; bring them into the chart: helm dependency build {chart}"
            ),
            Error::Chart { source, .. } => return source.hint(),
            _ => return None,
        })
    }
}
