//! Expands `~/` in paths. Shells leave it alone in `--store=~/x`, in quotes and in settings files.

use std::any::TypeId;
use std::path::PathBuf;

use clap::builder::{PathBufValueParser, TypedValueParser as _};
use clap::{Arg, Command};

use crate::places;

/// Makes every path argument of `command` and its subcommands expand `~/`.
pub fn expand_paths(command: Command) -> Command {
    command
        .mut_args(|arg| match is_path(&arg) {
            true => arg.value_parser(PathBufValueParser::new().map(places::expand_home)),
            false => arg,
        })
        .mut_subcommands(expand_paths)
}

/// Whether the values of `arg` are paths.
pub fn is_path(arg: &Arg) -> bool {
    arg.get_value_parser().type_id() == TypeId::of::<PathBuf>()
}
