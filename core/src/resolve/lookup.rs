//! Tables over the requests and the installed packages. The solver asks these questions for
//! every release, so scanning the lists instead would take quadratic time.

use std::collections::{BTreeSet, HashMap, HashSet};

use super::install::Install;

type PackagesByName<'a> = HashMap<&'a str, BTreeSet<&'a str>>;

/// What an [`Install`] requests and finds installed, by name.
#[derive(Default)]
pub(super) struct Lookup<'a> {
    requested: HashSet<&'a str>,
    providers: PackagesByName<'a>,
    conflicts: PackagesByName<'a>,
}

impl<'a> Lookup<'a> {
    pub(super) fn new(install: &Install<'a>) -> Lookup<'a> {
        let mut providers = PackagesByName::new();
        let mut conflicts = PackagesByName::new();
        for package in install.state.packages.values() {
            for name in package.provides.iter().chain([&package.name]) {
                providers.entry(name).or_default().insert(&package.name);
            }
            for name in &package.conflicts {
                conflicts.entry(name).or_default().insert(&package.name);
            }
        }
        Lookup {
            requested: install.requested_names(),
            providers,
            conflicts,
        }
    }

    pub(super) fn is_requested(&self, package: &str) -> bool {
        self.requested.contains(package)
    }

    /// The installed packages that have this name or provide this capability.
    pub(super) fn providers(&self, name: &str) -> impl Iterator<Item = &'a str> {
        self.providers.get(name).into_iter().flatten().copied()
    }

    /// The installed packages that declare a conflict with this package or capability.
    pub(super) fn conflicting(&self, name: &str) -> impl Iterator<Item = &'a str> {
        self.conflicts.get(name).into_iter().flatten().copied()
    }
}
