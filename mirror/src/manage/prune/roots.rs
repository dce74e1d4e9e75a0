//! The roots of a prune: the imports and package versions that stay, and what the imports name.

use std::collections::{BTreeMap, BTreeSet};

use kubepkg_core::store::{Cause, Names, Origin, Record, StoreError};

use super::imports::{self, Import, Named};
use super::inventory::Inventory;
use super::listing::Pin;
use super::versions::{Retained, retained};
use super::{KeptImport, PruneRequest, Release};
use crate::manage::ManageError;
use crate::manage::managed::Managed;

/// Everything that the plan of a prune depends on, besides the names.
#[derive(Debug, Default)]
pub(super) struct Roots {
    pub(super) inventory: Inventory,
    /// The kept imports, newest first.
    pub(super) imports: Vec<KeptImport>,
    /// The versions that stay, each with the newest import that names it (0 if none is recorded).
    pub(super) kept: BTreeMap<Release, u64>,
    /// Those of them that no kept import names.
    pub(super) retained: BTreeMap<Release, Retained>,
    /// The versions that the request removes.
    pub(super) removed: BTreeSet<Release>,
    /// Manifests and tags that stay.
    pub(super) named: Named,
    /// Manifests and tags that stay unless they belong to a removed version.
    pub(super) named_unless_removed: Named,
    /// See [`super::Pruning::incomplete_record`].
    pub(super) incomplete_record: Option<u64>,
}

impl Roots {
    /// Reads the roots as of `names`.
    pub(super) async fn read<S: Managed>(
        store: &S,
        names: &Names,
        request: &PruneRequest,
    ) -> Result<Roots, ManageError> {
        let inventory = Inventory::read(store, names).await?;
        let (imports, incomplete_record) = match request.keep_imports {
            Some(count) => kept_imports(store, &inventory, count).await?,
            None => (&inventory.imports[..], None),
        };
        let keep_all = request.keep_imports.is_none() || incomplete_record.is_some();
        let mut roots = Roots {
            removed: request.removed(&inventory)?,
            incomplete_record,
            ..Roots::default()
        };
        roots.keep_versions(&inventory, imports, keep_all);
        for (at, import) in inventory.imports.iter().enumerate() {
            let is_kept = at < imports.len();
            let unlisted = roots.with_unlisted_content(&inventory, import);
            if !is_kept && unlisted.is_empty() {
                continue;
            }
            // import records are never trimmed, so this fails only if the store was replaced
            let record = store
                .record(import.number)
                .await?
                .ok_or(ManageError::Busy)?;
            if is_kept && !import.releases().any(|r| roots.removed.contains(&r)) {
                roots.named.add_record(&record);
                continue;
            }
            if is_kept {
                roots.named_unless_removed.add_record(&record);
            }
            roots.keep_unlisted_content(&inventory, import, &record, &unlisted);
        }
        if keep_all {
            let number = incomplete_record.unwrap_or_default();
            roots.named_unless_removed.add_all(names, number);
        }
        roots.inventory = inventory;
        Ok(roots)
    }

    fn keep_versions(&mut self, inventory: &Inventory, imports: &[Import], keep_all: bool) {
        let mut named = BTreeSet::new();
        for import in imports {
            named.extend(import.releases());
            self.imports.push(KeptImport {
                number: import.number,
                at: import.at,
                bundle: import.receipt.bundle.clone(),
            });
        }
        if keep_all {
            named.extend(inventory.held.iter().map(|held| held.release.clone()));
        }
        named.retain(|release| !self.removed.contains(release));
        self.retained = retained(inventory, &named, &self.removed);
        for release in named.into_iter().chain(self.retained.keys().cloned()) {
            let import = inventory.import_of(&release);
            self.kept
                .insert(release, import.map_or(0, |import| import.number));
        }
    }

    /// The kept versions for which `import` may have brought content that no index lists.
    fn with_unlisted_content(&self, inventory: &Inventory, import: &Import) -> Vec<Release> {
        import
            .releases()
            .filter(|release| self.kept.contains_key(release))
            .filter(|release| {
                !inventory.listings.contains_key(release) || import.discovered(release) > 0
            })
            .collect()
    }

    /// Keeps the discovered images of `releases`, or the whole import if its record does not
    /// tell which content is theirs.
    fn keep_unlisted_content(
        &mut self,
        inventory: &Inventory,
        import: &Import,
        record: &Record,
        releases: &[Release],
    ) {
        for release in releases {
            let listing = inventory.listings.get(release);
            let tags = listing.and_then(|listing| import.discovered_tags(record, release, listing));
            let Some(tags) = tags else {
                self.named.add_record(record);
                return;
            };
            for (repository, tag, digest) in tags {
                self.named.add_image(repository, tag, digest, record.number);
            }
        }
    }

    /// What `release` pins, as far as an index says.
    pub(super) fn pins(&self, release: &Release) -> &[Pin] {
        self.inventory
            .listings
            .get(release)
            .map_or(&[], |listing| &listing.pins)
    }

    /// The kept version that set a tag, and its import.
    pub(super) fn kept_origin(&self, origin: &Origin) -> Option<(&Release, &u64)> {
        self.kept.iter().find(|(release, _)| release.is(origin))
    }
}

/// The newest `count` imports, and the newest commit among them that does not say all it named.
async fn kept_imports<'i, S: Managed>(
    store: &S,
    inventory: &'i Inventory,
    count: usize,
) -> Result<(&'i [Import], Option<u64>), StoreError> {
    let Some(kept) = imports::newest(&inventory.imports, count) else {
        // a store that was copied into a bucket begins with that command, and left its imports behind
        let first = store.record(1).await?;
        let copied = first.filter(|record| matches!(record.cause, Cause::Command { .. }));
        return Ok((&inventory.imports, copied.map(|record| record.number)));
    };
    // the first commit found an empty store, so it omits nothing
    let incomplete =
        |import: &&Import| import.number > 1 && !import.is_complete(&inventory.listings);
    Ok((
        kept,
        kept.iter().find(incomplete).map(|import| import.number),
    ))
}
