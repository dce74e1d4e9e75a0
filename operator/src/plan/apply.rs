//! Taking one revision from `Pending` to `Applied` or `Failed`.

use std::sync::Arc;

use super::desired::Desired;
use super::revision::marked_revision;
use super::task::{Action, stage};
use super::{Report, Step, crds};
use crate::api::{
    Outcome, PackageRevision, Phase, Reason, RevisionComponent, Stage, StageName, keys,
};
use crate::backend::ReleaseState;
use crate::world::World;

pub(super) fn next(
    world: &World,
    revision: &Arc<PackageRevision>,
    desired: Option<&Desired>,
) -> Step {
    if let Some(step) = fail(world, revision) {
        return step;
    }
    if revision.status.phase == Phase::Pending {
        return fetch(world, revision, desired)
            .unwrap_or_else(|| revision.record(|r| r.status.phase = Phase::Applying));
    }
    let spec = &revision.spec;
    let uninstall = |component| stage(world, revision, component, Action::Uninstall);
    // The old release of a moved component would clash with the new one over cluster-scoped
    // objects, and so would one whose CRDs move.
    // A rollback first removes what the upgrade added.
    let goes_first = |old: &&RevisionComponent| {
        spec.restored_from.is_some()
            || spec.components.iter().any(|c| c.name == old.name)
            || crds::owned(world).any(|name| world.crds[name].release == Some(old.location()))
    };
    hooks(world, revision)
        .or_else(|| crds::hand_over(world, revision))
        .or_else(|| spec.removes.iter().filter(goes_first).find_map(uninstall))
        .or_else(|| components(world, revision))
        .or_else(|| spec.removes.iter().chain(&spec.hooks).find_map(uninstall))
        .or_else(|| crds::claim(world, revision))
        .or_else(|| end_adoption(world, revision))
        .unwrap_or_else(|| revision.record(|r| r.finish(Phase::Applied, "", world.now)))
}

fn fail(world: &World, revision: &PackageRevision) -> Option<Step> {
    let (name, stage) = revision.failed_stage()?;
    let is_hook = revision.spec.hooks.iter().any(|hook| hook.name == name);
    let kind = if is_hook { "hook" } else { "component" };
    let message = format!("{kind} {name}, stage {:?}: {}", stage.name, stage.message);
    Some(revision.record(|r| r.finish(Phase::Failed, &message, world.now)))
}

/// Stores all charts and values first, so that a missing one stops no upgrade half way.
fn fetch(
    world: &World,
    revision: &Arc<PackageRevision>,
    desired: Option<&Desired>,
) -> Option<Step> {
    let mut values = desired
        .filter(|_| revision.spec.restored_from.is_none())
        .map(|desired| desired.values.clone());
    let mut releases = revision.spec.releases();
    releases.find_map(|component| {
        stage(
            world,
            revision,
            component,
            Action::Fetch {
                values: values.take(),
            },
        )
    })
}

fn hooks(world: &World, revision: &Arc<PackageRevision>) -> Option<Step> {
    let spec = &revision.spec;
    let hook = spec
        .hooks
        .iter()
        .find(|hook| revision.outcome(hook, StageName::Ready) != Some(Outcome::Succeeded))?;
    if revision.stage(hook, StageName::Apply).is_some() {
        return install(world, revision, hook);
    }
    // After a backup dropped the status, a deployed component proves that the hooks have run.
    if let Some(first) = spec.components.first() {
        let release = first.release(world.name());
        match world.releases.get(&release) {
            None => return Some(Step::Observe(release)),
            Some(Some(observed)) if marked_revision(observed) == Some(spec.revision) => {
                return None;
            }
            Some(_) => {}
        }
    }
    // A failed hook is left in place for its logs, and its Job would not run again.
    stage(world, revision, hook, Action::Uninstall).or_else(|| install(world, revision, hook))
}

fn components(world: &World, revision: &Arc<PackageRevision>) -> Option<Step> {
    let components = &revision.spec.components;
    let Some(target) = revision.spec.restored_from else {
        return components
            .iter()
            .find_map(|component| install(world, revision, component));
    };
    // Restoring goes backwards, so a component may not be ready until the later steps have
    // restored what it depends on. Readiness is therefore checked afterwards.
    let restoring = components
        .iter()
        .rev()
        .find_map(|component| restore(world, revision, component, target));
    restoring.or_else(|| {
        components
            .iter()
            .find_map(|component| install(world, revision, component))
    })
}

