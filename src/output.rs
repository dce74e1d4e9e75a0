//! Output files, and checks of a command's file arguments.

use std::path::Path;

pub use kubepkg_builder::files::{FolderLock, Pending, exists, read_file};

use crate::error::CommandError;

/// Refuses an input file that is missing, before a passphrase is asked for or a lock is taken.
pub fn require(path: &Path) -> Result<(), CommandError> {
    path.metadata()
        .map(drop)
        .map_err(|error| CommandError::io("cannot read the file", error).at(path.display()))
}

/// Refuses to write to a name that is taken.
pub fn refuse_existing(path: &Path) -> Result<(), CommandError> {
    match exists(path)? {
        true => Err(CommandError::failed("the output exists already")
            .at(path.display())
            .hint("give another name with -o, or --force to replace it")),
        false => Ok(()),
    }
}
