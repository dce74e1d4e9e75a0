//! The output file. It is written as `NAME.partial` and renamed when complete, so the output
//! appears whole or not at all. The partial file outlives a run that stops early.

use std::fs::{File, OpenOptions, TryLockError};
use std::io;
use std::os::unix::fs::{MetadataExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use kubepkg_core::digest::Digest;
use rustix::fs::{OFlags, RenameFlags};
use rustix::io::Errno;

use crate::place::Target;
use crate::{CreateError, resume};

/// A partial file with fewer downloaded bytes saves no time, and is removed.
const WORTH_KEEPING: u64 = 64 * 1024;

/// The unit of `st_blocks`.
const STAT_BLOCK: u64 = 512;

/// Returns the name of the bundle `output` while it is incomplete.
pub fn partial_path(output: &Path) -> PathBuf {
    with_suffix(output, ".partial")
}

fn with_suffix(path: &Path, suffix: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(suffix);
    name.into()
}

/// A bundle that is being written. It holds the lock on the partial file.
#[derive(Debug)]
pub struct Output {
    path: PathBuf,
    target: Target,
    force: bool,
    resumed: bool,
    done: bool,
}

impl Output {
    /// Opens and locks the partial file of `path`. Refuses an existing output unless `force`.
    pub fn begin(path: &Path, force: bool) -> Result<Output, CreateError> {
        let target = lock_partial(path, force)?;
        let metadata = target
            .file()
            .metadata()
            .map_err(failed("inspect the file", target.path()))?;
        Ok(Output {
            path: path.to_owned(),
            target,
            force,
            resumed: metadata.len() > 0,
            done: false,
        })
    }

    /// The name of the file until it is finished.
    pub fn partial(&self) -> &Path {
        self.target.path()
    }

    /// The open file.
    pub fn file(&self) -> &Arc<File> {
        self.target.file()
    }

    /// Where blobs are written.
    pub fn target(&self) -> &Target {
        &self.target
    }

    /// Whether the file may hold content of an earlier run.
    pub fn is_resumed(&self) -> bool {
        self.resumed
    }

    /// The name of a partial file of another plan, while its blobs are moved to the new one.
    fn previous_path(&self) -> PathBuf {
        with_suffix(self.partial(), ".previous")
    }

    /// Fails unless the disk can hold a bundle of `needed` bytes. Not every file system can reserve
    /// space, and a reservation that fails may fill the disk first.
    pub fn check_space(&self, needed: u64) -> Result<(), CreateError> {
        // Some network file systems report no size at all.
        let Some(disk) = rustix::fs::fstatvfs(self.file())
            .ok()
            .filter(|disk| disk.f_blocks > 0)
        else {
            return Ok(());
        };
        let files = [
            self.file().metadata(),
            self.previous_path().symlink_metadata(),
        ];
        let occupied: u64 = files
            .iter()
            .flatten()
            .map(|file| file.blocks() * STAT_BLOCK)
            .sum();
        let available = disk
            .f_bavail
            .saturating_mul(disk.f_frsize)
            .saturating_add(occupied);
        if available < needed {
            return Err(CreateError::NoSpace {
                path: self.path.clone(),
                needed,
                available,
            });
        }
        Ok(())
    }

    /// Starts an empty partial file if the present one was planned for another bundle than `id`.
    /// Returns the file that was set aside, by this run or an interrupted one.
    pub fn set_aside_other_plan(&mut self, id: Digest) -> Result<Option<File>, CreateError> {
        let previous = self.previous_path();
        if resume::layout_of(self.file()).is_some_and(|layout| layout.id() != id) {
            std::fs::rename(self.partial(), &previous)
                .map_err(failed("rename the file", self.partial()))?;
            self.target = lock_partial(&self.path, self.force)?;
        }
        let previous = open_options().open(previous).ok();
        self.resumed |= previous.is_some();
        Ok(previous)
    }

    /// Removes the file that was set aside.
    pub fn remove_previous(&self) -> Result<(), CreateError> {
        let previous = self.previous_path();
        std::fs::remove_file(&previous).map_err(failed("remove the file", &previous))
    }

    /// Makes the file durable and gives it its name.
    pub fn finish(mut self) -> Result<(), CreateError> {
        self.file()
            .sync_all()
            .map_err(failed("make the file durable", self.partial()))?;
        self.rename()?;
        self.done = true;
        let folder = folder_of(&self.path);
        File::open(folder)
            .and_then(|folder| folder.sync_all())
            .map_err(failed("make the new name durable", folder))
    }

    fn rename(&self) -> Result<(), CreateError> {
        let io = failed("put the file in place", &self.path);
        if !self.force {
            // somebody may have made the file since it was looked for
            let flags = RenameFlags::NOREPLACE;
            match rustix::fs::renameat_with(
                rustix::fs::CWD,
                self.partial(),
                rustix::fs::CWD,
                &self.path,
                flags,
            ) {
                Ok(()) => return Ok(()),
                Err(Errno::EXIST) => return Err(CreateError::Exists(self.path.clone())),
                // not every file system knows the flag
                Err(Errno::INVAL | Errno::NOSYS) => refuse_existing(&self.path, false)?,
                Err(errno) => return Err(io(errno.into())),
            }
        }
        std::fs::rename(self.partial(), &self.path).map_err(io)
    }
}

impl Drop for Output {
    fn drop(&mut self) {
        if !self.done && !self.resumed && self.target.received() < WORTH_KEEPING {
            // If this fails, the next run takes the file over.
            let _ = std::fs::remove_file(self.partial());
        }
    }
}

fn failed(action: &'static str, path: &Path) -> impl Fn(io::Error) -> CreateError {
    move |source| CreateError::Io {
        action,
        path: path.to_owned(),
        source,
    }
}

fn lock_partial(output: &Path, force: bool) -> Result<Target, CreateError> {
    let partial = partial_path(output);
    loop {
        refuse_existing(output, force)?;
        refuse_no_folder(output)?;
        let file = open_options().create(true).truncate(false).open(&partial);
        let file = file.map_err(failed("create the file", &partial))?;
        match file.try_lock() {
            Ok(()) => {}
            Err(TryLockError::WouldBlock) => return Err(CreateError::Locked(partial)),
            Err(TryLockError::Error(error)) => {
                return Err(failed("lock the file", &partial)(error));
            }
        }
        // The last holder of the lock may have renamed the file since it was opened here.
        if is_at(&file, &partial).map_err(failed("inspect the file", &partial))? {
            return Ok(Target::new(&Arc::new(file), &partial));
        }
    }
}

/// Never follows a link: that would overwrite a file somewhere else.
fn open_options() -> OpenOptions {
    let mut options = OpenOptions::new();
    options
        .read(true)
        .write(true)
        .custom_flags(OFlags::NOFOLLOW.bits().cast_signed());
    options
}

/// Whether `file` is what stands at `path`.
fn is_at(file: &File, path: &Path) -> io::Result<bool> {
    let held = file.metadata()?;
    match path.symlink_metadata() {
        Ok(found) => Ok((found.dev(), found.ino()) == (held.dev(), held.ino())),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
        Err(error) => Err(error),
    }
}

/// The folder of a file, `.` where none is written.
fn folder_of(path: &Path) -> &Path {
    match path.parent() {
        Some(folder) if !folder.as_os_str().is_empty() => folder,
        _ => Path::new("."),
    }
}

fn refuse_no_folder(path: &Path) -> Result<(), CreateError> {
    let folder = folder_of(path);
    match folder.metadata() {
        Err(error) if error.kind() == io::ErrorKind::NotFound => {
            Err(CreateError::NoFolder(folder.to_owned()))
        }
        // whatever else is wrong is told by opening the file
        _ => Ok(()),
    }
}

fn refuse_existing(path: &Path, force: bool) -> Result<(), CreateError> {
    match path.symlink_metadata() {
        Ok(found) if found.is_dir() => Err(CreateError::IsFolder(path.to_owned())),
        Ok(_) if !force => Err(CreateError::Exists(path.to_owned())),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nothing_is_overwritten_and_nothing_is_left() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("site.tar");
        drop(Output::begin(&path, false).unwrap());
        assert_eq!(folder.path().read_dir().unwrap().count(), 0);
        Output::begin(&path, false).unwrap().finish().unwrap();
        assert!(matches!(
            Output::begin(&path, false),
            Err(CreateError::Exists(_))
        ));
        Output::begin(&path, true).unwrap().finish().unwrap();
        assert_eq!(folder.path().read_dir().unwrap().count(), 1);
    }

    #[test]
    fn a_file_that_appeared_meanwhile_is_kept() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("site.tar");
        let output = Output::begin(&path, false).unwrap();
        std::fs::write(&path, "other").unwrap();
        assert!(matches!(output.finish(), Err(CreateError::Exists(_))));
        assert_eq!(std::fs::read(&path).unwrap(), b"other");
    }

    #[test]
    fn two_at_once_are_refused() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("site.tar");
        let _first = Output::begin(&path, false).unwrap();
        assert!(matches!(
            Output::begin(&path, false),
            Err(CreateError::Locked(_))
        ));
    }

    #[test]
    fn a_finished_bundle_is_not_taken_for_a_partial_file() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("site.tar");
        let output = Output::begin(&path, false).unwrap();
        // somebody who opened the partial file just before it got its name
        let late = File::open(output.partial()).unwrap();
        assert!(is_at(&late, output.partial()).unwrap());
        let partial = output.partial().to_owned();
        output.finish().unwrap();
        assert!(!is_at(&late, &partial).unwrap());
        File::create(&partial).unwrap();
        assert!(!is_at(&late, &partial).unwrap());
    }

    #[test]
    fn links_lead_nowhere() {
        let folder = tempfile::tempdir().unwrap();
        let precious = folder.path().join("precious");
        std::fs::write(&precious, "text").unwrap();
        let path = folder.path().join("site.tar");
        std::os::unix::fs::symlink(&precious, folder.path().join("site.tar.partial")).unwrap();
        assert!(matches!(
            Output::begin(&path, true),
            Err(CreateError::Io { .. })
        ));
        assert_eq!(std::fs::read(&precious).unwrap(), b"text");
    }
}
