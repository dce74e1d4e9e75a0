//! `repo index`: a signed index of the package files in a folder.

mod base;
mod messages;
mod replaced;

use std::path::{Path, PathBuf};
use std::time::Duration;

use kubepkg_builder::{charts, root_files, sources};
use kubepkg_core::index::Index;
use kubepkg_core::index::build::{Draft, Relocation};
use kubepkg_core::location::CanonicalUrl;
use kubepkg_core::time::Time;
use kubepkg_remote::Client;

use self::base::Base;
use self::replaced::ReplacedIndex;
use crate::error::CommandError;
use crate::flags::{Force, Jobs, Network, Trust, without_secrets};
use crate::interrupt;
use crate::output::{self, FolderLock, exists};
use crate::printer::Printer;
use crate::signing::{IndexFiles, SignKeys, WrittenIndex, later_than};
use crate::units::{count, local_time, parse_duration};

/// Flags of `repo index`.
#[derive(Debug, clap::Args)]
#[command(
    after_help = "Example:\n  kubepkg repo index packages/ --sign-key release.key -o index.yaml",
    after_long_help = "\
        Reads the PackageSources in all .yaml and .yml files below DIR, and names each file \
        that it skips. Fetches charts that have no digest and pins them in the index; your \
        files are not changed.\n\n\
        A small PackageSource (docs/packages.md describes every member):\n  \
        apiVersion: kubepkg.dev/v1\n  \
        kind: PackageSource\n  \
        metadata:\n    \
        name: web\n  \
        spec:\n    \
        version: 1.0.0\n    \
        variants:\n    \
        - name: default\n      \
        components:\n      \
        - name: web\n        \
        chart: {repository: https://example.com, name: web, version: 1.0.0}\n\n\
        --merge keeps every published version with its signatures, approvals and withdrawal. \
        Give the key of the published index, so that it is verified before you sign its \
        content. An index older than the one accepted before is refused.\n\n\
        Writes the index and, with --sign-key, FILE.sig; --merge also updates the trust \
        record in ~/.local/state/kubepkg. Replacing an index needs --force. Under a root of \
        trust the index needs --expires. See docs/publishing.md.\n\n\
        Example:\n  \
        kubepkg repo index packages/ --sign-key release.key --expires 90d \\\n      \
        --url https://packages.example.com/index.yaml --public-key release.pub \\\n      \
        --merge https://packages.example.com/index.yaml"
)]
pub struct Arguments {
    /// Folder with package files
    #[arg(value_name = "DIR")]
    pub folder: PathBuf,
    /// Write the index to this file; - for stdout, unsigned
    #[arg(short, long, value_name = "FILE", default_value = "index.yaml")]
    pub output: PathBuf,
    /// Who signs.
    #[command(flatten)]
    pub sign: SignKeys,
    /// Keep the versions of this published index; start a new index if it does not exist yet
    #[arg(long, value_name = "URL|FILE")]
    pub merge: Option<String>,
    /// Move charts and trees of published versions from one registry path to another
    /// (repeatable); each chart must be there with its published digest
    #[arg(long, value_name = "oci://OLD=oci://NEW", requires = "merge")]
    pub relocate: Vec<Relocation>,
    /// Also fetch charts that are already pinned, and verify their digests
    #[arg(long)]
    pub verify: bool,
    /// Who must have signed the index that is continued.
    #[command(flatten)]
    pub trust: Trust,
    /// Replace the keys that earlier runs trusted for the published index
    #[arg(help_heading = "Trust", long)]
    pub change_trust: bool,
    /// Let the index expire after this long, e.g. 90d or 12h; required under a root of trust
    #[arg(long, value_name = "DURATION", value_parser = parse_duration)]
    pub expires: Option<Duration>,
    /// Record the URL that will serve the index; clients refuse it under any other URL
    #[arg(long, value_name = "URL")]
    pub url: Option<String>,
    /// Fetch through this mirror: images and OCI charts from any registry that holds them under
    /// HOST/PATH; indexes and classic charts too if it is a kubepkg mirror
    #[arg(long, value_name = "URL")]
    pub mirror: Option<String>,
    /// Network flags.
    #[command(flatten)]
    pub network: Network,
    /// Concurrency limits.
    #[command(flatten)]
    pub jobs: Jobs,
    /// Overwriting.
    #[command(flatten)]
    pub force: Force,
}

