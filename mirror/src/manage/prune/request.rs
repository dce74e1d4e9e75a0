//! What a prune is asked to do.

use std::collections::BTreeSet;

use kubepkg_core::error::shown;
use kubepkg_core::name::PackageName;

use super::Release;
use super::inventory::Inventory;
use crate::manage::ManageError;

/// What to keep and what to remove. The default removes nothing.
#[derive(Clone, Debug, Default)]
pub struct PruneRequest {
    pub(super) keep_imports: Option<usize>,
    packages: Vec<(PackageName, String)>,
}

impl PruneRequest {
    /// Removes what the newest `count` imports do not name. Pushed tags and the newest version of
    /// each package stay.
    #[must_use]
    pub fn keep_imports(mut self, count: usize) -> PruneRequest {
        self.keep_imports = Some(count);
        self
    }

    /// Removes all builds of a package version, even if it is the newest or a kept import names it.
    #[must_use]
    pub fn remove_package(mut self, name: PackageName, version: &str) -> PruneRequest {
        self.packages.push((name, version.to_owned()));
        self
    }

    /// The versions to remove. One that was pruned before is no error, so a request can be repeated.
    pub(super) fn removed(&self, inventory: &Inventory) -> Result<BTreeSet<Release>, ManageError> {
        let known = inventory.known();
        let mut removed = BTreeSet::new();
        for (name, version) in &self.packages {
            let mut matches = (known.iter().copied())
                .filter(|release| release.name == name.as_str())
                .filter(|r| r.version.trim_start_matches('v') == version.trim_start_matches('v'))
                .peekable();
            if matches.peek().is_none() {
                return Err(not_found(inventory, name, version));
            }
            removed.extend(matches.cloned());
        }
        if !removed.is_empty() {
            // receipts still name these, and would keep what they shared with the others
            removed.extend(inventory.pruned.iter().cloned());
        }
        Ok(removed)
    }
}

fn not_found(inventory: &Inventory, name: &PackageName, version: &str) -> ManageError {
    let versions: Vec<&str> = (inventory.held.iter())
        .filter(|held| held.release.name == name.as_str())
        .map(|held| held.release.version.as_str())
        .collect();
    ManageError::NotFound {
        reference: format!("package {name}@{}", shown(version)),
        hint: Some(match versions.is_empty() {
            true => format!("the store has no version of {name}"),
            false => format!("the store has {name} {}", shown(&versions.join(", "))),
        }),
    }
}
