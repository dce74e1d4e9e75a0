//! The checks that can block a package.

use std::collections::BTreeSet;

use jiff::SignedDuration;
use kubepkg_core::resolve::gate;
use kubepkg_core::resolve::state::State;
use kubepkg_core::select::UNVERSIONED;
use kubepkg_core::version::Version;

use super::{Report, Step, rollback, source, values};
use crate::api::{Downgrade, PackageRevisionSpec, PackageSourceSpec, Reason, keys};
use crate::readiness;
use crate::world::World;

/// Releases are not watched, so one that is in the way is read again after this time.
const RELEASE_RECHECK: SignedDuration = SignedDuration::from_secs(30);

/// Kinds whose data does not follow a release to another name or namespace.
const KINDS_WITH_DATA: [&str; 2] = ["PersistentVolumeClaim", "StatefulSet"];

/// What a requirement is needed for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    /// To apply a revision, it must be ready with the values passed to it.
    Apply,
    /// To stay ready, it may also be in the middle of an upgrade.
    StayReady,
}

/// The subject of each requirement, and what is wrong with it.
pub(super) fn dependencies(
    world: &World,
    spec: &PackageSourceSpec,
    purpose: Purpose,
) -> Vec<(String, Option<gate::Unready>)> {
    let requirements = source::requirements(&world.package, spec);
    if requirements.is_empty() {
        return Vec::new();
    }
    let packages = world.peers.iter().map(|peer| {
        let mut offer = peer.offer.clone();
        let passed = values::passed_digest(&requirements, peer.name());
        offer.ready = match purpose {
            Purpose::Apply => {
                offer.ready && peer.passed_values.get(world.name()) == passed.as_ref()
            }
            Purpose::StayReady => peer.serving,
        };
        (offer.name.clone(), offer)
    });
    let state = State {
        packages: packages.collect(),
        apis: BTreeSet::clone(&world.apis),
    };
    let check = |requirement| {
        let problem = gate::requirements(&state, std::slice::from_ref(requirement)).pop();
        (source::subject(requirement).to_owned(), problem)
    };
    requirements.iter().map(check).collect()
}

pub(super) fn requirements(
    world: &World,
    spec: &PackageSourceSpec,
    purpose: Purpose,
) -> Result<(), Report> {
    let unmet = dependencies(world, spec, purpose)
        .into_iter()
        .filter_map(|(_, problem)| problem);
    let unmet: Vec<_> = unmet.map(|problem| problem.to_string()).collect();
    if unmet.is_empty() {
        return Ok(());
    }
    Err(Report::new(
        Reason::RequirementsNotMet,
        format!("waiting for {}", unmet.join("; ")),
    ))
}

pub(super) fn conflicts(world: &World, spec: &PackageSourceSpec) -> Result<(), Report> {
    for other in world.peers.iter().flat_map(|peer| &peer.present) {
        let state = State {
            packages: [(other.name.clone(), other.clone())].into(),
            ..State::default()
        };
        if !gate::conflicts(&state, world.name(), &spec.provides, &spec.conflicts).is_empty() {
            let message = format!(
                "conflicts with the installed package {} {}; delete one of the two",
                other.name, other.version
            );
            return Err(Report::new(Reason::Conflict, message));
        }
    }
    Ok(())
}

pub(super) fn downgrade(world: &World, spec: &PackageSourceSpec) -> Result<(), Report> {
    let parse = |text: &str| Version::parse(text).ok().filter(|_| text != UNVERSIONED);
    // An upgrade that failed may still have migrated data.
    let ran = rollback::point_of_no_return(world)
        .into_iter()
        .chain(world.current().map(|current| &**current));
    if world.package.spec.downgrade == Downgrade::Deny
        && let Some(current) = ran.max_by_key(|revision| parse(&revision.spec.version))
        && let (Some(from), Some(to)) = (parse(&current.spec.version), parse(&spec.version))
        && to.semver().cmp_precedence(from.semver()).is_lt()
    {
        let message = format!(
            "version {} is lower than version {}, which has already run; set spec.downgrade to Allow to apply it",
            spec.version, current.spec.version
        );
        return Err(Report::new(Reason::DowngradeDenied, message));
    }
    Ok(())
}

/// Finds misspelled component names and broken health expressions.
pub(super) fn configuration(world: &World, spec: &PackageRevisionSpec) -> Result<(), Report> {
    // Settings for a component that an upgrade drops must not block that upgrade.
    let earlier = world.revisions.iter().map(|revision| &revision.spec.source);
    let known: BTreeSet<&str> = earlier
        .chain(world.source.iter().map(|source| &source.spec))
        .flat_map(|source| &source.variants)
        .flat_map(|variant| variant.components.iter().map(|c| c.name.as_str()))
        .collect();
    if let Some(name) = world
        .package
        .spec
        .components
        .keys()
        .find(|name| !known.contains(name.as_str()))
    {
        let known = Vec::from_iter(known).join(", ");
        return Err(Report::invalid(format!(
            "spec.components.{name} is not one of the package's components [{known}]"
        )));
    }
    spec.releases().try_for_each(|component| {
        readiness::validate(&spec.install(&component.name))
            .map_err(|problem| Report::invalid(format!("component {}: {problem}", component.name)))
    })
}

/// Blocks if `spec` moves a release that holds data. A move uninstalls the old release, and no
/// rollback brings its volumes back.
pub(super) fn moves(world: &World, spec: &PackageRevisionSpec) -> Option<Step> {
    world.current()?.spec.components.iter().find_map(|old| {
        let new = spec.components.iter().find(|new| new.name == old.name)?;
        if new.location() == old.location() {
            return None;
        }
        let release = old.release(world.name());
        let Some(observed) = world.releases.get(&release) else {
            return Some(Step::Observe(release));
        };
        let mut objects = observed.as_ref()?.objects.iter();
        let data = objects.find(|object| KINDS_WITH_DATA.contains(&object.kind.as_str()))?;
        let message = format!(
            "moving release {release} to {} would delete its {} {}; keep it with namespace and \
             releaseName in spec.components.{}, or first remove it there with enabled: false",
            new.location(),
            data.kind,
            data.name,
            old.name
        );
        Some(Report::invalid(message).into())
    })
}

/// Observes the releases of `spec`, and blocks if one belongs to someone else.
pub(super) fn releases(world: &World, spec: &PackageRevisionSpec) -> Option<Step> {
    spec.releases().find_map(|component| {
        let name = world.name();
        let release = component.release(name);
        let Some(observed) = world.releases.get(&release) else {
            return Some(Step::Observe(release));
        };
        let message = match &observed.as_ref()?.package {
            Some(owner) if owner == name => return None,
            None if world.package.has_flag(keys::ADOPT) => return None,
            Some(owner) => format!(
                "release {release} belongs to package {owner}; choose another name in spec.components.{}.releaseName",
                component.name
            ),
            None => format!(
                "release {release} was not installed by kubepkg; to take it over, run: kubectl annotate package {name} {}=true",
                keys::ADOPT
            ),
        };
        Some(Step::Rest {
            report: Report::new(Reason::ReleaseNotOwned, message),
            until: world.now.checked_add(RELEASE_RECHECK).ok(),
        })
    })
}
