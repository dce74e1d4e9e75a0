//! Parses the PackageSource documents of one file.

use super::{BuildError, Rule};
use crate::api::{PACKAGE_SOURCE_KIND, PackageSource, check_api_version};
use crate::version::Version;
use crate::yaml::{Limits, Problem, YamlError, strict};

/// Largest file of PackageSources that is read, in bytes.
pub const MAX_SOURCE_FILE: usize = 16 * 1024 * 1024;

/// A PackageSource document and its location.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Found {
    /// The file, as the user named it.
    pub file: String,
    /// Line the document begins on.
    pub line: usize,
    /// The document.
    pub source: PackageSource,
}

/// A document that is not a PackageSource.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct OtherDocument {
    /// Line the document begins on.
    pub line: usize,
    /// Its `kind`, if it has one.
    pub kind: Option<String>,
}

/// The documents of one YAML file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct SourceFile {
    /// The PackageSources.
    pub sources: Vec<Found>,
    /// All other documents. They are not checked.
    pub others: Vec<OtherDocument>,
}

impl SourceFile {
    /// Parses `text`. Errors name it as `file`.
    pub fn parse(file: &str, text: &str) -> Result<SourceFile, BuildError> {
        let invalid = |error| BuildError::Yaml {
            file: file.to_owned(),
            source: ask_for_full_version(error),
        };
        let limits = Limits {
            bytes: MAX_SOURCE_FILE,
            ..Limits::default()
        };
        let mut parsed = SourceFile::default();
        for document in strict::documents(text, &limits).map_err(invalid)? {
            let line = document.line();
            if document.kind() != Some(PACKAGE_SOURCE_KIND) {
                let kind = document.kind().map(str::to_owned);
                parsed.others.push(OtherDocument { line, kind });
                continue;
            }
            check_api_version(document.root()).map_err(|error| BuildError::Rule {
                file: file.to_owned(),
                line,
                package: PACKAGE_SOURCE_KIND.to_owned(),
                rule: Box::new(Rule::ApiVersion(error)),
            })?;
            parsed.sources.push(Found {
                file: file.to_owned(),
                line,
                source: document.read_listing_members().map_err(invalid)?,
            });
        }
        Ok(parsed)
    }
}

/// Returns the PackageSources of a file. [`SourceFile::parse`] also lists the other documents.
pub fn read_file(file: &str, text: &str) -> Result<Vec<Found>, BuildError> {
    Ok(SourceFile::parse(file, text)?.sources)
}

/// Replaces the usual advice to quote `version: 1.4`, which would only lead to the next error.
fn ask_for_full_version(mut error: YamlError) -> YamlError {
    if let ("spec.version", Problem::Unquoted { raw, .. }) = (&*error.path, &*error.problem) {
        let mut completed = [".0", ".0.0"].iter().map(|rest| format!("{raw}{rest}"));
        let example = completed.find(|text| Version::parse_published(text).is_ok());
        let example = example.as_deref().unwrap_or("1.2.3");
        *error.problem = Problem::Other(format!("write a full version like {example}, not {raw}"));
    }
    error
}
