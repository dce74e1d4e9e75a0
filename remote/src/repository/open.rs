//! Opens package repositories and updates their trust records.

use std::collections::BTreeMap;
use std::sync::Arc;

use kubepkg_core::digest::Digest;
use kubepkg_core::index::Index;
use kubepkg_core::keys::KeyId;
use kubepkg_core::location::CanonicalUrl;
use kubepkg_core::select::{Catalog, Source};
use kubepkg_core::time::Time;
use kubepkg_core::trust::{
    Clock, Given, Remembered, TooManyConflicts, TrustStore, Warning, update_records,
};

use super::error::RepositoryError;
use super::load::{Accepted, Chain, LoadOptions, Tables, load_index};
use super::locate::{Location, locate, trust_entries};
use crate::Client;

/// Which repositories to open, and whom to trust for them.
pub struct OpenOptions<'a> {
    /// The URLs of the indexes, highest priority first.
    pub urls: &'a [CanonicalUrl],
    /// Short names for some of them.
    pub names: &'a BTreeMap<CanonicalUrl, String>,
    /// The trust policy. Repositories that it does not cover use their recorded policy.
    pub given: &'a Given,
    /// Whether `given` may replace a different recorded policy.
    pub change_trust: bool,
    /// The maximum age of an index, in seconds.
    pub max_age: Option<i64>,
    /// The current time.
    pub now: Time,
    /// The table cache, if there is one.
    pub tables: Option<&'a dyn Tables>,
}

/// Fetches and judges the indexes, and records them in `store` if all are accepted.
///
/// # Errors
/// A [`RepositoryError`], an error of `store` or [`TooManyConflicts`], as the caller's error type.
pub async fn open<S, E>(
    client: &Client,
    store: &S,
    options: &OpenOptions<'_>,
) -> Result<Repositories, E>
where
    S: TrustStore,
    E: From<RepositoryError> + From<S::Error> + From<TooManyConflicts>,
{
    update_records(store, |records| async move {
        Ok(load_all(client, options, records).await?)
    })
    .await
}

async fn load_all(
    client: &Client,
    options: &OpenOptions<'_>,
    mut records: Remembered,
) -> Result<(Repositories, Remembered), RepositoryError> {
    let locations = locate(client, options.urls).await?;
    let entries = trust_entries(options.given, &locations, &records, options.change_trust)?;
    let clock = Clock {
        max_age: options.max_age,
        ..records.clock(options.now)
    };
    let load = LoadOptions {
        chain: Chain::New,
        tables: options.tables,
    };
    let mut opened = Vec::with_capacity(locations.len());
    for (n, (location, entry)) in locations.iter().zip(&entries).enumerate() {
        let accepted = load_index(client, location, entry, &records, clock, load).await?;
        records.accept(entry, &accepted.verdict);
        let name = options
            .names
            .get(&location.from)
            .or_else(|| options.names.get(&location.url));
        let priority = i32::try_from(locations.len() - n).unwrap_or(i32::MAX);
        opened.push(Repository::new(location, name.cloned(), priority, accepted));
    }
    Ok((Repositories(opened), records))
}

/// A repository whose index is accepted.
#[derive(Clone, Debug)]
pub struct Repository {
    /// Canonical URL of the index.
    pub url: CanonicalUrl,
    /// Where it was read.
    pub from: CanonicalUrl,
    /// Its short name, if it has one.
    pub name: Option<String>,
    /// Its rank: the first one has the highest.
    pub priority: i32,
    /// Its index.
    pub index: Arc<Index>,
    /// Digest of the index file.
    pub digest: Digest,
    /// The trusted keys that signed it; empty for an unsigned one.
    pub signed_by: Vec<KeyId>,
    /// Version of the root it was judged by.
    pub root: Option<u32>,
    /// When the index stops being acceptable, if it ever does.
    pub acceptable_until: Option<Time>,
    /// Warnings for the caller to report.
    pub warnings: Vec<Warning>,
}

impl Repository {
    fn new(
        location: &Location,
        name: Option<String>,
        priority: i32,
        accepted: Accepted,
    ) -> Repository {
        let Accepted { verdict, files } = accepted;
        let index_file = files
            .iter()
            .find(|(path, _)| *path == location.url.file_name());
        Repository {
            url: location.url.clone(),
            from: location.from.clone(),
            name,
            priority,
            digest: match (&verdict.memory.accepted, index_file) {
                (Some(accepted), _) => accepted.index,
                (None, Some((_, bytes))) => Digest::sha256(bytes),
                (None, None) => Digest::sha256(b""),
            },
            index: Arc::new(verdict.index),
            signed_by: verdict.signed_by,
            root: verdict.root.map(|root| root.version),
            acceptable_until: verdict.acceptable_until,
            warnings: verdict.warnings,
        }
    }

    /// Its name, or its URL where it has none.
    pub fn display_name(&self) -> String {
        match &self.name {
            Some(name) => name.clone(),
            None => self.url.to_string(),
        }
    }
}

/// Accepted repositories, highest priority first.
#[derive(Debug)]
pub struct Repositories(Vec<Repository>);

impl Repositories {
    /// The repositories.
    pub fn opened(&self) -> &[Repository] {
        &self.0
    }

    /// Returns their packages, for the resolver.
    pub fn catalog(&self) -> Catalog {
        let source = |opened: &Repository| Source {
            name: opened.url.to_string(),
            priority: opened.priority,
            index: opened.index.clone(),
        };
        Catalog::new(self.0.iter().map(source).collect())
    }

    /// The digest of each index, by the URL of its repository.
    pub fn digests(&self) -> BTreeMap<String, Digest> {
        let digest = |opened: &Repository| (opened.url.to_string(), opened.digest);
        self.0.iter().map(digest).collect()
    }

    /// Returns the name of the repository at `url`, or else `url` itself.
    pub fn display_name(&self, url: &str) -> String {
        match self.0.iter().find(|opened| opened.url.as_str() == url) {
            Some(opened) => opened.display_name(),
            None => url.to_owned(),
        }
    }
}
