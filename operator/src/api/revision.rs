//! PackageRevision: the record of one attempt to bring a package into a state.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::{PackageSourceSpec, Reason, is_default};

/// What a revision applies. It never changes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct PackageRevisionSpec {
    /// The name of the package.
    pub package: String,
    /// The number of the revision, from 1.
    pub revision: u64,
    /// The version of the package.
    #[serde(skip_serializing_if = "is_default")]
    pub version: String,
    /// The variant of the package.
    #[serde(skip_serializing_if = "is_default")]
    pub variant: String,
    /// The variant that requiring packages last asked for. It stays when they go.
    #[serde(skip_serializing_if = "is_default")]
    pub inherited_variant: String,
    /// Whether going back from this version loses no data.
    #[serde(skip_serializing_if = "is_default")]
    pub rollback_safe: bool,
    /// Identifies the desired state that this revision answers.
    #[serde(skip_serializing_if = "is_default")]
    pub desired_digest: String,
    /// The generation of the Package that asked for that state.
    #[serde(skip_serializing_if = "is_default")]
    pub package_generation: i64,
    /// Counts the attempts at that state, from 1.
    #[serde(skip_serializing_if = "is_default")]
    pub attempt: u32,
    /// The revision that was current when this one was created.
    #[serde(skip_serializing_if = "is_default")]
    pub previous_revision: Option<u64>,
    /// For a rollback, the revision that it restores.
    #[serde(skip_serializing_if = "is_default")]
    pub restored_from: Option<u64>,
    /// Whether someone asked for this rollback.
    #[serde(skip_serializing_if = "is_default")]
    pub requested: bool,
    /// The pre-upgrade hooks that run first. A rollback does not restore them.
    #[serde(skip_serializing_if = "is_default")]
    pub hooks: Vec<RevisionComponent>,
    /// The components in dependency order.
    #[serde(skip_serializing_if = "is_default")]
    pub components: Vec<RevisionComponent>,
    /// Releases of earlier revisions that this one uninstalls, in that order.
    #[serde(skip_serializing_if = "is_default")]
    pub removes: Vec<RevisionComponent>,
    /// The releases that were taken over, as `namespace/name`. No rollback uninstalls them.
    #[serde(skip_serializing_if = "is_default")]
    pub adopted: Vec<String>,
    /// A copy of the PackageSource, without images, permissions and other variants.
    #[serde(skip_serializing_if = "is_default")]
    pub source: PackageSourceSpec,
}

/// One release of a revision.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct RevisionComponent {
    /// The name of the component.
    pub name: String,
    /// The name of the release.
    pub release_name: String,
    /// The namespace of the release.
    pub namespace: String,
    /// The components that come before it.
    #[serde(skip_serializing_if = "is_default")]
    pub depends_on: Vec<String>,
    /// The pinned digest of the chart archive or package tree.
    #[serde(skip_serializing_if = "is_default")]
    pub chart_digest: String,
    /// A keyed digest of the values, so that readers cannot test guesses of a password.
    #[serde(skip_serializing_if = "is_default")]
    pub values_digest: String,
}

/// How far a revision got.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct PackageRevisionStatus {
    /// Where it is in its life.
    pub phase: Phase,
    /// Set when it was cancelled, or when its charts cannot be prepared.
    #[serde(skip_serializing_if = "is_default")]
    pub reason: Option<Reason>,
    /// Why it failed, waits or was abandoned.
    #[serde(skip_serializing_if = "is_default")]
    pub message: String,
    /// Whether it was ever `Applied`. Only such a revision can be restored.
    #[serde(skip_serializing_if = "is_default")]
    pub succeeded: bool,
    /// When it succeeded, failed or was abandoned.
    #[serde(skip_serializing_if = "is_default")]
    pub finished_at: Option<Timestamp>,
    /// The progress of each release.
    #[serde(skip_serializing_if = "is_default")]
    pub components: Vec<ComponentStatus>,
}

/// Where a revision is in its life.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Phase {
    /// Its charts are being fetched. Nothing has changed yet.
    #[default]
    Pending,
    /// Its components are being applied.
    Applying,
    /// It is the current revision.
    Applied,
    /// A component failed, or the revision was cancelled.
    Failed,
    /// It was current until someone asked for a rollback.
    RolledBack,
    /// A later revision replaced it.
    Superseded,
}

/// The progress of one release.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct ComponentStatus {
    /// The name of the component.
    pub name: String,
    /// The release, as `namespace/name`.
    pub release: String,
    /// The digest of the chart archive that the cluster keeps for it.
    #[serde(skip_serializing_if = "is_default")]
    pub archive_digest: String,
    /// The revision of the Helm release.
    #[serde(skip_serializing_if = "is_default")]
    pub backend_revision: Option<u32>,
    /// The stages that have started.
    #[serde(skip_serializing_if = "is_default")]
    pub stages: Vec<Stage>,
}

/// The record of one stage of a component.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Stage {
    /// Which stage it is.
    pub name: StageName,
    /// How it ended.
    pub outcome: Outcome,
    /// When it started.
    pub started_at: Timestamp,
    /// How long it took.
    #[serde(skip_serializing_if = "is_default")]
    pub duration_millis: Option<u64>,
    /// The exit code of the tool, if one ran.
    #[serde(skip_serializing_if = "is_default")]
    pub exit_code: Option<i32>,
    /// How often it had to start again, for example because the tool was killed.
    #[serde(skip_serializing_if = "is_default")]
    pub interruptions: u32,
    /// Why it failed, or what it waits for.
    #[serde(skip_serializing_if = "is_default")]
    pub message: String,
    /// The end of the tool's output.
    #[serde(skip_serializing_if = "is_default")]
    pub output: String,
}

/// The stages of a component.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum StageName {
    /// Fetch, verify and store the chart.
    #[default]
    Fetch,
    /// Install, upgrade or restore the release.
    Apply,
    /// Wait until its objects are ready.
    Ready,
    /// Remove the release.
    Uninstall,
}

/// How a stage ended.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// It has not ended.
    #[default]
    Running,
    /// It succeeded.
    Succeeded,
    /// It failed or was stopped.
    Failed,
}
