//! Finds the PackageSources in a folder, and reports everything that it skips.

use std::fmt;
use std::path::{Path, PathBuf};

use kubepkg_core::error::{Classify, Kind, shown};
use kubepkg_core::index::build::{self, BuildError, Draft, Found, MAX_SOURCE_FILE, SourceFile};
use kubepkg_core::text::{self, one_line};
use walkdir::WalkDir;

use crate::files::{FileError, read_file};

/// Reads every package file below `folder`, in the order of their paths.
///
/// Skipped files go to `on_skip` at once, because they often explain an error that follows.
pub fn collect(folder: &Path, on_skip: &mut impl FnMut(Skipped)) -> Result<Draft, SourceError> {
    let mut found = Vec::new();
    // Files mounted from a ConfigMap are links.
    let mut walk = WalkDir::new(folder)
        .follow_links(true)
        .sort_by_file_name()
        .into_iter();
    while let Some(entry) = walk.next() {
        let path = match &entry {
            Ok(entry) => entry.path(),
            Err(error) => error.path().unwrap_or(folder),
        };
        let name = one_line(&path.to_string_lossy());
        // Checked before the error, because editors leave hidden links that point nowhere.
        if path != folder && is_hidden(path) {
            on_skip(Skipped::new(&name, SkipReason::Hidden));
            if entry.is_ok_and(|entry| entry.file_type().is_dir()) {
                walk.skip_current_dir();
            }
            continue;
        }
        let is_dangling = path.is_symlink() && matches!(path.try_exists(), Ok(false));
        if is_dangling && path != folder && !is_yaml(path) {
            on_skip(Skipped::new(&name, SkipReason::DanglingLink));
            continue;
        }
        let entry = entry.map_err(|error| cannot_walk(folder, error))?;
        if entry.file_type().is_dir() {
            continue;
        }
        if !entry.file_type().is_file() {
            on_skip(Skipped::new(&name, SkipReason::NotAFile));
        } else if !is_yaml(entry.path()) {
            on_skip(Skipped::new(&name, SkipReason::NotYaml));
        } else {
            found.extend(read_sources(entry.path(), &name, on_skip)?);
        }
    }
    if found.is_empty() {
        return Err(SourceError::Empty {
            path: folder.to_owned(),
        });
    }
    Ok(build::collect(found)?)
}

fn read_sources(
    path: &Path,
    name: &str,
    on_skip: &mut impl FnMut(Skipped),
) -> Result<Vec<Found>, SourceError> {
    let bytes = read_file(path, MAX_SOURCE_FILE as u64)?;
    let text = text::decode(&bytes)
        .map_err(|error| FileError::read("read the file", Path::new(name), error.into()))?;
    let file = SourceFile::parse(name, &text)?;
    if file.sources.is_empty() && file.others.is_empty() {
        on_skip(Skipped::new(name, SkipReason::Empty));
    }
    for other in &file.others {
        let reason = other
            .kind
            .clone()
            .map_or(SkipReason::NoKind, SkipReason::OtherKind);
        on_skip(Skipped::new(&format!("{name}:{}", other.line), reason));
    }
    Ok(file.sources)
}

fn is_hidden(path: &Path) -> bool {
    path.file_name()
        .is_some_and(|name| name.as_encoded_bytes().starts_with(b"."))
}

fn is_yaml(path: &Path) -> bool {
    path.extension().is_some_and(|ending| {
        ending.eq_ignore_ascii_case("yaml") || ending.eq_ignore_ascii_case("yml")
    })
}

fn cannot_walk(folder: &Path, error: walkdir::Error) -> SourceError {
    let path = error.path().unwrap_or(folder).to_owned();
    if error.loop_ancestor().is_some() {
        return SourceError::LinkLoop { path };
    }
    let source = error
        .into_io_error()
        .unwrap_or_else(|| std::io::Error::other("the folder cannot be listed"));
    FileError::read("read the folder", &path, source).into()
}

/// A file or YAML document that was not read as a PackageSource.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Skipped {
    /// The file name, followed by the line number for a document.
    pub location: String,
    /// Why it was skipped.
    pub reason: SkipReason,
}

/// Why a file or document was skipped.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum SkipReason {
    /// A hidden file or folder.
    #[error("its name starts with a dot")]
    Hidden,
    /// A link without a target, unless it is named like a YAML file.
    #[error("it is a link to a file that does not exist")]
    DanglingLink,
    /// A pipe, socket or device.
    #[error("it is not a regular file")]
    NotAFile,
    /// A file with another extension.
    #[error("its name does not end in .yaml or .yml")]
    NotYaml,
    /// A file with only comments or blank lines.
    #[error("it has no YAML document")]
    Empty,
    /// A document without `kind`.
    #[error("it has no kind")]
    NoKind,
    /// A document of another kind.
    #[error("its kind is \"{}\", not \"PackageSource\"", shown(.0))]
    OtherKind(String),
}

impl Skipped {
    fn new(location: &str, reason: SkipReason) -> Skipped {
        Skipped {
            location: location.to_owned(),
            reason,
        }
    }
}

impl fmt::Display for Skipped {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "skipped {}: {}", self.location, self.reason)
    }
}

/// Why the PackageSources of a folder cannot be collected.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum SourceError {
    /// A file or folder cannot be read.
    #[error(transparent)]
    File(#[from] FileError),
    /// A PackageSource is invalid or conflicts with another.
    #[error(transparent)]
    Invalid(#[from] BuildError),
    /// The folder has no PackageSource.
    #[error("{path}: there is no PackageSource in this folder")]
    Empty {
        /// The file or folder.
        path: PathBuf,
    },
    /// Symbolic links form a loop.
    #[error("{path}: a link leads back to a folder it lies in")]
    LinkLoop {
        /// The file or folder.
        path: PathBuf,
    },
}

impl Classify for SourceError {
    fn kind(&self) -> Kind {
        match self {
            Self::File(error) => error.kind(),
            Self::Invalid(error) => error.kind(),
            Self::Empty { .. } | Self::LinkLoop { .. } => Kind::Failed,
        }
    }

    fn place(&self) -> Option<String> {
        match self {
            Self::File(error) => error.place(),
            Self::Invalid(error) => error.place(),
            Self::Empty { path } | Self::LinkLoop { path } => Some(path.display().to_string()),
        }
    }

    fn hint(&self) -> Option<String> {
        match self {
            Self::File(error) => error.hint(),
            Self::Invalid(error) => error.hint(),
            Self::Empty { .. } => Some(
                "`kubepkg repo index --help` shows one; docs/packages.md describes the format"
                    .to_owned(),
            ),
            _ => None,
        }
    }
}
