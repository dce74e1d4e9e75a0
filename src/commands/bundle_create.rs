//! `bundle create`: chosen packages and everything they need, in one file.

mod finder;
mod lists;
mod unpackaged;

use std::path::{Path, PathBuf};
use std::str::FromStr;
use std::sync::Arc;
use std::time::Instant;

use kubepkg_bundler::{CreateError, Created, Options, create_with_finder, partial_path};
use kubepkg_core::descriptor::Platform;
use kubepkg_core::digest::Digest;
use kubepkg_core::keys::PrivateKey;
use kubepkg_core::lock::Lock;
use kubepkg_core::name::PackageName;
use kubepkg_core::reference::Reference;
use kubepkg_core::resolve::{Request, Variants};
use kubepkg_core::text;
use kubepkg_core::time::Time;
use kubepkg_core::trust::Remembered;

use crate::cache::Cache;
use crate::error::CommandError;
use crate::flags::{Force, Jobs, Network, Sources, package_request};
use crate::interrupt;
use crate::printer::{Printer, table};
use crate::progress::Meter;
use crate::signing::SignKeys;
use crate::state::State;
use crate::summary;
use crate::units::{size, span};
use finder::HelmFinder;
use unpackaged::UnpackagedFlags;

/// Flags of `bundle create`.
#[derive(Debug, clap::Args)]
#[command(
    after_help = EXAMPLE,
    after_long_help = LONG
)]
pub struct Arguments {
    /// Packages, each with an optional variant and constraint: web, cert-manager@~1.21
    #[arg(value_name = "PACKAGE[:VARIANT][@CONSTRAINT]")]
    pub packages: Vec<String>,
    /// Write the bundle to this file
    #[arg(short, long, value_name = "FILE")]
    pub output: PathBuf,
    /// Carry the requirements of this variant only (repeatable)
    #[arg(long, value_name = "NAME")]
    pub variant: Vec<String>,
    /// Take exactly the versions in this lock (`plan --lock`), or fail; without PACKAGE, all
    /// of them
    #[arg(long, value_name = "FILE")]
    pub lock: Option<PathBuf>,
    /// Carry optional requirements too
    #[arg(long)]
    pub with_optional: bool,
    /// Do not look for images in the charts of this package, which pins none (repeatable)
    #[arg(long, value_name = "PACKAGE")]
    pub no_images: Vec<PackageName>,
    /// Use this Helm (4.0.0 or newer) to find the images of packages that pin none [default: helm
    /// on PATH]
    #[arg(long, value_name = "FILE")]
    pub helm: Option<PathBuf>,
    /// Accept images that a package lists by tag only: carry what the tag points at now
    #[arg(long)]
    pub allow_unpinned_images: bool,
    /// Leave out signatures and other attachments that cannot be carried; the bundle names them
    #[arg(long)]
    pub allow_missing_referrers: bool,
    /// Carry images for this platform only (repeatable), such as linux/amd64 [default: all]
    #[arg(long, value_name = "OS/ARCH[/VARIANT]", value_parser = platform)]
    pub platform: Vec<Platform>,
    /// Carry non-distributable layers (Windows) too
    #[arg(long)]
    pub foreign_layers: bool,
    /// What is carried without packages.
    #[command(flatten)]
    pub unpackaged: UnpackagedFlags,
    /// Who signs the bundle.
    #[command(flatten)]
    pub keys: SignKeys,
    /// Choose the image that gets a tag that two packages pin differently (repeatable)
    #[arg(long, value_name = "REF=DIGEST")]
    pub tag: Vec<TagChoice>,
    /// Fetch through this mirror: images and OCI charts from any registry that holds them under
    /// HOST/PATH; indexes and classic charts too if it is a kubepkg mirror
    #[arg(long, value_name = "URL")]
    pub mirror: Option<String>,
    /// Where packages come from.
    #[command(flatten)]
    pub sources: Sources,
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

const EXAMPLE: &str = "Example:\n  kubepkg bundle create web -o site.tar --repo \
                       https://packages.example.com/index.yaml --public-key release.pub";

const LONG: &str = "\
What is trusted: indexes that the given keys signed, and all other content by the digests that \
they pin. A repository that was used before needs no key. An index file made with `repo index --url \
URL` counts as the repository at URL.

If a package pins no images, Helm renders its charts to find them, and import needs \
--allow-unpinned-images. Content without a package (--image, --images-from, --wanted, --chart, \
--file) needs a signed bundle (--sign-key, or `bundle sign` later) and --bundle-key at import. Only \
a bundle without any packages can use --allow-unpinned-images instead.

What is written: FILE.partial, which becomes FILE when it is complete, and the trust record in \
~/.local/state/kubepkg. After an interruption the same command resumes. A second run after success \
needs --force.

Example:
  kubepkg bundle create web -o site.tar --repo https://packages.example.com/index.yaml \\
      --public-key release.pub
  kubepkg bundle create -o images.tar --images-from images.txt --platform linux/amd64 \\
      --sign-key site.key";

/// `REF=DIGEST`.
#[derive(Clone, Debug)]
pub struct TagChoice {
    tag: Reference,
    digest: Digest,
}

impl FromStr for TagChoice {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (tag, digest) = text.split_once('=').ok_or("write it as REF=sha256:…")?;
        let tag: Reference = tag.parse().map_err(|e| format!("{e}"))?;
        let digest = digest.parse().map_err(|e| format!("{e}"))?;
        match tag.digest() {
            None => Ok(TagChoice { tag, digest }),
            Some(_) => Err("the reference has a tag and no digest of its own".to_owned()),
        }
    }
}

