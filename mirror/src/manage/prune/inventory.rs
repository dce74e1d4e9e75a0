//! Reads from a store its imports and the package versions that it holds.

use std::collections::{BTreeMap, BTreeSet};
use std::os::unix::fs::FileExt;
use std::path::Path;

use bytes::{Bytes, BytesMut};
use futures_util::StreamExt as _;
use kubepkg_core::Digest;
use kubepkg_core::carried::{self, Carried};
use kubepkg_core::index::{Index, MAX_INDEX};
use kubepkg_core::location::CanonicalUrl;
use kubepkg_core::store::{Body, FileRange, Names, SiteEntry, StoreError};

use super::Release;
use super::imports::Import;
use super::listing::{Listing, listing};
use crate::manage::managed::Managed;

/// A package version whose content is in the store.
#[derive(Debug)]
pub(super) struct Held {
    pub(super) site: CanonicalUrl,
    pub(super) release: Release,
    /// Whether `carried.json` has it. It drops versions that the index no longer lists.
    pub(super) carried: bool,
}

/// The imports and packages of a store.
#[derive(Debug, Default)]
pub(super) struct Inventory {
    /// All imports, newest first.
    pub(super) imports: Vec<Import>,
    /// Every version that was imported, with its newest import as an offset into `imports`.
    imported: BTreeMap<Release, usize>,
    pub(super) held: Vec<Held>,
    /// Imported versions that an earlier prune removed.
    pub(super) pruned: BTreeSet<Release>,
    pub(super) listings: BTreeMap<Release, Listing>,
    /// `carried.json` by site folder.
    pub(super) carried: BTreeMap<String, Carried>,
}

impl Inventory {
    /// Reads the inventory as of `names`.
    pub(super) async fn read<S: Managed>(
        store: &S,
        names: &Names,
    ) -> Result<Inventory, StoreError> {
        let mut inventory = Inventory::default();
        for record in store.imports_back()? {
            let import = Import::of(record?).filter(|import| import.number <= names.sequence);
            inventory.imports.extend(import);
        }
        for (at, import) in inventory.imports.iter().enumerate().rev() {
            inventory
                .imported
                .extend(import.releases().map(|release| (release, at)));
        }
        for (folder, site) in &names.sites {
            inventory.read_site(store, folder, site)?;
        }
        inventory.classify_uncarried(names);
        inventory.read_old_indexes(store).await?;
        Ok(inventory)
    }

    /// The newest import that names `release`.
    pub(super) fn import_of(&self, release: &Release) -> Option<&Import> {
        self.imports.get(*self.imported.get(release)?)
    }

    /// Every version that the store holds or once imported.
    pub(super) fn known(&self) -> BTreeSet<&Release> {
        let held = self.held.iter().map(|held| &held.release);
        held.chain(self.imported.keys()).collect()
    }

    fn read_site<S: Managed>(
        &mut self,
        store: &S,
        folder: &str,
        site: &SiteEntry,
    ) -> Result<(), StoreError> {
        let damaged = |path: &str, why: String| StoreError::Damaged {
            path: Path::new("sites").join(folder).join(path),
            why,
        };
        if let Some(bytes) = site_file(store, folder, site, carried::FILE)? {
            let list = Carried::read(&bytes).map_err(|e| damaged(carried::FILE, e.to_string()))?;
            for (name, versions) in &list.packages {
                self.held.extend(versions.iter().map(|version| Held {
                    site: site.url.clone(),
                    release: Release::carried(name, version),
                    carried: true,
                }));
            }
            self.carried.insert(folder.to_owned(), list);
        }
        let path = site.url.file_name();
        if let Some(bytes) = site_file(store, folder, site, path)? {
            let index = Index::read_shared(bytes).map_err(|e| damaged(path, e.to_string()))?;
            self.add_listings(&index);
        }
        Ok(())
    }

