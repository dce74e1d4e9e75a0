//! Private keys to sign with, from files and variables: the same in every verb that signs.

mod messages;
pub mod next_step;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use clap::Args;
use kubepkg_core::keys::{KeyId, PrivateKey};
use zeroize::Zeroizing;

use crate::error::CommandError;
use crate::key_files::{bad_key, read_key_file};
use crate::passphrase;
use crate::places;
use crate::printer::Printer;

pub use kubepkg_builder::index_files::IndexFiles;
pub use messages::{MAX_LEAD, WrittenIndex, later_than};

/// Keys that sign what a verb writes.
#[derive(Clone, Debug, Default, Args)]
pub struct SignKeys {
    /// Sign with this private key (repeatable). A passphrase is read from the terminal, or from the
    /// file named in KUBEPKG_KEY_PASSPHRASE_FILE
    #[arg(long, value_name = "FILE")]
    pub sign_key: Vec<PathBuf>,
    /// Sign with the PEM private key in this environment variable (repeatable)
    #[arg(long, value_name = "VARIABLE")]
    pub sign_key_env: Vec<String>,
}

impl SignKeys {
    /// Whether nothing is to be signed.
    pub fn is_empty(&self) -> bool {
        self.sign_key.is_empty() && self.sign_key_env.is_empty()
    }

    /// Reads the keys.
    pub fn read(&self, printer: &Printer) -> Result<Signers, CommandError> {
        Signers::read(&self.sign_key, &self.sign_key_env, printer)
    }
}

/// The keys by their ids: a key given twice signs once.
#[derive(Debug, Default)]
pub struct Signers(BTreeMap<KeyId, PrivateKey>);

impl Signers {
    /// Reads the keys of these files and variables.
    pub fn read(
        files: &[PathBuf],
        variables: &[String],
        printer: &Printer,
    ) -> Result<Signers, CommandError> {
        let mut signers = Signers::default();
        for file in files {
            let text = Zeroizing::new(read_key_file(file)?);
            signers.add(file, &text, printer)?;
        }
        for name in variables {
            let place = PathBuf::from(format!("${name}"));
            // the text of a variable is a secret: no message repeats it
            let value = places::variable(name).ok_or_else(|| {
                CommandError::usage("this variable is not set, and a key was to be in it")
                    .at(place.display())
                    .hint("give the name of a variable that holds the PEM text, not the text")
            })?;
            let text = value.into_string().map_err(|_| {
                CommandError::usage("this variable holds no PEM text").at(place.display())
            })?;
            signers.add(&place, &Zeroizing::new(text), printer)?;
        }
        Ok(signers)
    }

    fn add(&mut self, place: &Path, pem: &str, printer: &Printer) -> Result<(), CommandError> {
        let wrong = |error| bad_key(place, error);
        let key = if PrivateKey::is_encrypted(pem) {
            passphrase::open_key(pem, place, printer)?
        } else {
            PrivateKey::from_pem(pem).map_err(wrong)?
        };
        let id = key.public().map_err(wrong)?.id();
        self.0.insert(id, key);
        Ok(())
    }

    /// Whether there is none.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The keys, in the order of their ids.
    pub fn keys(&self) -> impl Iterator<Item = (&KeyId, &PrivateKey)> {
        self.0.iter()
    }

    /// The ids, for messages.
    pub fn ids(&self) -> String {
        let ids: Vec<String> = self.0.keys().map(ToString::to_string).collect();
        ids.join(", ")
    }
}
