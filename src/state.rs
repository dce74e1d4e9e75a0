//! The user's trust records: the root and index last accepted, and the withdrawals seen.
//!
//! They are in `$XDG_STATE_HOME/kubepkg/trust/` and not in the cache, because losing them would
//! let an old index be accepted again.

use std::fs::{File, OpenOptions};
use std::io::ErrorKind::{NotADirectory, NotFound};
use std::io::{Read as _, Write as _};
use std::path::{Path, PathBuf};

use kubepkg_core::time::Time;
use kubepkg_core::trust::{MAX_MEMORY, Remembered, TrustStore};
use serde_json::json;

use crate::error::CommandError;
use crate::output::Pending;
use crate::places;
use crate::printer::Printer;

/// The record of all repositories.
const FILE: &str = "remembered.json";

/// Held while the record is changed.
const LOCK: &str = ".lock";

/// The audit log, with one line for each reset.
const RESETS: &str = "resets.jsonl";

/// Largest record that is read, in bytes.
const MAX_FILE: u64 = MAX_MEMORY as u64 * 16;

/// Room for the records that one run adds, in bytes.
const GROWTH: u64 = 16 * 1024;

/// The folder that holds the trust records.
#[derive(Clone, Debug)]
pub struct State {
    /// None where there is no home directory.
    folder: Option<PathBuf>,
    /// The records are enforced, but [`State::save`] leaves them unchanged.
    read_only: bool,
}

impl State {
    /// Finds the user's folder. Without a home directory it warns, and nothing is recorded.
    pub fn of_user(printer: &Printer) -> State {
        let folder = places::state_folder().map(|folder| folder.join("trust"));
        if folder.is_none() {
            printer.warn(
                "there is no home directory, so nothing is remembered of this: an older index \
                 will not be noticed (HOME or XDG_STATE_HOME names one)",
            );
        }
        State {
            folder,
            read_only: false,
        }
    }

    /// Fails now if [`State::save`] would fail after the work: a read-only home, a full disk.
    pub fn check_writable(&self) -> Result<(), CommandError> {
        let Some(folder) = &self.folder else {
            return Ok(());
        };
        let _lock = lock(folder)?;
        // Saving writes a second copy of the file before it replaces the first.
        let size = folder.join(FILE).metadata().map_or(0, |file| file.len());
        let mut filler = std::io::repeat(b' ').take(size.min(MAX_FILE) + GROWTH);
        tempfile::tempfile_in(folder)
            .and_then(|mut probe| std::io::copy(&mut filler, &mut probe))
            .map(drop)
            .map_err(|error| unwritable(folder, error))
    }

    /// For commands that only answer a question: warns if the folder cannot be written, and
    /// continues with the records that it holds.
    #[must_use]
    pub fn or_read_only(mut self, printer: &Printer) -> State {
        if let (Err(error), Some(folder)) = (self.check_writable(), &self.folder) {
            printer.warn(&format!(
                "{}: {:#}. A later run will not notice an index older than this one; set \
                 XDG_STATE_HOME to a writable folder",
                folder.display(),
                anyhow::Error::from(error)
            ));
            self.read_only = true;
        }
        self
    }

    /// The file with the record.
    pub fn file(&self) -> Option<PathBuf> {
        self.folder.as_ref().map(|folder| folder.join(FILE))
    }

    /// Reads the records. A missing file counts as empty.
    ///
    /// # Errors
    /// The file is damaged or unreadable.
    pub fn read(&self) -> Result<Remembered, CommandError> {
        let Some(file) = self.file() else {
            return Ok(Remembered::default());
        };
        let failed = |error| {
            CommandError::io("cannot read what was accepted before", error).at(file.display())
        };
        let mut bytes = Vec::new();
        match File::open(&file) {
            Ok(open) => open
                .take(MAX_FILE + 1)
                .read_to_end(&mut bytes)
                .map_err(failed)?,
            Err(error) if matches!(error.kind(), NotFound | NotADirectory) => {
                return Ok(Remembered::default());
            }
            Err(error) => return Err(failed(error)),
        };
        Remembered::decode(&bytes).map_err(|error| {
            if error.needs_newer_kubepkg() {
                return CommandError::of(&error).at(file.display());
            }
            CommandError::refused(error.to_string())
                .at(file.display())
                .hint(format!(
                    "restore the file from a backup; only if there is none, remove it: then an \
                     old index can be taken for the current one once (rm {})",
                    file.display()
                ))
        })
    }