/// Creates the bundle.
pub fn run(arguments: Arguments, printer: &Printer) -> anyhow::Result<()> {
    let state = State::of_user(printer);
    let remembered = state.read()?;
    let options = options(&arguments, remembered, printer)?;
    if !options.repositories.is_empty() {
        state.check_writable()?;
    }
    let signers = arguments.keys.read(printer)?;
    let keys: Vec<&PrivateKey> = signers.keys().map(|(_, key)| key).collect();
    let client = arguments
        .network
        .client(arguments.mirror.as_deref(), &arguments.jobs)?;
    let tables = Cache::of_user();
    let meter = Meter::new(printer);
    let again = "run the same command to resume";
    let finder = Arc::new(HelmFinder {
        helm: arguments.helm,
    });
    let began = Instant::now();
    let created = interrupt::run_on_one_thread(printer, again, async {
        let tables = tables.as_ref().map(|tables| tables as _);
        Ok(create_with_finder(&client, &options, &keys, tables, Some(finder), &meter).await?)
    });
    drop(meter);
    let created = created.inspect_err(|error| mention_partial(&options.output, error, printer))?;
    // The bundle is complete. Failing now would make the same command refuse to overwrite it.
    match state.save(&options.remembered, &created.remembered) {
        Ok(true) => {}
        Ok(false) => {
            printer.warn("another run changed the trust record meanwhile; its version stays")
        }
        Err(error) => printer.warn(&format!(
            "{:#}; a later run will not notice an index older than this one",
            anyhow::Error::from(error)
        )),
    }
    if created.reused > 0 {
        printer.say(&format!(
            "resumed: reused {} of an earlier run",
            size(created.reused)
        ));
    }
    for warning in &created.warnings {
        printer.warn(warning);
    }
    printer.say(&format!("packed in {}", span(began.elapsed())));
    let signed = match signers.is_empty() {
        true => String::new(),
        false => format!(", signed by {}", signers.ids()),
    };
    printer.answer(&format!(
        "wrote {} ({}), bundle {}{signed}\n\n{}\n\n{}",
        options.output.display(),
        size(created.size),
        created.id,
        what(&created),
        summary::counts(&created.head),
    ))
}

/// Tells the user about the partial file that a failed run leaves.
fn mention_partial(output: &Path, error: &anyhow::Error, printer: &Printer) {
    let partial = partial_path(output);
    let never_opened = matches!(
        error.downcast_ref(),
        Some(CreateError::Locked(_) | CreateError::Exists(_))
    );
    if partial.is_file() && !never_opened {
        printer.say(&format!(
            "kept {}: the same command resumes from it; delete it to free the space",
            text::one_line(&partial.to_string_lossy())
        ));
    }
}

