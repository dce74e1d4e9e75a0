//! `repo withdraw`: say of a published version that it is not to be used any more.

use std::path::PathBuf;
use std::str::FromStr;
use std::time::Duration;

use kubepkg_builder::root_files;
use kubepkg_core::index::build::{BuildError, Draft};
use kubepkg_core::index::{Index, Withdrawn};
use kubepkg_core::keys::PublicKey;
use kubepkg_core::name::PackageName;
use kubepkg_core::text::acts_on_terminal;
use kubepkg_core::time::Time;

use crate::error::CommandError;
use crate::output::{self, FolderLock, exists};
use crate::printer::Printer;
use crate::signing::{IndexFiles, SignKeys, Signers, WrittenIndex, later_than};
use crate::units::{count, local_time, parse_duration};

/// Flags of `repo withdraw`.
#[derive(Debug, clap::Args)]
#[command(
    after_help = "Example:\n  kubepkg repo withdraw web@1.0.0 --reason CVE-2026-1234 \
                  --replacement 1.0.1 --index index.yaml --sign-key release.key",
    after_long_help = "\
        Keeps the version in the index, marked as withdrawn. It is then chosen only by its \
        exact number, with a warning, and an import refuses it. Clients remember the \
        withdrawal until a signed index lifts it (--lift).\n\n\
        Replaces the index and its signature. Other signers must sign again with `kubepkg \
        trust sign`. A second run replaces the reason. See docs/publishing.md.\n\n\
        Example:\n  \
        kubepkg repo withdraw web@1.0.0 --reason CVE-2026-1234 --replacement 1.0.1 \\\n      \
        --index index.yaml --sign-key release.key\n  \
        kubepkg repo withdraw web@1.0.0 --lift --sign-key release.key"
)]
pub struct Arguments {
    /// The version
    #[arg(value_name = "PACKAGE@VERSION")]
    pub version: Exact,
    /// Withdraw only this build [default: all builds]
    #[arg(long, value_name = "N")]
    pub build: Option<u32>,
    /// Show this reason to users of the version
    #[arg(long, value_name = "TEXT", required_unless_present = "lift")]
    pub reason: Option<String>,
    /// Recommend this version instead
    #[arg(long, value_name = "VERSION", conflicts_with = "lift")]
    pub replacement: Option<String>,
    /// Undo the withdrawal
    #[arg(long, conflicts_with = "reason")]
    pub lift: bool,
    /// Change this index file
    #[arg(long, value_name = "FILE", default_value = "index.yaml")]
    pub index: PathBuf,
    /// Let the index expire this long from now [default: keep its expiry]
    #[arg(long, value_name = "DURATION", value_parser = parse_duration)]
    pub expires: Option<Duration>,
    /// Who signs.
    #[command(flatten)]
    pub sign: SignKeys,
}

/// `PACKAGE@VERSION`.
#[derive(Clone, Debug)]
pub struct Exact {
    package: PackageName,
    version: String,
}

impl FromStr for Exact {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (package, version) = text.split_once('@').ok_or("write it as PACKAGE@VERSION")?;
        if version.is_empty() {
            return Err("write it as PACKAGE@VERSION".to_owned());
        }
        Ok(Exact {
            package: package.parse().map_err(|e| format!("{e}"))?,
            version: version.to_owned(),
        })
    }
}

/// Longest reason, in bytes: it is shown in tables and remembered by every site.
const MAX_REASON: usize = 500;

