//! `bundle import`: check a bundle with local keys and fill a store from it.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use kubepkg_core::bundle::Bundle;
use kubepkg_core::store::ReceiptIndex;
use kubepkg_core::text::one_line;
use kubepkg_core::time::Time;
use kubepkg_core::trust::CURRENT;
use kubepkg_importer::{Imported, Options, Trusted, import, verify_head, withdrawals};
use kubepkg_mirror::bucket::{BucketMode, BucketStore};
use kubepkg_mirror::store::{FileStore, OpenMode};
use serde_json::json;

use super::mirror_list::unchecked_withdrawals;
use super::{bucket_place, store_folder};
use crate::flags::{AsOf, BundleKeys, Format, Reporting, Trust};
use crate::interrupt;
use crate::printer::Printer;
use crate::progress::Meter;
use crate::summary;
use crate::units::{local_time, size, span};

/// Flags of `bundle import`.
#[derive(Debug, clap::Args)]
#[command(
    after_help = "Example:\n  kubepkg bundle import site.tar --store /srv/mirror --public-key \
                  release.pub",
    after_long_help = "Verifies the bundle with the keys given here or in an earlier import into \
                       this store; keys inside the bundle are never trusted. Then commits \
                       content, tags and the trust policy in one step. Later imports need no \
                       keys, and different keys need --change-trust.\n\n\
                       Warns about every package version in the store that its publisher has \
                       withdrawn. Importing the same file again changes nothing. To resume an \
                       interrupted import, run it again.\n\n\
                       Example:\n  kubepkg bundle import site.tar --store /srv/mirror \
                       --public-key release.pub"
)]
pub struct Arguments {
    /// The bundle
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// Import into this folder or s3://BUCKET/PREFIX; the store is created if needed
    #[arg(long, value_name = "DIR|s3://BUCKET")]
    pub store: PathBuf,
    /// Accept images that no signed package pins by digest, and unsigned bundles without packages
    #[arg(long)]
    pub allow_unpinned_images: bool,
    /// Who may have signed the bundle itself.
    #[command(flatten)]
    pub bundle_keys: BundleKeys,
    /// Let a package move its tags back to an older version, or to fewer signatures of the same one
    #[arg(long)]
    pub allow_tag_back: bool,
    /// Import versions that their publisher has withdrawn
    #[arg(long)]
    pub allow_withdrawn: bool,
    /// Use this many processors; all by default
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=256))]
    pub jobs: Option<u16>,
    /// Whom to trust.
    #[command(flatten)]
    pub trust: Trust,
    /// Replace the store's trust policy for a repository with these flags
    #[arg(help_heading = "Trust", long)]
    pub change_trust: bool,
    /// When expiry is judged.
    #[command(flatten)]
    pub as_of: AsOf,
    /// The output format.
    #[command(flatten)]
    pub reporting: Reporting,
}

