//! `trust show`: who may sign what, until when, and what was accepted.

pub mod memory;
mod root;

use std::path::{Path, PathBuf};

use kubepkg_builder::root_files;
use kubepkg_core::text;
use kubepkg_core::trust::{Anchor, Entry, KeySet};
use kubepkg_core::yaml::go;
use serde_json::{Value, json};

use super::repo_config::told;
use crate::error::CommandError;
use crate::flags::{Format, Reporting, read_trust_file};
use crate::output::read_file;
use crate::printer::{Printer, table};

/// Larger than any root or trust file, in bytes.
const MAX_FILE: u64 = 16 * 1024 * 1024;

/// Flags of `trust show`.
#[derive(Debug, clap::Args)]
#[command(
    after_help = "Example:\n  kubepkg trust show root.yaml",
    after_long_help = "\
        Shows a root of trust (roles, thresholds, expiry, signatures) or a trust file. With \
        --store, shows whom a mirror's store trusts and what it accepted. With neither, \
        shows your own trust records. Changes nothing. See docs/trust.md.\n\n\
        Example:\n  \
        kubepkg trust show root.yaml\n  \
        kubepkg trust show --store /srv/mirror -o json"
)]
pub struct Arguments {
    /// A root or a trust file
    #[arg(value_name = "FILE", conflicts_with = "store")]
    pub file: Option<PathBuf>,
    /// Show the records of this store: a folder or s3://BUCKET/PREFIX
    #[arg(long, value_name = "DIR|s3://BUCKET")]
    pub store: Option<PathBuf>,
    /// The output format.
    #[command(flatten)]
    pub reporting: Reporting,
}

/// Shows it.
pub fn run(arguments: Arguments, printer: &Printer) -> anyhow::Result<()> {
    let format = arguments.reporting.output;
    let file = match (&arguments.file, &arguments.store) {
        (Some(file), _) => file,
        (None, Some(store)) => {
            return memory::show(&memory::of_store(store, printer)?, format, printer);
        }
        (None, None) => return memory::show(&memory::of_user(printer)?, format, printer),
    };
    if is_trust_file(file)? {
        let entries = read_trust_file(file)?;
        return show_entries(&entries, format, printer);
    }
    let read = root_files::read(file)?;
    root::show(file, &read, format, printer)
}

/// Whether the file is meant as a trust file, even a faulty one. Anything else is read as a root.
fn is_trust_file(file: &Path) -> Result<bool, CommandError> {
    let bytes = read_file(file, MAX_FILE)?;
    // Roots are generated, so only a typed file has a wrong encoding.
    let Ok(text) = text::decode(&bytes) else {
        return Ok(true);
    };
    let Ok(document) = go::parse(text.as_bytes()) else {
        return Ok(!text.lines().any(|line| line.starts_with("signed:")));
    };
    let has = |member| document.member(member).is_some();
    if has("packages") {
        return Err(
            CommandError::refused("this is an index, not a root or a trust file")
                .at(file.display())
                .hint(format!("kubepkg repo show {}", file.display())),
        );
    }
    Ok(!has("signed") && (has("kind") || has("entries") || text.trim().is_empty()))
}

fn show_entries(entries: &[Entry], format: Format, printer: &Printer) -> anyhow::Result<()> {
    match format {
        Format::Json => {
            let list: Vec<Value> = entries.iter().map(entry_json).collect();
            printer.answer_json(&json!({ "entries": list }))
        }
        Format::Table => {
            let rows: Vec<Vec<String>> = entries
                .iter()
                .map(|entry| {
                    vec![
                        entry.id.clone(),
                        entry.url.to_string(),
                        told(&entry.anchor),
                        asked(entry),
                    ]
                })
                .collect();
            printer.answer(&table(&["ENTRY", "URL", "TRUSTED", "ALSO ASKED"], &rows))
        }
    }
}

/// What an entry asks besides signatures.
pub fn asked(entry: &Entry) -> String {
    let mut parts = Vec::new();
    let of = |set: &KeySet| format!("{} of {}", set.threshold(), set.keys().len());
    if let Some(set) = &entry.approvals {
        parts.push(format!("approvals by {}", of(set)));
    }
    if let Some(set) = &entry.bundle_signers {
        parts.push(format!("bundles signed by {}", of(set)));
    }
    if !entry.locations.is_empty() {
        let places: Vec<String> = entry.locations.iter().map(ToString::to_string).collect();
        parts.push(format!("only from {}", places.join(", ")));
    }
    if !entry.platforms.is_empty() {
        parts.push(format!("complete for {}", entry.platforms.join(", ")));
    }
    match parts.is_empty() {
        true => "-".to_owned(),
        false => parts.join("; "),
    }
}

/// Key ids and threshold of a set.
pub fn set_json(set: &KeySet) -> Value {
    let ids: Vec<String> = set.ids().iter().map(ToString::to_string).collect();
    json!({ "keyids": ids, "threshold": set.threshold() })
}

/// An entry as JSON.
pub fn entry_json(entry: &Entry) -> Value {
    let mut value = json!({ "id": entry.id, "url": entry.url });
    match &entry.anchor {
        Anchor::Root(set) => value["root"] = set_json(set),
        Anchor::Keys(set) => value["keys"] = set_json(set),
        Anchor::Unsigned => value["unsigned"] = true.into(),
    }
    if let Some(set) = &entry.approvals {
        value["approvals"] = set_json(set);
    }
    if let Some(set) = &entry.bundle_signers {
        value["bundleSigners"] = set_json(set);
    }
    if !entry.locations.is_empty() {
        let places: Vec<String> = entry.locations.iter().map(ToString::to_string).collect();
        value["locations"] = places.into();
    }
    if !entry.platforms.is_empty() {
        value["platforms"] = entry.platforms.clone().into();
    }
    value
}
