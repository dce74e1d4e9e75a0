//! What packages need to know about each other.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use kubepkg_core::api::Requirement;
use kubepkg_core::resolve::state::{DEFAULT_VARIANT, InstalledPackage};

use crate::api::{Package, PackageRevision, PackageSource, Reason};
use crate::plan::source::{requirements, select, subject};

/// A summary of a package. When it changes, related packages are reconciled.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Peer {
    /// What it offers to packages that require it.
    pub offer: InstalledPackage,
    /// Whether it is ready, or on its way from one good revision to the next.
    pub serving: bool,
    /// Its current and its newest revision: objects of both may be in the cluster.
    pub present: Vec<InstalledPackage>,
    /// The requirements of its chosen version, which may not be applied yet.
    pub requires: Vec<Requirement>,
    /// The CRDs of its chosen version.
    pub crds: Vec<String>,
    /// The digests of the passed values that its readiness accounts for.
    pub passed_values: BTreeMap<String, String>,
    /// The names that others may know it by: its own, capabilities and CRDs.
    names: BTreeSet<String>,
    /// The names that it requires, conflicts with or lists as CRDs.
    interests: BTreeSet<String>,
}

impl Peer {
    pub fn new(
        package: &Package,
        source: Option<&PackageSource>,
        revisions: &[Arc<PackageRevision>],
    ) -> Peer {
        let status = &package.status;
        let reports = |reason: Reason| {
            status
                .ready()
                .is_some_and(|ready| ready.reason == reason.to_string())
        };
        let current = revisions.iter().rfind(|revision| revision.has_succeeded());
        let running = current.map(|revision| &revision.spec.source);

        let variant = [package.spec.variant.as_str(), &status.variant]
            .into_iter()
            .find(|name| !name.is_empty());
        let selected = select(package, source, variant.unwrap_or(DEFAULT_VARIANT)).ok();
        let held = reports(Reason::RolledBack) || package.spec.suspend;
        let chosen = selected.as_ref().filter(|_| !held).or(running);

        let usable = current.is_some() && !package.is_deleted();
        let reported_ready = status.is_ready();
        let up_to_date = status.observed_generation == package.generation()
            && revisions
                .last()
                .is_some_and(|newest| newest.number() == status.current_revision)
            && chosen == running;
        let upgrading = [
            Reason::Progressing,
            Reason::ArtifactUnavailable,
            Reason::Suspended,
        ]
        .into_iter()
        .any(reports)
            && status.retry.is_none();

        let mut offer = current
            .map(|revision| installed(revision))
            .unwrap_or_else(|| InstalledPackage {
                name: package.name().to_owned(),
                provides: chosen.map(|spec| spec.provides.clone()).unwrap_or_default(),
                ..InstalledPackage::default()
            });
        offer.ready = usable && reported_ready && up_to_date;

        let mut names = BTreeSet::from([package.name().to_owned()]);
        let mut interests = BTreeSet::new();
        // Any kept revision can come back through a rollback.
        let specs = revisions.iter().map(|revision| &revision.spec.source);
        for spec in specs.chain(source.map(|source| &source.spec)) {
            names.extend(spec.provides.iter().chain(&spec.crds).cloned());
            interests.extend(spec.conflicts.iter().chain(&spec.crds).cloned());
            interests.extend(
                requirements(package, spec)
                    .iter()
                    .map(|r| subject(r).to_owned()),
            );
        }
        Peer {
            offer,
            serving: usable && (reported_ready || upgrading),
            present: current
                .into_iter()
                .chain(revisions.last())
                .map(|revision| installed(revision))
                .collect(),
            requires: chosen
                .map(|spec| requirements(package, spec))
                .unwrap_or_default(),
            crds: chosen.map(|spec| spec.crds.clone()).unwrap_or_default(),
            passed_values: status.passed_values.clone(),
            names,
            interests,
        }
    }

    pub fn name(&self) -> &str {
        &self.offer.name
    }

    /// Whether a package, capability or CRD of this name can affect the package.
    pub fn is_interested_in(&self, name: &str) -> bool {
        self.interests.contains(name)
    }

    /// Whether `other` is another package, and one of the two can affect the other.
    pub fn is_related(&self, other: &Peer) -> bool {
        self.name() != other.name()
            && !(self.interests.is_disjoint(&other.names)
                && other.interests.is_disjoint(&self.names))
    }
}

fn installed(revision: &PackageRevision) -> InstalledPackage {
    let spec = &revision.spec;
    InstalledPackage {
        name: spec.package.clone(),
        version: spec.version.clone(),
        variant: spec.variant.clone(),
        provides: spec.source.provides.clone(),
        conflicts: spec.source.conflicts.clone(),
        crds: spec.source.crds.clone(),
        ..InstalledPackage::default()
    }
}
