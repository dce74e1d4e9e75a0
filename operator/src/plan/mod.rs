//! The state machine. [`next`] looks at a [`World`] and returns the one thing to do next.
//!
//! Nothing here performs I/O or remembers anything. Progress is recorded in the revisions and
//! every step can be repeated, so a restarted operator takes the same path as a running one.

mod apply;
mod crds;
mod desired;
mod gate;
mod history;
mod removal;
mod revision;
mod rollback;
pub(crate) mod source;
pub(crate) mod status;
mod step;
pub(crate) mod task;
#[cfg(test)]
mod tests;
mod upgrade;
pub(crate) mod values;

pub(crate) use step::{CrdChange, Report, Step};

use crate::api::{Phase, Reason, keys};
use crate::world::World;

/// Decides the next step. The first rule that applies wins.
pub(crate) fn next(world: &World) -> Step {
    if world.package.is_deleted() {
        return removal::next(world);
    }
    add_finalizer(world)
        .or_else(|| history::tidy(world))
        .or_else(|| apply::cancel(world))
        .unwrap_or_else(|| hold_if_suspended(world, converge(world)))
}

/// Whether a running task must be stopped. Other changes wait until it has ended, because an
/// interrupted Helm run leaves a release half upgraded.
pub(crate) fn interrupts(world: &World, task: &task::Task) -> bool {
    let cleans_up = matches!(task.action, task::Action::Settle | task::Action::Uninstall);
    !cleans_up && (world.package.is_deleted() || apply::is_cancelled(world, &task.revision))
}

fn add_finalizer(world: &World) -> Option<Step> {
    (!has_finalizer(world)).then_some(Step::SetFinalizer(true))
}

fn has_finalizer(world: &World) -> bool {
    let mut finalizers = world.package.metadata.finalizers.iter().flatten();
    finalizers.any(|name| name == keys::FINALIZER)
}

fn converge(world: &World) -> Step {
    let desired = desired::desired(world);
    // Only `cancel` stops a migration half way.
    if let Some(newest) = world.newest()
        && newest.is_running()
        && apply::running_hook(newest).is_some()
    {
        return apply::next(world, newest, None);
    }
    let urgent =
        rollback::requested(world, desired.as_ref().ok()).or_else(|| rollback::automatic(world));
    if let Some(step) = urgent {
        return step;
    }
    let change = match &desired {
        Ok(desired) => upgrade::next(world, desired),
        Err(report) => Some(report.clone().into()),
    };
    let Some(newest) = world.newest() else {
        return change.unwrap_or(Step::Done);
    };
    if !newest.is_running() {
        return change
            .or_else(|| crds::claim_late(world, newest))
            .unwrap_or_else(|| upgrade::outcome(world, newest));
    }
    // A revision that has not started waits when it is blocked. One that has started goes on
    // until another can replace it.
    let started = newest.status.phase == Phase::Applying || newest.spec.restored_from.is_some();

    match change {
        Some(step @ Step::Rest { .. }) if !started => step,
        Some(step @ (Step::Observe(_) | Step::Create(_))) => step,
        _ => apply::next(world, newest, desired.as_ref().ok()),
    }
}

fn hold_if_suspended(world: &World, step: Step) -> Step {
    if !world.package.spec.suspend || matches!(step, Step::Rest { .. } | Step::Observe(_)) {
        return step;
    }
    let message = "a change is waiting; set spec.suspend to false to apply it";
    Report::new(Reason::Suspended, message).into()
}
