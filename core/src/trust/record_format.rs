//! The format version of trust records, and why a record cannot be read.
//!
//! A release may add a member within one version only if an older release can safely ignore it
//! and drop it on the next write. Every other change needs a new version. The stored trust policy
//! is always read strictly: an unknown member there would be a check that is not made.

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::error::{Classify, Kind, shown};

/// The version of the trust records that this release reads and writes. A record without a
/// version has this one.
pub const RECORD_VERSION: u64 = 1;

/// The member that holds the version.
pub(super) const VERSION: &str = "version";

/// A trust record cannot be read. Treating it as absent would let old indexes back in.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(transparent)]
pub struct MemoryError(Cause);

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
enum Cause {
    #[error("the trust record is damaged: {0}")]
    Damaged(String),
    #[error(
        "the trust record has version {0} and needs a newer kubepkg; this one reads version \
         {RECORD_VERSION}"
    )]
    NewerVersion(u64),
    #[error("the trust record needs a newer kubepkg: its trust policy has an {0}")]
    NewerPolicy(String),
}

impl MemoryError {
    pub(super) fn damaged(why: impl std::fmt::Display) -> MemoryError {
        MemoryError(Cause::Damaged(shown(&why.to_string())))
    }

    /// Whether a newer release wrote the record. It is intact then, and must be kept.
    pub fn needs_newer_kubepkg(&self) -> bool {
        !matches!(self.0, Cause::Damaged(_))
    }
}

impl Classify for MemoryError {
    fn kind(&self) -> Kind {
        Kind::Refused
    }

    fn hint(&self) -> Option<String> {
        let hint = if self.needs_newer_kubepkg() {
            "upgrade kubepkg on this machine; keep the record, which protects against old indexes"
        } else {
            "restore the record from a backup; without it an old index could pass as the current one"
        };
        Some(hint.to_owned())
    }
}

pub(super) fn check_version(version: Option<&Value>) -> Result<(), MemoryError> {
    match version.map(Value::as_u64) {
        None | Some(Some(RECORD_VERSION)) => Ok(()),
        Some(Some(newer)) if newer > RECORD_VERSION => Err(MemoryError(Cause::NewerVersion(newer))),
        Some(_) => Err(MemoryError::damaged("its version is not a positive number")),
    }
}

/// Checks the version of `record`, then reads it.
pub(super) fn from_value<T: DeserializeOwned>(record: &Value) -> Result<T, MemoryError> {
    check_version(record.get(VERSION))?;
    T::deserialize(record).map_err(|error| {
        // Only the policy denies unknown members, and serde reports them only as text.
        match error.to_string().split_once(", expected") {
            Some((field, _)) if field.starts_with("unknown field") => {
                MemoryError(Cause::NewerPolicy(shown(field)))
            }
            _ => MemoryError::damaged(error),
        }
    })
}

/// Returns `record` as a JSON object with its version.
pub(super) fn to_value(record: &impl Serialize) -> Value {
    // Records hold only text, numbers, lists and maps with text keys, so this cannot fail.
    let mut value = serde_json::to_value(record).unwrap_or_default();
    value[VERSION] = RECORD_VERSION.into();
    value
}
