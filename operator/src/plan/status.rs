//! The status of a Package. The same world gives the same status, so it is written only once.

use std::collections::BTreeMap;

use kubepkg_core::text::one_line;

use super::gate::{self, Purpose};
use super::{Report, history, source, upgrade, values};
use crate::api::{
    Condition, Dependency, Failure, HistoryEntry, MAX_MESSAGE, PackageStatus, READY, Reason, Retry,
    bounded,
};
use crate::world::World;

/// Entries in `status.history`.
const MAX_HISTORY: usize = 10;

pub(crate) fn status(world: &World, report: &Report) -> PackageStatus {
    let current = world.current();
    let retry = retry(world, report.reason);
    let passed = world.peers.iter().filter_map(|peer| {
        Some((
            peer.name().to_owned(),
            values::passed_digest(&peer.requires, world.name())?,
        ))
    });
    let history = world
        .revisions
        .iter()
        .rev()
        .take(MAX_HISTORY)
        .map(|revision| HistoryEntry {
            revision: revision.number(),
            version: revision.spec.version.clone(),
            phase: revision.status.phase,
        });
    PackageStatus {
        observed_generation: world.package.generation(),
        conditions: conditions(world, report, retry.is_some()),
        dependencies: dependencies(world, report.reason),
        passed_values: passed.collect(),
        version: current
            .map(|revision| revision.spec.version.clone())
            .unwrap_or_default(),
        variant: values::variant(world).to_owned(),
        current_revision: current.map_or(0, |revision| revision.number()),
        history: history.collect(),
        retry,
        last_failure: last_failure(world),
    }
}

fn conditions(world: &World, report: &Report, retried: bool) -> Vec<Condition> {
    let condition = |name: &str, holds: bool, message: &str| {
        let condition = Condition {
            r#type: name.to_owned(),
            status: if holds { "True" } else { "False" }.to_owned(),
            reason: report.reason.to_string(),
            message: bounded(&one_line(message), MAX_MESSAGE),
            observed_generation: world.package.generation(),
            ..Condition::default()
        };
        condition.dated(&world.package.status.conditions, world.now)
    };
    let heals_itself = retried
        || matches!(
            report.reason,
            Reason::Progressing
                | Reason::RequirementsNotMet
                | Reason::ArtifactUnavailable
                | Reason::Uninstalling
        );
    let ready = report.reason.is_ready();
    let mut conditions = vec![condition(READY, ready, &report.message)];
    if !ready {
        conditions.push(match heals_itself {
            true => condition(
                "Reconciling",
                true,
                "the operator keeps trying; see the Ready condition",
            ),
            false => condition(
                "Stalled",
                true,
                "someone has to act; see the Ready condition",
            ),
        });
    }
    conditions
}

fn dependencies(world: &World, reason: Reason) -> BTreeMap<String, Dependency> {
    let selected = source::select(
        &world.package,
        world.source.as_deref(),
        values::variant(world),
    )
    .ok();
    let (spec, purpose) = match reason.is_ready() {
        true => (
            world.current().map(|current| &current.spec.source),
            Purpose::StayReady,
        ),
        false => (selected.as_ref(), Purpose::Apply),
    };
    let mut all = BTreeMap::new();
    for (name, problem) in spec
        .into_iter()
        .flat_map(|spec| gate::dependencies(world, spec, purpose))
    {
        all.entry(name).or_insert(Dependency { ready: true }).ready &= problem.is_none();
    }
    all
}

fn retry(world: &World, reason: Reason) -> Option<Retry> {
    let newest = world.newest()?;
    let attempt = newest.spec.attempt;
    match reason {
        Reason::UpgradeFailed | Reason::UpgradeRolledBack | Reason::RollbackFailed => Some(Retry {
            attempts: attempt,
            next_attempt: Some(upgrade::retry_time(world, newest)?),
        }),
        Reason::Progressing => {
            let attempts = if newest.is_automatic_rollback() {
                attempt
            } else {
                attempt.saturating_sub(1)
            };
            (attempts > 0).then_some(Retry {
                attempts,
                next_attempt: None,
            })
        }
        _ => None,
    }
}

fn last_failure(world: &World) -> Option<Failure> {
    let revision = match world.package.is_deleted() {
        true => &**world.newest()?,
        false => history::last_failed(world)?,
    };
    let (component, stage) = revision.failed_stage()?;
    Some(Failure {
        revision: revision.number(),
        component: component.to_owned(),
        stage: stage.clone(),
    })
}
