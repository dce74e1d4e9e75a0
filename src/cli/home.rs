//! Expands `~/` in paths. Shells leave it alone in `--store=~/x`, in quotes and in settings files.

use std::any::TypeId;
use std::path::PathBuf;

use clap::builder::{PathBufValueParser, TypedValueParser as _};
use clap::{Arg, Command};

use crate::places;

/// Makes every path argument of `command` and its subcommands [expand] `~/`.
pub fn expand_paths(command: Command) -> Command {
    command
        .mut_args(|arg| match is_path(&arg) {
            true => arg.value_parser(PathBufValueParser::new().map(expand)),
            false => arg,
        })
        .mut_subcommands(expand_paths)
}

/// Whether the values of `arg` are paths.
pub fn is_path(arg: &Arg) -> bool {
    arg.get_value_parser().type_id() == TypeId::of::<PathBuf>()
}

/// Replaces a leading `~` by the home folder, unless the path exists as it is written.
pub fn expand(path: PathBuf) -> PathBuf {
    match (path.strip_prefix("~"), places::variable("HOME")) {
        (Ok(rest), Some(home)) if !path.exists() => PathBuf::from(home).join(rest),
        _ => path,
    }
}
