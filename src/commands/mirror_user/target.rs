//! What `mirror user may` is asked about: a repository or a carried file.

use std::fmt;
use std::path::Path;
use std::sync::Arc;

use kubepkg_core::file::{self, FileName, FileNameError};
use kubepkg_core::name::RepositoryName;
use kubepkg_mirror::access::{Action, Decision, Gate, Who};
use kubepkg_mirror::namespace::in_library;
use kubepkg_mirror::source::Source;
use kubepkg_mirror::store::{FileStore, OpenMode};

use crate::commands::mirror_reference::parse_place;
use crate::interrupt;
use crate::printer::Printer;

#[derive(Clone, Debug)]
pub enum Target {
    Repository(RepositoryName),
    File(FileName),
}

impl Target {
    pub fn parse(text: &str) -> Result<Target, String> {
        let repository = parse_place(text).map(|place| place.repository);
        let stores_file = repository
            .as_ref()
            .is_ok_and(|name| file::may_store_file_in(name.as_str(), ""));
        let name = text.strip_prefix(&format!("{}/", file::HOST));
        if !stores_file && let Some(name) = name.or_else(|| text.strip_prefix("/files/")) {
            return name
                .parse()
                .map(Target::File)
                .map_err(|error: FileNameError| error.to_string());
        }
        let repository = repository?;
        Ok(Target::Repository(
            in_library(&repository).unwrap_or(repository),
        ))
    }

    /// If this is the repository of a carried file, loads the file's name as the server does.
    pub fn load_file_name(
        &self,
        gate: &Gate,
        store: &Path,
        printer: &Printer,
    ) -> anyhow::Result<()> {
        let Target::Repository(repository) = self else {
            return Ok(());
        };
        if !gate.needs_file_name(repository) || !FileStore::is_at(store)? {
            return Ok(());
        }
        interrupt::run(printer, "run the same command again", async {
            let store = FileStore::open(store, OpenMode::ReadOnly)?;
            let names = store.names().await?;
            let source: Arc<dyn Source> = Arc::new(store);
            gate.load_file_names(&source, &names, vec![repository.clone()])
                .await;
            Ok(())
        })
    }

    pub fn decide(&self, gate: &Gate, who: &Who, action: Action) -> Decision {
        match self {
            Target::Repository(name) => gate.decides(who, action, name.as_str()),
            Target::File(name) => gate.decide_file(who, action, name),
        }
    }
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Target::Repository(name) => name.fmt(f),
            Target::File(name) => name.rule_path().fmt(f),
        }
    }
}