/// Withdraws, or takes it back.
pub fn run(arguments: Arguments, printer: &Printer) -> anyhow::Result<()> {
    let file = &arguments.index;
    output::require(file)?;
    // Keys come first, so that a passphrase prompt does not hold the lock.
    let signers = arguments.sign.read(printer)?;
    let files = &IndexFiles::at(file);
    let lock = FolderLock::acquire(&files.index, |notice| printer.say(notice))?;
    let text = files.read()?;
    let index = Index::read(&text).map_err(|error| {
        CommandError::refused("cannot read the index")
            .at(file.display())
            .because(error)
    })?;
    if !signers.is_empty() {
        check_previous_signers(files, &text, &signers, printer)?;
    } else if exists(&files.signature)? {
        return Err(
            CommandError::usage("no key is given to sign the changed index with")
                .at(files.signature.display())
                .hint("add --sign-key release.key")
                .into(),
        );
    }
    let mut draft = Draft::of(&index)?;
    if let Some(url) = &index.repository {
        draft.set_repository(url.clone());
    }
    let generated = later_than(index.generated, printer);
    let summary = change(&arguments, &index, &mut draft, generated, printer)?;
    let expires = match arguments.expires {
        Some(span) => Some(generated.plus(i64::try_from(span.as_secs()).unwrap_or(i64::MAX))),
        None => index.expires,
    };
    if let Some(expires) = expires.filter(|expires| *expires <= generated) {
        printer.warn(&format!(
            "this index expired {}: give it more time with --expires",
            local_time(expires)
        ));
    }
    let root = root_files::beside_index(file)?;
    let text = &draft.to_yaml(generated, expires)?;
    files.replace(&lock, text, signers.keys())?;
    printer.say(&summary);
    let written = WrittenIndex {
        files,
        text,
        expires,
        root,
    };
    Ok(written.report(&signers, printer)?)
}

fn change(
    arguments: &Arguments,
    index: &Index,
    draft: &mut Draft,
    at: Time,
    printer: &Printer,
) -> anyhow::Result<String> {
    let Exact { package, version } = &arguments.version;
    let name = package.as_str();
    let placed = |error: BuildError| CommandError::of(&error).under(arguments.index.display());
    if arguments.lift {
        let builds = draft
            .lift_withdrawal(name, version, arguments.build, at)
            .map_err(placed)?;
        return Ok(format!(
            "{name} {version} is no longer withdrawn ({})",
            count(builds, "build", "builds")
        ));
    }
    let reason = arguments.reason.as_deref().unwrap_or_default().trim();
    check_one_line("--reason", reason)?;
    if let Some(instead) = &arguments.replacement {
        check_one_line("--replacement", instead)?;
        let versions = index
            .packages
            .get(name)
            .map(|package| package.versions.as_slice());
        let mut listed = versions.unwrap_or_default().iter();
        if !listed.any(|one| one.version == *instead) {
            printer.warn(&format!("{name} {instead} is not in this index"));
        }
    }
    let withdrawn = Withdrawn {
        since: at,
        reason: reason.to_owned(),
        replacement: arguments.replacement.clone(),
        lifted: None,
    };
    let builds = draft
        .set_withdrawn(name, version, arguments.build, &withdrawn)
        .map_err(placed)?;
    Ok(format!(
        "{name} {version} is withdrawn ({}): {reason}",
        count(builds, "build", "builds")
    ))
}

fn check_one_line(flag: &str, text: &str) -> Result<(), CommandError> {
    if text.is_empty() || text.len() > MAX_REASON || text.chars().any(acts_on_terminal) {
        let message = format!("the value must be one line of 1 to {MAX_REASON} bytes");
        return Err(CommandError::usage(message).at(flag));
    }
    Ok(())
}

/// Warns if `signers` did not sign the index `text`, and says if other keys must sign again.
fn check_previous_signers(
    files: &IndexFiles,
    text: &[u8],
    signers: &Signers,
    printer: &Printer,
) -> Result<(), CommandError> {
    let keys: Vec<PublicKey> = signers
        .keys()
        .filter_map(|(_, key)| key.public().ok())
        .collect();
    let (own, others): (Vec<_>, Vec<_>) = files
        .signatures()?
        .into_iter()
        .partition(|entry| keys.iter().any(|key| key.verifies(text, &entry.signature)));
    let index = files.index.display();
    // A killed update leaves stale entries of the same keys.
    let is_own = |id: &str| keys.iter().any(|key| key.id().to_string() == id);
    if own.is_empty() {
        printer.warn(&format!(
            "{index} is not signed by your key: whoever changed it decides what you sign now"
        ));
    } else if others.iter().any(|entry| !is_own(&entry.key_id)) {
        printer.say(&format!(
            "note: other signatures are dropped; keys that are still needed sign again with \
             kubepkg trust sign {index}"
        ));
    }
    Ok(())
}
