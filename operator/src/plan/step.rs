//! What the state machine can decide.

use jiff::Timestamp;

use super::task::Task;
use crate::api::{PackageRevision, PackageRevisionSpec, Reason};
use crate::backend::ReleaseRef;

/// One thing for the controller to do before it asks again.
pub(crate) enum Step {
    /// Add or remove the Package's finalizer.
    SetFinalizer(bool),
    /// Remove the annotation of a request that was answered or refused.
    Acknowledge {
        annotation: &'static str,
        refusal: Option<Report>,
    },
    /// Read a release into [`World::releases`](crate::world::World::releases).
    Observe(ReleaseRef),
    /// Create a revision.
    Create(Box<PackageRevisionSpec>),
    /// Change the status of a revision.
    Record(Box<PackageRevision>),
    /// Delete the revision with this number.
    Prune(u64),
    /// Change the CRD with this name.
    Crd(String, CrdChange),
    /// Run a task and record its result.
    Run(Box<Task>),
    /// Publish the report, then wait for a change or the given time.
    Rest {
        report: Report,
        until: Option<Timestamp>,
    },
    /// The Package is no longer the operator's concern.
    Done,
}

impl Step {
    /// Whether the status of `unsaved` must be written to the cluster before this step.
    ///
    /// Steps that a restart can repeat without any effect on the package do not need it. That
    /// leaves two writes for a small install: before Helm runs, and at the end.
    pub fn needs_saved(&self, unsaved: &PackageRevision) -> bool {
        match self {
            Step::Observe(_) => false,
            Step::Record(revision) => revision.number() != unsaved.number(),
            Step::Run(task) => task.changes_release() || task.revision.number() != unsaved.number(),
            _ => true,
        }
    }
}

/// A change of a CRD's ownership.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CrdChange {
    /// Make the package its owner and protect it from Helm.
    Claim,
    /// Leave it without an owner, protected from Helm.
    Release,
    /// Delete it with all its objects.
    Delete,
}

/// The reason and message of the `Ready` condition or of an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Report {
    pub reason: Reason,
    pub message: String,
}

impl Report {
    pub fn new(reason: Reason, message: impl Into<String>) -> Report {
        Report {
            reason,
            message: message.into(),
        }
    }

    pub fn invalid(message: impl Into<String>) -> Report {
        Report::new(Reason::InvalidConfiguration, message)
    }
}

impl From<Report> for Step {
    fn from(report: Report) -> Step {
        Step::Rest {
            report,
            until: None,
        }
    }
}
