//! Conditions and the reasons they give.

use std::fmt;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::is_default;

/// The type of the condition that every kind has.
pub const READY: &str = "Ready";

/// The longest message in bytes. The API server refuses a status with a very long one.
pub const MAX_MESSAGE: usize = 1024;

/// A standard Kubernetes condition.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Condition {
    /// `Ready`, `Reconciling` or `Stalled`.
    pub r#type: String,
    /// `True` or `False`.
    pub status: String,
    /// The cause in one word; for packages, a [`Reason`].
    pub reason: String,
    /// The cause for people.
    pub message: String,
    /// The generation of the object that this condition describes.
    pub observed_generation: i64,
    /// When `status` last changed.
    pub last_transition_time: Timestamp,
}

impl Condition {
    /// Whether the status is `True`.
    pub fn is_true(&self) -> bool {
        self.status == "True"
    }

    /// Sets the transition time: that of the same condition in `previous`, else `now`.
    pub(crate) fn dated(mut self, previous: &[Condition], now: Timestamp) -> Condition {
        let same = previous
            .iter()
            .find(|old| old.r#type == self.r#type && old.status == self.status);
        self.last_transition_time = match same {
            Some(old) => old.last_transition_time,
            None => Timestamp::from_second(now.as_second()).unwrap_or(now),
        };
        self
    }
}

/// A status that consists of conditions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct ConditionsStatus {
    /// `Ready`.
    #[serde(skip_serializing_if = "is_default")]
    pub conditions: Vec<Condition>,
}

/// Why a package is ready or not.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reason {
    /// A revision is being applied.
    #[default]
    Progressing,
    /// The package runs as specified.
    ReconciliationSucceeded,
    /// The package runs an earlier revision on request.
    RolledBack,
    /// A requirement is missing, not ready or out of range.
    RequirementsNotMet,
    /// A chart cannot be fetched, or does not match its digest.
    ArtifactUnavailable,
    /// The latest revision failed and was not rolled back.
    UpgradeFailed,
    /// The latest upgrade failed and was rolled back.
    UpgradeRolledBack,
    /// An earlier revision could not be restored.
    RollbackFailed,
    /// The Package was deleted and its releases are being removed.
    Uninstalling,
    /// `spec.suspend` holds back a change.
    Suspended,
    /// The `cancel` annotation stopped the latest revision.
    Cancelled,
    /// The PackageSource does not satisfy `spec.version`.
    VersionMismatch,
    /// No PackageSource has the package's name.
    PackageSourceNotFound,
    /// The PackageSource lacks the variant.
    VariantNotFound,
    /// An installed package conflicts with this one.
    Conflict,
    /// Packages that require this one disagree on its variant or values.
    ConflictingRequirements,
    /// Another package owns one of the CRDs.
    CRDOwnershipConflict,
    /// The Package, its source or its values contain a mistake.
    InvalidConfiguration,
    /// The PackageSource is older than the running version.
    DowngradeDenied,
    /// A release exists that this package did not install.
    ReleaseNotOwned,
}

impl Reason {
    /// Whether `Ready` is true for this reason.
    pub fn is_ready(self) -> bool {
        matches!(self, Reason::ReconciliationSucceeded | Reason::RolledBack)
    }
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self, f)
    }
}

/// Shortens `text` to `limit` bytes by cutting out its middle: the start of a message names
/// what failed, and the end says what happens next.
pub fn bounded(text: &str, limit: usize) -> String {
    const GAP: &str = " ... ";
    if text.len() <= limit {
        return text.to_owned();
    }
    let half = limit.saturating_sub(GAP.len()) / 2;
    let start = &text[..text.floor_char_boundary(half)];
    let end = &text[text.ceil_char_boundary(text.len() - half)..];
    format!("{start}{GAP}{end}")
}
