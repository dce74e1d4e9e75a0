//! The one reader for files that people type: lists, settings, rules, keys, passwords.
//!
//! Editors and shells save the same text in different ways. Notepad adds a byte order mark,
//! PowerShell's `>` writes UTF-16, and Windows ends lines with CRLF. All of these are read as the
//! same text here. Signed files (indexes, roots) are verified as bytes and do not pass through.

use std::borrow::Cow;
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

const BYTE_ORDER_MARK: char = '\u{FEFF}';

/// Why bytes cannot be read as text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum TextError {
    /// A legacy code page, damaged UTF-16, or a binary file.
    #[error("line {line} is not UTF-8 text; save the file as UTF-8")]
    Encoding {
        /// The first such line, from 1.
        line: usize,
    },
    /// A NUL byte: UTF-16 without a byte order mark, UTF-32, or a binary file.
    #[error("line {line} has a NUL byte, as UTF-16 and binary files do; save the file as UTF-8")]
    Nul {
        /// The first such line, from 1.
        line: usize,
    },
}

impl TextError {
    /// The line at fault, from 1.
    pub fn line(self) -> usize {
        match self {
            TextError::Encoding { line } | TextError::Nul { line } => line,
        }
    }
}

impl From<TextError> for io::Error {
    fn from(error: TextError) -> io::Error {
        io::Error::new(io::ErrorKind::InvalidData, error)
    }
}

/// Reads and [decodes](decode) a file of at most `limit` bytes.
pub fn read_file(path: &Path, limit: u64) -> io::Result<String> {
    read(File::open(path)?, limit)
}

/// Reads and [decodes](decode) at most `limit` bytes.
pub fn read(source: impl Read, limit: u64) -> io::Result<String> {
    Ok(decode(&read_bytes(source, limit)?)?.into_owned())
}

/// Reads all of `source` unchanged. More than `limit` bytes is an error of the kind
/// [`io::ErrorKind::FileTooLarge`].
pub fn read_bytes(source: impl Read, limit: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    source
        .take(limit.saturating_add(1))
        .read_to_end(&mut bytes)?;
    if bytes.len() as u64 > limit {
        let message = format!("the file is larger than the limit of {limit} bytes");
        return Err(io::Error::new(io::ErrorKind::FileTooLarge, message));
    }
    Ok(bytes)
}

/// Returns the text in `bytes`, with `\n` as line end and without byte order marks.
///
/// Spaces at line ends stay, because they count in passwords and YAML block scalars. Formats in
/// which they mean nothing call [`trim_lines`] as well.
///
/// ```
/// use kubepkg_core::text::decode;
///
/// assert_eq!(decode(b"\xFF\xFEo\0k\0\r\0\n\0")?, "ok\n");
/// # Ok::<(), kubepkg_core::text::TextError>(())
/// ```
pub fn decode(bytes: &[u8]) -> Result<Cow<'_, str>, TextError> {
    let mut text = unicode(bytes)?;
    if let Some(at) = text.find('\0') {
        let line = last_line(text[..at].as_bytes());
        return Err(TextError::Nul { line });
    }
    if text.contains('\r') {
        text = text.replace("\r\n", "\n").replace('\r', "\n").into();
    }
    // `cat a b` leaves the mark of the second file at the start of a line.
    if text.contains(BYTE_ORDER_MARK) {
        let lines = text.split_inclusive('\n');
        let lines = lines.map(|line| line.trim_start_matches(BYTE_ORDER_MARK));
        text = lines.collect::<String>().into();
    }
    Ok(text)
}

/// Removes the white space around every line: for PEM and other formats that people paste.
pub fn trim_lines(text: &str) -> String {
    text.lines().flat_map(|line| [line.trim(), "\n"]).collect()
}

/// Returns `text` as one line that cannot act on a terminal, at its full length.
///
/// Line breaks, control characters and the marks that reorder text become escapes such as `\n`.
pub fn one_line(text: &str) -> String {
    let mut line = String::with_capacity(text.len());
    for character in text.chars() {
        if acts_on_terminal(character) {
            line.extend(character.escape_debug());
        } else {
            line.push(character);
        }
    }
    line
}

