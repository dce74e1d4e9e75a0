//! Turns the end of a Helm process into a log entry and an error.

use kubepkg_core::text::one_line;

use crate::backend::{Error, MAX_OUTPUT, Result, ToolRun};
use crate::executor::Outcome;

/// Bytes of Helm's error in a message. Conditions hold 1 KiB and add context.
const MAX_MESSAGE: usize = 700;

/// Helm exits with 1 for every error. These texts show that the chart is not at fault.
const TRANSIENT: &[&str] = &[
    "cluster unreachable",
    "another operation (install/upgrade/rollback) is in progress",
    "release: already exists",
    "because it is being terminated",
    "apiserver is shutting down",
    "etcdserver: leader changed",
    "etcdserver: request timed out",
    "http2: client connection lost",
    "when reading response body",
    // An API server that has just started refuses requests until its caches are filled.
    "forbidden: User \"",
    "not yet ready to handle request",
    "before all known HTTP paths have been installed",
    "the server is currently unable to handle the request",
    "the server has asked for the client to provide credentials",
];

/// `output` is the redacted form of the outcome's standard error.
pub(super) fn tool_run(outcome: &Outcome, output: &str) -> ToolRun {
    let output = output
        .trim()
        .lines()
        .map(one_line)
        .collect::<Vec<_>>()
        .join("\n");
    let start = output.ceil_char_boundary(output.len().saturating_sub(MAX_OUTPUT));
    ToolRun {
        output: output[start..].to_owned(),
        exit_code: outcome.exit_code,
        duration: outcome.duration,
    }
}

/// Classifies a run against the API server at the URL `server`.
pub(super) fn result(outcome: &Outcome, output: &str, server: &str) -> Result<()> {
    let seconds = outcome.duration.as_secs();
    match outcome.exit_code {
        Some(0) => Ok(()),
        _ if outcome.timed_out => Err(Error::Failed(format!("Helm timed out after {seconds}s"))),
        None => Err(Error::Unavailable(
            "Helm was killed; if this repeats, check the executor's memory limit".to_owned(),
        )),
        Some(code) => {
            let words: Vec<_> = error_text(output).split_whitespace().collect();
            let mut message = one_line(&words.join(" "));
            message.truncate(message.floor_char_boundary(MAX_MESSAGE));
            if message.is_empty() {
                message = format!("Helm exited with code {code}");
            }
            match is_transient(error_text(&outcome.stderr), server) {
                true => Err(Error::Unavailable(message)),
                false => Err(Error::Failed(message)),
            }
        }
    }
}

/// Skips the warnings before Helm's final error.
fn error_text(output: &str) -> &str {
    let after_warnings = || Some(output.split_once("\nError: ")?.1);
    output
        .strip_prefix("Error: ")
        .or_else(after_warnings)
        .unwrap_or(output)
}

fn is_transient(error: &str, server: &str) -> bool {
    // Go quotes the URL only if a request got no answer.
    let lost_connection =
        error.contains(&format!("\"{server}/")) && !error.contains("context deadline exceeded");
    lost_connection || TRANSIENT.iter().any(|text| error.contains(text))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn exited(stderr: &str) -> Outcome {
        Outcome {
            exit_code: Some(1),
            timed_out: false,
            stderr: stderr.to_owned(),
            duration: Default::default(),
        }
    }

    fn error(stderr: &str) -> Error {
        result(&exited(stderr), stderr, "https://api.test").unwrap_err()
    }

    #[test]
    fn an_unreachable_api_server_is_transient_but_a_webhook_is_not() {
        assert!(
            error(r#"Error: Patch "https://api.test/api/v1": connection refused"#).is_transient()
        );
        assert!(
            !error(r#"Error: Post "https://webhook.test/": connection refused"#).is_transient()
        );
    }

    #[test]
    fn an_rbac_refusal_is_transient_but_a_quota_is_not() {
        assert!(error(r#"Error: jobs "a" is forbidden: User "b" cannot get"#).is_transient());
        assert!(!error(r#"Error: jobs "a" is forbidden: exceeded quota"#).is_transient());
    }

    #[test]
    fn warnings_are_not_part_of_the_error() {
        let stderr = "level=WARN cluster unreachable\nError: bad\n  chart\n";
        assert_eq!(error(stderr), Error::Failed("bad chart".to_owned()));
    }

    #[test]
    fn long_output_is_bounded() {
        let stderr = format!("{}\u{1b}end", "€".repeat(5000));
        let output = tool_run(&exited(&stderr), &stderr).output;
        assert!(output.len() <= MAX_OUTPUT && output.ends_with("\\u{1b}end"));
        assert!(error(&stderr).to_string().len() <= MAX_MESSAGE);
    }
}