/// Makes the index.
pub fn run(arguments: Arguments, printer: &Printer) -> anyhow::Result<()> {
    let files = check_output(&arguments)?;
    // Keys come before the lock, so that a passphrase prompt does not hold it.
    let keys = arguments.sign.read(printer)?;
    let lock = files
        .map(|files| FolderLock::acquire(&files.index, |notice| printer.say(notice)))
        .transpose()?;
    // Another command may have written the output in the meantime.
    let target = lock.zip(check_output(&arguments)?);
    let client = arguments
        .network
        .client(arguments.mirror.as_deref(), &arguments.jobs)?;
    let mut draft = sources::collect(&arguments.folder, &mut |file| {
        messages::skipped(&file, printer)
    })?;
    messages::warn_of_secrets(&draft, printer);
    if let Some(url) = &arguments.url {
        draft.set_repository(served_at(url)?);
    }
    let again = "nothing was written; run the same command again";
    let made = interrupt::run(printer, again, async {
        let before = merge(&client, &arguments, &mut draft, printer).await?;
        let jobs = usize::from(arguments.jobs.jobs);
        let pinned = charts::pin(&client, &mut draft, jobs, |chart| {
            messages::pinned(chart, printer)
        })
        .await?;
        if arguments.verify {
            let compared = charts::verify(&client, draft.charts(), jobs).await?;
            let charts = count(compared, "chart has", "charts have");
            printer.say(&format!("verified: {charts} the digest that is pinned"));
        }
        Ok(Made { before, pinned })
    })?;
    let replaced = target
        .as_ref()
        .and_then(|(_, files)| ReplacedIndex::read(files, arguments.merge.as_deref()));
    let replaced_at = replaced.as_ref().and_then(ReplacedIndex::generated);
    let generated = later_than(made.before.generated.max(replaced_at), printer);
    let expires = arguments
        .expires
        .map(|span| generated.plus(i64::try_from(span.as_secs()).unwrap_or(i64::MAX)));
    if made.before.expires.is_some() && expires.is_none() {
        printer.warn(
            "the published index expires and this one does not: say how long it is valid with \
             --expires",
        );
    }
    let text = &draft.to_yaml(generated, expires)?;
    let Some((lock, files)) = &target else {
        return printer.raw_answer(text);
    };
    let root = root_files::beside_index(&files.index)?;
    if let Some(replaced) = replaced {
        replaced.warn_of_loss(&Index::read(text)?, printer);
    }
    files.replace(lock, text, keys.keys())?;
    printer.say(&summary(&files.index, &draft, made.pinned));
    if let Some(time) = expires {
        printer.say(&format!("valid until {}", local_time(time)));
    }
    if arguments.url.is_none() && !made.before.names_url {
        printer.say(
            "note: the index does not say where it is served, so it can be passed off under any \
             URL; add --url URL",
        );
    }
    let written = WrittenIndex {
        files,
        text,
        expires,
        root,
    };
    Ok(written.report(&keys, printer)?)
}

/// Checks that the output may be written. Returns `None` for stdout.
fn check_output(arguments: &Arguments) -> Result<Option<IndexFiles>, CommandError> {
    if arguments.output.as_os_str() == "-" {
        if arguments.sign.is_empty() {
            return Ok(None);
        }
        return Err(
            CommandError::usage("a signature needs a file beside the index")
                .hint("give the index a name with -o"),
        );
    }
    let files = IndexFiles::at(&arguments.output);
    if !arguments.force.force {
        output::refuse_existing(&files.index)?;
        // Signatures without an index are what a killed first run leaves behind.
        if files.signatures()?.is_empty() {
            output::refuse_existing(&files.signature)?;
        }
    }
    if arguments.sign.is_empty() && exists(&files.signature)? {
        return Err(
            CommandError::failed("the existing signature would not fit the new index")
                .at(files.signature.display())
                .hint("sign with --sign-key, or remove the old signature first"),
        );
    }
    Ok(Some(files))
}

fn served_at(text: &str) -> Result<CanonicalUrl, CommandError> {
    text.parse()
        .map_err(|error| CommandError::usage(format!("{error}")).at("--url"))
}

/// What came out before the index is written.
struct Made {
    before: Before,
    pinned: usize,
}

/// The header of the index that `--merge` continues.
#[derive(Default)]
struct Before {
    generated: Option<Time>,
    expires: Option<Time>,
    names_url: bool,
}

/// Takes over what is published.
async fn merge(
    client: &Client,
    arguments: &Arguments,
    draft: &mut Draft,
    printer: &Printer,
) -> anyhow::Result<Before> {
    let Some(text) = &arguments.merge else {
        return Ok(Before::default());
    };
    let trust = &arguments.trust;
    let change = arguments.change_trust;
    let base = base::load(client, text, trust, change, printer).await?;
    let text = without_secrets(text);
    let Base::Found { index, checked } = base else {
        printer.say(&format!("{text} does not exist yet: starting a new index"));
        return Ok(Before::default());
    };
    if !checked {
        printer.warn(&format!(
            "nobody vouches for {text}: whoever could change it decides what you publish and sign \
             now. Give the key it is signed with: --public-key release.pub"
        ));
    }
    let merged = draft.merge(&index, &arguments.relocate)?;
    let published: usize = index.packages.values().map(|p| p.versions.len()).sum();
    printer.say(&format!(
        "continuing {text}: {} unchanged, {} carried over without a source file",
        count(published - merged.kept, "version", "versions"),
        merged.kept
    ));
    let moved = merged.moved.len();
    if moved > 0 {
        let jobs = usize::from(arguments.jobs.jobs);
        charts::verify(client, merged.moved, jobs).await?;
        printer.say(&format!(
            "{} elsewhere, with the published digests",
            count(moved, "chart is", "charts are")
        ));
    }
    Ok(Before {
        generated: index.generated,
        expires: index.expires,
        names_url: index.repository.is_some(),
    })
}

fn summary(index: &Path, draft: &Draft, pinned: usize) -> String {
    let mut line = format!(
        "wrote {}: {}, {}",
        index.display(),
        count(draft.packages(), "package", "packages"),
        count(draft.versions(), "version", "versions"),
    );
    if pinned > 0 {
        line.push_str(&format!(", {} pinned", count(pinned, "chart", "charts")));
    }
    line
}
