//! Deleting a package. Neither its source nor its charts are needed for that.

use super::task::{Action, stage};
use super::{CrdChange, Step, crds, has_finalizer, history};
use crate::api::{CrdPolicy, Phase};
use crate::world::World;

pub(super) fn next(world: &World) -> Step {
    if !has_finalizer(world) {
        return Step::Done;
    }
    let change = match world.package.spec.crd_policy {
        CrdPolicy::Retain => CrdChange::Release,
        CrdPolicy::Delete => CrdChange::Delete,
    };
    // The newest revision goes last, because it records what was uninstalled.
    let oldest = world
        .revisions
        .iter()
        .find(|revision| !revision.is_deleted());
    uninstall(world)
        .or_else(|| {
            crds::owned(world)
                .next()
                .map(|name| Step::Crd(name.clone(), change))
        })
        .or_else(|| oldest.map(|revision| Step::Prune(revision.number())))
        .unwrap_or(Step::SetFinalizer(false))
}

fn uninstall(world: &World) -> Option<Step> {
    let newest = world.newest()?;
    // If someone removes the finalizer, a new Package must not take this revision for applied.
    if newest.status.phase != Phase::Superseded {
        return Some(
            newest.record(|r| r.finish(Phase::Superseded, "the package was deleted", world.now)),
        );
    }
    history::inventory(newest)
        .find_map(|component| stage(world, newest, component, Action::Uninstall))
}
