//! A bounded folder of blobs, named by digest. Losing or damaging a file only costs a download.

use std::io::{self, Write as _};
use std::path::PathBuf;
use std::{cmp, fs};

use bytes::Bytes;
use kubepkg_core::Digest;

use super::ChartError;

/// Holds a thousand large charts, and is small for a pod's ephemeral storage.
pub(super) const MAX_BYTES: u64 = 256 << 20;

#[derive(Clone)]
pub(super) struct Cache {
    folder: PathBuf,
    limit: u64,
}

impl Cache {
    pub fn open(folder: PathBuf, limit: u64) -> Result<Cache, ChartError> {
        fs::create_dir_all(&folder).map_err(|error| {
            ChartError::unavailable(&format!("cannot create {}", folder.display()), &error)
        })?;
        Ok(Cache { folder, limit })
    }

    pub async fn get(&self, digest: &Digest) -> Option<Bytes> {
        let bytes = tokio::fs::read(self.folder.join(digest.hex())).await.ok()?;
        digest.matches(&bytes).then(|| bytes.into())
    }

    pub async fn put(&self, digest: &Digest, bytes: &Bytes) {
        let (cache, name, bytes) = (self.clone(), digest.hex(), bytes.clone());
        if let Ok(Err(error)) =
            tokio::task::spawn_blocking(move || cache.write(&name, &bytes)).await
        {
            tracing::warn!(folder = %self.folder.display(), %error, "failed to cache a chart");
        }
    }

    fn write(&self, name: &str, bytes: &[u8]) -> io::Result<()> {
        let Some(room) = self.limit.checked_sub(bytes.len() as u64) else {
            return Ok(());
        };
        fs::create_dir_all(&self.folder)?;
        self.shrink_to(room)?;
        let mut file = tempfile::NamedTempFile::new_in(&self.folder)?;
        file.write_all(bytes)?;
        file.persist(self.folder.join(name))?;
        Ok(())
    }

    /// Removes the oldest files until at most `room` bytes remain.
    fn shrink_to(&self, room: u64) -> io::Result<()> {
        let mut files: Vec<_> = fs::read_dir(&self.folder)?
            .flatten()
            .filter_map(|entry| Some((entry.metadata().ok()?, entry.path())))
            .collect();
        files.sort_by_key(|(metadata, _)| cmp::Reverse(metadata.modified().ok()));
        let mut total = 0;
        for (metadata, path) in files {
            total += metadata.len();
            if total > room {
                // Another download may have removed it already.
                let _ = fs::remove_file(path);
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn damaged_and_evicted_files_are_misses() {
        let folder = tempfile::tempdir().unwrap();
        let cache = Cache::open(folder.path().to_owned(), 5).unwrap();
        let [old, new] = ["old", "new"].map(Digest::sha256);
        cache.put(&old, &"old".into()).await;
        assert_eq!(cache.get(&old).await.unwrap(), "old");
        cache.put(&new, &"new".into()).await;
        assert_eq!(cache.get(&old).await, None);
        assert_eq!(cache.get(&new).await.unwrap(), "new");
        fs::write(folder.path().join(new.hex()), "now").unwrap();
        assert_eq!(cache.get(&new).await, None);
    }
}
