//! Flags that control logging and output.

use clap::{Args, ValueEnum};

const LOGGING: &str = "Logging";

/// How much is said, and how.
#[derive(Clone, Debug, Default, Args)]
pub struct Logging {
    /// Print only warnings and errors
    #[arg(help_heading = LOGGING, short, long, global = true)]
    pub quiet: bool,
    /// Print more details (repeatable)
    #[arg(help_heading = LOGGING, short, long, global = true, action = clap::ArgAction::Count)]
    pub verbose: u8,
    /// Form of log lines on stderr
    #[arg(help_heading = LOGGING, long, global = true, value_name = "FORM", default_value = "text")]
    pub log_format: LogFormat,
    /// Show no progress
    #[arg(help_heading = LOGGING, long, global = true)]
    pub no_progress: bool,
    /// Use colours
    #[arg(help_heading = LOGGING, long, global = true, value_name = "WHEN", default_value = "auto")]
    pub color: ColorChoice,
}

/// Form of log lines.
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

/// Form of the answer.
#[derive(Clone, Debug, Args)]
pub struct Reporting {
    /// Form of the answer on stdout; with json, errors are JSON on stderr too (kind, message,
    /// where, causes, hint, retry)
    #[arg(short, long, value_name = "FORM", default_value = "table")]
    pub output: Format,
}

/// Forms an answer can have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Format {
    /// For people.
    Table,
    /// For programs; only ever added to.
    Json,
}

/// Flags that only some verbs know, with one meaning everywhere.
#[derive(Debug, Args)]
pub struct Force {
    /// Replace an output that exists
    #[arg(long)]
    pub force: bool,
}
