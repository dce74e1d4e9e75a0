//! Reports a command line that the parser refused.

use std::ffi::OsString;
use std::process::ExitCode;

use clap::error::{ContextKind, ContextValue, ErrorKind};
use kubepkg_core::text;

use crate::error::CommandError;
use crate::flags::Logging;
use crate::printer::Printer;
use crate::report::Report;

/// Prefixes of the flags that switch a check off.
const WEAKENING: [&str; 4] = ["--allow-", "--insecure-", "--anonymous-", "--change-trust"];

/// A command line that was not accepted, or one that only asks for help.
#[derive(Debug)]
pub struct Refused {
    pub(super) error: clap::Error,
    /// What is wrong lies in a file of settings, not in the call.
    pub(super) settings: Option<Box<CommandError>>,
    json: bool,
    /// Variables that took part; a bad value may come from them.
    variables: Vec<&'static str>,
}

impl Refused {
    pub(super) fn new(
        mut error: clap::Error,
        arguments: &[OsString],
        variables: Vec<&'static str>,
    ) -> Refused {
        drop_weakening_suggestion(&mut error);
        escape_arguments(&mut error);
        Refused {
            error,
            settings: None,
            json: asks_for_json(arguments),
            variables,
        }
    }

    /// Shows help on stdout, everything else on stderr, and gives the exit code.
    pub fn print(self) -> ExitCode {
        if let Some(error) = self.settings {
            let report = Report::of(&(*error).into());
            Printer::new(&Logging::default()).report(&report, self.json);
            return ExitCode::from(report.exit);
        }
        match self.error.kind() {
            ErrorKind::DisplayHelp | ErrorKind::DisplayVersion => {
                // a reader that closes the pipe after the first page has seen enough
                let _ = self.error.print();
                return ExitCode::SUCCESS;
            }
            _ => {}
        }
        let hint = self.hint();
        let report = Report::usage(one_line(&self.error), hint);
        let printer = Printer::new(&Logging::default());
        if self.json {
            printer.report(&report, true);
        } else {
            // stderr is all there is to write to
            let _ = self.error.print();
            if let Some(hint) = &report.hint {
                printer.warn(hint);
            }
        }
        ExitCode::from(report.exit)
    }

    pub(super) fn hint(&self) -> Option<String> {
        let bad_value = matches!(
            self.error.kind(),
            ErrorKind::InvalidValue | ErrorKind::ValueValidation | ErrorKind::ArgumentConflict
        );
        (bad_value && !self.variables.is_empty()).then(|| {
            format!(
                "these variables are set and count as flags: {}",
                self.variables.join(", ")
            )
        })
    }
}

/// A typo such as `--all` must not lead to `--allow-unsigned`.
fn drop_weakening_suggestion(error: &mut clap::Error) {
    let weakens = |kind| {
        let flag = error.get(kind).map(ToString::to_string).unwrap_or_default();
        WEAKENING.iter().any(|prefix| flag.starts_with(prefix))
    };
    if weakens(ContextKind::SuggestedArg) && !weakens(ContextKind::InvalidArg) {
        error.remove(ContextKind::SuggestedArg);
        // the usage line repeats the suggestion
        error.remove(ContextKind::Usage);
    }
}

/// The parser quotes arguments as they are, control characters included.
fn escape_arguments(error: &mut clap::Error) {
    for kind in [
        ContextKind::InvalidArg,
        ContextKind::InvalidValue,
        ContextKind::InvalidSubcommand,
    ] {
        if let Some(ContextValue::String(argument)) = error.get(kind)
            && argument.contains(text::acts_on_terminal)
        {
            error.insert(kind, ContextValue::String(text::one_line(argument)));
            // the tips quote it too
            error.remove(ContextKind::Suggested);
        }
    }
}

/// The message of the parser without its label, usage and tips.
fn one_line(error: &clap::Error) -> String {
    let text = error.render().to_string();
    let message = text.split("\n\n").next().unwrap_or_default();
    let message = message.strip_prefix("error: ").unwrap_or(message);
    message.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Whether `-o json` stands on a command line that could not be parsed.
fn asks_for_json(arguments: &[OsString]) -> bool {
    let text = |at: usize| arguments.get(at).and_then(|a| a.to_str());
    (0..arguments.len()).any(|at| match text(at) {
        Some("-o" | "--output") => text(at + 1) == Some("json"),
        Some("-ojson" | "-o=json" | "--output=json") => true,
        _ => false,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(line: &str) -> Vec<OsString> {
        line.split_whitespace().map(OsString::from).collect()
    }

    #[test]
    fn json_is_wanted_even_when_the_rest_is_wrong() {
        for line in [
            "kubepkg -o json",
            "kubepkg x --output=json",
            "kubepkg -ojson x",
        ] {
            assert!(asks_for_json(&words(line)), "{line}");
        }
        assert!(!asks_for_json(&words("kubepkg -o x json")));
    }
}
