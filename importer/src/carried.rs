//! The list of what of a repository is here, brought up to a bundle.

use std::path::Path;

use kubepkg_core::bundle::head::Head;
use kubepkg_core::carried::{self, Carried, CarriedVersion};
use kubepkg_core::index::{Index, MAX_INDEX};
use kubepkg_core::location::CanonicalUrl;
use kubepkg_core::name::PackageName;
use kubepkg_core::store::{SiteEntry, Store, StoreError};

use crate::Judged;
use crate::import::collect;

/// Largest `carried.json` that is read. It holds less of each version than the index does.
const MAX_CARRIED: u64 = MAX_INDEX;

/// Reads the `carried.json` of `site`; `None` if the site has none.
pub async fn read<S: Store>(store: &S, site: &SiteEntry) -> Result<Option<Vec<u8>>, StoreError> {
    let Some(file) = site.files.get(carried::FILE) else {
        return Ok(None);
    };
    if file.size <= MAX_CARRIED
        && let Some(body) = store.read(&file.digest).await?
    {
        return collect(body, &file.digest).await.map(Some);
    }
    Err(damaged(&site.url.folder(), "it is missing or too large"))
}

/// Parses the list of `url`. A damaged list is an error: starting a new one would make all
/// earlier imports seem gone.
pub fn parse(url: &CanonicalUrl, bytes: Option<&[u8]>) -> Result<Carried, StoreError> {
    let carried = match bytes {
        Some(bytes) => Carried::read(bytes)
            .map_err(|error| damaged(&url.folder(), &format!("it cannot be read: {error}")))?,
        None => Carried::new(url.clone()),
    };
    if carried.repository != *url {
        let why = format!("it is the list of {}", carried.repository);
        return Err(damaged(&url.folder(), &why));
    }
    Ok(carried)
}

/// Returns the list after the import, given the `old` one.
///
/// Versions that the accepted index no longer lists are dropped, because nobody can choose them.
/// Withdrawn versions stay until they are pruned, so that the site is still warned about them.
pub fn updated(old: Option<&[u8]>, head: &Head, judged: &Judged) -> Result<Vec<u8>, StoreError> {
    let url = &judged.entry.url;
    let mut carried = parse(url, old)?;
    for package in head
        .packages
        .iter()
        .filter(|package| package.repository == *url)
    {
        let version = CarriedVersion {
            version: package.version.clone(),
            build: package.build,
            digest: package.digest,
        };
        carried.add(&package.name, version);
    }
    carried.packages.retain(|name, versions| {
        versions.retain(|version| {
            lists(judged.index(), name, version) || is_withdrawn(judged, name, version)
        });
        !versions.is_empty()
    });
    Ok(carried.to_bytes())
}

fn is_withdrawn(judged: &Judged, name: &PackageName, carried: &CarriedVersion) -> bool {
    let accepted = judged.judged_by().memory.accepted.as_ref();
    accepted
        .and_then(|record| {
            record
                .withdrawn
                .get(name.as_str(), &carried.version, carried.build)
        })
        .is_some()
}

/// Whether `index` lists the version, or has it for a newer kubepkg than this.
fn lists(index: &Index, name: &PackageName, carried: &CarriedVersion) -> bool {
    let listed = index.packages.get(name.as_str()).is_some_and(|package| {
        package.versions.iter().any(|listed| {
            listed.version == carried.version
                && listed.build == carried.build
                && listed.digest == carried.digest
        })
    });
    let too_new = || {
        index.left_out.iter().any(|left| {
            left.package == name.as_str()
                && left.version == carried.version
                && left.build == carried.build
        })
    };
    listed || too_new()
}

/// The list in this folder of the store is not as it was written.
fn damaged(folder: &str, why: &str) -> StoreError {
    StoreError::Damaged {
        path: Path::new("sites").join(folder).join(carried::FILE),
        why: why.to_owned(),
    }
}
