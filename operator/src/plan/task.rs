//! Tasks: the slow work of a stage, and how its result is recorded.

use std::sync::Arc;

use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use super::desired::{DEFAULT_TIMEOUT, timeout};
use super::values::RevisionValues;
use super::{Report, Step};
use crate::api::{
    MAX_MESSAGE, Outcome, PackageRevision, Reason, RevisionComponent, Stage, StageName, bounded,
    keys,
};
use crate::backend::{BackendRevision, ToolRun};
use crate::world::World;

/// A stage fails when it is out of time and was interrupted this often. Time alone is not
/// enough: an outage of the operator is not the package's fault.
const MAX_INTERRUPTIONS: u32 = 10;
/// Bytes of output kept for a stage that succeeded. A revision can have hundreds of those.
const SUCCESS_OUTPUT: usize = 256;

/// One stage of one component.
pub(crate) struct Task {
    pub revision: Arc<PackageRevision>,
    /// For a rollback, the revision that it restores.
    pub target: Option<Arc<PackageRevision>>,
    pub component: RevisionComponent,
    pub action: Action,
    pub timeout: SignedDuration,
    /// The versions that a hook migrates between; null for other components.
    pub hook_values: Value,
}

pub(crate) enum Action {
    /// Store the chart in the cluster. The first component also stores the revision's values:
    /// the given ones, or those of the target.
    Fetch {
        values: Option<RevisionValues>,
    },
    /// Apply or restore the release.
    Apply {
        adopt: bool,
        take_ownership: bool,
    },
    /// Clean up after a cancelled `Apply`.
    Settle,
    /// Check readiness once.
    Check,
    Uninstall,
}

/// What a task produced.
pub(crate) enum Product {
    Nothing,
    /// The digest of the stored chart archive.
    Archive(String),
    Release(BackendRevision),
}

/// Why a task did not succeed.
pub(crate) enum Setback {
    /// Objects are not ready yet.
    NotReady(String),
    /// Something outside the package failed. The task is repeated.
    Unavailable(String),
    /// The chart cannot be prepared as configured. The task is repeated.
    Invalid(String),
    /// The stage failed.
    Failed(String),
}

impl Action {
    pub fn stage(&self) -> StageName {
        match self {
            Action::Fetch { .. } => StageName::Fetch,
            Action::Apply { .. } | Action::Settle => StageName::Apply,
            Action::Check => StageName::Ready,
            Action::Uninstall => StageName::Uninstall,
        }
    }
}

/// Records the start of a stage, then runs it. Returns `None` once it has succeeded.
pub(super) fn stage(
    world: &World,
    revision: &Arc<PackageRevision>,
    component: &RevisionComponent,
    action: Action,
) -> Option<Step> {
    let name = action.stage();
    match revision.outcome(component, name) {
        Some(Outcome::Succeeded) => None,
        Some(_) => Some(Step::Run(Box::new(Task {
            revision: Arc::clone(revision),
            target: revision
                .spec
                .restored_from
                .and_then(|number| world.revision(number))
                .cloned(),
            component: component.clone(),
            action,
            timeout: timeout(&world.package).unwrap_or(DEFAULT_TIMEOUT),
            hook_values: match world.current() {
                Some(from) if revision.spec.hooks.contains(component) => {
                    json!({"kubepkg": {"fromVersion": from.spec.version, "toVersion": revision.spec.version}})
                }
                _ => Value::Null,
            },
        }))),
        None => Some(revision.record(|r| {
            let stages = &mut r.progress_mut(component).stages;
            // A hook is uninstalled both before and after it runs.
            stages.retain(|stage| stage.name != StageName::Uninstall);
            stages.push(Stage {
                name,
                started_at: world.now,
                ..Stage::default()
            });
        })),
    }
}

impl Task {
    pub fn changes_release(&self) -> bool {
        !matches!(self.action, Action::Fetch { .. } | Action::Check)
    }