    /// The blocking form of [`TrustStore::save`].
    pub fn save(&self, before: &Remembered, after: &Remembered) -> Result<bool, CommandError> {
        let Some(folder) = &self.folder else {
            return Ok(true);
        };
        if after.changed_since(before).is_empty() || self.read_only {
            return Ok(true);
        }
        let _lock = lock(folder)?;
        let mut now = self.read()?;
        if !now.merge(before, after) {
            return Ok(false);
        }
        write(folder, &now)?;
        Ok(true)
    }

    /// Forgets what was accepted under `id` and keeps the trusted keys. Returns whether there was
    /// anything to forget.
    pub fn reset(&self, id: &str, at: Time) -> Result<bool, CommandError> {
        let Some(folder) = &self.folder else {
            return Ok(false);
        };
        let _lock = lock(folder)?;
        let mut now = self.read()?;
        if !now.reset(id) {
            return Ok(false);
        }
        // Log first, so that no reset goes unrecorded.
        let file = folder.join(RESETS);
        let failed =
            |error| CommandError::write("cannot record the reset", error).at(file.display());
        let mut open = OpenOptions::new()
            .create(true)
            .append(true)
            .open(&file)
            .map_err(failed)?;
        writeln!(open, "{}", json!({ "entry": id, "at": at })).map_err(failed)?;
        open.sync_all().map_err(failed)?;
        write(folder, &now)?;
        Ok(true)
    }
}

// These calls block, which is harmless here: the command has nothing else to do meanwhile.
impl TrustStore for State {
    type Error = CommandError;

    async fn load(&self) -> Result<Remembered, CommandError> {
        self.read()
    }

    async fn save(&self, before: &Remembered, after: &Remembered) -> Result<bool, CommandError> {
        State::save(self, before, after)
    }
}

fn write(folder: &Path, now: &Remembered) -> Result<(), CommandError> {
    let file = folder.join(FILE);
    let text = now.encode();
    // a record that cannot be read again would be worse than the one that is there
    if text.len() as u64 > MAX_FILE {
        return Err(CommandError::failed(format!(
            "what is to be remembered is larger than {MAX_FILE} bytes"
        ))
        .at(file.display())
        .hint(
            "drop what was accepted of a repository you do not use any more: kubepkg trust reset",
        ));
    }
    Ok(Pending::write(&file, &text, 0o600)?.replace()?)
}

fn unwritable(folder: &Path, error: std::io::Error) -> CommandError {
    CommandError::write("cannot write to the state folder", error)
        .at(folder.display())
        .hint("make it writable, or set XDG_STATE_HOME to a writable folder")
}

/// Waits for other runs, which hold the lock only while they write.
fn lock(folder: &Path) -> Result<File, CommandError> {
    let failed = |error| unwritable(folder, error);
    std::fs::create_dir_all(folder).map_err(failed)?;
    restrict(folder).map_err(failed)?;
    let lock = OpenOptions::new()
        .create(true)
        .truncate(false)
        .write(true)
        .open(folder.join(LOCK))
        .map_err(failed)?;
    lock.lock().map_err(failed)?;
    Ok(lock)
}

/// Makes the folder private: write access to it allows a rollback.
fn restrict(folder: &Path) -> std::io::Result<()> {
    use std::os::unix::fs::PermissionsExt as _;
    let mode = folder.metadata()?.permissions().mode();
    if mode & 0o077 == 0 {
        return Ok(());
    }
    std::fs::set_permissions(folder, std::fs::Permissions::from_mode(0o700))
}

