//! `trust reset`: drop what was accepted under a trust entry.

use std::path::PathBuf;

use kubepkg_core::time::Time;
use kubepkg_importer::reset;
use kubepkg_mirror::store::OpenMode;

use super::some_store::SomeStore;
use super::trust_show::memory;
use crate::error::CommandError;
use crate::interrupt;
use crate::printer::Printer;
use crate::state::State;

/// Flags of `trust reset`.
#[derive(Debug, clap::Args)]
#[command(
    after_help = "Example:\n  kubepkg trust reset packages.example.com-7c3f7ad5a1f0 --store /srv/mirror",
    after_long_help = "\
        Forgets the root, the index and the withdrawals that were accepted under ENTRY. The \
        trusted keys and all content stay. An older index or another chain of roots is then \
        accepted once, so reset only after the publisher has confirmed a fresh start.\n\n\
        The reset is logged in the store's commits or, without --store, in resets.jsonl \
        beside your trust records. A second run changes nothing. See docs/trust.md.\n\n\
        Example:\n  \
        kubepkg trust reset packages.example.com-7c3f7ad5a1f0 --store /srv/mirror"
)]
pub struct Arguments {
    /// Id of the entry, as `kubepkg trust show` lists it
    #[arg(value_name = "ENTRY")]
    pub entry: String,
    /// Reset a record in this store: a folder or s3://BUCKET/PREFIX [default: your own records]
    #[arg(long, value_name = "DIR|s3://BUCKET")]
    pub store: Option<PathBuf>,
}

/// Drops it.
pub fn run(arguments: Arguments, printer: &Printer) -> anyhow::Result<()> {
    let entry = &arguments.entry;
    if let Some(folder) = &arguments.store {
        let memories = memory::ids_of_store(folder, printer)?;
        known(entry, memories)?;
        let again = "run the same command again";
        let number = interrupt::run(printer, again, async {
            let now = Time::now();
            Ok(
                match SomeStore::open(folder, OpenMode::OpenOrCreate).await? {
                    SomeStore::Folder(store) => reset(&store, entry, now).await?,
                    SomeStore::Bucket(store) => reset(&store, entry, now).await?,
                },
            )
        })?;
        match number {
            Some(number) => printer.say(&format!(
                "{} has dropped what was accepted under {entry} (commit {number}); the next index \
                 that is rightly signed is accepted, however old",
                folder.display()
            )),
            None => nothing_to_drop(entry, printer),
        }
        return Ok(());
    }
    let state = State::of_user(printer);
    known(entry, state.read()?.memories.into_keys().collect())?;
    match state.reset(entry, Time::now())? {
        true => printer.say(&format!(
            "dropped what was accepted under {entry}; the next index that is rightly signed is \
             accepted, however old"
        )),
        false => nothing_to_drop(entry, printer),
    }
    Ok(())
}

fn nothing_to_drop(entry: &str, printer: &Printer) {
    printer.say(&format!(
        "nothing to drop: nothing is accepted under {entry}"
    ));
}

/// Refuses an entry that is not among those there are.
fn known(entry: &str, ids: Vec<String>) -> Result<(), CommandError> {
    if ids.iter().any(|id| id == entry) {
        return Ok(());
    }
    let hint = match ids.as_slice() {
        [] => "there are no trust records yet".to_owned(),
        ids => format!("there are: {}", ids.join(", ")),
    };
    Err(CommandError::not_found("there is no such trust entry")
        .at(entry)
        .hint(hint))
}
