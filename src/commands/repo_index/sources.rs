//! Finds the PackageSources in a folder, and reports everything that it skips.

use std::path::Path;

use kubepkg_core::error::shown;
use kubepkg_core::index::build::{self, Draft, Found, MAX_SOURCE_FILE, SourceFile};
use kubepkg_core::text::{self, one_line};
use walkdir::WalkDir;

use crate::error::CommandError;
use crate::output::read_file;
use crate::printer::Printer;

/// Reads every package file below `folder`, in the order of their paths.
pub fn collect(folder: &Path, printer: &Printer) -> anyhow::Result<Draft> {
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
            printer.say(&format!("skipped {name}: its name starts with a dot"));
            if entry.is_ok_and(|entry| entry.file_type().is_dir()) {
                walk.skip_current_dir();
            }
            continue;
        }
        let entry = entry.map_err(|error| cannot_walk(folder, error))?;
        if entry.file_type().is_dir() {
            continue;
        }
        if !entry.file_type().is_file() {
            printer.warn(&format!("skipped {name}: it is not a regular file"));
        } else if !is_yaml(entry.path()) {
            printer.warn(&format!(
                "skipped {name}: its name does not end in .yaml or .yml"
            ));
        } else {
            found.extend(read_sources(entry.path(), &name, printer)?);
        }
    }
    if found.is_empty() {
        return Err(
            CommandError::failed("there is no PackageSource in this folder")
                .at(folder.display())
                .hint(
                    "`kubepkg repo index --help` shows one; docs/packages.md describes the format",
                )
                .into(),
        );
    }
    Ok(build::collect(found)?)
}

fn read_sources(path: &Path, name: &str, printer: &Printer) -> anyhow::Result<Vec<Found>> {
    let bytes = read_file(path, MAX_SOURCE_FILE as u64)?;
    let text = text::decode(&bytes)
        .map_err(|error| CommandError::io("cannot read the file", error.into()).at(name))?;
    let file = SourceFile::parse(name, &text)?;
    if file.sources.is_empty() && file.others.is_empty() {
        printer.warn(&format!("skipped {name}: it has no YAML document"));
    }
    for other in &file.others {
        let why = match &other.kind {
            Some(kind) => format!("its kind is \"{}\", not \"PackageSource\"", shown(kind)),
            None => "it has no kind".to_owned(),
        };
        printer.warn(&format!("skipped {name}:{}: {why}", other.line));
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

fn cannot_walk(folder: &Path, error: walkdir::Error) -> CommandError {
    let place = error.path().unwrap_or(folder).display().to_string();
    if error.loop_ancestor().is_some() {
        return CommandError::failed("a link leads back to a folder it lies in").at(place);
    }
    let source = error
        .into_io_error()
        .unwrap_or_else(|| std::io::Error::other("the folder cannot be listed"));
    CommandError::io("cannot read the folder", source).at(place)
}
