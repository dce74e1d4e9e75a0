//! Rollbacks. Each is a new revision that copies an earlier one and is applied like any other.

use super::desired::Desired;
use super::{Report, Step, crds, gate, history};
use crate::api::{PackageRevision, PackageRevisionSpec, Phase, Reason, StageName, keys};
use crate::world::World;

/// Answers the `rollback-to` annotation.
pub(super) fn requested(world: &World, desired: Option<&Desired>) -> Option<Step> {
    let text = world.package.annotation(keys::ROLLBACK_TO)?;
    let number = text.trim().parse().ok();
    let acknowledge = |refusal| {
        Some(Step::Acknowledge {
            annotation: keys::ROLLBACK_TO,
            refusal,
        })
    };
    // The annotation is removed while its revision runs, so a later one is a new request.
    if world
        .newest()
        .is_some_and(|n| n.is_running() && n.spec.requested && n.spec.restored_from == number)
    {
        return acknowledge(None);
    }
    match requested_target(world, number) {
        Err(problem) => {
            let message = format!("cannot roll back to revision {text}: {problem}");
            acknowledge(Some(Report::new(Reason::RollbackFailed, message)))
        }
        Ok(target) => {
            let answered = desired.map_or(&world.newest()?.spec, |desired| &desired.spec);
            let spec = PackageRevisionSpec {
                requested: true,
                attempt: 1,
                ..restoring(target, answered)
            };
            Some(history::append(world, spec))
        }
    }
}

fn requested_target(world: &World, number: Option<u64>) -> Result<&PackageRevision, String> {
    let good = || {
        world
            .revisions
            .iter()
            .filter(|revision| revision.has_succeeded())
    };
    let target = good()
        .find(|revision| Some(revision.number()) == number)
        .ok_or_else(|| {
            let numbers: Vec<_> = good()
                .map(|revision| revision.number().to_string())
                .collect();
            format!(
                "the revisions that succeeded and are still kept are [{}]",
                numbers.join(", ")
            )
        })?;
    restorable(world, target)
}

/// Rolls a failed upgrade back where that is wanted and safe.
pub(super) fn automatic(world: &World) -> Option<Step> {
    let failed = world.newest().filter(|newest| {
        newest.status.phase == Phase::Failed
            && newest.status.reason != Some(Reason::Cancelled)
            && newest.spec.restored_from.is_none()
    })?;
    let target = automatic_target(world).ok()?;
    Some(history::append(world, restoring(target, &failed.spec)))
}

/// The revision that a failed upgrade returns to, or why it does not.
pub(super) fn automatic_target(world: &World) -> Result<&PackageRevision, String> {
    let target = world
        .current()
        .ok_or("there is no earlier revision to return to")?;
    if world.package.spec.upgrade.atomic == Some(false) {
        return Err("spec.upgrade.atomic is false".to_owned());
    }
    if let Some(revision) = point_of_no_return(world) {
        return Err(format!(
            "version {} does not declare rollback as safe, so fix forward",
            revision.spec.version
        ));
    }
    restorable(world, target)
}

/// The latest revision after the current one that ran a version which is not safe to leave. It
/// may have migrated data even though it failed, whatever the revisions after it declare.
pub(super) fn point_of_no_return(world: &World) -> Option<&PackageRevision> {
    let current = world.current()?;
    let newest = world.newest()?.number();
    let mut later = world
        .revisions
        .iter()
        .rev()
        .take_while(|r| r.number() > current.number());
    let found = later.find(|revision| {
        let ran = revision
            .stages()
            .any(|(_, stage)| stage.name == StageName::Apply);
        let migrated = ran && revision.spec.version != current.spec.version;
        let just_failed = revision.number() == newest && revision.status.phase == Phase::Failed;
        !revision.spec.rollback_safe && (migrated || just_failed)
    });
    found.map(|revision| &**revision)
}

fn restorable<'r>(
    world: &World,
    target: &'r PackageRevision,
) -> Result<&'r PackageRevision, String> {
    let source = &target.spec.source;
    if source.variants.is_empty() {
        return Err(format!(
            "revision {} does not record its charts",
            target.number()
        ));
    }
    let restored = |release: &String| {
        target
            .spec
            .components
            .iter()
            .any(|c| c.location() == *release)
    };
    if let Some(release) = history::adopted(world).find(|release| !restored(release)) {
        return Err(format!(
            "that would uninstall the adopted release {release}"
        ));
    }
    gate::conflicts(world, source)
        .and_then(|()| crds::check(world, source))
        .map_err(|report| report.message)?;
    Ok(target)
}

/// A copy of `target` that counts as the answer to the desired state of `answered`.
fn restoring(target: &PackageRevision, answered: &PackageRevisionSpec) -> PackageRevisionSpec {
    PackageRevisionSpec {
        restored_from: Some(target.number()),
        requested: false,
        hooks: Vec::new(),
        desired_digest: answered.desired_digest.clone(),
        package_generation: answered.package_generation,
        attempt: answered.attempt,
        inherited_variant: answered.inherited_variant.clone(),
        ..target.spec.clone()
    }
}
