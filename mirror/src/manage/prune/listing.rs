//! What an index says about a package version: what it pins and what it requires.

use kubepkg_core::Digest;
use kubepkg_core::api::Requirement;
use kubepkg_core::index::{Index, Withdrawn};
use kubepkg_core::location::{mirror_chart, mirror_image};
use kubepkg_core::name::{PackageName, RepositoryName, Tag};
use kubepkg_core::pins::Pins;
use kubepkg_core::reference::Reference;

use super::Release;

/// An index entry, reduced to what pruning needs.
#[derive(Debug)]
pub(super) struct Listing {
    pub(super) pins: Vec<Pin>,
    pub(super) withdrawn: bool,
    /// The requirements of all variants.
    pub(super) requires: Vec<Requirement>,
    pub(super) provides: Vec<String>,
}

/// A chart, tree or image of a package, under its name in the mirror.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Pin {
    pub(super) repository: RepositoryName,
    pub(super) tag: Option<Tag>,
    pub(super) what: Pinned,
}

/// How something is pinned.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Pinned {
    /// The manifest.
    Manifest(Digest),
    /// A chart, by its archive.
    Archive(Digest),
    /// Whatever the tag points at.
    Tag,
}

/// The entry of `release`. `None` if the index has none, or an invalid one.
pub(super) fn listing(index: &Index, release: &Release) -> Option<Listing> {
    let package = index.packages.get(&release.name)?;
    let listed = package.versions.iter().find(|listed| {
        listed.version == release.version
            && listed.build == release.build
            && listed.digest == release.digest
    })?;
    let name: PackageName = release.name.parse().ok()?;
    let mut pins = Pins::default();
    pins.add(&name, listed.spec()).ok()?;
    let mut found = Vec::new();
    for chart in pins.charts.keys() {
        found.push(Pin {
            repository: mirror_chart(&chart.repository, &chart.name).ok()?,
            // a tag has no "+"
            tag: chart.version.replace('+', "_").parse().ok(),
            what: Pinned::Archive(chart.archive),
        });
    }
    let references = pins.trees.keys().chain(pins.images.keys());
    for reference in references.chain(pins.unpinned.keys()) {
        found.push(pin(reference)?);
    }
    let variants = listed.spec().variants.iter();
    Some(Listing {
        pins: found,
        withdrawn: listed.withdrawn.as_ref().is_some_and(Withdrawn::holds),
        requires: variants.flat_map(|v| v.requires.iter().cloned()).collect(),
        provides: listed.spec().provides.clone(),
    })
}

fn pin(reference: &Reference) -> Option<Pin> {
    Some(Pin {
        repository: mirror_image(reference).ok()?,
        tag: reference.tag().cloned(),
        what: match reference.digest() {
            Some(digest) => Pinned::Manifest(*digest),
            None => Pinned::Tag,
        },
    })
}
