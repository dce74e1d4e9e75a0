//! The command line.

use std::ffi::OsString;
use std::path::PathBuf;

use anyhow::{Context as _, Result, bail};

/// The output of `--help`.
pub const HELP: &str = "\
Serve sample images, charts and a signed index for samples/quickstart, until interrupted

Usage: kubepkg-internet --listen ADDRESS --dir FOLDER --binary FILE

Options:
      --listen ADDRESS  Listen on this address, such as 127.0.0.1:0
      --dir FOLDER      Write the store to FOLDER/store and the public key to FOLDER/keys
      --binary FILE     Pack this kubepkg binary into the mirror's image
  -h, --help            Print help";

/// The flags that [`HELP`] describes.
pub struct Arguments {
    /// `--listen`.
    pub listen: String,
    /// `--dir`.
    pub folder: PathBuf,
    /// `--binary`.
    pub binary: PathBuf,
}

/// Parses the words after the program's name. Returns `None` when they ask for help.
pub fn parse(mut words: impl Iterator<Item = OsString>) -> Result<Option<Arguments>> {
    let (mut listen, mut folder, mut binary) = (None, None, None);
    while let Some(flag) = words.next() {
        let flag = flag.to_string_lossy();
        let value = match &*flag {
            "-h" | "--help" => return Ok(None),
            "--listen" => &mut listen,
            "--dir" => &mut folder,
            "--binary" => &mut binary,
            _ => bail!("unexpected argument {flag:?}"),
        };
        *value = Some(
            words
                .next()
                .with_context(|| format!("{flag} needs a value"))?,
        );
    }
    let listen = listen.context("--listen is missing")?;
    Ok(Some(Arguments {
        listen: listen.to_string_lossy().into_owned(),
        folder: folder.context("--dir is missing")?.into(),
        binary: binary.context("--binary is missing")?.into(),
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(line: &str) -> Result<Option<Arguments>> {
        parse(line.split(' ').map(OsString::from))
    }

    #[test]
    fn help_needs_no_value_and_no_other_flag() {
        for line in ["--help", "-h", "--dir d --help"] {
            assert!(parsed(line).unwrap().is_none(), "{line}");
        }
    }

    #[test]
    fn mistakes_name_the_flag() {
        for (line, message) in [
            ("--version", "unexpected argument \"--version\""),
            ("--dir", "--dir needs a value"),
            ("--listen a --dir d", "--binary is missing"),
        ] {
            assert_eq!(parsed(line).err().unwrap().to_string(), message);
        }
    }
}