#[cfg(test)]
mod tests {
    use super::*;
    use kubepkg_core::trust::{Anchor, Clock, Entry, Offer, TooManyConflicts, update_records};

    const URL: &str = "https://packages.example.com/index.yaml";

    fn state(folder: &Path) -> State {
        State {
            folder: Some(folder.join("deep/trust")),
            read_only: false,
        }
    }

    /// What is remembered after an index of this day was accepted as well.
    fn accepted(before: &Remembered, day: u32) -> Remembered {
        let entry = Entry::new(URL.parse().unwrap(), Anchor::Unsigned);
        let text = format!(
            "kind: RepositoryIndex\ngenerated: \"2026-11-{day:02}T00:00:00Z\"\npackages: {{}}\n"
        );
        let index = text.into();
        let offer = Offer {
            index: &index,
            signature: None,
            roots: None,
            table: None,
        };
        let clock = Clock::at("2026-11-30T00:00:00Z".parse().unwrap());
        let verdict = before.judge(&entry, offer, clock).unwrap();
        let mut after = before.clone();
        after.accept(&entry, &verdict);
        after
    }

    #[test]
    fn of_two_runs_at_once_the_second_judges_again() {
        let folder = tempfile::tempdir().unwrap();
        let state = state(folder.path());
        let before = state.read().unwrap();
        assert!(before.memories.is_empty());
        let (one, two) = (accepted(&before, 10), accepted(&before, 11));
        assert!(state.save(&before, &two).unwrap());
        assert!(!state.save(&before, &one).unwrap(), "it would go back");
        assert_eq!(state.read().unwrap().memories, two.memories);
        // nothing new is nothing to write
        assert!(state.save(&one, &one).unwrap());
        use std::os::unix::fs::PermissionsExt as _;
        let mode = folder.path().join("deep/trust").metadata().unwrap();
        assert_eq!(mode.permissions().mode() & 0o777, 0o700);
    }

    #[tokio::test]
    async fn an_update_starts_over_on_a_conflict_but_not_forever() {
        for (conflicts, succeeds) in [(2, true), (20, false)] {
            let folder = tempfile::tempdir().unwrap();
            let state = state(folder.path());
            let mut attempt = 0;
            let result = update_records(&state, |before| {
                attempt += 1;
                if attempt <= conflicts {
                    state.save(&before, &accepted(&before, attempt)).unwrap();
                }
                std::future::ready(anyhow::Ok((attempt, accepted(&before, 25))))
            });
            match succeeds {
                true => assert_eq!(result.await.unwrap(), conflicts + 1),
                false => assert!(result.await.unwrap_err().is::<TooManyConflicts>()),
            }
        }
    }

    #[test]
    fn a_reset_is_recorded_before_it_is_done() {
        let folder = tempfile::tempdir().unwrap();
        let state = state(folder.path());
        let before = state.read().unwrap();
        let after = accepted(&before, 10);
        state.save(&before, &after).unwrap();
        let id = after.memories.keys().next().unwrap();
        let at = "2026-11-30T00:00:00Z".parse().unwrap();
        assert!(!state.reset("other", at).unwrap());
        assert!(state.reset(id, at).unwrap());
        assert!(!state.reset(id, at).unwrap());
        let record = folder.path().join("deep/trust").join(RESETS);
        assert_eq!(std::fs::read_to_string(record).unwrap().lines().count(), 1);
        let left = state.read().unwrap();
        assert!(left.memories[id].accepted.is_none() && left.memories[id].trust.is_some());
    }

    #[test]
    fn an_unwritable_folder_is_found_before_anything_is_saved() {
        let folder = tempfile::tempdir().unwrap();
        let state = state(folder.path());
        // Permissions do not stop root; a file in place of the folder does.
        std::fs::write(folder.path().join("deep"), "").unwrap();
        assert!(state.check_writable().is_err());
        assert!(state.read().unwrap().memories.is_empty());
        std::fs::remove_file(folder.path().join("deep")).unwrap();
        state.check_writable().unwrap();
        assert!(!state.file().unwrap().exists());
    }
}
