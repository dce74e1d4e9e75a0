//! Atomic, durable file writes.

mod error;
mod lock;

use std::fs::File;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use kubepkg_core::text;
use tempfile::NamedTempFile;

pub use error::FileError;
pub use lock::FolderLock;

/// A synced temporary file, ready to be renamed to its target.
pub struct Pending {
    temporary: NamedTempFile,
    target: PathBuf,
}

impl Pending {
    /// Writes `content` beside `target`, with these permissions (before the umask).
    pub fn write(target: &Path, content: &[u8], mode: u32) -> Result<Pending, FileError> {
        Pending::with_prefix(".tmp-", target, content, mode)
    }

    fn with_prefix(
        prefix: &str,
        target: &Path,
        content: &[u8],
        mode: u32,
    ) -> Result<Pending, FileError> {
        use std::os::unix::fs::PermissionsExt as _;
        // Keep the temporary name out of the message; the user never sees that file.
        let failed = |error: io::Error| {
            let cause = match (error.kind(), error.raw_os_error()) {
                (io::ErrorKind::NotFound, _) => io::Error::other("its folder does not exist"),
                (_, Some(_)) => error,
                (kind, None) => kind.into(),
            };
            FileError::write("write the file", target, cause)
        };
        let mut temporary = tempfile::Builder::new()
            .prefix(prefix)
            .permissions(std::fs::Permissions::from_mode(mode))
            .tempfile_in(folder(target))
            .map_err(failed)?;
        temporary.write_all(content).map_err(failed)?;
        temporary.as_file().sync_all().map_err(failed)?;
        Ok(Pending {
            temporary,
            target: target.to_owned(),
        })
    }

    /// Renames the file to its target, replacing an existing file.
    pub fn replace(self) -> Result<(), FileError> {
        let Pending { temporary, target } = self;
        temporary
            .persist(&target)
            .map_err(|e| FileError::write("put the file in place", &target, e.error))?;
        sync_folder(&target)
    }

    /// Renames the file to its target. Fails if the target exists.
    pub fn create(self) -> Result<(), FileError> {
        let Pending { temporary, target } = self;
        match temporary.persist_noclobber(&target) {
            Ok(_) => sync_folder(&target),
            Err(e) if e.error.kind() == io::ErrorKind::AlreadyExists => {
                Err(FileError::Appeared { path: target })
            }
            Err(e) => Err(FileError::write("put the file in place", &target, e.error)),
        }
    }
}

/// Reads a file of at most `limit` bytes unchanged.
pub fn read_file(path: &Path, limit: u64) -> Result<Vec<u8>, FileError> {
    File::open(path)
        .and_then(|file| text::read_bytes(file, limit))
        .map_err(|error| FileError::read("read the file", path, error))
}

/// Whether anything has this name, a dangling link included.
pub fn exists(path: &Path) -> Result<bool, FileError> {
    match std::fs::symlink_metadata(path) {
        Ok(_) => Ok(true),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
        Err(error) => Err(FileError::read("look at the output", path, error)),
    }
}

fn folder(target: &Path) -> &Path {
    match target.parent() {
        Some(parent) if !parent.as_os_str().is_empty() => parent,
        _ => Path::new("."),
    }
}

/// Makes a new name durable.
fn sync_folder(target: &Path) -> Result<(), FileError> {
    File::open(folder(target))
        .and_then(|folder| folder.sync_all())
        .map_err(|e| FileError::write("make the file durable", target, e))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nothing_is_overwritten_by_accident() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("a");
        let write = |text: &[u8]| Pending::write(&file, text, 0o644).unwrap();
        assert!(!exists(&file).unwrap());
        let nowhere = file.join("none/b");
        let Err(error) = Pending::write(&nowhere, b"x", 0o644) else {
            panic!("written");
        };
        let cause = std::error::Error::source(&error).unwrap().to_string();
        assert!(!cause.contains(".tmp-"), "{cause}");
        write(b"x").create().unwrap();
        assert!(write(b"y").create().is_err());
        assert_eq!(std::fs::read(&file).unwrap(), b"x");
        assert!(exists(&file).unwrap());
        write(b"y").replace().unwrap();
        assert_eq!(std::fs::read(&file).unwrap(), b"y");
        assert_eq!(std::fs::read_dir(folder.path()).unwrap().count(), 1);
    }
}