/// Imports the bundle.
pub fn run(arguments: Arguments, printer: &Printer) -> anyhow::Result<()> {
    let trusted = Trusted {
        given: arguments.trust.given()?,
        bundle_keys: arguments.bundle_keys.read()?,
        allow_unpinned_images: arguments.allow_unpinned_images,
        allow_tag_back: arguments.allow_tag_back,
        allow_withdrawn: arguments.allow_withdrawn,
        change_trust: arguments.change_trust,
        as_of: arguments.as_of.as_of,
        max_age: arguments.trust.max_age_seconds(),
    };
    let bucket = bucket_place::open(&arguments.store)?;
    let there = match &bucket {
        Some(bucket) => BucketStore::is_in_blocking(bucket)?,
        None => {
            store_folder::check(&arguments.store)?;
            FileStore::is_at(&arguments.store)?
        }
    };
    // a store may know whom to trust, a new one does not
    let nobody = arguments.trust.names_nobody() && !there;
    if nobody && trusted.bundle_keys.is_empty() && !trusted.allow_unpinned_images {
        arguments.trust.required()?;
    }
    let bundle = Bundle::open(&arguments.file)?;
    if nobody && !bundle.head().repositories.is_empty() {
        arguments.trust.required()?;
    }
    let options = Options {
        now: Time::now(),
        jobs: arguments.jobs.map(usize::from),
    };
    let meter = Meter::new(printer);
    // the last step may be on its way to the disk
    let again = "run the same command again: it continues, or finds nothing to do";
    let began = Instant::now();
    let (mut imported, withdrawn) = interrupt::run(printer, again, async {
        if let Some(bucket) = bucket {
            let new = !BucketStore::is_in(&bucket).await?;
            if new {
                verify_head(&bundle, &trusted, options.now)?;
            }
            let store = BucketStore::open(bucket, BucketMode::OpenOrCreate).await?;
            if new {
                printer.say(&made(&arguments));
            }
            let imported = import(&bundle, &store, &trusted, options, &meter).await;
            store.settle().await;
            return Ok((imported?, withdrawals(&store).await));
        }
        let new = !FileStore::is_at(&arguments.store)?;
        if new {
            // a bundle that is refused leaves no store behind
            verify_head(&bundle, &trusted, options.now)?;
        }
        let store = FileStore::open(&arguments.store, OpenMode::OpenOrCreate)?;
        if new {
            printer.say(&made(&arguments));
        }
        let imported = import(&bundle, &store, &trusted, options, &meter).await?;
        Ok((imported, withdrawals(&store).await))
    })?;
    // These describe the store's present state, so the stored receipt does not have them.
    let warnings = &mut imported.receipt.warnings;
    warnings.extend(withdrawn.versions.iter().map(ToString::to_string));
    warnings.extend(unchecked_withdrawals(&withdrawn));
    for warning in &imported.receipt.warnings {
        printer.warn(&one_line(warning));
    }
    match arguments.reporting.output {
        Format::Json => printer.answer_json(&json!({
            "commit": imported.commit,
            "receipt": imported.receipt,
            "withdrawn": withdrawn.versions,
        })),
        Format::Table => {
            if let Some(time) = arguments.as_of.as_of {
                printer.say(&format!(
                    "judged as of {}: content and names of charts and images were taken in; what \
                     is accepted and the published repository files stay as they were",
                    local_time(time)
                ));
            }
            printer.answer(&told(&arguments, &bundle, &imported, began.elapsed()))?;
            for index in &imported.receipt.repositories {
                printer.say(&acceptable(index));
                if let Some(note) = unused_root(&bundle, index) {
                    printer.say(&note);
                }
            }
            Ok(())
        }
    }
}

fn made(arguments: &Arguments) -> String {
    format!(
        "made a new store in {}; it has no earlier imports to compare this bundle with",
        arguments.store.display()
    )
}

/// Points out a root of trust that the bundle carries and the store does not use.
fn unused_root(bundle: &Bundle, index: &ReceiptIndex) -> Option<String> {
    let url = index.url.parse().ok()?;
    let carried = bundle.layout().repository_file(&url, CURRENT).is_some();
    (carried && index.root.is_none()).then(|| {
        format!(
            "{url} now has a root of trust; to use it, get the root keys from the publisher and \
             import with --root-key FILE --change-trust"
        )
    })
}

/// How long clusters behind this mirror can go on with an index.
fn acceptable(index: &ReceiptIndex) -> String {
    match index.acceptable_until {
        Some(time) => {
            let left = time.since(Time::now());
            let left = match u64::try_from(left) {
                Ok(left) => format!("for {}", span(Duration::from_secs(left))),
                Err(_) => "no more".to_owned(),
            };
            format!(
                "{} is acceptable until {} ({left})",
                index.url,
                local_time(time)
            )
        }
        None => format!(
            "{} does not expire, so an outdated copy cannot be detected",
            index.url
        ),
    }
}

fn told(arguments: &Arguments, bundle: &Bundle, imported: &Imported, took: Duration) -> String {
    let store = arguments.store.display();
    match imported.commit {
        None if imported.receipt.new_bytes > 0 => format!(
            "restored {} of bundle {} that {store} had lost; no name was changed",
            size(imported.receipt.new_bytes),
            bundle.id()
        ),
        None if arguments.as_of.as_of.is_some() => format!(
            "{store} holds all content and names of bundle {}; no name was changed",
            bundle.id()
        ),
        None => format!(
            "{store} holds all of bundle {} already; nothing was changed",
            bundle.id()
        ),
        Some(number) => format!(
            "imported {} into {store} as commit {number} in {}; {} are new\n\n{}\n\n{}",
            arguments.file.display(),
            span(took),
            size(imported.receipt.new_bytes),
            summary::short(bundle.head()),
            summary::counts(bundle.head()),
        ),
    }
}