fn options(
    arguments: &Arguments,
    remembered: Remembered,
    printer: &Printer,
) -> anyhow::Result<Options> {
    if arguments.output.as_os_str() == "-" {
        return Err(CommandError::usage(
            "a bundle is filled in many places at once, so it needs a file",
        )
        .hint("give the name of a file with -o")
        .into());
    }
    if arguments.packages.is_empty() && arguments.lock.is_none() && arguments.unpackaged.is_empty()
    {
        return Err(
            CommandError::usage("nothing is named that should be carried")
                .hint("name packages, or use --lock, --image, --images-from, --wanted, --chart or --file")
                .into(),
        );
    }
    let lock = arguments.lock.as_deref().map(read_lock).transpose()?;
    let mut requests: Vec<Request> = arguments
        .packages
        .iter()
        .map(|text| package_request(text))
        .collect::<anyhow::Result<_>>()?;
    if let (true, Some(lock)) = (requests.is_empty(), &lock) {
        for name in lock.packages.keys() {
            requests.push(package_request(name)?);
        }
    }
    let unpackaged = arguments
        .unpackaged
        .read(arguments.platform.is_empty(), printer)?;
    let (repositories, given) = match requests.is_empty() {
        true if unpackaged.is_empty() => {
            return Err(
                CommandError::failed("nothing is wanted, so there is nothing to carry").into(),
            );
        }
        true => {
            no_packages(arguments, printer);
            Default::default()
        }
        false => {
            let chosen = arguments.sources.chosen(&remembered, printer)?;
            (chosen.repositories, chosen.given)
        }
    };
    Ok(Options {
        output: arguments.output.clone(),
        force: arguments.force.force,
        repositories,
        given,
        requests,
        variants: match arguments.variant.as_slice() {
            [] => Variants::All,
            names => Variants::Named(names.to_vec()),
        },
        with_optional: arguments.with_optional,
        lock,
        no_images: arguments.no_images.clone(),
        allow_unpinned_images: arguments.allow_unpinned_images,
        unpackaged,
        platforms: arguments.platform.clone(),
        foreign_layers: arguments.foreign_layers,
        allow_missing_referrers: arguments.allow_missing_referrers,
        tags: arguments
            .tag
            .iter()
            .map(|choice| (choice.tag.clone(), choice.digest))
            .collect(),
        jobs: usize::from(arguments.jobs.jobs),
        remembered,
        change_trust: arguments.sources.change_trust,
        max_age: arguments.sources.trust.max_age_seconds(),
        now: Time::now(),
    })
}

/// Without packages, what is said of them would have no effect.
fn no_packages(arguments: &Arguments, printer: &Printer) {
    let sources = &arguments.sources;
    let flags = [
        (!sources.repo.is_empty(), "--repo"),
        (!sources.trust.public_key.is_empty(), "--public-key"),
        (!sources.trust.root_key.is_empty(), "--root-key"),
        (sources.trust.trust_file.is_some(), "--trust"),
        (!arguments.variant.is_empty(), "--variant"),
        (!arguments.no_images.is_empty(), "--no-images"),
        (sources.trust.allow_unsigned, "--allow-unsigned"),
        (sources.trust.max_age.is_some(), "--max-age"),
        (sources.change_trust, "--change-trust"),
        (arguments.with_optional, "--with-optional"),
    ];
    for (_, flag) in flags.iter().filter(|(given, _)| *given) {
        printer.warn(&format!(
            "{flag} has no effect: it is about packages, and none is named"
        ));
    }
}

/// Names other tools have for processors, which no image has.
const OTHER_NAMES: &[(&str, &str)] = &[
    ("x86_64", "amd64"),
    ("x64", "amd64"),
    ("aarch64", "arm64"),
    ("armhf", "arm/v7"),
    ("i386", "386"),
];

fn platform(text: &str) -> Result<Platform, String> {
    let platform: Platform = text.parse().map_err(|e| format!("{e}"))?;
    let other = OTHER_NAMES
        .iter()
        .find(|(other, _)| platform.architecture == *other);
    match other {
        Some((_, name)) => Err(format!("images call that {}/{name}", platform.os)),
        None => Ok(platform),
    }
}

/// Larger than any lock, in bytes.
const MAX_LOCK: u64 = 16 * 1024 * 1024;

fn read_lock(file: &Path) -> anyhow::Result<Lock> {
    let text = text::read_file(file, MAX_LOCK)
        .map_err(|error| lists::unreadable("lock", error).at(file.display()))?;
    Lock::read(&text).map_err(|error| {
        CommandError::usage(error.to_string())
            .at(file.display())
            .into()
    })
}

/// The packages with their reasons; without any, what else there is.
fn what(created: &Created) -> String {
    match created.packages.is_empty() {
        true => summary::content(&created.head),
        false => reasons(created),
    }
}

/// The packages, and why each is in the bundle.
fn reasons(created: &Created) -> String {
    let rows: Vec<Vec<String>> = created
        .packages
        .iter()
        .map(|chosen| {
            vec![
                chosen.head.name.to_string(),
                summary::version(&chosen.head),
                chosen.why.join("; "),
            ]
        })
        .collect();
    table(&["PACKAGE", "VERSION", "WHY"], &rows)
}
