//! `trust sign`: signatures over roots, indexes and versions of packages.

mod annotation;
mod packages;

use std::path::{Path, PathBuf};

use kubepkg_builder::root_files;
use kubepkg_core::api::{ApiVersionError, INDEX_KIND, PACKAGE_SOURCE_KIND};
use kubepkg_core::index::build::MAX_SOURCE_FILE;
use kubepkg_core::index::{Index, IndexError, MAX_INDEX};
use kubepkg_core::time::Time;
use kubepkg_core::yaml::{Limits, go, strict};
use serde::Deserialize;

use self::packages::Statement;
use crate::error::CommandError;
use crate::output::{FolderLock, read_file};
use crate::printer::Printer;
use crate::signing::{IndexFiles, Signers, WrittenIndex, next_step};
use crate::units::{count, local_time};

/// Flags of `trust sign`.
#[derive(Debug, clap::Args)]
#[command(
    after_help = "Example:\n  kubepkg trust sign root.yaml --key ann.key",
    after_long_help = "\
        Signs a root of trust, an index, or a file of PackageSources. Each key adds its \
        signature or replaces its earlier one, so several people can sign in turn, each on \
        their own machine.\n\n\
        For a root, rewrites root.yaml and root/N.yaml, sorted and without comments. For an \
        index, writes FILE.sig. For PackageSources, sets the annotation \
        kubepkg.dev/signatures, or kubepkg.dev/approvals with --approve; `repo index` copies \
        both into the index. See docs/publishing.md.\n\n\
        Example:\n  \
        kubepkg trust sign root.yaml --key ann.key\n  \
        kubepkg trust sign index.yaml --key-env RELEASE_KEY\n  \
        kubepkg trust sign packages/cdi.yaml --key team.key"
)]
pub struct Arguments {
    /// The root, index or package file to sign
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// Sign with this private key (repeatable). A passphrase is read from the terminal, or from the
    /// file named in KUBEPKG_KEY_PASSPHRASE_FILE
    #[arg(long, value_name = "FILE")]
    pub key: Vec<PathBuf>,
    /// Sign with the PEM private key in this environment variable (repeatable)
    #[arg(long, value_name = "VARIABLE")]
    pub key_env: Vec<String>,
    /// Approve the PackageSources in FILE, instead of signing them for a delegation
    #[arg(long)]
    pub approve: bool,
}

enum FileKind {
    Root,
    Index,
    Packages,
}

