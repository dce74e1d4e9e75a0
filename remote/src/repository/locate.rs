//! Identifies package repositories and finds the trust entry of each.

use kubepkg_core::index::{Index, MAX_INDEX};
use kubepkg_core::location::CanonicalUrl;
use kubepkg_core::trust::{Entry, Given, Remembered, entry_id};

use super::error::{RepositoryError, refused};
use crate::Client;

/// A package repository's identity and the source of its index.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Location {
    /// Identifies the repository in bundles, trust entries and mirrors. For a local file, this is
    /// the URL that the index declares, if any.
    pub url: CanonicalUrl,
    /// Where its index is read.
    pub from: CanonicalUrl,
}

/// Returns the locations of `repositories` without duplicates. Reads local files to identify them.
pub async fn locate(
    client: &Client,
    repositories: &[CanonicalUrl],
) -> Result<Vec<Location>, RepositoryError> {
    let mut locations: Vec<Location> = Vec::with_capacity(repositories.len());
    for from in repositories {
        let url = match from.scheme() {
            // Not verified yet. The index is judged under this URL, which its signature covers.
            "file" => Index::repository_of(&client.fetch(from, MAX_INDEX).await?.bytes),
            _ => None,
        };
        let location = Location {
            url: url.unwrap_or_else(|| from.clone()),
            from: from.clone(),
        };
        let Some(known) = locations.iter().find(|known| known.url == location.url) else {
            locations.push(location);
            continue;
        };
        if known.from != location.from && !have_same_index(client, known, &location).await? {
            return Err(RepositoryError::Duplicate {
                url: location.url,
                first: known.from.clone(),
                second: location.from,
            });
        }
    }
    Ok(locations)
}

async fn have_same_index(
    client: &Client,
    a: &Location,
    b: &Location,
) -> Result<bool, RepositoryError> {
    let a = client.fetch(&a.from, MAX_INDEX).await?;
    let b = client.fetch(&b.from, MAX_INDEX).await?;
    Ok(a.bytes == b.bytes)
}

/// Returns the given trust entry of each location, or else the recorded one. `given` may refer to
/// either URL of a location.
///
/// # Errors
/// The keys do not match the locations, or differ from the recorded ones and `change` is false.
pub fn trust_entries(
    given: &Given,
    locations: &[Location],
    records: &Remembered,
    change: bool,
) -> Result<Vec<Entry>, RepositoryError> {
    let mut given = given.clone();
    let declared_url = |url: &CanonicalUrl| {
        let location = locations.iter().find(|location| location.from == *url)?;
        (location.url != *url).then(|| location.url.clone())
    };
    let by_url = given.by_url.iter_mut().chain(&mut given.root_by_url);
    for (url, _) in by_url {
        if let Some(declared_url) = declared_url(url) {
            *url = declared_url;
        }
    }
    for entry in &mut given.entries {
        if let Some(declared_url) = declared_url(&entry.url) {
            // Keep an id that the user chose.
            if entry.id == entry_id(&entry.url) {
                entry.id = entry_id(&declared_url);
            }
            entry.url = declared_url;
        }
    }
    let urls: Vec<CanonicalUrl> = locations
        .iter()
        .map(|location| location.url.clone())
        .collect();
    let entries = records.entries(&given, &urls)?;
    for entry in &entries {
        records
            .check_entry(entry, change)
            .map_err(|source| refused(&entry.url, source))?;
    }
    Ok(entries)
}

#[cfg(test)]
mod tests {
    use kubepkg_core::trust::Anchor;

    use super::*;

    const SERVED: &str = "https://packages.example.com/web/index.yaml";

    fn client() -> Client {
        Client::new(crate::Options::default()).unwrap()
    }

    fn file(folder: &std::path::Path, name: &str, text: &str) -> CanonicalUrl {
        let path = folder.join(name);
        std::fs::write(&path, text).unwrap();
        format!("file://{}", path.display()).parse().unwrap()
    }

    #[tokio::test]
    async fn a_local_index_is_called_by_the_url_it_names() {
        let folder = tempfile::tempdir().unwrap();
        let index = "kind: RepositoryIndex\npackages: {}\n";
        let text = format!("{index}repository: {SERVED}\n");
        let named = file(folder.path(), "a.yaml", &text);
        let copy = file(folder.path(), "b.yaml", &text);
        let nameless = file(folder.path(), "c.yaml", index);
        let other = file(folder.path(), "d.yaml", &format!("{text}# more\n"));
        let given = [named.clone(), nameless.clone(), copy, named.clone()];
        let found = locate(&client(), &given).await.unwrap();
        let url: CanonicalUrl = SERVED.parse().unwrap();
        let want = |url: &CanonicalUrl, from: &CanonicalUrl| Location {
            url: url.clone(),
            from: from.clone(),
        };
        assert_eq!(found, [want(&url, &named), want(&nameless, &nameless)]);
        // Two different indexes cannot declare the same URL.
        let error = locate(&client(), &[named.clone(), other]).await;
        assert!(matches!(error, Err(RepositoryError::Duplicate { .. })));
        // a key may name either
        let key = kubepkg_core::keys::PrivateKey::generate().unwrap();
        for by in [&url, &named] {
            let given = Given {
                by_url: vec![(by.clone(), key.public().unwrap())],
                ..Given::default()
            };
            let none = Remembered::default();
            let entries = trust_entries(&given, &found[..1], &none, false).unwrap();
            assert_eq!((&entries[0].url, entries[0].anchor.keys().len()), (&url, 1));
        }
        // and so may an entry; its id follows, unless somebody chose that
        for (by, chosen) in [(&url, false), (&named, false), (&named, true)] {
            let mut entry = Entry::new(by.clone(), Anchor::any_of(vec![key.public().unwrap()]));
            let mut id = entry_id(&url);
            if chosen {
                "ours".clone_into(&mut id);
                entry.id.clone_from(&id);
            }
            let given = Given {
                entries: vec![entry],
                ..Given::default()
            };
            let none = Remembered::default();
            let entries = trust_entries(&given, &found[..1], &none, false).unwrap();
            assert_eq!((&entries[0].url, &entries[0].id), (&url, &id));
            assert_eq!(entries[0].anchor.keys().len(), 1);
        }
    }
}