fn install(
    world: &World,
    revision: &Arc<PackageRevision>,
    component: &RevisionComponent,
) -> Option<Step> {
    stage(world, revision, component, apply_action(world, revision))
        .or_else(|| stage(world, revision, component, Action::Check))
}

fn apply_action(world: &World, revision: &PackageRevision) -> Action {
    Action::Apply {
        adopt: world.package.has_flag(keys::ADOPT),
        take_ownership: crds::needs_takeover(world, revision),
    }
}

/// Restores a release that has changed since revision `target`. One that no longer exists is
/// left to be installed in dependency order.
fn restore(
    world: &World,
    revision: &Arc<PackageRevision>,
    component: &RevisionComponent,
    target: u64,
) -> Option<Step> {
    if revision.stage(component, StageName::Apply).is_none() {
        let release = component.release(world.name());
        let Some(observed) = world.releases.get(&release) else {
            return Some(Step::Observe(release));
        };
        let observed = observed.as_ref()?;
        let recorded = world
            .revision(target)
            .and_then(|r| r.progress(component)?.backend_revision);
        let unchanged = observed.state == ReleaseState::Deployed
            && recorded == Some(observed.revision)
            && marked_revision(observed).is_some_and(|number| number <= target);
        if unchanged {
            return Some(revision.record(|r| {
                let progress = r.progress_mut(component);
                progress.backend_revision = recorded;
                progress.stages.push(Stage {
                    name: StageName::Apply,
                    outcome: Outcome::Succeeded,
                    started_at: world.now,
                    message: "the release had not changed".to_owned(),
                    ..Default::default()
                });
            }));
        }
    }
    stage(world, revision, component, apply_action(world, revision))
}

fn end_adoption(world: &World, revision: &PackageRevision) -> Option<Step> {
    let used = world.package.has_flag(keys::ADOPT) && revision.spec.restored_from.is_none();
    used.then_some(Step::Acknowledge {
        annotation: keys::ADOPT,
        refusal: None,
    })
}

/// The hook that has started and not succeeded.
pub(super) fn running_hook(revision: &PackageRevision) -> Option<&RevisionComponent> {
    revision.spec.hooks.iter().find(|hook| {
        revision.stage(hook, StageName::Apply).is_some()
            && revision.outcome(hook, StageName::Ready) != Some(Outcome::Succeeded)
    })
}

pub(super) fn is_cancelled(world: &World, revision: &PackageRevision) -> bool {
    let text = world.package.annotation(keys::CANCEL);
    text.is_some_and(|text| text.trim().parse() == Ok(revision.number()))
}

/// Answers the `cancel` annotation.
pub(super) fn cancel(world: &World) -> Option<Step> {
    let text = world.package.annotation(keys::CANCEL)?;
    let named = world.newest().filter(|newest| is_cancelled(world, newest));
    let Some(revision) = named.filter(|revision| revision.is_running()) else {
        let answered =
            named.is_some_and(|revision| revision.status.reason == Some(Reason::Cancelled));
        let message = format!(
            "ignored the annotation {}: {text} is not the number of a running revision",
            keys::CANCEL
        );
        let refusal = (!answered).then(|| Report::invalid(message));
        return Some(Step::Acknowledge {
            annotation: keys::CANCEL,
            refusal,
        });
    };
    let applying = revision
        .spec
        .releases()
        .find(|c| revision.outcome(c, StageName::Apply) == Some(Outcome::Running));
    let hook = running_hook(revision)
        .filter(|hook| revision.outcome(hook, StageName::Uninstall) != Some(Outcome::Failed));
    let cleanup = applying
        .and_then(|component| stage(world, revision, component, Action::Settle))
        .or_else(|| stage(world, revision, hook?, Action::Uninstall));
    Some(cleanup.unwrap_or_else(|| {
        revision.record(|r| {
            r.finish(Phase::Failed, "cancelled on request", world.now);
            r.status.reason = Some(Reason::Cancelled);
        })
    }))
}
