//! Fetches the chain of roots that is published beside an index.

use bytes::Bytes;
use kubepkg_core::location::CanonicalUrl;
use kubepkg_core::trust::{CURRENT, MAX_ROOT, MAX_ROOT_VERSION, Roots, numbered};
use kubepkg_core::yaml;

use super::error::RepositoryError;
use crate::{Client, RemoteError};

/// Maximum bytes of a chain, enough for 1,000 typical roots. They are fetched before verification.
const MAX_CHAIN: usize = 32 * 1024 * 1024;

/// Fetches a file beside the index, if it exists.
pub(super) async fn fetch_sibling(
    client: &Client,
    url: &CanonicalUrl,
    name: &str,
    limit: u64,
) -> Result<Option<Bytes>, RepositoryError> {
    let sibling = url
        .sibling_url(name)
        .map_err(|error| RepositoryError::Root {
            url: url.clone(),
            why: format!("{name}: {error}"),
        })?;
    match client.fetch(&sibling, limit).await {
        Ok(fetched) => Ok(Some(fetched.bytes)),
        Err(error) if RemoteError::is_not_found(&error) => Ok(None),
        Err(error) => Err(error.into()),
    }
}

/// Fetches `root.yaml`, if it exists, and the numbered roots from `first` up to its version. If
/// that version is below `first`, fetches only that one.
pub(super) async fn fetch_roots(
    client: &Client,
    url: &CanonicalUrl,
    first: u32,
) -> Result<Roots, RepositoryError> {
    let inconsistent = |why: String| RepositoryError::Root {
        url: url.clone(),
        why,
    };
    let limit = MAX_ROOT as u64;
    let Some(current) = fetch_sibling(client, url, CURRENT, limit).await? else {
        return Ok(Roots::default());
    };
    let version = root_version(&current).map_err(inconsistent)?;
    let mut roots = Roots::default();
    let mut bytes = 0;
    for number in first.min(version)..=version {
        let name = numbered(number);
        let root = fetch_sibling(client, url, &name, limit).await?;
        let root = root.ok_or_else(|| {
            inconsistent(format!(
                "root.yaml is version {version}, and {name} is missing"
            ))
        })?;
        bytes += root.len();
        if bytes > MAX_CHAIN {
            return Err(inconsistent(format!(
                "the chain of roots is larger than {MAX_CHAIN} bytes"
            )));
        }
        if number == version && root != current {
            return Err(inconsistent(format!("root.yaml and {name} differ")));
        }
        roots.numbered.insert(number, root);
    }
    roots.current = Some(current);
    Ok(roots)
}

/// Reads `signed.version` without verifying it. It only decides which files are fetched.
fn root_version(root: &[u8]) -> Result<u32, String> {
    #[derive(serde::Deserialize)]
    struct Root {
        signed: Signed,
    }
    #[derive(serde::Deserialize)]
    struct Signed {
        version: u64,
    }
    let read = || {
        let document = yaml::go::Document::read(root, &yaml::Limits::default())?;
        document.decode::<Root>(document.root())
    };
    let root = read().map_err(|error| format!("root.yaml: {error}"))?.value;
    match u32::try_from(root.signed.version) {
        Ok(version @ 1..=MAX_ROOT_VERSION) => Ok(version),
        _ => Err(format!(
            "root.yaml says it is version {}; 1 to {MAX_ROOT_VERSION} are possible",
            root.signed.version
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_version_of_a_root() {
        let root = |version: &str| format!("signed: {{version: {version}}}\nsignatures: []\n");
        assert_eq!(root_version(root("1").as_bytes()), Ok(1));
        let last = MAX_ROOT_VERSION.to_string();
        assert_eq!(root_version(root(&last).as_bytes()), Ok(MAX_ROOT_VERSION));
        for bad in ["0", "-1", "1.5", "\"1\"", "1001", "99999999999999999999"] {
            assert!(root_version(root(bad).as_bytes()).is_err(), "{bad}");
        }
        assert!(root_version(b"").is_err());
        assert!(root_version(b"signed: {}").is_err());
    }
}
