//! `mirror list`: the repositories in a store.

use std::path::PathBuf;

use kubepkg_core::carried::WithdrawnVersion;
use kubepkg_core::error::Classify as _;
use kubepkg_core::text::one_line;
use kubepkg_importer::{Withdrawals, withdrawals};
use kubepkg_mirror::manage::{Usage, usages};
use kubepkg_mirror::store::OpenMode;
use serde_json::{Value, json};

use super::mirror_reference::{Pattern, nothing_matches};
use super::some_store::SomeStore;
use crate::flags::{Format, Reporting};
use crate::interrupt;
use crate::printer::{Printer, table};
use crate::units::size;

/// Flags of `mirror list`.
#[derive(Debug, clap::Args)]
#[command(
    after_help = "Example:\n  kubepkg mirror list --store /srv/mirror 'docker.io/*'",
    after_long_help = "Lists repositories with their tags and sizes. OWN is content that no other \
                       repository needs; SHARED is the rest. Given one repository, lists its \
                       tags. Also lists the withdrawn package versions that the store holds, with \
                       reason and replacement. Changes nothing.\n\n\
                       Example:\n  kubepkg mirror list --store /srv/mirror \
                       docker.io/library/busybox"
)]
pub struct Arguments {
    /// List only these repositories: a name, or a pattern with `*`
    #[arg(value_name = "PATTERN")]
    pub pattern: Option<String>,
    /// Read the store in this folder or s3://BUCKET/PREFIX
    #[arg(long, value_name = "DIR|s3://BUCKET")]
    pub store: PathBuf,
    /// The output format.
    #[command(flatten)]
    pub reporting: Reporting,
}

/// Tags shown in the table of repositories.
const SHOWN: usize = 4;

/// Lists them.
pub fn run(arguments: Arguments, printer: &Printer) -> anyhow::Result<()> {
    let (names, withdrawn) = interrupt::run(printer, "run the same command again", async {
        let store = SomeStore::open(&arguments.store, OpenMode::ReadOnly).await?;
        let withdrawn = match &store {
            SomeStore::Folder(store) => withdrawals(store).await,
            SomeStore::Bucket(store) => withdrawals(store).await,
        };
        Ok((store.names().await?, withdrawn))
    })?;
    for warning in unchecked_withdrawals(&withdrawn) {
        printer.warn(&warning);
    }
    let withdrawn = withdrawn.versions;
    let pattern = arguments.pattern.as_deref().map(Pattern::new);
    let found = usages(&names, |name| {
        pattern.as_ref().is_none_or(|pattern| pattern.matches(name))
    });
    match (&arguments.pattern, arguments.reporting.output) {
        (Some(pattern), _) if found.is_empty() => return Err(nothing_matches(pattern).into()),
        (_, Format::Json) => {
            let repositories: Vec<Value> = found.iter().map(as_json).collect();
            let answer = json!({ "repositories": repositories, "withdrawn": withdrawn });
            return printer.answer_json(&answer);
        }
        (Some(name), Format::Table) if found.len() == 1 && !name.contains('*') => {
            tags(&found[0], &withdrawn, printer)?;
        }
        (_, Format::Table) if found.is_empty() => {
            printer.say(match names.sites.is_empty() {
                true => "nothing is in this store so far",
                false => "this store holds no images, charts or files",
            });
        }
        (_, Format::Table) => {
            let rows: Vec<Vec<String>> = found.iter().map(row).collect();
            printer.answer(&table(&["REPOSITORY", "OWN", "SHARED", "TAGS"], &rows))?;
        }
    }
    if withdrawn.is_empty() {
        return Ok(());
    }
    printer.answer(&format!("\n{}", withdrawn_table(&withdrawn)))?;
    printer.say(&format!(
        "to remove a withdrawn version: kubepkg mirror prune --store {} --package NAME@VERSION",
        arguments.store.display()
    ));
    Ok(())
}

/// Warnings for the package repositories that could not be checked for withdrawals.
pub(super) fn unchecked_withdrawals(found: &Withdrawals) -> impl Iterator<Item = String> {
    found.errors.iter().map(|error| {
        let place = error.place().unwrap_or_else(|| "the store".to_owned());
        format!("cannot check {place} for withdrawn versions: {error}")
    })
}

fn withdrawn_table(withdrawn: &[WithdrawnVersion]) -> String {
    let row = |version: &WithdrawnVersion| {
        vec![
            format!("{} {}", version.package, version.version_and_build()),
            version.replacement_text().unwrap_or_else(|| "-".to_owned()),
            version.repository.to_string(),
            one_line(&version.reason),
        ]
    };
    let rows: Vec<Vec<String>> = withdrawn.iter().map(row).collect();
    table(&["WITHDRAWN", "REPLACEMENT", "INDEX", "REASON"], &rows)
}

fn row(usage: &Usage<'_>) -> Vec<String> {
    let tags = &usage.repository.tags;
    let mut shown: Vec<&str> = tags.keys().take(SHOWN).map(|tag| tag.as_str()).collect();
    if tags.len() > SHOWN {
        shown.push("…");
    }
    vec![
        usage.name.to_string(),
        size(usage.own),
        size(usage.shared),
        shown.join(", "),
    ]
}

fn tags(
    usage: &Usage<'_>,
    withdrawn: &[WithdrawnVersion],
    printer: &Printer,
) -> anyhow::Result<()> {
    let rows: Vec<Vec<String>> = usage
        .repository
        .tags
        .iter()
        .map(|(tag, entry)| {
            let origin = match &entry.origin {
                Some(origin) if withdrawn.iter().any(|version| version.brought(origin)) => {
                    format!("{origin} (withdrawn)")
                }
                Some(origin) => origin.to_string(),
                None => "pushed".to_owned(),
            };
            vec![tag.to_string(), entry.digest.to_string(), origin]
        })
        .collect();
    if rows.is_empty() {
        printer.say(&format!("{} has no tags, only digests", usage.name));
        return Ok(());
    }
    printer.answer(&table(&["TAG", "DIGEST", "ORIGIN"], &rows))
}

fn as_json(usage: &Usage<'_>) -> Value {
    let repository = usage.repository;
    let tags: Vec<Value> = repository
        .tags
        .iter()
        .map(|(tag, entry)| json!({"tag": tag, "digest": entry.digest, "origin": entry.origin}))
        .collect();
    json!({
        "name": usage.name,
        "upstream": repository.upstream,
        "tags": tags,
        "manifests": repository.manifests.len(),
        "blobs": repository.blobs.len(),
        "own": usage.own,
        "shared": usage.shared,
    })
}
