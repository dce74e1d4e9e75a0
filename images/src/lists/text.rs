//! A list as text: decoding, the first look at its form, and common mistakes of a whole file.

use std::borrow::Cow;

use kubepkg_core::text::{self, TextError};

use super::MAX_BYTES;
use super::error::Fault;
use super::looks::is_member;

/// Decodes a list, and refuses one that is too large or has terminal colours.
pub(super) fn decode(bytes: &[u8]) -> Result<Cow<'_, str>, Fault> {
    if bytes.len() > MAX_BYTES {
        return Err(Fault {
            line: None,
            what: format!("the list is larger than {MAX_BYTES} bytes"),
            advice: "give a list of image names, not an archive; split a longer list".to_owned(),
        });
    }
    let text = text::decode(bytes).map_err(|error| {
        let what = match error {
            TextError::Nul { .. } => "there is a NUL byte, as in UTF-16 and binary files",
            _ => "the list is not UTF-8 text",
        };
        fault(
            error.line(),
            what,
            "save the list as UTF-8; image archives cannot be read",
        )
    })?;
    if let Some((line, _)) = lines(&text).find(|(_, line)| line.contains('\u{1b}')) {
        return Err(fault(
            line,
            "a control character starts a terminal escape sequence",
            "write the list without colours (helm images: --no-color)",
        ));
    }
    Ok(text)
}

/// The one cause behind the faults of a refused list, if it is a well-known one.
pub(super) fn common_mistake(text: &str) -> Option<Fault> {
    let (first_number, first) = content(text).next()?;
    // An indented fence further down may be part of a YAML block scalar.
    let mut candidates = std::iter::once((first_number, first)).chain(lines(text));
    if let Some((line, _)) =
        candidates.find(|(_, line)| line.starts_with("```") || line.starts_with("~~~"))
    {
        return Some(fault(
            line,
            "this is a Markdown fence",
            "keep only the lines between the fences",
        ));
    }
    let has_image_key = |line: &str| line.split_whitespace().any(|word| word.ends_with("image:"));
    let is_grep_output = content(text).all(|(_, line)| line.contains("image:"))
        && content(text).any(|(_, line)| has_image_key(line));
    is_grep_output.then(|| {
        fault(
            first_number,
            "this looks like the output of `grep image:`, not like a list of images",
            "write the list with kubepkg images CHART -o images, which also finds images that grep misses",
        )
    })
}

fn fault(line: usize, what: &str, advice: &str) -> Fault {
    Fault {
        line: Some(line),
        what: what.to_owned(),
        advice: advice.to_owned(),
    }
}

/// The trimmed lines that are neither empty nor comments, with their numbers.
fn content(text: &str) -> impl Iterator<Item = (usize, &str)> {
    lines(text)
        .map(|(number, line)| (number, line.trim()))
        .filter(|(_, line)| !line.is_empty() && !line.starts_with('#'))
}

/// What a text begins with.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Begins {
    /// There are only empty lines and comments.
    Nothing,
    /// The frame of a table.
    Frame,
    /// Something only YAML or JSON begins with.
    Yaml,
    /// Any other line.
    Line,
}

/// What the first line begins with that is neither empty nor a comment.
pub(super) fn begins(text: &str) -> Begins {
    let Some((_, line)) = content(text).next() else {
        return Begins::Nothing;
    };
    let word = line.split(char::is_whitespace).next().unwrap_or_default();
    if line.starts_with(['+', '┌', '|', '│']) {
        Begins::Frame
    } else if matches!(word, "-" | "---")
        || line.starts_with(['{', '[', '%', '!', '&'])
        || is_member(line.trim_start_matches(['"', '\'']))
    {
        Begins::Yaml
    } else {
        Begins::Line
    }
}

/// The lines of a text and their numbers.
pub(super) fn lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    (1..).zip(text.lines())
}
