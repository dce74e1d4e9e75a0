//! The interface to the tool that installs charts.
//!
//! [`helm::HelmBackend`] implements it; [`conformance`] checks any implementation.

pub mod conformance;
pub mod helm;
pub(crate) mod redact;
pub(crate) mod rest;

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use kubepkg_core::digest::Digest;
use serde_json::Value as Json;

pub use kubepkg_helm::manifest::ObjectRef;

/// The tool's own revision number of a release.
pub type BackendRevision = u32;

/// Installs, restores and removes releases.
///
/// Calls that change one release never overlap, and dropping a future cancels its work. After an
/// interruption, repeat the call: it cleans up first. No call ever deletes a CRD.
#[async_trait]
pub trait Backend: Send + Sync {
    /// Reads the newest revision of a release, or `None` if there is no release.
    async fn observe(&self, release: &ReleaseRef) -> Result<Option<Observed>>;

    /// Reads the revision that `apply` returned if it is still deployed, else the newest one.
    /// A backend overrides this if knowing the number saves it a search.
    async fn observe_applied(
        &self,
        release: &ReleaseRef,
        _applied: BackendRevision,
    ) -> Result<Option<Observed>> {
        self.observe(release).await
    }

    /// Installs or upgrades a release in an existing namespace, unless it is already deployed with
    /// this mark and content.
    ///
    /// Returns when the cluster has the objects; they may not be ready yet.
    async fn apply(&self, component: &Component, log: &StageLog) -> Result<BackendRevision>;

    /// Returns to an earlier `component`, which was applied as revision `to`. The objects are the
    /// same whether or not the tool still has that revision.
    async fn restore(
        &self,
        component: &Component,
        to: Option<BackendRevision>,
        log: &StageLog,
    ) -> Result<BackendRevision>;

    /// Waits for a cancelled call to end, marks its revision as failed and stops its hooks.
    async fn settle(&self, release: &ReleaseRef) -> Result<()>;

    /// Removes a release. Does nothing if it is absent or does not belong to the package.
    async fn uninstall(&self, release: &ReleaseRef, log: &StageLog) -> Result<()>;
}

/// A release, and the package on whose behalf it is accessed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ReleaseRef {
    /// Name of the package.
    pub package: String,
    /// Namespace of the release.
    pub namespace: String,
    /// Name of the release.
    pub name: String,
}

impl fmt::Display for ReleaseRef {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.namespace, self.name)
    }
}

/// Everything needed to apply one release. It has no `Debug`, because values may be secret.
#[derive(Clone)]
pub struct Component {
    /// The release.
    pub release: ReleaseRef,
    /// The chart as a `.tgz`.
    pub archive: Bytes,
    /// The digest that `archive` must have.
    pub digest: Digest,
    /// The merged values.
    pub values: Json,
    /// Identifies the values. It may become visible, so it must be keyed if they are secret.
    pub values_digest: String,
    /// Values that readers of the Package can see anyway. All others are redacted from output.
    pub public_values: Json,
    /// Identifies the package revision: `kubepkg:<package>-<n>`.
    pub mark: String,
    /// Additional labels of the release.
    pub labels: BTreeMap<String, String>,
    /// How long the tool may run, not counting the wait for its turn.
    pub timeout: Duration,
    /// Whether a release that belongs to no package may be taken over, with its objects.
    pub adopt: bool,
    /// Whether existing objects of other owners may be taken over, as when a CRD moves.
    pub take_ownership: bool,
    /// What to do with the chart's `crds/` folder.
    pub upgrade_crds: UpgradeCrds,
}

/// What an upgrade does with a chart's `crds/` folder. An install always creates missing CRDs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum UpgradeCrds {
    /// Nothing.
    #[default]
    Skip,
    /// Create missing CRDs.
    Create,
    /// Also update existing CRDs. Restoring never does: stored objects may need the newer schema.
    CreateReplace,
}

impl UpgradeCrds {
    /// Reads the `upgradeCRDs` field of a component.
    pub fn from_field(field: &str) -> UpgradeCrds {
        match field {
            "Create" => UpgradeCrds::Create,
            "CreateReplace" => UpgradeCrds::CreateReplace,
            _ => UpgradeCrds::Skip,
        }
    }
}

/// The newest revision of a release.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Observed {
    /// Its number.
    pub revision: BackendRevision,
    /// Its state.
    pub state: ReleaseState,
    /// The package that owns the release.
    pub package: Option<String>,
    /// Its mark, if the operator deployed it.
    pub mark: Option<String>,
    /// Its objects, without hooks.
    pub objects: Vec<ObjectRef>,
}

/// The state of a release's revision.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReleaseState {
    /// The cluster has all its objects.
    Deployed,
    /// An operation is running or was interrupted.
    Pending,
    /// The operation failed.
    Failed,
}

/// One finished run of a tool.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ToolRun {
    /// The end of its output, redacted, at most [`MAX_OUTPUT`] bytes.
    pub output: String,
    /// Its exit code, or `None` if a signal ended it.
    pub exit_code: Option<i32>,
    /// How long it ran.
    pub duration: Duration,
}

/// Bytes of output kept for one run. The output ends up in the status of a revision.
pub const MAX_OUTPUT: usize = 4096;

/// Receives the last tool run of a stage. Clones share their content.
#[derive(Clone, Debug, Default)]
pub struct StageLog(Arc<Mutex<Option<ToolRun>>>);

impl StageLog {
    /// Records a run.
    pub fn record(&self, run: ToolRun) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = Some(run);
    }

    /// Takes the last run, if a tool ran.
    pub fn take(&self) -> Option<ToolRun> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).take()
    }
}

/// The result of a backend call.
pub type Result<T, E = Error> = std::result::Result<T, E>;

/// Why a backend call failed. Messages are free of secrets.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    /// The call was interrupted or has to wait for something. Repeat it later.
    #[error("{0}")]
    Unavailable(String),
    /// The release belongs to someone else. Nothing was changed.
    #[error("{0}")]
    NotOwned(String),
    /// The chart could not be applied or removed.
    #[error("{0}")]
    Failed(String),
}

impl Error {
    /// Whether the same call should be repeated instead of counting as a failure of the package.
    pub fn is_transient(&self) -> bool {
        matches!(self, Error::Unavailable(_))
    }
}