    fn add_listings(&mut self, index: &Index) {
        let found: Vec<_> = (self.known().into_iter())
            .filter(|release| !self.listings.contains_key(*release))
            .filter_map(|release| Some((release.clone(), listing(index, release)?)))
            .collect();
        self.listings.extend(found);
    }

    /// An imported version that `carried.json` lacks was pruned if the current index lists it.
    /// Otherwise the store holds it for as long as one of its tags exists.
    fn classify_uncarried(&mut self, names: &Names) {
        let tags = names.repositories.values().flat_map(|r| r.tags.values());
        let origins: BTreeSet<_> = tags
            .filter_map(|tag| tag.origin.as_deref())
            .map(|origin| {
                (
                    &origin.entry,
                    &origin.package,
                    &origin.version,
                    origin.build,
                )
            })
            .collect();
        let carried: BTreeSet<_> = self.held.iter().map(|held| held.release.clone()).collect();
        for (release, at) in self.imported.iter().filter(|(r, _)| !carried.contains(*r)) {
            let receipt = &self.imports[*at].receipt;
            // an import with `--as-of` does not update `carried.json`
            if self.listings.contains_key(release) && receipt.as_of.is_none() {
                self.pruned.insert(release.clone());
                continue;
            }
            for index in &receipt.repositories {
                let mut sites = names.sites.values();
                if origins.contains(&(&index.entry, &release.name, &release.version, release.build))
                    && let Some(site) = sites.find(|site| site.url.as_str() == index.url)
                {
                    self.held.push(Held {
                        site: site.url.clone(),
                        release: release.clone(),
                        carried: false,
                    });
                }
            }
        }
    }

    /// Looks up versions that the current indexes lack in the indexes they were imported with.
    async fn read_old_indexes<S: Managed>(&mut self, store: &S) -> Result<(), StoreError> {
        let digests: BTreeSet<Digest> = (self.imported.iter())
            .filter(|(release, _)| !self.listings.contains_key(*release))
            .flat_map(|(_, at)| &self.imports[*at].receipt.repositories)
            .map(|index| index.digest)
            .collect();
        for digest in digests {
            if let Some(bytes) = read_index(store, &digest).await?
                && let Ok(index) = Index::read_shared(bytes)
            {
                self.add_listings(&index);
            }
        }
        Ok(())
    }
}

fn site_file<S: Managed>(
    store: &S,
    folder: &str,
    site: &SiteEntry,
    path: &str,
) -> Result<Option<Bytes>, StoreError> {
    let Some(file) = site.files.get(path) else {
        return Ok(None);
    };
    match store.site_file(folder, site, path)? {
        Some(range) => bytes_of(&range, &file.digest).map(Some),
        None => Err(StoreError::Missing {
            digest: file.digest,
        }),
    }
}

/// Reads an index file by digest. `None` if it is missing or too large.
async fn read_index<S: Managed>(store: &S, digest: &Digest) -> Result<Option<Bytes>, StoreError> {
    let mut stream = match store.read(digest).await? {
        None => return Ok(None),
        Some(Body::Bytes(bytes)) => return Ok(Some(bytes)),
        Some(Body::Range(range)) => return bytes_of(&range, digest).map(Some),
        Some(Body::Stream(stream)) => stream,
    };
    let mut bytes = BytesMut::new();
    while let Some(piece) = stream.next().await {
        let piece = piece.map_err(|source| StoreError::Source {
            digest: *digest,
            source,
        })?;
        if (bytes.len() + piece.len()) as u64 > MAX_INDEX {
            return Ok(None);
        }
        bytes.extend_from_slice(&piece);
    }
    Ok(Some(bytes.freeze()))
}

fn bytes_of(range: &FileRange, digest: &Digest) -> Result<Bytes, StoreError> {
    let len = range.len.min(MAX_INDEX);
    let mut bytes = vec![0; usize::try_from(len).unwrap_or_default()];
    let read = range.file.read_exact_at(&mut bytes, range.offset);
    read.map_err(|source| StoreError::Source {
        digest: *digest,
        source,
    })?;
    Ok(bytes.into())
}
