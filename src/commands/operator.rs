//! `operator run`, `operator executor` and `crds`.

mod child;
pub mod crds;
mod executor;
mod names;
mod run;

use crate::printer::Printer;

/// The processes of the operator.
#[derive(Debug, clap::Subcommand)]
pub enum OperatorVerb {
    /// Install, upgrade and roll back the Packages of a cluster
    Run(Box<run::Arguments>),
    /// Run Helm for an operator in another process or container
    Executor(executor::Arguments),
}

/// Runs one of them until it is asked to stop.
pub fn run(verb: OperatorVerb, printer: &Printer) -> anyhow::Result<()> {
    match verb {
        OperatorVerb::Run(arguments) => run::run(&arguments, printer),
        OperatorVerb::Executor(arguments) => executor::run(&arguments, printer),
    }
}
