//! What an import records besides its changes.
//!
//! `mirror prune` keeps what the newest imports name. So the record of an import also lists the
//! manifests and tags that the store already had, each set to the value it has.

use std::collections::HashSet;

use kubepkg_core::bundle::head::Head;
use kubepkg_core::bundle::verify::Placement;
use kubepkg_core::store::{Cause, Change, Names, Receipt, Store, StoreError};

/// How many commits are searched for the previous import. In a bucket each costs a request, and
/// an unnecessary record does no harm.
const LOOK_BACK: usize = 64;

/// The manifests and tags of `placements` that `names` has and that `changes` leave alone.
pub fn restated(placements: &[Placement], names: &Names, changes: &[Change]) -> Vec<Change> {
    let mut changed_tags = HashSet::new();
    for change in changes {
        if let Change::Tag {
            repository, tag, ..
        } = change
        {
            changed_tags.insert((repository, tag));
        }
    }
    let mut restated = Vec::new();
    for placement in placements {
        let repository = &placement.repository;
        let Some(held) = names.repositories.get(repository) else {
            continue;
        };
        for (digest, entry) in &placement.manifests {
            if held.manifests.get(digest) == Some(entry) {
                restated.push(Change::Manifest {
                    repository: repository.clone(),
                    digest: *digest,
                    new: Some(entry.clone()),
                });
            }
        }
        for (tag, wanted) in &placement.tags {
            if let Some(entry) = held.tags.get(tag)
                && entry.digest == wanted.digest
                && !changed_tags.contains(&(repository, tag))
            {
                restated.push(Change::Tag {
                    repository: repository.clone(),
                    tag: tag.clone(),
                    new: Some(entry.clone()),
                });
            }
        }
    }
    restated
}

/// Whether an import that changes nothing still needs a record, because it may name something
/// that the previous import does not. `newest` is the store's newest commit.
pub async fn needs_record<S: Store>(
    store: &S,
    newest: u64,
    head: &Head,
    receipt: &Receipt,
) -> Result<bool, StoreError> {
    let only_packages = head.images.iter().all(|image| image.pinned)
        && !head.charts.iter().any(|chart| chart.is_unpackaged());
    for number in (1..=newest).rev().take(LOOK_BACK) {
        let cause = match store.record(number).await {
            Ok(Some(record)) => record.cause,
            Ok(None) | Err(StoreError::Damaged { .. }) => break,
            Err(error) => return Err(error),
        };
        if let Cause::Import(previous) = cause {
            let mut packages = receipt.packages.iter();
            let covered = only_packages && packages.all(|p| previous.packages.contains(p));
            return Ok(!covered && previous.bundle != receipt.bundle);
        }
    }
    Ok(true)
}