    /// What the Package reports while the task runs or waits to be repeated.
    pub fn report(&self) -> Report {
        let spec = &self.revision.spec;
        let stage = self.revision.stage(&self.component, self.action.stage());
        let mut detail = format!("component {}", self.component.name);
        if let Some(stage) = stage.filter(|stage| !stage.message.is_empty()) {
            detail += &format!(": {}", stage.message);
        }
        if !self.revision.is_running() {
            if stage.is_some_and(|stage| stage.outcome == Outcome::Failed) {
                detail += &format!(
                    "; retrying. To leave the release behind, remove the finalizer {}",
                    keys::FINALIZER
                );
            }
            return Report::new(Reason::Uninstalling, format!("uninstalling {detail}"));
        }
        let activity = match (self.revision.status.reason, spec.restored_from) {
            (Some(_), _) => "cannot start".to_owned(),
            (None, Some(target)) => format!("restoring revision {target} as"),
            (None, None) => "applying".to_owned(),
        };
        Report::new(
            self.revision.status.reason.unwrap_or(Reason::Progressing),
            format!(
                "{activity} revision {} (version {}): {detail}",
                spec.revision, spec.version
            ),
        )
    }

    /// Writes the task's result into `revision`.
    pub fn conclude(
        &self,
        revision: &mut PackageRevision,
        result: Result<Product, Setback>,
        run: Option<ToolRun>,
        now: Timestamp,
    ) {
        let name = self.action.stage();
        if name == StageName::Fetch {
            revision.status.reason = match &result {
                Err(Setback::Unavailable(_)) => Some(Reason::ArtifactUnavailable),
                Err(Setback::Invalid(_)) => Some(Reason::InvalidConfiguration),
                _ => None,
            };
        }
        let progress = revision.progress_mut(&self.component);
        match &result {
            Ok(Product::Archive(digest)) => progress.archive_digest.clone_from(digest),
            Ok(Product::Release(number)) => progress.backend_revision = Some(*number),
            _ => {}
        }
        let Some(stage) = progress.stages.iter_mut().find(|stage| stage.name == name) else {
            return;
        };
        let (outcome, message) = self.judge(stage, result, now);
        stage.message = bounded(&message, MAX_MESSAGE);
        if outcome != Outcome::Running {
            stage.end(outcome, now);
            if self.changes_release() {
                // Only the tool's own time counts, not the queue or an outage before it.
                stage.duration_millis = run
                    .as_ref()
                    .and_then(|run| run.duration.as_millis().try_into().ok());
            }
        }
        if let Some(ToolRun {
            mut output,
            exit_code,
            ..
        }) = run
        {
            if outcome == Outcome::Succeeded {
                output.drain(
                    ..output.ceil_char_boundary(output.len().saturating_sub(SUCCESS_OUTPUT)),
                );
            }
            stage.output = output;
            stage.exit_code = exit_code;
        }
    }

    fn judge(
        &self,
        stage: &mut Stage,
        result: Result<Product, Setback>,
        now: Timestamp,
    ) -> (Outcome, String) {
        let overdue = now.duration_since(stage.started_at) >= self.time_allowed();
        match result {
            Ok(_) if matches!(self.action, Action::Settle) => {
                (Outcome::Failed, "cancelled".to_owned())
            }
            Ok(_) => (Outcome::Succeeded, String::new()),
            Err(Setback::Failed(message)) => (Outcome::Failed, message),
            Err(Setback::NotReady(message)) if overdue => (
                Outcome::Failed,
                format!("not ready within {:#}: {message}", self.timeout),
            ),
            Err(Setback::Unavailable(message)) if self.changes_release() => {
                stage.interruptions += 1;
                let hopeless = overdue && stage.interruptions >= MAX_INTERRUPTIONS;
                (
                    if hopeless {
                        Outcome::Failed
                    } else {
                        Outcome::Running
                    },
                    message,
                )
            }
            Err(
                Setback::NotReady(message)
                | Setback::Unavailable(message)
                | Setback::Invalid(message),
            ) => (Outcome::Running, message),
        }
    }

    /// Applying a component and waiting for it share one timeout.
    fn time_allowed(&self) -> SignedDuration {
        let applied = self
            .revision
            .stage(&self.component, StageName::Apply)
            .filter(|_| matches!(self.action, Action::Check));
        let used = applied.and_then(|stage| i64::try_from(stage.duration_millis?).ok());
        self.timeout
            .saturating_sub(SignedDuration::from_millis(used.unwrap_or(0)))
    }
}
