//! Reads the lists that `--images-from` and `--wanted` name.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, ErrorKind, Read};
use std::path::Path;

use kubepkg_core::reference::Reference;
use kubepkg_core::text;
use kubepkg_images::lists::MAX_BYTES;
use serde::Deserialize;

use crate::error::CommandError;
use crate::printer::Printer;

/// The part of `mirror wanted -o json` that is read.
#[derive(Deserialize)]
struct WantedList {
    references: Vec<WantedEntry>,
}

#[derive(Deserialize)]
struct WantedEntry {
    reference: String,
}

/// Reads the output of `mirror wanted`. Anyone can ask a mirror for anything, so an invalid
/// reference is only a warning.
pub fn read_wanted(file: &Path, printer: &Printer) -> Result<BTreeSet<Reference>, CommandError> {
    let invalid = |why: String| {
        CommandError::usage(why)
            .at(display_name(file))
            .hint("give the output of kubepkg mirror wanted with --references or -o json")
    };
    let text = open(file).and_then(|input| text::read(input, MAX_BYTES as u64));
    let text = text.map_err(|error| unreadable("list", error).at(display_name(file)))?;
    let names: Vec<String> = if text.trim_start().starts_with('{') {
        let list: WantedList =
            serde_json::from_str(&text).map_err(|error| invalid(error.to_string()))?;
        list.references
            .into_iter()
            .map(|entry| entry.reference)
            .collect()
    } else {
        let lines = text.lines().filter_map(|line| line.split('#').next());
        lines.map(str::to_owned).collect()
    };
    let mut wanted = BTreeSet::new();
    for name in names
        .iter()
        .map(|name| name.trim())
        .filter(|name| !name.is_empty())
    {
        match name.parse() {
            Ok(reference) => {
                wanted.insert(reference);
            }
            Err(error) => printer.warn(&format!("left out: {error}")),
        }
    }
    Ok(wanted)
}

/// Returns the bytes of an image list, up to one more than its parser accepts.
pub fn content(file: &Path) -> Result<Vec<u8>, CommandError> {
    let mut bytes = Vec::new();
    open(file)
        .and_then(|input| input.take(MAX_BYTES as u64 + 1).read_to_end(&mut bytes))
        .map_err(|error| unreadable("list", error).at(display_name(file)))?;
    Ok(bytes)
}

fn open(file: &Path) -> io::Result<Box<dyn Read>> {
    Ok(match is_stdin(file) {
        true => Box::new(io::stdin()),
        false => Box::new(File::open(file)?),
    })
}

/// The error for an input file. One that is too large or not text is a usage error.
pub fn unreadable(what: &str, error: io::Error) -> CommandError {
    let message = format!("cannot read the {what}");
    match error.kind() {
        ErrorKind::FileTooLarge | ErrorKind::InvalidData => {
            CommandError::usage(message).because(error)
        }
        _ => CommandError::io(message, error),
    }
}

/// Whether `file` stands for standard input.
pub fn is_stdin(file: &Path) -> bool {
    file.as_os_str() == "-"
}

/// The name of `file` in messages.
pub fn display_name(file: &Path) -> String {
    match is_stdin(file) {
        true => "stdin".to_owned(),
        false => text::one_line(&file.to_string_lossy()),
    }
}
