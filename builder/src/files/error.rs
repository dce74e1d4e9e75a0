//! Errors from reading and writing local files.

use std::io;
use std::path::{Path, PathBuf};

use kubepkg_core::error::{Classify, Kind};
use kubepkg_core::trust::{RootError, SignError};

/// Why a local file cannot be read or written.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum FileError {
    /// Reading failed.
    #[error("{path}: cannot {action}")]
    Read {
        /// What was attempted.
        action: &'static str,
        /// The file or folder.
        path: PathBuf,
        /// The cause.
        source: io::Error,
    },
    /// Writing or locking failed.
    #[error("{path}: cannot {action}")]
    Write {
        /// What was attempted.
        action: &'static str,
        /// The file or folder.
        path: PathBuf,
        /// The cause.
        source: io::Error,
    },
    /// The folder of an output is missing.
    #[error("{path}: cannot write the file: its folder does not exist")]
    NoFolder {
        /// The file or folder.
        path: PathBuf,
    },
    /// Another process created the file first.
    #[error("{path}: a file of this name has appeared")]
    Appeared {
        /// The file or folder.
        path: PathBuf,
    },
    /// A root of trust is invalid.
    #[error("{path}: {error}")]
    Root {
        /// The file or folder.
        path: PathBuf,
        /// What is wrong with it.
        error: Box<RootError>,
    },
    /// A signature cannot be added to a signature file.
    #[error("{path}: cannot read the existing signature file")]
    Signatures {
        /// The file or folder.
        path: PathBuf,
        /// The cause.
        source: SignError,
    },
}

impl Classify for FileError {
    fn kind(&self) -> Kind {
        match self {
            Self::Read { source, .. } => match source.kind() {
                io::ErrorKind::NotFound => Kind::NotFound,
                io::ErrorKind::FileTooLarge => Kind::Refused,
                _ => Kind::Failed,
            },
            Self::Write { .. } | Self::NoFolder { .. } | Self::Appeared { .. } => Kind::Failed,
            Self::Root { .. } | Self::Signatures { .. } => Kind::Refused,
        }
    }

    fn place(&self) -> Option<String> {
        match self {
            Self::Read { path, .. }
            | Self::Write { path, .. }
            | Self::NoFolder { path }
            | Self::Appeared { path }
            | Self::Root { path, .. }
            | Self::Signatures { path, .. } => Some(path.display().to_string()),
        }
    }

    fn hint(&self) -> Option<String> {
        match self {
            Self::Root { error, .. } => error.hint(),
            Self::Signatures { .. } => Some("remove it, then sign again".to_owned()),
            _ => None,
        }
    }
}

impl FileError {
    pub(crate) fn read(action: &'static str, path: &Path, source: io::Error) -> Self {
        Self::Read {
            action,
            path: path.to_owned(),
            source,
        }
    }

    pub(crate) fn write(action: &'static str, path: &Path, source: io::Error) -> Self {
        Self::Write {
            action,
            path: path.to_owned(),
            source,
        }
    }
}
