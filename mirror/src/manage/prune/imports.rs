//! What import records say: which imports are the newest, and what they name.

use std::collections::{BTreeMap, BTreeSet};

use kubepkg_core::Digest;
use kubepkg_core::digest::DigestTag;
use kubepkg_core::name::{RepositoryName, Tag};
use kubepkg_core::store::{Cause, Change, Names, Origin, Receipt, Record, Recorded};
use kubepkg_core::time::Time;

use super::Release;
use super::listing::{Listing, Pinned};

/// An import record without its changes, which can be large.
#[derive(Debug)]
pub(super) struct Import {
    pub(super) number: u64,
    pub(super) at: Time,
    pub(super) receipt: Receipt,
    changed_store: bool,
    /// The images, charts and files outside packages whose tags the record lists.
    unpackaged_tags: usize,
}

impl Import {
    pub(super) fn of(record: Record) -> Option<Import> {
        let Cause::Import(receipt) = record.cause else {
            return None;
        };
        let unpackaged = record.changes.iter().filter(|recorded| {
            matches!(&recorded.change, Change::Tag { tag, new: Some(entry), .. }
                if entry.origin.as_deref().is_some_and(Origin::is_of_bundle)
                    && DigestTag::parse(tag.as_str()).is_none())
        });
        Some(Import {
            number: record.number,
            at: record.at,
            receipt: *receipt,
            changed_store: !record.changes.iter().all(Recorded::is_restated),
            unpackaged_tags: unpackaged.count(),
        })
    }

    pub(super) fn releases(&self) -> impl Iterator<Item = Release> {
        self.receipt.packages.iter().map(Release::from)
    }

    fn count(&self, key: &str) -> u64 {
        self.receipt.counts.get(key).copied().unwrap_or_default()
    }

    /// The number of images that were found in the charts of `release`.
    pub(super) fn discovered(&self, release: &Release) -> u64 {
        self.count(&Receipt::discovered_key(&release.name))
    }

    /// Finds these images in this import's `record`, by the tags that `release` owns. `None` if
    /// one is missing, because it has no tag or its tag belongs to another package.
    pub(super) fn discovered_tags<'r>(
        &self,
        record: &'r Record,
        release: &Release,
        listing: &Listing,
    ) -> Option<Vec<(&'r RepositoryName, &'r Tag, Digest)>> {
        let mut tags = Vec::new();
        for recorded in &record.changes {
            if let Change::Tag {
                repository,
                tag,
                new: Some(entry),
            } = &recorded.change
                && entry
                    .origin
                    .as_ref()
                    .is_some_and(|origin| release.is(origin))
                && DigestTag::parse(tag.as_str()).is_none()
                && !listing.pins.iter().any(|pin| pin.repository == *repository)
            {
                tags.push((repository, tag, entry.digest));
            }
        }
        (tags.len() as u64 == self.discovered(release)).then_some(tags)
    }

    /// Whether the record and the pins of its packages account for everything the bundle named.
    /// Records without [`Receipt::MANIFESTS`] omit what the store already had.
    pub(super) fn is_complete(&self, listings: &BTreeMap<Release, Listing>) -> bool {
        if self.receipt.counts.contains_key(Receipt::MANIFESTS) {
            return true;
        }
        let pins: BTreeSet<_> = (self.releases())
            .filter_map(|release| listings.get(&release))
            .flat_map(|listing| &listing.pins)
            .filter(|pin| pin.what != Pinned::Tag)
            .collect();
        let named = self.count("images") + self.count("charts") + self.count("trees");
        (pins.len() + self.unpackaged_tags) as u64 >= named
    }
}

/// The newest `count` of `imports`, or `None` if there are fewer. Imports that changed nothing are
/// included but not counted: repeating an old import must not push out a new one.
pub(super) fn newest(imports: &[Import], count: usize) -> Option<&[Import]> {
    let ends = (1..=imports.len()).filter(|end| imports[end - 1].changed_store);
    let end = std::iter::once(0).chain(ends).nth(count)?;
    Some(&imports[..end])
}

/// The manifests and tags that imports name in one repository, each with the import's number.
#[derive(Debug, Default)]
pub(super) struct NamedInRepository {
    pub(super) manifests: BTreeMap<Digest, u64>,
    pub(super) tags: BTreeMap<(Tag, Digest), u64>,
}

/// What a set of imports names. The import added first is the one reported.
#[derive(Debug, Default)]
pub(super) struct Named(BTreeMap<RepositoryName, NamedInRepository>);

impl Named {
    pub(super) fn get(&self, repository: &RepositoryName) -> Option<&NamedInRepository> {
        self.0.get(repository)
    }

    /// Adds a tag and its manifest, as named by commit `number`.
    pub(super) fn add_image(
        &mut self,
        repository: &RepositoryName,
        tag: &Tag,
        digest: Digest,
        number: u64,
    ) {
        let named = self.0.entry(repository.clone()).or_default();
        named.manifests.entry(digest).or_insert(number);
        named.tags.entry((tag.clone(), digest)).or_insert(number);
    }

    pub(super) fn add_record(&mut self, record: &Record) {
        for recorded in &record.changes {
            match &recorded.change {
                Change::Manifest {
                    repository,
                    digest,
                    new: Some(_),
                } => {
                    let named = self.0.entry(repository.clone()).or_default();
                    named.manifests.entry(*digest).or_insert(record.number);
                }
                Change::Tag {
                    repository,
                    tag,
                    new: Some(entry),
                } => {
                    let named = self.0.entry(repository.clone()).or_default();
                    named
                        .tags
                        .entry((tag.clone(), entry.digest))
                        .or_insert(record.number);
                }
                _ => {}
            }
        }
    }

    /// Adds everything in the store, as if commit `number` named it.
    pub(super) fn add_all(&mut self, names: &Names, number: u64) {
        for (name, repository) in &names.repositories {
            let named = self.0.entry(name.clone()).or_default();
            for digest in repository.manifests.keys() {
                named.manifests.entry(*digest).or_insert(number);
            }
            for (tag, entry) in &repository.tags {
                named
                    .tags
                    .entry((tag.clone(), entry.digest))
                    .or_insert(number);
            }
        }
    }
}