/// Whether `character` can move the cursor, start an escape sequence or reorder the text after it.
pub fn acts_on_terminal(character: char) -> bool {
    character.is_control() || matches!(character, '\u{2028}'..='\u{202E}' | '\u{2066}'..='\u{2069}')
}

/// Decodes UTF-8, or UTF-16 with a byte order mark. Only the leading mark is removed.
pub(crate) fn unicode(bytes: &[u8]) -> Result<Cow<'_, str>, TextError> {
    match bytes {
        [0xFF, 0xFE, rest @ ..] => utf16(rest, u16::from_le_bytes).map(Cow::Owned),
        [0xFE, 0xFF, rest @ ..] => utf16(rest, u16::from_be_bytes).map(Cow::Owned),
        [0xEF, 0xBB, 0xBF, rest @ ..] | rest => {
            str::from_utf8(rest)
                .map(Cow::Borrowed)
                .map_err(|error| TextError::Encoding {
                    line: last_line(&rest[..error.valid_up_to()]),
                })
        }
    }
}

fn utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> Result<String, TextError> {
    const LONE_SURROGATE: u16 = 0xD800;
    let units = bytes
        .chunks(2)
        .map(|pair| pair.try_into().map_or(LONE_SURROGATE, unit));
    let mut text = String::with_capacity(bytes.len() / 2);
    for character in char::decode_utf16(units) {
        text.push(character.map_err(|_| TextError::Encoding {
            line: last_line(text.as_bytes()),
        })?);
    }
    Ok(text)
}

/// The number of the line on which `bytes` end.
fn last_line(bytes: &[u8]) -> usize {
    1 + memchr::memchr_iter(b'\n', bytes).count()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn wide(text: &str, unit: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(unit).collect()
    }

    proptest! {
        #[test]
        fn every_way_of_saving_gives_the_same_text(text in "[a-z é€😀\n]{0,40}") {
            for line_end in ["\n", "\r\n", "\r"] {
                let plain = text.replace('\n', line_end);
                let marked = format!("{BYTE_ORDER_MARK}{plain}");
                for bytes in [
                    wide(&marked, u16::to_le_bytes),
                    wide(&marked, u16::to_be_bytes),
                    marked.into_bytes(),
                    plain.into_bytes(),
                ] {
                    prop_assert_eq!(decode(&bytes).unwrap(), text.as_str());
                }
            }
        }
    }

    #[test]
    fn concatenated_files_lose_all_their_marks() {
        let text = "\u{FEFF}a\r\n\u{FEFF}b\r\n";
        assert_eq!(decode(text.as_bytes()).unwrap(), "a\nb\n");
    }

    #[test]
    fn other_encodings_are_refused_with_their_line() {
        assert_eq!(decode(b"a\nf\xFCr"), Err(TextError::Encoding { line: 2 }));
        assert_eq!(decode(b"\xFF\xFEa"), Err(TextError::Encoding { line: 1 }));
        let unmarked = wide("a\n", u16::to_le_bytes);
        assert_eq!(decode(&unmarked), Err(TextError::Nul { line: 1 }));
    }

    #[test]
    fn a_file_over_the_limit_is_refused_and_not_cut() {
        assert_eq!(read(&b"abc"[..], 3).unwrap(), "abc");
        let error = read(&b"abcd"[..], 3).unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::FileTooLarge);
    }

    #[test]
    fn foreign_text_stays_on_one_line() {
        assert_eq!(
            one_line("für\n\u{1b}[2J\u{9b}\u{202e}\u{2028}"),
            r"für\n\u{1b}[2J\u{9b}\u{202e}\u{2028}"
        );
    }

    #[test]
    fn pasted_lines_are_trimmed() {
        assert_eq!(trim_lines("  a b \n\tc\u{A0}"), "a b\nc\n");
    }
}
