//! `trust root new` and `trust root next`: versions of a root of trust, not yet signed.

mod roles;

use std::path::{Path, PathBuf};
use std::time::Duration;

use kubepkg_builder::root_files;
use kubepkg_core::time::Time;
use kubepkg_core::trust::{CURRENT, Root, RootChange, RootDraft, RootError};

use crate::error::CommandError;
use crate::flags::Force;
use crate::output::{self, FolderLock, exists};
use crate::printer::Printer;
use crate::signing::next_step;
use crate::units::{local_time, parse_duration};

use roles::Roles;

/// How long a root is good when nothing is said: a year, as the existing program has it.
const DEFAULT_EXPIRES: &str = "365d";

/// Flags of `trust root new`.
#[derive(Debug, clap::Args)]
#[command(
    after_help = "Example:\n  kubepkg trust root new --root-key ann.pub --root-key bob.pub \
                  --root-threshold 2 --index-key release.pub",
    after_long_help = "\
        Names the keys that sign the index, the keys that sign the next root, and how many \
        of each must sign. Clients pin the root keys once and then follow every signed \
        change. Only public keys are needed here.\n\n\
        Writes root.yaml and root/1.yaml, unsigned; a second run needs --force. Each signer \
        then runs `kubepkg trust sign`. Under a root the index must expire, so make it with \
        `repo index --expires`. See docs/publishing.md.\n\n\
        Example:\n  \
        kubepkg trust root new --root-key ann.pub --root-key bob.pub \\\n      \
        --root-key eve.pub --root-threshold 2 --index-key release.pub\n  \
        kubepkg trust sign root.yaml --key ann.key"
)]
pub struct New {
    /// Who decides what.
    #[command(flatten)]
    pub roles: Roles,
    /// Let the root expire this long from now
    #[arg(long, value_name = "DURATION", value_parser = parse_duration, default_value = DEFAULT_EXPIRES)]
    pub expires: Duration,
    /// Write the root to this file
    #[arg(short, long, value_name = "FILE", default_value = CURRENT)]
    pub output: PathBuf,
    /// Overwriting.
    #[command(flatten)]
    pub force: Force,
}

/// Flags of `trust root next`.
#[derive(Debug, clap::Args)]
#[command(
    after_help = "Example:\n  kubepkg trust root next root.yaml --index-key new-release.pub",
    after_long_help = "\
        Writes the version after CURRENT to root.yaml and root/N.yaml, unsigned and with a \
        new expiry. Roles that you do not name stay as they are. Enough root keys of both \
        the old and the new version must sign it.\n\n\
        To rotate the index key, run all three commands below, then publish root/, \
        root.yaml, the index and its signature together. Clients refuse the repository if \
        they see the new root before the new key has signed the index. See \
        docs/publishing.md.\n\n\
        Example:\n  \
        kubepkg trust root next root.yaml --index-key new-release.pub\n  \
        kubepkg trust sign root.yaml --key ann.key --key bob.key\n  \
        kubepkg trust sign index.yaml --key new-release.key"
)]
pub struct Next {
    /// The current version
    #[arg(value_name = "CURRENT")]
    pub current: PathBuf,
    /// Who decides what.
    #[command(flatten)]
    pub roles: Roles,
    /// Remove this delegation (repeatable)
    #[arg(long, value_name = "NAME")]
    pub undelegate: Vec<String>,
    /// Stop requiring approvals
    #[arg(long, conflicts_with_all = ["approvals_key", "approvals_threshold"])]
    pub no_approvals: bool,
    /// Let the root expire this long from now
    #[arg(long, value_name = "DURATION", value_parser = parse_duration, default_value = DEFAULT_EXPIRES)]
    pub expires: Duration,
    /// Write the root to this file [default: root.yaml beside CURRENT]
    #[arg(short, long, value_name = "FILE")]
    pub output: Option<PathBuf>,
    /// Overwriting.
    #[command(flatten)]
    pub force: Force,
}

/// Makes version 1.
pub fn run_new(arguments: New, printer: &Printer) -> anyhow::Result<()> {
    let roles = arguments.roles.read()?;
    let draft = RootDraft {
        expires: until(arguments.expires),
        root: roles.wanted("root", "--root-key", "--root-threshold", &roles.root)?,
        index: roles.wanted("index", "--index-key", "--index-threshold", &roles.index)?,
        approvals: roles.approvals()?,
        delegations: roles.delegations(None)?,
    };
    let root = Root::first(&draft).map_err(impossible)?;
    let output = &arguments.output;
    let lock = root_files::lock(output, |notice| printer.say(notice))?;
    if !arguments.force.force {
        output::refuse_existing(output)?;
        refuse_existing_version(output, &root)?;
    }
    write(&lock, output, &root, printer)
}

