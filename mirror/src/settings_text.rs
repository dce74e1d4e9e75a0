//! Reads the mirror's users, rules, certificates and keys as text.

use std::fs::File;
use std::io;
use std::path::Path;

use kubepkg_core::text::{self, TextError};
use zeroize::Zeroizing;

/// Reads and decodes a file of at most `limit` bytes.
///
/// A comment in a legacy code page must not stop a mirror, so such bytes become U+FFFD. The
/// parsers refuse that character in names and paths.
pub(crate) fn read(path: &Path, limit: u64) -> io::Result<String> {
    let bytes = Zeroizing::new(text::read_bytes(File::open(path)?, limit)?);
    match text::decode(&bytes) {
        Err(TextError::Encoding { .. }) => {
            Ok(text::decode(String::from_utf8_lossy(&bytes).as_bytes())?.into_owned())
        }
        decoded => Ok(decoded?.into_owned()),
    }
}
