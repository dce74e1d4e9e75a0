//! Passphrases of private keys: asked on the terminal, or read from the file that
//! `KUBEPKG_KEY_PASSPHRASE_FILE` names. They are never flags: those show in process lists.

use std::path::{Path, PathBuf};

use kubepkg_core::keys::{MAX_PASSPHRASE, PrivateKey};
use kubepkg_core::text;
use zeroize::Zeroizing;

use crate::error::CommandError;
use crate::key_files::bad_key;
use crate::places;
use crate::printer::Printer;

/// The variable that names a file with a passphrase.
pub const VARIABLE: &str = "KUBEPKG_KEY_PASSPHRASE_FILE";

/// Largest passphrase file: the longest passphrase in UTF-16, with room for line ends.
const MAX_FILE: u64 = 4 * MAX_PASSPHRASE as u64;

/// Decrypts the private key `pem`, which was read from `source`.
pub fn open_key(pem: &str, source: &Path, printer: &Printer) -> Result<PrivateKey, CommandError> {
    let open = |passphrase: &str| PrivateKey::from_encrypted_pem(pem, passphrase);
    let key = match file() {
        None => open(&ask(&format!("passphrase of {}: ", source.display()))?),
        Some(file) => {
            let bytes = read(&file, printer)?;
            let passphrase = decode(&bytes, &file)?;
            // OpenSSL and earlier releases count a byte order mark as part of the passphrase.
            let verbatim = str::from_utf8(&bytes).map_or(passphrase.as_str(), without_line_end);
            [passphrase.trim_end(), verbatim]
                .into_iter()
                .filter(|other| *other != *passphrase)
                .fold(open(&passphrase), |key, other| key.or_else(|_| open(other)))
        }
    };
    key.map_err(|error| bad_key(source, error))
}

/// The passphrase a new key is put under; asked twice, as nobody sees what is typed.
pub fn of_new_key(key: &str, printer: &Printer) -> Result<Zeroizing<String>, CommandError> {
    if let Some(file) = file() {
        return decode(&read(&file, printer)?, &file);
    }
    let passphrase = ask(&format!("passphrase for {key}: "))?;
    if passphrase.is_empty() {
        return Err(CommandError::usage("an empty passphrase protects nothing")
            .hint("leave --encrypt out to write the key without one"));
    }
    if *passphrase != *ask("the same passphrase again: ")? {
        return Err(CommandError::usage("the two passphrases differ").hint("run it again"));
    }
    Ok(passphrase)
}

fn file() -> Option<PathBuf> {
    places::variable(VARIABLE).map(PathBuf::from)
}

fn read(file: &Path, printer: &Printer) -> Result<Zeroizing<Vec<u8>>, CommandError> {
    use std::os::unix::fs::PermissionsExt as _;
    let failed = |error| CommandError::io("cannot read the passphrase", error).at(file.display());
    let open = std::fs::File::open(file).map_err(failed)?;
    let mode = open.metadata().map_err(failed)?.permissions().mode();
    if mode & 0o077 != 0 {
        printer.warn(&format!(
            "others than its owner can read the passphrase in {}: chmod 600 {0}",
            file.display()
        ));
    }
    text::read_bytes(open, MAX_FILE)
        .map(Zeroizing::new)
        .map_err(failed)
}

/// Returns the passphrase in `bytes`. One line end after it is not part of it.
fn decode(bytes: &[u8], file: &Path) -> Result<Zeroizing<String>, CommandError> {
    let text = text::decode(bytes).map_err(|error| {
        CommandError::io("cannot read the passphrase", error.into()).at(file.display())
    })?;
    let text = Zeroizing::new(text.into_owned());
    let kept = without_line_end(&text);
    if kept.is_empty() || kept.len() > MAX_PASSPHRASE {
        let wrong = format!("a passphrase has 1 to {MAX_PASSPHRASE} bytes");
        return Err(CommandError::usage(wrong).at(file.display()));
    }
    Ok(Zeroizing::new(kept.to_owned()))
}

fn without_line_end(text: &str) -> &str {
    let text = text.strip_suffix('\n').unwrap_or(text);
    text.strip_suffix('\r').unwrap_or(text)
}

fn ask(prompt: &str) -> Result<Zeroizing<String>, CommandError> {
    rpassword::prompt_password(prompt)
        .map(Zeroizing::new)
        .map_err(|error| {
            CommandError::usage("a passphrase is needed, and there is no terminal to ask on")
                .because(error)
                .hint(format!("name a file that holds it: {VARIABLE}=FILE"))
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read_text(text: &[u8]) -> Result<String, CommandError> {
        decode(text, Path::new("passphrase")).map(|passphrase| passphrase.to_string())
    }

    #[test]
    fn one_line_end_is_dropped_and_nothing_else() {
        for (text, want) in [
            (&b"word"[..], "word"),
            (b"word\n", "word"),
            (b"word\r\n", "word"),
            (b"\xEF\xBB\xBFword\r\n", "word"),
            (b"word\n\n", "word\n"),
            (b" two words \n", " two words "),
        ] {
            assert_eq!(read_text(text).unwrap(), want);
        }
        let longest = "x".repeat(MAX_PASSPHRASE);
        assert_eq!(
            read_text(format!("{longest}\r\n").as_bytes()).unwrap(),
            longest
        );
        for bad in ["", "\n", &format!("{longest}x"), &format!("{longest}xyz\n")] {
            assert!(read_text(bad.as_bytes()).is_err());
        }
        assert!(read_text(b"\xff").is_err());
    }
}
