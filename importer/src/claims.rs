//! What the head of a bundle claims, against what signed packages say: every package is in a
//! signed index with that spec, and charts, trees and images are exactly what those specs pin,
//! none extra and none missing. What belongs to no package is judged elsewhere ([`crate::vouched`]).

mod problem;

use std::collections::{BTreeMap, BTreeSet};

use kubepkg_core::api::PackageSourceSpec;
use kubepkg_core::bundle::format::DISCOVERED_IMAGES;
use kubepkg_core::bundle::head::{Head, HeadImage, HeadPackage};
use kubepkg_core::name::PackageName;
use kubepkg_core::pins::{ChartPin, Pins};
use kubepkg_core::reference::Reference;
use kubepkg_core::trust::{self, GivenError};

pub use problem::{ClaimError, Problem};

use crate::{ImportError, Judged};

/// Checks the head against the judged repositories. `judged` is in the order of the head's
/// repositories.
pub fn check(head: &Head, judged: &[Judged], allow_unpinned: bool) -> Result<(), ImportError> {
    let mut pins = Pins::default();
    let mut problems = Vec::new();
    for package in &head.packages {
        let spec = signed_spec(package, judged)?;
        pins.add(&package.name, spec)?;
        check_variants(package, spec, &mut problems);
    }
    let discovered = discovered_packages(head, &pins);
    check_no_images(head, &pins, &discovered, &mut problems);
    let listed = listed_images(head, &discovered);
    if !allow_unpinned {
        problems.extend(unpinned_images(head, &discovered));
    }
    compare(
        claimed_charts(head),
        &pins.charts,
        show_chart,
        &mut problems,
    );
    let trees = head
        .trees
        .iter()
        .map(|tree| (tree.reference.clone(), tree.packages.as_slice()));
    compare(
        trees.collect(),
        &pins.trees,
        |tree| format!("package tree {tree}"),
        &mut problems,
    );
    let pinned = listed.iter().filter(|(image, _)| image.pinned);
    let pinned = pinned.map(|(image, by)| (image.reference.clone(), by.as_slice()));
    compare(
        pinned.collect(),
        &pins.images,
        |image| format!("image {image}"),
        &mut problems,
    );
    check_unpinned(&listed, &pins, &mut problems);
    check_untagged(head, &discovered, &mut problems);
    let manifests = head
        .images
        .iter()
        .map(|image| (&image.reference, &image.manifest));
    let manifests = manifests.chain(
        head.trees
            .iter()
            .map(|tree| (&tree.reference, &tree.manifest)),
    );
    for (reference, manifest) in manifests {
        if reference.digest() != Some(&manifest.digest) {
            problems.push(Problem::Manifest(reference.clone()));
        }
    }
    if problems.is_empty() {
        return Ok(());
    }
    problems.sort();
    Err(ClaimError { problems }.into())
}

/// The spec of `package` in the signed index it claims to come from.
fn signed_spec<'j>(
    package: &HeadPackage,
    judged: &'j [Judged],
) -> Result<&'j PackageSourceSpec, ImportError> {
    let of = judged
        .iter()
        .find(|judged| judged.entry.url == package.repository);
    let Some(judged) = of else {
        return Err(GivenError::NoKey(package.repository.clone()).into());
    };
    let found = trust::find(
        judged.index(),
        package.name.as_str(),
        &package.version,
        package.build,
        &package.digest,
    );
    match found {
        Ok(version) => Ok(version.spec()),
        Err(source) => Err(ImportError::Trust {
            url: judged.entry.url.clone(),
            source: Box::new(source),
        }),
    }
}

fn check_variants(package: &HeadPackage, spec: &PackageSourceSpec, problems: &mut Vec<Problem>) {
    for variant in &package.variants {
        if spec.variant(variant).is_none() {
            problems.push(Problem::Variant {
                package: package.name.clone(),
                variant: variant.clone(),
            });
        }
    }
}

/// Packages that pin no images, and for which the bundle carries images found in their charts.
type Discovered<'h> = BTreeSet<&'h PackageName>;

/// An image, with the packages whose specs must list it.
type Listed<'h> = (&'h HeadImage, Vec<PackageName>);

fn discovered_packages<'h>(head: &'h Head, pins: &Pins) -> Discovered<'h> {
    if !head.requires(DISCOVERED_IMAGES) {
        return Discovered::new();
    }
    let owners = head.images.iter().flat_map(|image| &image.packages);
    owners
        .filter(|name| pins.without_images.contains(*name))
        .collect()
}

/// The number of discovered images of each package that has any. `head` has passed [`check`].
pub fn count_discovered<'h>(
    head: &'h Head,
    judged: &[Judged],
) -> impl Iterator<Item = (&'h PackageName, usize)> {
    let packages = head.packages.iter();
    packages
        .filter(|package| signed_spec(package, judged).is_ok_and(|spec| spec.images.is_empty()))
        .map(|HeadPackage { name, .. }| {
            let images = head.images.iter();
            (
                name,
                images.filter(|image| image.packages.contains(name)).count(),
            )
        })
        .filter(|(_, images)| *images > 0)
}

fn listed_images<'h>(head: &'h Head, discovered: &Discovered<'_>) -> Vec<Listed<'h>> {
    let listed = head.images.iter().filter_map(|image| {
        let mut by = image.packages.clone();
        by.retain(|name| !discovered.contains(name));
        (image.pinned || !by.is_empty()).then_some((image, by))
    });
    listed.collect()
}

