//! Fetches an index with its signatures and roots, and judges it.

use bytes::Bytes;
use kubepkg_core::digest::Digest;
use kubepkg_core::index::MAX_INDEX;
use kubepkg_core::index::signature::MAX_SIGNATURE_FILE;
use kubepkg_core::trust::{
    Anchor, CURRENT, Clock, Entry, Offer, Remembered, Roots, Verdict, first_root, numbered,
};

use super::error::{RepositoryError, refused};
use super::locate::Location;
use super::roots::{fetch_roots, fetch_sibling};
use crate::Client;

/// Maximum retries when a repository changes while it is being read.
const MAX_RETRIES: usize = 5;

/// An index that is accepted, and the files it came with.
#[derive(Clone, Debug)]
pub struct Accepted {
    /// The index, its signers, warnings and the new trust record.
    pub verdict: Verdict,
    /// The fetched files, sorted by their path relative to the index.
    pub files: Vec<(String, Bytes)>,
}

/// How much of a chain of roots is fetched.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Chain {
    /// All of it, as a bundle carries it.
    Whole,
    /// The last accepted version and later ones. None if the entry does not trust a root.
    New,
}

/// A cache of index tables; see [`Offer::table`]. It need not be trusted: each table is checked
/// against the trust record before use.
pub trait Tables: Sync {
    /// Returns the cached table of the index with this digest.
    fn get(&self, index: &Digest) -> Option<Vec<u8>>;

    /// Keeps the table of the index with this digest.
    fn put(&self, index: &Digest, table: &[u8]);
}

/// How an index is loaded.
#[derive(Clone, Copy)]
pub struct LoadOptions<'a> {
    /// How much of the chain of roots.
    pub chain: Chain,
    /// The table cache, if there is one.
    pub tables: Option<&'a dyn Tables>,
}

/// Fetches an index and judges it by `entry` and the trust records, refusing a rollback. The caller
/// records the verdict with [`Remembered::accept`].
///
/// # Errors
/// See [`RepositoryError`].
pub async fn load_index(
    client: &Client,
    location: &Location,
    entry: &Entry,
    records: &Remembered,
    clock: Clock,
    options: LoadOptions<'_>,
) -> Result<Accepted, RepositoryError> {
    let mut retries = 0;
    loop {
        match fetch_and_judge(client, location, entry, records, clock, options).await {
            Err(RepositoryError::Remote(error))
                if error.has_changed_meanwhile() && retries < MAX_RETRIES =>
            {
                retries += 1;
            }
            done => return done,
        }
    }
}

async fn fetch_and_judge(
    client: &Client,
    location: &Location,
    entry: &Entry,
    records: &Remembered,
    clock: Clock,
    options: LoadOptions<'_>,
) -> Result<Accepted, RepositoryError> {
    let Location { url, from } = location;
    let LoadOptions { chain, tables } = options;
    let index = client.fetch(from, MAX_INDEX).await?.bytes;
    let signature_name = format!("{}.sig", from.file_name());
    let signature = fetch_sibling(client, from, &signature_name, MAX_SIGNATURE_FILE).await?;
    let first = match (chain, &entry.anchor) {
        (Chain::Whole, _) => Some(1),
        (Chain::New, Anchor::Root(_)) => Some(first_root(entry, records.record(entry).as_deref())),
        (Chain::New, _) => None,
    };
    let roots = match first {
        Some(first) => fetch_roots(client, from, first).await?,
        None => Roots::default(),
    };
    let table = tables.map(|tables| {
        let before = records.record(entry);
        let accepted = before.as_ref().and_then(|before| before.accepted.as_ref());
        let cached = accepted.and_then(|accepted| tables.get(&accepted.index));
        cached.unwrap_or_default()
    });
    let offer = Offer {
        index: &index,
        signature: signature.as_deref(),
        roots: Some(&roots),
        table: table.as_deref(),
    };
    let verdict = records
        .judge(entry, offer, clock)
        .and_then(|verdict| verdict.refuse_older(entry).map(|()| verdict))
        .map_err(|source| refused(url, source))?;
    if let (Some(tables), Some(table), Some(accepted)) =
        (tables, &verdict.table, &verdict.memory.accepted)
    {
        tables.put(&accepted.index, table);
    }
    let mut files = vec![(url.file_name().to_owned(), index)];
    // Use the published file names, which may differ from those of a local copy.
    let signature_name = format!("{}.sig", url.file_name());
    files.extend(signature.map(|bytes| (signature_name, bytes)));
    files.extend(roots.current.map(|bytes| (CURRENT.to_owned(), bytes)));
    let numbers = roots.numbered.into_iter();
    files.extend(numbers.map(|(number, bytes)| (numbered(number), bytes)));
    files.sort_by(|a, b| a.0.cmp(&b.0));
    Ok(Accepted { verdict, files })
}
