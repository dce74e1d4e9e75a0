//! Which package versions stay although no kept import names them. Pure.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use kubepkg_core::api::Requirement;
use kubepkg_core::version::{Constraint, Version};

use super::Release;
use super::inventory::{Held, Inventory};

/// Why a package version stays although no kept import names it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Retained {
    /// It is the newest version of its package in the store, or the newest that can be installed.
    Newest,
    /// This version stays and requires it.
    RequiredBy(Release),
}

/// The versions that stay in addition to `named`. None of them is in `removed`.
pub(super) fn retained(
    inventory: &Inventory,
    named: &BTreeSet<Release>,
    removed: &BTreeSet<Release>,
) -> BTreeMap<Release, Retained> {
    let held = inventory.held.iter();
    let mut candidates: Vec<&Held> = held.filter(|h| !removed.contains(&h.release)).collect();
    candidates.sort_by_cached_key(|held| Reverse((version(&held.release), held.release.build)));

    let mut retained = BTreeMap::new();
    let (mut seen, mut seen_installable) = (BTreeSet::new(), BTreeSet::new());
    for held in &candidates {
        let package = (&held.site, &held.release.name);
        let listing = inventory.listings.get(&held.release);
        let installable = held.carried && listing.is_some_and(|listing| !listing.withdrawn);
        let newest = seen.insert(package);
        let newest_installable = installable && seen_installable.insert(package);
        if (newest || newest_installable) && !named.contains(&held.release) {
            retained.insert(held.release.clone(), Retained::Newest);
        }
    }

    let mut unchecked: Vec<Release> = named.iter().chain(retained.keys()).cloned().collect();
    while let Some(release) = unchecked.pop() {
        let listing = inventory.listings.get(&release);
        for requirement in listing.into_iter().flat_map(|listing| &listing.requires) {
            let matches: Vec<&Release> = (candidates.iter().map(|held| &held.release))
                .filter(|candidate| satisfies(inventory, candidate, requirement))
                .collect();
            let met = (matches.iter()).any(|m| named.contains(*m) || retained.contains_key(*m));
            if !met && let Some(&newest) = matches.first() {
                retained.insert(newest.clone(), Retained::RequiredBy(release.clone()));
                unchecked.push(newest.clone());
            }
        }
    }
    retained
}

fn version(release: &Release) -> Option<Version> {
    Version::parse_published(&release.version).ok()
}

fn satisfies(inventory: &Inventory, release: &Release, requirement: &Requirement) -> bool {
    if requirement.package.is_empty() {
        let listing = inventory.listings.get(release);
        return listing.is_some_and(|listing| listing.provides.contains(&requirement.capability));
    }
    release.name == requirement.package
        && match Constraint::parse_optional(&requirement.version) {
            Ok(Some(constraint)) => version(release).is_some_and(|v| constraint.matches(&v)),
            Ok(None) | Err(_) => true,
        }
}