/// The images that the head gives to a package whose spec does not pin them.
fn unpinned_images(head: &Head, discovered: &Discovered<'_>) -> impl Iterator<Item = Problem> {
    head.images.iter().filter_map(move |image| {
        let mut by = image.packages.clone();
        by.retain(|name| !image.pinned || discovered.contains(name));
        (!by.is_empty()).then(|| Problem::Unpinned {
            image: tag_of(image).unwrap_or_else(|| image.reference.clone()),
            by: names(by.iter()),
        })
    })
}

fn check_no_images(
    head: &Head,
    pins: &Pins,
    discovered: &Discovered<'_>,
    problems: &mut Vec<Problem>,
) {
    for package in &head.packages {
        let name = &package.name;
        let has_none = pins.without_images.contains(name) && !discovered.contains(name);
        match (has_none, package.no_images) {
            (true, false) => problems.push(Problem::NoImages(name.clone())),
            (false, true) => problems.push(Problem::HasImages(name.clone())),
            _ => {}
        }
    }
}

fn claimed_charts(head: &Head) -> BTreeMap<ChartPin, &[PackageName]> {
    let pin = |chart: &kubepkg_core::bundle::head::HeadChart| ChartPin {
        repository: chart.repository.clone(),
        name: chart.name.clone(),
        version: chart.version.clone(),
        archive: chart.archive,
    };
    let charts = head.charts.iter().filter(|chart| !chart.is_unpackaged());
    charts
        .map(|chart| (pin(chart), chart.packages.as_slice()))
        .collect()
}

fn show_chart(chart: &ChartPin) -> String {
    format!(
        "chart {} {} of {}",
        chart.name, chart.version, chart.repository
    )
}

/// Claimed and pinned content must be the same, each with the same packages.
fn compare<K: Ord>(
    claimed: BTreeMap<K, &[PackageName]>,
    pinned: &BTreeMap<K, BTreeSet<PackageName>>,
    show: impl Fn(&K) -> String,
    problems: &mut Vec<Problem>,
) {
    for (key, packages) in &claimed {
        match pinned.get(key) {
            None => problems.push(Problem::Extra(show(key))),
            Some(by) if !by.iter().eq(packages.iter()) => problems.push(Problem::Packages {
                what: show(key),
                claimed: names(packages.iter()),
                by: names(by.iter()),
            }),
            Some(_) => {}
        }
    }
    for (key, by) in pinned.iter().filter(|(key, _)| !claimed.contains_key(key)) {
        problems.push(Problem::Missing {
            what: show(key),
            by: names(by.iter()),
        });
    }
}

/// `host/path:tag` of an image.
fn tag_of(image: &HeadImage) -> Option<Reference> {
    let tag = image.reference.tag()?;
    Some(image.reference.tagged(tag.clone()))
}

/// The images of `head` that lose their tag, each with the one that gets it.
pub fn untagged(head: &Head) -> Vec<(&HeadImage, Option<&HeadImage>)> {
    let tagged = head.images.iter().filter(|image| !image.untagged);
    let winners: BTreeMap<Reference, &HeadImage> = tagged
        .filter_map(|image| Some((tag_of(image)?, image)))
        .collect();
    let losers = head.images.iter().filter(|image| image.untagged);
    let pairs = losers.map(|image| {
        let winner = tag_of(image).and_then(|tag| winners.get(&tag).copied());
        (image, winner)
    });
    pairs.collect()
}

/// A tag is lost only to another image: else whoever makes a bundle could take the tags from
/// images, and clusters that ask by tag would go elsewhere. An image that a signed spec lists
/// loses its tag only to another such image, and any image of a package only to one of a package.
fn check_untagged(head: &Head, discovered: &Discovered<'_>, problems: &mut Vec<Problem>) {
    let rank = |image: &HeadImage| {
        let listed = image.packages.iter().any(|name| !discovered.contains(name));
        (listed, !image.is_unpackaged())
    };
    for (image, winner) in untagged(head) {
        let fair = winner.is_some_and(|winner| rank(winner) >= rank(image));
        if !fair {
            problems.push(Problem::Untagged(image.reference.clone()));
        }
    }
}

/// Images by tag: each is carried once with a digest of the bundle's choice, or its tag is that
/// of an image another package pins.
fn check_unpinned(listed: &[Listed<'_>], pins: &Pins, problems: &mut Vec<Problem>) {
    let mut claimed = BTreeMap::new();
    for (image, by) in listed.iter().filter(|(image, _)| !image.pinned) {
        match tag_of(image) {
            Some(tag) if !claimed.contains_key(&tag) => {
                claimed.insert(tag, by.as_slice());
            }
            // the second one of a tag would come in with nobody asking for it
            Some(_) | None => problems.push(Problem::Extra(format!("image {}", image.reference))),
        }
    }
    let tagged = listed
        .iter()
        .map(|(image, _)| *image)
        .filter(|image| image.pinned && !image.untagged);
    let tagged: BTreeSet<Reference> = tagged.filter_map(tag_of).collect();
    let mut wanted = pins.unpinned.clone();
    wanted.retain(|tag, _| claimed.contains_key(tag) || !tagged.contains(tag));
    compare(claimed, &wanted, |image| format!("image {image}"), problems);
}

fn names<'a>(packages: impl Iterator<Item = &'a PackageName>) -> String {
    let names: Vec<&str> = packages.map(PackageName::as_str).collect();
    if names.is_empty() {
        "nobody".to_owned()
    } else {
        names.join(", ")
    }
}
