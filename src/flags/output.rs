//! Flags that control logging and output.

use clap::{Args, ValueEnum};

const LOGGING: &str = "Logging";

/// Controls what is written to stderr.
#[derive(Clone, Debug, Default, Args)]
pub struct Logging {
    /// Print only warnings and errors
    #[arg(help_heading = LOGGING, short, long, global = true)]
    pub quiet: bool,
    /// Print more details (repeatable)
    #[arg(help_heading = LOGGING, short, long, global = true, action = clap::ArgAction::Count)]
    pub verbose: u8,
    /// Write log lines to stderr in this format
    #[arg(help_heading = LOGGING, long, global = true, value_name = "FORM", default_value = "text")]
    pub log_format: LogFormat,
    /// Show no progress
    #[arg(help_heading = LOGGING, long, global = true)]
    pub no_progress: bool,
    /// Use colours
    #[arg(help_heading = LOGGING, long, global = true, value_name = "WHEN", default_value = "auto")]
    pub color: ColorChoice,
}

/// Log formats.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub enum LogFormat {
    /// For people.
    #[default]
    Text,
    /// One JSON object a line.
    Json,
}

/// When colours are used.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub enum ColorChoice {
    /// On a terminal, unless NO_COLOR is set.
    #[default]
    Auto,
    /// Always.
    Always,
    /// Never.
    Never,
}

/// Selects the output format.
#[derive(Clone, Debug, Args)]
pub struct Reporting {
    /// Print the result in this format; with json, errors on stderr are JSON too (kind, message,
    /// where, causes, hint, retry)
    #[arg(short, long, value_name = "FORM", default_value = "table")]
    pub output: Format,
}

/// Output formats.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Format {
    /// For people.
    Table,
    /// For programs; later releases only add members.
    Json,
}

/// Allows overwriting.
#[derive(Debug, Args)]
pub struct Force {
    /// Replace an output that exists
    #[arg(long)]
    pub force: bool,
}
