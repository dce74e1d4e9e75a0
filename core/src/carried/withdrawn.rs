//! The withdrawn package versions that a store holds.
//!
//! They are derived from `carried.json` and the trust record, so lifting a withdrawal or pruning
//! a version needs no bookkeeping.

use std::fmt;

use serde::Serialize;

use super::{Carried, CarriedVersion};
use crate::index::version_and_build;
use crate::location::CanonicalUrl;
use crate::name::PackageName;
use crate::store::Origin;
use crate::text::one_line;
use crate::time::Time;
use crate::trust::Memory;

/// A package version that is in a store and that its publisher has withdrawn.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct WithdrawnVersion {
    /// URL of the index.
    pub repository: CanonicalUrl,
    /// Id of the repository's trust entry.
    pub entry: String,
    /// Package name.
    pub package: PackageName,
    /// Version as the index writes it.
    pub version: String,
    /// Build, 0 where there is none.
    pub build: u32,
    /// When it was withdrawn.
    pub since: Time,
    /// The publisher's reason, as far as the trust record keeps it.
    pub reason: String,
    /// The version to use instead.
    pub replacement: Option<String>,
    /// Whether the store holds the replacement.
    pub replacement_in_store: bool,
}

impl Carried {
    /// Returns the versions in this list that the repository's trust `record` marks as withdrawn.
    pub fn withdrawn(&self, record: &Memory) -> Vec<WithdrawnVersion> {
        let Some(accepted) = &record.accepted else {
            return Vec::new();
        };
        let mut found = Vec::new();
        for (package, versions) in &self.packages {
            found.extend(versions.iter().filter_map(|held| {
                let notice = accepted
                    .withdrawn
                    .get(package.as_str(), &held.version, held.build)?;
                let replacement = notice.replacement.as_deref();
                Some(WithdrawnVersion {
                    repository: self.repository.clone(),
                    entry: record.entry.clone(),
                    package: package.clone(),
                    version: held.version.clone(),
                    build: held.build,
                    since: notice.since,
                    reason: notice.reason.clone(),
                    replacement: notice.replacement.clone(),
                    replacement_in_store: versions
                        .iter()
                        .any(|other| other != held && is_version(other, replacement)),
                })
            }));
        }
        // A version that was published twice is listed once for each spec digest.
        found.dedup();
        found
    }
}

fn is_version(held: &CarriedVersion, wanted: Option<&str>) -> bool {
    wanted.is_some_and(|wanted| {
        held.version.trim_start_matches('v') == wanted.trim_start_matches('v')
    })
}

impl WithdrawnVersion {
    /// Whether this version brought the tag with this `origin`.
    pub fn brought(&self, origin: &Origin) -> bool {
        self.entry == origin.entry
            && self.package.as_str() == origin.package
            && self.version == origin.version
            && self.build == origin.build
    }

    /// The version with its build, for messages.
    pub fn version_and_build(&self) -> String {
        version_and_build(&self.version, self.build)
    }

    /// The replacement on one line, with a note if it must be imported first.
    pub fn replacement_text(&self) -> Option<String> {
        let version = one_line(self.replacement.as_deref()?);
        Some(match self.replacement_in_store {
            true => version,
            false => format!("{version} (not in this store)"),
        })
    }
}

/// One line that is safe to print.
impl fmt::Display for WithdrawnVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (package, version) = (&self.package, self.version_and_build());
        let reason = one_line(&self.reason);
        write!(f, "{package} {version} is here and was withdrawn: {reason}")?;
        match self.replacement_text() {
            Some(replacement) => write!(f, "; use {replacement}"),
            None => Ok(()),
        }
    }
}
