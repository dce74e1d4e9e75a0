//! `crds`: prints the CustomResourceDefinitions.

use kubepkg_core::api::GROUP;

use super::names;
use crate::printer::Printer;

/// Flags of `crds`.
#[derive(Debug, clap::Args)]
#[command(after_help = "Pipe the output to `kubectl apply -f -`.\n\nExample:\n  kubepkg crds")]
pub struct Arguments {
    /// Define the resources in this API group
    #[arg(long, value_name = "GROUP", default_value = GROUP, value_parser = names::api_group)]
    api_group: String,
}

/// Prints the definitions as YAML.
pub fn run(arguments: &Arguments, printer: &Printer) -> anyhow::Result<()> {
    printer.raw_answer(kubepkg_operator::crds::yaml(&arguments.api_group).as_bytes())
}