/// Signs.
pub fn run(arguments: Arguments, printer: &Printer) -> anyhow::Result<()> {
    if arguments.key.is_empty() && arguments.key_env.is_empty() {
        return Err(
            CommandError::usage("give --key or --key-env: nothing is there to sign with")
                .hint(format!(
                    "kubepkg trust sign {} --key FILE.key",
                    arguments.file.display()
                ))
                .into(),
        );
    }
    let file = &arguments.file;
    let kind = file_kind(file, &read_file(file, MAX_INDEX)?)?;
    if arguments.approve && !matches!(kind, FileKind::Packages) {
        return Err(
            CommandError::usage("--approve is for versions in a file of PackageSources")
                .at(file.display())
                .into(),
        );
    }
    let statement = match arguments.approve {
        true => Statement::Approval(Time::now()),
        false => Statement::Version,
    };
    // asked for only now: nobody types a passphrase for a file that cannot be signed
    let signers = Signers::read(&arguments.key, &arguments.key_env, printer)?;
    // Each signer reads the file again under the lock, to keep what others added meanwhile.
    let on_wait = |notice: &str| printer.say(notice);
    let lock = match kind {
        FileKind::Root => root_files::lock(file, on_wait)?,
        FileKind::Index => FolderLock::acquire(&IndexFiles::at(file).index, on_wait)?,
        FileKind::Packages => FolderLock::acquire(file, on_wait)?,
    };
    match kind {
        FileKind::Root => sign_root(&lock, file, &signers, printer),
        FileKind::Index => sign_index(&lock, file, &signers, printer),
        FileKind::Packages => packages::sign(&lock, file, statement, &signers, printer),
    }
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Probe {
    kind: String,
}

fn file_kind(file: &Path, bytes: &[u8]) -> Result<FileKind, CommandError> {
    // the others are small
    if bytes.len() > MAX_SOURCE_FILE {
        return Ok(FileKind::Index);
    }
    let limits = Limits {
        bytes: MAX_SOURCE_FILE,
        ..Limits::default()
    };
    if let Ok(document) = go::Document::read(bytes, &limits) {
        if document.root().member("signed").is_some() {
            return Ok(FileKind::Root);
        }
        let probe = document.decode::<Probe>(document.root());
        if probe.is_ok_and(|probe| probe.value.kind == INDEX_KIND) {
            return Ok(FileKind::Index);
        }
    }
    let text = packages::decode(file, bytes)?;
    let documents = strict::documents(&text, &limits).map_err(|error| {
        CommandError::refused(format!("this file does not read: {error}"))
            .at(file.display())
            .because(error)
    })?;
    let ours = |document: &strict::Document<'_>| document.kind() == Some(PACKAGE_SOURCE_KIND);
    if documents.iter().any(ours) {
        return Ok(FileKind::Packages);
    }
    Err(
        CommandError::usage("this is neither a root, an index nor PackageSources")
            .at(file.display()),
    )
}

fn sign_root(
    lock: &FolderLock,
    file: &Path,
    signers: &Signers,
    printer: &Printer,
) -> anyhow::Result<()> {
    let mut root = root_files::read(file)?.root;
    let before = root_files::previous(file, &root)?;
    for (id, key) in signers.keys() {
        let role = root.root.ids().contains(id)
            || before
                .as_ref()
                .is_some_and(|before| before.root.ids().contains(id));
        if !role {
            printer.warn(&format!(
                "key {id} is no root key of version {}{}: its signature counts for nothing",
                root.version,
                if root.version > 1 && before.is_none() {
                    " (the version before is not here)"
                } else {
                    ""
                }
            ));
        }
        root.sign(key)
            .map_err(|error| CommandError::failed("cannot sign").because(error))?;
    }
    let twin = root_files::write(lock, file, &root)?;
    printer.say(&format!(
        "root version {} now has {}",
        root.version,
        count(root.signature_count(), "signature", "signatures")
    ));
    printer.say(&format!(
        "wrote {}",
        root_files::describe(file, twin.as_deref())
    ));
    for line in next_step::after_root(file, &root)? {
        printer.say(&line);
    }
    Ok(())
}

fn sign_index(
    lock: &FolderLock,
    file: &Path,
    signers: &Signers,
    printer: &Printer,
) -> anyhow::Result<()> {
    let files = &IndexFiles::at(file);
    let text = &files.read()?;
    let sign = || files.add_signatures(lock, text, signers.keys().map(|(_, key)| key));
    let expires = match Index::read(text) {
        Ok(index) => index.expires,
        // A signature covers bytes, and the machine that holds a key may run an older release.
        Err(IndexError::ApiVersion(error @ ApiVersionError::Newer(_))) => {
            sign()?;
            let file = file.display();
            printer.warn(&format!(
                "signed {file} without checking its content: {error}"
            ));
            return Ok(());
        }
        Err(error) => {
            let refusal = CommandError::refused("cannot sign an index that is not valid");
            return Err(refusal.at(file.display()).because(error).into());
        }
    };
    if let Some(expires) = expires.filter(|expires| *expires <= Time::now()) {
        printer.warn(&format!("this index expired {}", local_time(expires)));
    }
    let root = root_files::beside_index(file)?;
    sign()?;
    let written = WrittenIndex {
        files,
        text,
        expires,
        root,
    };
    Ok(written.report(signers, printer)?)
}
