//! The trust records in a mirror's store.

use std::collections::{BTreeMap, BTreeSet};

use kubepkg_core::location::CanonicalUrl;
use kubepkg_core::store::{Batch, Cause, Change, Committed, Store};
use kubepkg_core::time::Time;
use kubepkg_core::trust::{
    Given, KNOWN_ID, Known, Memory, MemoryError, Remembered, TrustError, TrustStore, entry_id,
};

use crate::ImportError;

/// The trust records of chosen package repositories in a store. Other records are not read, so a
/// damaged one blocks only its own repository.
///
/// Saving stores no index. An import therefore only loads through this type, and commits its
/// records together with the index and the content.
#[derive(Debug)]
pub struct StoreTrust<'a, S> {
    store: &'a S,
    urls: Vec<CanonicalUrl>,
    given: &'a Given,
    now: Time,
}

impl<'a, S: Store> StoreTrust<'a, S> {
    /// Selects the records of `urls`, also under the ids in `given`. Commits are dated `now`.
    pub fn new(
        store: &'a S,
        urls: impl IntoIterator<Item = CanonicalUrl>,
        given: &'a Given,
        now: Time,
    ) -> Self {
        StoreTrust {
            store,
            urls: urls.into_iter().collect(),
            given,
            now,
        }
    }
}

impl<S: Store> TrustStore for StoreTrust<'_, S> {
    type Error = ImportError;

    async fn load(&self) -> Result<Remembered, ImportError> {
        let unreadable = |url: &CanonicalUrl, error: MemoryError| match error.needs_newer_kubepkg()
        {
            true => ImportError::NewerRecord(error),
            false => ImportError::Memory {
                url: url.clone(),
                why: error.to_string(),
            },
        };
        // Without a repository, the shared record is not needed.
        let known = match (self.store.trust(KNOWN_ID).await?, self.urls.first()) {
            (Some(json), Some(first)) => {
                Known::from_value(&json).map_err(|error| unreadable(first, error))?
            }
            _ => Known::default(),
        };
        let mut memories = BTreeMap::new();
        for url in &self.urls {
            // The record may be under the given id, the recorded id or the default id.
            let given = self.given.entries.iter();
            let given = given.filter(|entry| entry.url == *url);
            let mut ids: BTreeSet<String> = given.map(|entry| entry.id.clone()).collect();
            ids.extend(known.id_of(url).map(str::to_owned));
            ids.insert(entry_id(url));
            for id in ids {
                if let Some(json) = self.store.trust(&id).await? {
                    let memory =
                        Memory::from_value(&json).map_err(|error| unreadable(url, error))?;
                    memories.insert(id, memory);
                }
            }
        }
        for (id, memory) in &memories {
            if memory.entry != *id {
                return Err(ImportError::Trust {
                    url: memory.url.clone(),
                    source: Box::new(TrustError::OtherMemory {
                        url: memory.url.clone(),
                        id: id.clone(),
                        recorded_url: memory.url.clone(),
                        recorded_id: memory.entry.clone(),
                    }),
                });
            }
        }
        Ok(Remembered::new(memories.into_values(), known))
    }

    async fn save(&self, before: &Remembered, after: &Remembered) -> Result<bool, ImportError> {
        let changed = after.changed_since(before);
        if changed.is_empty() {
            return Ok(true);
        }
        // A record that was never loaded must not be overwritten.
        if changed
            .iter()
            .any(|record| !self.urls.contains(&record.url))
        {
            return Ok(false);
        }
        let expected = self.store.sequence().await?;
        let current = self.load().await?;
        let mut merged = current.clone();
        if !merged.merge(before, after) {
            return Ok(false);
        }
        let change = |id: &str, new| Change::Trust {
            entry: id.to_owned(),
            new,
        };
        let mut changes = vec![change(KNOWN_ID, Some(merged.known.to_value()))];
        let renamed = current
            .memories
            .keys()
            .filter(|id| merged.memory(id).is_none());
        changes.extend(renamed.map(|id| change(id, None)));
        changes.extend(
            changed
                .iter()
                .map(|record| change(&record.entry, Some(record.to_value()))),
        );
        let batch = Batch {
            at: self.now,
            cause: Cause::Command {
                verb: "trust".to_owned(),
            },
            changes,
        };
        let committed = self.store.commit(expected, batch).await?;
        Ok(matches!(committed, Committed::Done(_)))
    }
}
