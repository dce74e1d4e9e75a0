//! The source text of a document: decoding it, and finding the places that errors point at.

use std::borrow::Cow;

use super::error::{Fault, Problem, YamlError};
use super::node::Node;
use super::tree::Limits;

/// The text of a file: UTF-8, or UTF-16 with a byte order mark; without the mark.
pub(super) fn decode<'a>(bytes: &'a [u8], limits: &Limits) -> Result<Cow<'a, str>, YamlError> {
    let error = |line, problem| YamlError {
        line,
        path: String::new(),
        problem: Box::new(problem),
    };
    if bytes.len() > limits.bytes {
        return Err(error(None, Problem::TooLong(limits.bytes)));
    }
    let text = crate::text::unicode(bytes)
        .map_err(|cause| error(Some(cause.line()), Problem::Encoding))?;
    match first_forbidden(&text) {
        Some((at, c)) => Err(Fault::new(0, Problem::Character(c))
            .at(at)
            .into_error(&text)),
        None => Ok(text),
    }
}

/// The first character that YAML 1.1 does not allow in a text, or that ends a line for it
/// and not for YAML 1.2 (NEL).
fn first_forbidden(text: &str) -> Option<(usize, u32)> {
    let forbidden = |c: char| match c {
        '\t' | '\n' | '\r' | ' '..='~' => false,
        '\u{A0}'..='\u{FFFD}' => false,
        c => c < '\u{10000}',
    };
    // Bytes first: nearly every text is printable ASCII throughout.
    let plain = |b: &u8| matches!(b, b'\t' | b'\n' | b'\r' | b' '..=b'~');
    if text.as_bytes().iter().all(plain) {
        return None;
    }
    text.char_indices()
        .find(|(_, c)| forbidden(*c))
        .map(|(at, c)| (at, u32::from(c)))
}

/// U+2028 and U+2029 end a line in YAML 1.1 only.
pub(super) fn line_separators(text: &str) -> usize {
    text.matches(['\u{2028}', '\u{2029}']).count()
}

/// Returns an offset on the line of `key`, whose `value` may begin several lines below.
///
/// Nodes do not store this, because only errors need it and an index has millions of keys.
pub(super) fn key_offset(text: &str, key: &str, value: &Node<'_>) -> usize {
    let before = text.get(..value.offset()).unwrap_or_default();
    let mut start = before.len();
    for line in before.split_inclusive('\n').rev() {
        start -= line.len();
        if !line.trim_start().starts_with('#') && line.contains(key) {
            return start;
        }
    }
    value.offset()
}

/// Names the cause of a syntax error at `at`, if it is typical of text copied from a web page.
pub(super) fn paste_damage(text: &str, at: usize) -> Option<&'static str> {
    let (before, after) = text.split_at_checked(at)?;
    // the parser may notice only on the next line
    let mut nearby = before.rsplit('\n').take(2).chain(after.lines().take(1));
    nearby.find_map(|line| {
        if line.starts_with("```") {
            Some("this is a Markdown fence; remove the lines with ```")
        } else if line.contains(":\u{A0}") || line.starts_with('\u{A0}') {
            Some("there is a no-break space (U+00A0) where a plain space is needed")
        } else {
            None
        }
    })
}
