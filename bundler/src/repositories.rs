//! The package repositories of a bundle: their accepted indexes and original files.

mod deprecated;

use std::sync::Arc;

use bytes::Bytes;
use kubepkg_core::bundle::head::{HeadFile, HeadRepository};
use kubepkg_core::digest::Digest;
use kubepkg_core::index::Index;
use kubepkg_core::location::CanonicalUrl;
use kubepkg_core::trust::{Clock, Entry, Remembered};
use kubepkg_remote::Client;
use kubepkg_remote::repository::{self, LoadOptions, Location, RepositoryError};

use crate::CreateError;

#[allow(deprecated)]
pub use deprecated::{How, Place, entries, load_index, places};
pub use kubepkg_remote::repository::{Accepted, Chain, Tables};

/// A repository whose index is accepted.
#[derive(Clone, Debug)]
pub struct Loaded {
    /// Canonical URL of the index.
    pub url: CanonicalUrl,
    /// Its rank: the first one given has the highest.
    pub priority: i32,
    /// Its index.
    pub index: Arc<Index>,
    /// Its files, by path beside the index.
    pub files: Vec<(String, Bytes)>,
    /// What should be said about it.
    pub warnings: Vec<String>,
}

impl Loaded {
    /// This repository as the head lists it.
    pub fn head(&self) -> HeadRepository {
        let file = |(path, bytes): &(String, Bytes)| HeadFile {
            path: path.clone(),
            size: bytes.len() as u64,
            digest: Digest::sha256(bytes),
        };
        HeadRepository {
            url: self.url.clone(),
            priority: self.priority,
            files: self.files.iter().map(file).collect(),
        }
    }
}

/// Loads the repositories at `locations`, the one with the highest priority first, each judged by
/// its entry and by what is remembered, which takes in what is accepted.
pub async fn load(
    client: &Client,
    locations: &[Location],
    entries: &[Entry],
    remembered: &mut Remembered,
    clock: Clock,
    tables: Option<&dyn Tables>,
) -> Result<Vec<Loaded>, CreateError> {
    let mut loaded = Vec::with_capacity(entries.len());
    for (n, (location, entry)) in locations.iter().zip(entries).enumerate() {
        let priority = i32::try_from(entries.len() - n).unwrap_or(i32::MAX);
        let options = LoadOptions {
            chain: Chain::Whole,
            tables,
        };
        let accepted =
            repository::load_index(client, location, entry, remembered, clock, options).await?;
        remembered.accept(entry, &accepted.verdict);
        loaded.push(Loaded::of(location, priority, accepted));
    }
    Ok(loaded)
}

impl Loaded {
    fn of(location: &Location, priority: i32, accepted: Accepted) -> Loaded {
        let url = &location.url;
        let Accepted { verdict, files } = accepted;
        let mut warnings: Vec<String> = verdict.warnings.iter().map(ToString::to_string).collect();
        let left_out = verdict.index.left_out.len();
        if left_out > 0 {
            warnings.push(format!(
                "{url}: {left_out} versions cannot be chosen: they are made for another kubepkg, \
                 or lack signatures or approvals"
            ));
        }
        if url.scheme() == "file" {
            warnings.push(format!(
                "{url} does not say where it is served, so the bundle calls the repository by \
                 this path; made from another folder it is another repository, with no memory of \
                 older indexes. Make the index with `kubepkg repo index --url URL`"
            ));
        }
        Loaded {
            url: url.clone(),
            priority,
            index: Arc::new(verdict.index),
            files,
            warnings,
        }
    }
}

impl From<RepositoryError> for CreateError {
    fn from(error: RepositoryError) -> Self {
        match error {
            RepositoryError::Given(error) => Self::Given(error),
            RepositoryError::Remote(error) => Self::Remote(error),
            RepositoryError::Trust { url, source } => Self::Trust { url, source },
            RepositoryError::Root { url, why } => Self::Root { url, why },
            RepositoryError::Duplicate { url, first, second } => {
                Self::RepositoryTwice { url, first, second }
            }
        }
    }
}