/// Makes the version after the current one.
pub fn run_next(arguments: Next, printer: &Printer) -> anyhow::Result<()> {
    let roles = arguments.roles.read()?;
    let default = root_files::repository_folder(&arguments.current).join(CURRENT);
    let output = arguments.output.clone().unwrap_or(default);
    output::require(&arguments.current)?;
    let lock = root_files::lock(&output, |notice| printer.say(notice))?;
    let current = root_files::read(&arguments.current)?;
    let before = &current.root;
    for line in root_files::missing(before, None) {
        printer.warn(&format!(
            "version {} is not accepted by anyone yet: it has {line}",
            before.version
        ));
    }
    let mut change = RootChange {
        expires: until(arguments.expires),
        root: roles.root.change(),
        index: roles.index.change(),
        approvals: match before.approvals {
            Some(_) => roles.approvals.change(),
            // a role that is not there yet is made by the rule of a first root
            None => roles.new_approvals()?,
        },
        undelegate: arguments.undelegate.clone(),
        delegate: roles.delegations(Some(before))?,
    };
    if arguments.no_approvals {
        change.approvals.keys = Some(Vec::new());
    }
    let root = before.next(&change).map_err(impossible)?;
    if !arguments.force.force {
        // CURRENT itself may be replaced, because the chain keeps a copy of it.
        if !same_file(&output, &arguments.current) {
            output::refuse_existing(&output)?;
        }
        refuse_existing_version(&output, &root)?;
    }
    keep(&lock, &arguments.current, &output, &current, printer)?;
    write(&lock, &output, &root, printer)
}

fn same_file(a: &Path, b: &Path) -> bool {
    match (std::fs::canonicalize(a), std::fs::canonicalize(b)) {
        (Ok(a), Ok(b)) => a == b,
        _ => false,
    }
}

/// Sees to it that the version being followed stays under its number beside the next one,
/// whatever its file is called.
fn keep(
    lock: &FolderLock,
    file: &Path,
    output: &Path,
    current: &root_files::RootFile,
    printer: &Printer,
) -> Result<(), CommandError> {
    let number = current.root.version;
    let next = root_files::version_beside(output, number)?;
    match next {
        Some(kept) if kept.bytes == current.bytes => Ok(()),
        Some(_) => Err(CommandError::refused(format!(
            "root/{number}.yaml is another file than {}, which is version {number} too",
            file.display()
        ))
        .at(output.display())
        .hint("whoever reads this repository refuses it; find out which one is right")),
        None => {
            if let Some(kept) = root_files::keep(lock, output, current)? {
                printer.say(&format!("kept version {number} as {}", kept.display()));
            }
            Ok(())
        }
    }
}

/// Refuses to replace `root/<N>.yaml`, unless a killed run of the same command left it behind.
fn refuse_existing_version(file: &Path, root: &Root) -> Result<(), CommandError> {
    let Some(twin) = root_files::twin(file, root.version)? else {
        return Ok(());
    };
    let is_same_draft = |old: Root| {
        old.signature_count() == 0
            && (&old.root, &old.index) == (&root.root, &root.index)
            && (&old.approvals, &old.delegations) == (&root.approvals, &root.delegations)
    };
    if !exists(&twin)? || root_files::read(&twin).is_ok_and(|old| is_same_draft(old.root)) {
        return Ok(());
    }
    Err(
        CommandError::failed("this version of the root exists already")
            .at(twin.display())
            .hint("choose another folder with -o, or pass --force to replace it"),
    )
}

fn until(span: Duration) -> Time {
    Time::now().plus(i64::try_from(span.as_secs()).unwrap_or(i64::MAX))
}

/// A root that cannot be made as it was asked for.
fn impossible(error: RootError) -> CommandError {
    use kubepkg_core::error::Classify as _;
    let told = CommandError::usage(error.to_string());
    match error.hint() {
        Some(hint) => told.hint(hint),
        None => told,
    }
}

fn write(lock: &FolderLock, file: &Path, root: &Root, printer: &Printer) -> anyhow::Result<()> {
    let twin = root_files::write(lock, file, root)?;
    printer.say(&format!(
        "wrote {}: root version {}, unsigned, valid until {}",
        root_files::describe(file, twin.as_deref()),
        root.version,
        local_time(root.expires),
    ));
    if twin.is_none() {
        printer.say(&format!(
            "note: clients need it under two names, root.yaml and root/{}.yaml",
            root.version
        ));
    }
    for line in next_step::after_root(file, root)? {
        printer.say(&line);
    }
    Ok(())
}
