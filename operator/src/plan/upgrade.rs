//! When the desired state needs a new revision, and what to report when it does not.

use jiff::Timestamp;
use kubepkg_core::units::count;

use super::desired::Desired;
use super::gate::{self, Purpose};
use super::{Report, Step, crds, history, rollback};
use crate::api::{PackageRevision, PackageRevisionSpec, Phase, Reason, keys};
use crate::world::World;

/// The step towards a new revision or what blocks it; `None` if the newest one is the answer.
pub(super) fn next(world: &World, desired: &Desired) -> Option<Step> {
    let answer = world.newest().filter(|newest| {
        let replaced = matches!(newest.status.phase, Phase::Superseded | Phase::RolledBack);
        newest.spec.desired_digest == desired.spec.desired_digest && !replaced
    });
    let Some(newest) = answer else {
        return Some(start(world, desired, 1));
    };
    if newest.status.phase == Phase::Pending {
        // It may have waited for the mirror for a long time.
        return gate::requirements(world, &newest.spec.source, Purpose::Apply)
            .err()
            .map(Step::from);
    }
    let due = retry_time(world, newest)?;
    if newest.spec.package_generation != world.package.generation() {
        return Some(start(world, desired, 1));
    }
    (due <= world.now).then(|| start(world, desired, newest.spec.attempt.saturating_add(1)))
}

fn start(world: &World, desired: &Desired, attempt: u32) -> Step {
    let mut spec = PackageRevisionSpec {
        attempt,
        ..desired.spec.clone()
    };
    if world
        .current()
        .is_none_or(|current| current.spec.version == spec.version)
    {
        spec.hooks.clear();
    }
    match check(world, &spec) {
        Err(report) => report.into(),
        Ok(()) => gate::releases(world, &spec)
            .or_else(|| gate::moves(world, &spec))
            .unwrap_or_else(|| history::append(world, spec)),
    }
}

fn check(world: &World, spec: &PackageRevisionSpec) -> Result<(), Report> {
    gate::configuration(world, spec)?;
    gate::downgrade(world, &spec.source)?;
    gate::requirements(world, &spec.source, Purpose::Apply)?;
    gate::conflicts(world, &spec.source)?;
    crds::check(world, &spec.source)
}

/// When the desired state is tried again, if `newest` ended an attempt that failed.
pub(super) fn retry_time(world: &World, newest: &PackageRevision) -> Option<Timestamp> {
    let failed = newest.status.phase == Phase::Failed || newest.is_automatic_rollback();
    if !failed || newest.spec.requested || newest.status.reason == Some(Reason::Cancelled) {
        return None;
    }
    let factor = 2_u32.saturating_pow(newest.spec.attempt.saturating_sub(1));
    let wait = world.policy.retry_backoff.saturating_mul(factor);
    newest
        .status
        .finished_at?
        .checked_add(wait.min(world.policy.retry_backoff_max))
        .ok()
}

/// Reports how the newest revision ended.
pub(super) fn outcome(world: &World, newest: &PackageRevision) -> Step {
    let until = retry_time(world, newest);
    let mut report = describe(world, newest);
    if report.reason.is_ready()
        && let Err(unmet) = gate::requirements(world, &newest.spec.source, Purpose::StayReady)
    {
        return unmet.into();
    }
    if report.reason != Reason::ReconciliationSucceeded {
        let when = until
            .map(|time| format!("at {time:.0}, or "))
            .unwrap_or_default();
        report.message += &format!(
            "; the desired state is applied again {when}when you change it or the annotation {}",
            keys::RETRY
        );
    }
    Step::Rest { report, until }
}

fn describe(world: &World, newest: &PackageRevision) -> Report {
    let (number, version) = (newest.number(), &newest.spec.version);
    let failure = |revision: &PackageRevision| {
        format!(
            "revision {} (version {}) failed: {}",
            revision.number(),
            revision.spec.version,
            revision.status.message
        )
    };
    let (reason, message) = match (newest.has_succeeded(), newest.spec.restored_from) {
        _ if newest.status.reason == Some(Reason::Cancelled) => (
            Reason::Cancelled,
            format!("revision {number} was cancelled and may be partly applied"),
        ),
        (true, None) => {
            let components = count(newest.spec.components.len(), "component", "components");
            (
                Reason::ReconciliationSucceeded,
                format!("revision {number} runs version {version} with {components}"),
            )
        }
        (true, Some(target)) if newest.spec.requested => (
            Reason::RolledBack,
            format!("rolled back to revision {target} (version {version}) on request"),
        ),
        (true, Some(target)) => {
            let cause = history::last_failed(world)
                .map_or_else(|| "the upgrade failed".to_owned(), failure);
            (
                Reason::UpgradeRolledBack,
                format!("{cause}; rolled back to revision {target} (version {version})"),
            )
        }
        (false, Some(target)) => (
            Reason::RollbackFailed,
            format!(
                "the rollback to revision {target} failed: {}",
                newest.status.message
            ),
        ),
        (false, None) => {
            let obstacle = rollback::automatic_target(world).err().unwrap_or_default();
            (
                Reason::UpgradeFailed,
                format!("{}; not rolled back: {obstacle}", failure(newest)),
            )
        }
    };
    Report { reason, message }
}
