//! Repository: a package repository that the cluster follows.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::{Condition, is_default};

/// Where an index is and who must have signed it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct RepositorySpec {
    /// The URL of the index.
    pub url: String,
    /// The repository with the highest priority that has a package shadows the others.
    #[serde(skip_serializing_if = "is_default")]
    pub priority: i32,
    /// How often the index is fetched, such as `10m`.
    #[serde(skip_serializing_if = "is_default")]
    pub interval: String,
    /// PEM keys that may sign the index.
    #[serde(skip_serializing_if = "is_default")]
    pub public_keys: Vec<String>,
    /// A root of trust, instead of `public_keys`.
    #[serde(skip_serializing_if = "is_default")]
    pub trust: Option<RepositoryTrust>,
    /// Whether an index without a signature is accepted.
    #[serde(skip_serializing_if = "is_default")]
    pub allow_unsigned: bool,
}

/// The keys of the first root of trust.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct RepositoryTrust {
    /// PEM keys.
    pub root_keys: Vec<String>,
    /// How many of them must have signed; one when absent.
    #[serde(skip_serializing_if = "is_default")]
    pub root_threshold: Option<u32>,
}

/// The accepted index.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct RepositoryStatus {
    /// `Ready`.
    #[serde(skip_serializing_if = "is_default")]
    pub conditions: Vec<Condition>,
    /// The number of packages in the index.
    #[serde(skip_serializing_if = "is_default")]
    pub packages: u32,
    /// The digest of the index.
    #[serde(skip_serializing_if = "is_default")]
    pub index_digest: String,
    /// When the index was fetched.
    #[serde(skip_serializing_if = "is_default")]
    pub last_fetched: Option<Timestamp>,
    /// When the index was built.
    #[serde(skip_serializing_if = "is_default")]
    pub index_generated: Option<Timestamp>,
    /// The version of the accepted root.
    #[serde(skip_serializing_if = "is_default")]
    pub root_version: u64,
    /// The digest of the accepted root.
    #[serde(skip_serializing_if = "is_default")]
    pub root_digest: String,
}
