//! CRD ownership.

use super::{CrdChange, Report, Step};
use crate::api::{PackageRevision, PackageSourceSpec, Phase, Reason};
use crate::backend::ReleaseRef;
use crate::world::{Crd, World};

/// Fails if another package holds a CRD that `spec` lists.
pub(super) fn check(world: &World, spec: &PackageSourceSpec) -> Result<(), Report> {
    match spec
        .crds
        .iter()
        .find_map(|crd| Some((crd, holder(world, crd)?)))
    {
        None => Ok(()),
        Some((crd, owner)) => Err(Report::new(
            Reason::CRDOwnershipConflict,
            format!(
                "CRD {crd} is owned by package {owner} until that is deleted or stops listing it"
            ),
        )),
    }
}

/// The other package that owns a CRD, or is installing it, and still lists it.
fn holder<'w>(world: &'w World, crd: &String) -> Option<&'w str> {
    let owner = world.crds.get(crd).and_then(|crd| crd.owner.as_deref());
    if owner == Some(world.name()) {
        return None;
    }
    let mut listing = world.peers.iter().filter(|peer| peer.crds.contains(crd));
    let holder = listing.find(|peer| {
        owner == Some(peer.name()) || peer.present.iter().any(|p| p.crds.contains(crd))
    });
    holder.map(|peer| peer.name())
}

/// The CRDs that the package owns.
pub(super) fn owned(world: &World) -> impl Iterator<Item = &String> {
    let owned = world
        .crds
        .iter()
        .filter(|(_, crd)| crd.owner.as_deref() == Some(world.name()));
    owned.map(|(name, _)| name)
}

/// Before a revision changes releases: lets go of the CRDs that it no longer lists, and takes
/// those that their owner has given up.
pub(super) fn hand_over(world: &World, revision: &PackageRevision) -> Option<Step> {
    let listed = &revision.spec.source.crds;
    if let Some(dropped) = owned(world).find(|name| !listed.contains(name)) {
        return Some(Step::Crd(dropped.clone(), CrdChange::Release));
    }
    // Once the chosen version drops a CRD, it may move on. Taking it back would never end.
    let chosen = |name| {
        world
            .source
            .as_ref()
            .is_some_and(|source| source.spec.crds.contains(name))
    };
    listed.iter().find_map(|name| {
        let crd = world.crds.get(name)?;
        let free = match &crd.owner {
            Some(owner) => owner != world.name() && chosen(name),
            // A release that someone installed by hand keeps its CRDs for as long as it exists.
            None => {
                let release = other_release(revision, crd)?;
                match world.releases.get(&release) {
                    None => return Some(Step::Observe(release)),
                    Some(observed) => observed.as_ref().is_none_or(|o| o.package.is_some()),
                }
            }
        };
        (free && holder(world, name).is_none()).then(|| Step::Crd(name.clone(), CrdChange::Claim))
    })
}

/// Claims a listed CRD that has no owner.
pub(super) fn claim(world: &World, revision: &PackageRevision) -> Option<Step> {
    let mut listed = revision.spec.source.crds.iter();
    let name = listed.find(|name| world.crds.get(*name).is_some_and(|crd| crd.owner.is_none()))?;
    Some(Step::Crd(name.clone(), CrdChange::Claim))
}

/// Claims CRDs that appear after the revision: some programs create their own.
pub(super) fn claim_late(world: &World, revision: &PackageRevision) -> Option<Step> {
    claim(world, revision).filter(|_| revision.status.phase == Phase::Applied)
}

/// Whether a CRD that was handed over still carries the name of another release.
pub(super) fn needs_takeover(world: &World, revision: &PackageRevision) -> bool {
    owned(world).any(|name| {
        let crd = &world.crds[name];
        // A CRD that no chart renders keeps the other name for ever, so this is limited to the
        // revision that gains the CRD or moves it between its own releases.
        let gained = world
            .current()
            .is_none_or(|current| !current.spec.source.crds.contains(name));
        let moved = revision
            .spec
            .removes
            .iter()
            .any(|old| crd.release == Some(old.location()));
        (gained || moved) && other_release(revision, crd).is_some()
    })
}

/// The release that last applied a CRD, unless it is one of the revision's own.
fn other_release(revision: &PackageRevision, crd: &Crd) -> Option<ReleaseRef> {
    let location = crd.release.as_ref()?;
    let (namespace, name) = location.split_once('/')?;
    revision
        .spec
        .releases()
        .all(|c| c.location() != *location)
        .then(|| ReleaseRef {
            package: revision.spec.package.clone(),
            namespace: namespace.to_owned(),
            name: name.to_owned(),
        })
}
