//! Finds the withdrawn package versions that a store holds.

use std::path::Path;

use kubepkg_core::carried::WithdrawnVersion;
use kubepkg_core::location::CanonicalUrl;
use kubepkg_core::store::{Store, StoreError};
use kubepkg_core::trust::{KNOWN_ID, Known, Memory, MemoryError};

use crate::carried;

/// The result of [`withdrawals`].
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct Withdrawals {
    /// The withdrawn versions, ordered by trust entry and package.
    pub versions: Vec<WithdrawnVersion>,
    /// Failures to read the store. One damaged repository does not hide the others' withdrawals.
    pub errors: Vec<StoreError>,
}

/// Returns the withdrawn versions in `store`, of all its package repositories. Changes nothing.
pub async fn withdrawals<S: Store>(store: &S) -> Withdrawals {
    let mut found = Withdrawals::default();
    let known = known_repositories(store).await.unwrap_or_else(|error| {
        found.errors.push(error);
        Known::default()
    });
    for (id, url) in known.entries() {
        match in_repository(store, id, url).await {
            Ok(versions) => found.versions.extend(versions),
            Err(error) => found.errors.push(error),
        }
    }
    found
}

async fn known_repositories<S: Store>(store: &S) -> Result<Known, StoreError> {
    match store.trust(KNOWN_ID).await? {
        Some(json) => Known::from_value(&json).map_err(|error| unreadable(KNOWN_ID, &error)),
        None => Ok(Known::default()),
    }
}

async fn in_repository<S: Store>(
    store: &S,
    id: &str,
    url: &CanonicalUrl,
) -> Result<Vec<WithdrawnVersion>, StoreError> {
    let (Some(json), Some(site)) = (store.trust(id).await?, store.site(&url.folder()).await?)
    else {
        return Ok(Vec::new());
    };
    let record = Memory::from_value(&json).map_err(|error| unreadable(id, &error))?;
    let list = carried::read(store, &site).await?;
    Ok(carried::parse(url, list.as_deref())?.withdrawn(&record))
}

fn unreadable(id: &str, error: &MemoryError) -> StoreError {
    let path = Path::new("trust").join(format!("{id}.json"));
    let why = error.to_string();
    match error.needs_newer_kubepkg() {
        true => StoreError::Unusable { path, why },
        false => StoreError::Damaged { path, why },
    }
}
