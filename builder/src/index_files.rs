//! Changes an index and its signature file so that they match at every moment.
//!
//! Two files cannot be replaced in one step. But a signature file may hold a list, and readers
//! ignore the entries that do not verify. So an update takes three steps:
//!
//! 1. The signature file gets the signatures of both the old and the new index.
//! 2. The new index replaces the old one.
//! 3. The old signatures are dropped.

use std::path::{Path, PathBuf};

use kubepkg_core::index::MAX_INDEX;
use kubepkg_core::index::signature::{Entry, MAX_SIGNATURE_FILE, MAX_SIGNATURES, Signatures};
use kubepkg_core::keys::{KeyId, PrivateKey};
use kubepkg_core::trust::sign_index;

use crate::files::{FileError, FolderLock, exists, read_file};

/// The paths of an index and of its signature file.
#[derive(Debug)]
pub struct IndexFiles {
    /// The index.
    pub index: PathBuf,
    /// Its signature file.
    pub signature: PathBuf,
}

impl IndexFiles {
    /// The files of the index at `index`, which need not exist yet.
    ///
    /// Symbolic links are resolved, so that an update changes the real files and keeps the links.
    /// Lock the folder of the returned [`IndexFiles::index`].
    pub fn at(index: &Path) -> IndexFiles {
        let real_index = resolve_link(index);
        let [named, real] = [index, &real_index].map(|path| path.with_added_extension("sig"));
        let signature = if !named.exists() && real.exists() {
            real
        } else {
            named
        };
        IndexFiles {
            index: real_index,
            signature: resolve_link(&signature),
        }
    }

    /// Reads the bytes of the index.
    pub fn read(&self) -> Result<Vec<u8>, FileError> {
        read_file(&self.index, MAX_INDEX)
    }

    /// The entries of the signature file: none if it is missing or malformed.
    pub fn signatures(&self) -> Result<Vec<Entry>, FileError> {
        let parsed = Signatures::parse(&self.signature_bytes()?.unwrap_or_default());
        Ok(parsed
            .map(|file| file.entries().to_vec())
            .unwrap_or_default())
    }

    fn signature_bytes(&self) -> Result<Option<Vec<u8>>, FileError> {
        let read = || read_file(&self.signature, MAX_SIGNATURE_FILE);
        exists(&self.signature)?.then(read).transpose()
    }

    /// Replaces the index with `text`, signed by `keys`.
    pub fn replace<'k>(
        &self,
        lock: &FolderLock,
        text: &[u8],
        keys: impl Iterator<Item = (&'k KeyId, &'k PrivateKey)>,
    ) -> Result<(), FileError> {
        let keys: Vec<_> = keys.collect();
        let sign = |(id, key): &(&KeyId, &PrivateKey)| Entry {
            key_id: id.to_string(),
            signature: key.sign(text),
        };
        let new: Vec<Entry> = keys.iter().map(sign).collect();
        // Everything is staged before the first rename, so a full disk changes nothing.
        let index = lock.stage(&self.index, text)?;
        let signature = match new.as_slice() {
            [] => return index.replace(),
            [only] => Signatures::write_plain(&only.signature),
            several => Signatures::write_entries(several),
        };
        let signature = lock.stage(&self.signature, signature.as_bytes())?;
        if !exists(&self.index)? {
            signature.replace()?;
            return index.replace();
        }
        let old = self.current_signatures(&keys)?;
        // An unsigned index stays unsigned until the last step.
        if !old.is_empty() {
            let both: Vec<Entry> = new.into_iter().chain(old).take(MAX_SIGNATURES).collect();
            let both = Signatures::write_entries(&both);
            lock.stage(&self.signature, both.as_bytes())?.replace()?;
        }
        index.replace()?;
        signature.replace()
    }

    /// The signatures, without the stale ones of `keys` that killed updates left behind. Those
    /// would otherwise pile up beyond the length that readers accept.
    fn current_signatures(&self, keys: &[(&KeyId, &PrivateKey)]) -> Result<Vec<Entry>, FileError> {
        let mut entries = self.signatures()?;
        if entries.len() > keys.len() {
            let text = self.read()?;
            for key in keys.iter().filter_map(|(_, key)| key.public().ok()) {
                let id = key.id().to_string();
                entries.retain(|entry| entry.key_id != id || key.verifies(&text, &entry.signature));
            }
        }
        Ok(entries)
    }

    /// Signs `text`, the content of the index, and keeps the signatures of other keys.
    pub fn add_signatures<'k>(
        &self,
        lock: &FolderLock,
        text: &[u8],
        keys: impl Iterator<Item = &'k PrivateKey>,
    ) -> Result<(), FileError> {
        let mut file = self.signature_bytes()?;
        for key in keys {
            let signed =
                sign_index(file.as_deref(), text, key).map_err(|error| FileError::Signatures {
                    path: self.signature.clone(),
                    source: error,
                })?;
            file = Some(signed.into_bytes());
        }
        file.map_or(Ok(()), |file| lock.stage(&self.signature, &file)?.replace())
    }
}

/// Returns the target of a link, or `path` itself if it is not a link or is dangling.
fn resolve_link(path: &Path) -> PathBuf {
    match path.canonicalize() {
        Ok(target) if path.is_symlink() => target,
        _ => path.to_owned(),
    }
}
