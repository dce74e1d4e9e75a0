//! Packages asked for on the command line.

use kubepkg_core::resolve::Request;

use crate::error::CommandError;

/// Parses a request. Refuses an empty constraint, which usually comes from an unset variable.
pub fn package_request(text: &str) -> anyhow::Result<Request> {
    if text.ends_with('@') {
        return Err(
            CommandError::usage(format!("\"{text}\" has no constraint after '@'"))
                .hint("leave the '@' out to take the newest version")
                .into(),
        );
    }
    Ok(text.parse()?)
}
