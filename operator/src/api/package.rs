//! Package: what the owner of a cluster wants installed.

use std::collections::BTreeMap;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::{Condition, Phase, READY, Stage, Upgrade, is_default};

/// The desired state of a package.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct PackageSpec {
    /// The variant; when empty, the one that requiring packages ask for, else `default`.
    #[serde(skip_serializing_if = "is_default")]
    pub variant: String,
    /// A constraint that the version of the PackageSource must satisfy.
    #[serde(skip_serializing_if = "is_default")]
    pub version: String,
    /// The only repository to take the package from.
    #[serde(skip_serializing_if = "is_default")]
    pub repository: String,
    /// Required packages and capabilities that are not checked.
    #[serde(skip_serializing_if = "is_default")]
    pub ignore_dependencies: Vec<String>,
    /// Settings by component name.
    #[serde(skip_serializing_if = "is_default")]
    pub components: BTreeMap<String, ComponentSettings>,
    /// Rollback and timeout.
    #[serde(skip_serializing_if = "is_default")]
    pub upgrade: Upgrade,
    /// How many revisions are kept; 10 when absent.
    #[serde(skip_serializing_if = "is_default")]
    pub revision_history_limit: Option<u32>,
    /// What happens to the package's CRDs when it is deleted.
    #[serde(skip_serializing_if = "is_default")]
    pub crd_policy: CrdPolicy,
    /// Whether the operator leaves the package as it is.
    #[serde(skip_serializing_if = "is_default")]
    pub suspend: bool,
    /// Whether a lower version may replace the running one.
    #[serde(skip_serializing_if = "is_default")]
    pub downgrade: Downgrade,
}

/// What happens to CRDs when their package is deleted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum CrdPolicy {
    /// They stay, with all their objects.
    #[default]
    Retain,
    /// They are deleted, with all their objects.
    Delete,
}

/// Whether a lower version may replace the running one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Downgrade {
    /// Only a rollback goes back.
    #[default]
    Deny,
    /// Any version is applied.
    Allow,
}

/// The settings of one component.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct ComponentSettings {
    /// Whether it is installed; true when absent.
    #[serde(skip_serializing_if = "is_default")]
    pub enabled: Option<bool>,
    /// Helm values. They override all others.
    #[serde(skip_serializing_if = "is_default")]
    pub values: Option<serde_json::Value>,
    /// Helm values in other objects. Later entries override earlier ones.
    #[serde(skip_serializing_if = "is_default")]
    pub values_from: Vec<ValuesFrom>,
    /// Overrides the name of the release.
    #[serde(skip_serializing_if = "is_default")]
    pub release_name: String,
    /// Overrides the namespace of the release.
    #[serde(skip_serializing_if = "is_default")]
    pub namespace: String,
}

/// A YAML document of Helm values in a Secret or ConfigMap.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct ValuesFrom {
    /// The kind of the object.
    pub kind: ValuesKind,
    /// Its namespace.
    pub namespace: String,
    /// Its name.
    pub name: String,
    /// The key that holds the document; `values.yaml` when empty.
    #[serde(skip_serializing_if = "is_default")]
    pub key: String,
    /// Whether the object or key may be missing.
    #[serde(skip_serializing_if = "is_default")]
    pub optional: bool,
}

/// The kinds that can hold values.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum ValuesKind {
    /// A Secret.
    #[default]
    Secret,
    /// A ConfigMap.
    ConfigMap,
}

/// The observed state of a package. All of it can be rebuilt from the revisions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct PackageStatus {
    /// The generation that this status describes.
    #[serde(skip_serializing_if = "is_default")]
    pub observed_generation: i64,
    /// `Ready` and, while that is false, `Reconciling` or `Stalled`.
    #[serde(skip_serializing_if = "is_default")]
    pub conditions: Vec<Condition>,
    /// The required packages and capabilities.
    #[serde(skip_serializing_if = "is_default")]
    pub dependencies: BTreeMap<String, Dependency>,
    /// The digest of the values that each requiring package passes to this one.
    #[serde(skip_serializing_if = "is_default")]
    pub passed_values: BTreeMap<String, String>,
    /// The version of the current revision.
    #[serde(skip_serializing_if = "is_default")]
    pub version: String,
    /// The chosen variant.
    #[serde(skip_serializing_if = "is_default")]
    pub variant: String,
    /// The latest revision that was applied successfully.
    #[serde(skip_serializing_if = "is_default")]
    pub current_revision: u64,
    /// The latest revisions, newest first.
    #[serde(skip_serializing_if = "is_default")]
    pub history: Vec<HistoryEntry>,
    /// Set while a failed revision is being retried.
    #[serde(skip_serializing_if = "is_default")]
    pub retry: Option<Retry>,
    /// The stage that failed last, until the package is ready again.
    #[serde(skip_serializing_if = "is_default")]
    pub last_failure: Option<Failure>,
}

impl PackageStatus {
    /// Whether the `Ready` condition is true.
    pub fn is_ready(&self) -> bool {
        self.ready().is_some_and(Condition::is_true)
    }

    /// The `Ready` condition.
    pub fn ready(&self) -> Option<&Condition> {
        self.conditions.iter().find(|c| c.r#type == READY)
    }
}

/// The state of one requirement.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Dependency {
    /// Whether it is satisfied.
    pub ready: bool,
}

/// A summary of one revision.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct HistoryEntry {
    /// Its number.
    pub revision: u64,
    /// Its version.
    #[serde(skip_serializing_if = "is_default")]
    pub version: String,
    /// Its phase.
    pub phase: Phase,
}

/// The retries of a failed revision.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Retry {
    /// How many attempts have failed.
    pub attempts: u32,
    /// When the next one is due; absent while one runs.
    #[serde(skip_serializing_if = "is_default")]
    pub next_attempt: Option<Timestamp>,
}

/// A failed stage, copied from its revision.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Failure {
    /// The number of the revision.
    pub revision: u64,
    /// The name of the component.
    pub component: String,
    /// What happened.
    pub stage: Stage,
}
