//! The list of revisions: adding, retiring and pruning.

use std::collections::BTreeSet;

use super::revision::marked_revision;
use super::{Step, rollback};
use crate::api::{PackageRevision, PackageRevisionSpec, Phase, RevisionComponent};
use crate::world::World;

const DEFAULT_LIMIT: u32 = 10;

/// Creates `spec` as the next revision.
pub(super) fn append(world: &World, mut spec: PackageRevisionSpec) -> Step {
    // If someone deleted revisions, a reused number would pass for one that is deployed.
    let deployed = world
        .releases
        .values()
        .flatten()
        .filter_map(marked_revision);
    let used = deployed.chain(world.newest().map(|newest| newest.number()));
    spec.revision = used.max().unwrap_or(0) + 1;
    spec.previous_revision = world.current().map(|current| current.number());

    let mut seen: BTreeSet<_> = spec.releases().map(RevisionComponent::location).collect();
    let earlier = world
        .newest()
        .into_iter()
        .flat_map(|newest| inventory(newest));
    spec.removes = earlier
        .filter(|component| seen.insert(component.location()))
        .cloned()
        .collect();

    let foreign = spec.components.iter().filter(|component| {
        let observed = world.releases.get(&component.release(world.name()));
        matches!(observed, Some(Some(found)) if found.package.is_none())
    });
    let all: BTreeSet<_> = foreign
        .map(RevisionComponent::location)
        .chain(adopted(world))
        .collect();
    spec.adopted = all.into_iter().collect();
    Step::Create(Box::new(spec))
}

/// The releases that the package took over and still has.
pub(super) fn adopted(world: &World) -> impl Iterator<Item = String> {
    world.newest().into_iter().flat_map(|newest| {
        inventory(newest)
            .map(RevisionComponent::location)
            .filter(|release| newest.spec.adopted.contains(release))
    })
}

/// Every release that can exist while `revision` is the newest, in the order of removal. Each
/// revision inherits unfinished removals, so pruning never forgets a release.
pub(super) fn inventory(revision: &PackageRevision) -> impl Iterator<Item = &RevisionComponent> {
    let spec = &revision.spec;
    let leftovers = spec
        .hooks
        .iter()
        .chain(&spec.removes)
        .filter(|_| !revision.has_succeeded());
    leftovers.chain(spec.components.iter().rev())
}

/// The latest failed attempt at the desired state, unless a later one succeeded.
pub(super) fn last_failed(world: &World) -> Option<&PackageRevision> {
    let digest = &world.newest()?.spec.desired_digest;
    let revisions = world.revisions.iter().rev().map(|revision| &**revision);
    revisions
        .take_while(|r| {
            r.spec.desired_digest == *digest && (!r.has_succeeded() || r.is_automatic_rollback())
        })
        .find(|revision| revision.status.phase == Phase::Failed)
}

/// Updates the phase of a replaced revision, or deletes one beyond the limit.
pub(super) fn tidy(world: &World) -> Option<Step> {
    let (newest, older) = world.revisions.split_last()?;
    older
        .iter()
        .find_map(|old| retire(world, old, newest))
        .or_else(|| prune(world, newest))
}

fn retire(world: &World, old: &PackageRevision, newest: &PackageRevision) -> Option<Step> {
    let phase = match old.status.phase {
        Phase::Pending | Phase::Applying => Phase::Superseded,
        Phase::Applied if !newest.has_succeeded() => return None,
        Phase::Applied if newest.spec.requested => Phase::RolledBack,
        Phase::Applied => Phase::Superseded,
        _ => return None,
    };
    // Backups drop the status. The specs of later revisions still show which ones succeeded.
    let was_current = world
        .revisions
        .iter()
        .any(|r| r.spec.previous_revision == Some(old.number()));
    Some(old.record(|old| {
        old.status.succeeded |= was_current;
        old.finish(
            phase,
            &format!("replaced by revision {}", newest.number()),
            world.now,
        );
    }))
}

fn prune(world: &World, newest: &PackageRevision) -> Option<Step> {
    let limit = world
        .package
        .spec
        .revision_history_limit
        .unwrap_or(DEFAULT_LIMIT);
    let mut kept = world
        .revisions
        .iter()
        .filter(|r| !r.is_deleted())
        .map(|r| r.number());
    if kept.clone().count() <= limit as usize {
        return None;
    }
    let needed = [
        Some(newest.number()),
        newest.spec.restored_from.filter(|_| newest.is_running()),
        world.current().map(|current| current.number()),
        last_failed(world).map(PackageRevision::number),
        rollback::point_of_no_return(world).map(PackageRevision::number),
    ];
    kept.find(|number| !needed.contains(&Some(*number)))
        .map(Step::Prune)
}
