//! Lets one command at a time read, change and replace the files of a folder.
//!
//! The lock is on the folder itself. The files cannot carry it, because they are replaced by
//! renaming, and a lock file would be published or committed along with them.

use std::fs::{self, File, TryLockError};
use std::io;
use std::path::Path;

use super::{FileError, Pending, folder, sync_folder};

/// Starts the names of temporary files that are written only under the lock.
const STAGED: &str = ".kubepkg-staged-";

/// An exclusive lock, released when it is dropped or the process dies.
#[derive(Debug)]
pub struct FolderLock {
    _folder: File,
}

impl FolderLock {
    /// Locks the folder of `file`. Passes a notice to `on_wait` if it has to wait.
    pub fn acquire(file: &Path, on_wait: impl FnOnce(&str)) -> Result<FolderLock, FileError> {
        let path = folder(file);
        let failed = |error: io::Error| match error.kind() {
            io::ErrorKind::NotFound => FileError::NoFolder {
                path: file.to_owned(),
            },
            _ => FileError::write("lock the folder", path, error),
        };
        let open = File::open(path).map_err(failed)?;
        match open.try_lock() {
            Ok(()) => {}
            Err(TryLockError::WouldBlock) => {
                on_wait(&format!(
                    "waiting for another command that has locked the folder of {}",
                    file.display()
                ));
                open.lock().map_err(failed)?;
            }
            Err(TryLockError::Error(error)) => return Err(failed(error)),
        }
        let lock = FolderLock { _folder: open };
        lock.remove_leftovers(file);
        Ok(lock)
    }

    /// Removes the files that a killed command staged in the folder of `file`.
    pub fn remove_leftovers(&self, file: &Path) {
        for entry in fs::read_dir(folder(file)).into_iter().flatten().flatten() {
            if entry.file_name().to_string_lossy().starts_with(STAGED) {
                // One that stays only takes up space.
                let _ = fs::remove_file(entry.path());
            }
        }
    }

    /// Writes the next content of `target` to a temporary file beside it.
    pub fn stage(&self, target: &Path, content: &[u8]) -> Result<Pending, FileError> {
        Pending::with_prefix(STAGED, target, content, 0o644)
    }

    /// Replaces `file` with a symbolic link in one step. Does nothing on a file system without
    /// links, such as FAT.
    pub fn replace_with_link(&self, file: &Path, destination: &Path) -> Result<(), FileError> {
        let link = tempfile::Builder::new()
            .prefix(STAGED)
            .make_in(folder(file), |path| {
                std::os::unix::fs::symlink(destination, path)
            });
        let failed = |error| FileError::write("write the file", file, error);
        match link {
            Ok(link) => link.persist(file).map_err(|e| failed(e.error))?,
            Err(error) => match error.kind() {
                io::ErrorKind::PermissionDenied | io::ErrorKind::Unsupported => return Ok(()),
                _ => return Err(failed(error)),
            },
        }
        sync_folder(file)
    }
}
