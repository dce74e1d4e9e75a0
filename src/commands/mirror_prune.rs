//! `mirror prune`: remove what only old imports named, or chosen package versions.

use std::path::PathBuf;

use kubepkg_core::name::PackageName;
use kubepkg_core::version::Version;
use kubepkg_mirror::manage::{Fate, PruneRequest, Pruning, Retained, Stays, Weight};
use kubepkg_mirror::store::OpenMode;
use serde_json::{Value, json};

use super::some_store::SomeStore;
use super::store_folder;
use crate::error::CommandError;
use crate::flags::{Format, Reporting};
use crate::interrupt;
use crate::printer::Printer;
use crate::units::{count, local_time, size};

/// Flags of `mirror prune`.
#[derive(Debug, clap::Args)]
#[command(
    after_help = "Example:\n  kubepkg mirror prune --store /srv/mirror --keep-imports 3 --dry-run",
    after_long_help = "Remove the packages, images, charts and files that the newest N \
                       imports do not name. An import that changed nothing protects what it \
                       names, but does not count towards N.\n\n\
                       The newest version of each package stays, with its content and the \
                       versions it requires. Use --package to remove such a version. Tags \
                       that were pushed or set with `kubepkg mirror tag` always stay. With \
                       --keep-imports, images that were pushed without a tag are removed. \
                       Signatures and other referrers follow their subject.\n\n\
                       Clients get 404 at once; `kubepkg mirror gc` frees the bytes later. \
                       Indexes, roots and trust records do not change. The command works on a \
                       full disk and while the store is served.\n\n\
                       --dry-run shows why each item stays, or its size: \"own\" is freed \
                       with the item alone, \"shared\" is also used by others.\n\n\
                       Example:\n  kubepkg mirror prune \
                       --store /srv/mirror --keep-imports 3 --yes\n  \
                       kubepkg mirror prune --store /srv/mirror --package web@1.0.0 --yes"
)]
pub struct Arguments {
    /// Use the store in this folder or s3://BUCKET/PREFIX
    #[arg(long, value_name = "DIR|s3://BUCKET")]
    pub store: PathBuf,
    /// Keep what the newest N imports name
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..), required_unless_present = "package")]
    pub keep_imports: Option<u32>,
    /// Remove this package version, even if it is the newest; repeatable
    #[arg(long, value_name = "NAME@VERSION", value_parser = parse_package)]
    pub package: Vec<(PackageName, String)>,
    /// Show what would stay and go, and change nothing
    #[arg(long)]
    pub dry_run: bool,
    /// Confirm the removal
    #[arg(short = 'y', long)]
    pub yes: bool,
    /// The output format.
    #[command(flatten)]
    pub reporting: Reporting,
}

fn parse_package(text: &str) -> Result<(PackageName, String), String> {
    let (name, version) = text
        .split_once('@')
        .filter(|(_, version)| Version::parse_published(version).is_ok())
        .ok_or("write a package and an exact version, such as web@1.0.0")?;
    let name = name.parse::<PackageName>().map_err(|e| e.to_string())?;
    Ok((name, version.to_owned()))
}

/// Prunes.
pub fn run(arguments: Arguments, printer: &Printer) -> anyhow::Result<()> {
    if !arguments.dry_run && !arguments.yes {
        return Err(CommandError::usage("prune removes content permanently")
            .hint("preview it with --dry-run, then confirm with --yes")
            .into());
    }
    let mut request = PruneRequest::default();
    if let Some(imports) = arguments.keep_imports {
        request = request.keep_imports(usize::try_from(imports)?);
    }
    for (name, version) in &arguments.package {
        request = request.remove_package(name.clone(), version);
    }
    let again = "run the same command again: it finishes, or finds nothing";
    let (commit, pruning) = interrupt::run(printer, again, async {
        let mode = match arguments.dry_run {
            true => OpenMode::ReadOnly,
            false => OpenMode::OpenOrCreate,
        };
        Ok(match SomeStore::open(&arguments.store, mode).await? {
            SomeStore::Folder(store) if arguments.dry_run => (None, request.plan(&store).await?),
            SomeStore::Folder(store) => request.run(&store).await?,
            SomeStore::Bucket(store) if arguments.dry_run => (None, request.plan(&store).await?),
            SomeStore::Bucket(store) => {
                let pruned = request.run_in_bucket(&store).await;
                store.settle().await;
                pruned?
            }
        })
    })?;
    match arguments.reporting.output {
        Format::Json => printer.answer_json(&as_json(&pruning, commit))?,
        Format::Table => printer.answer(&told(&pruning, arguments.dry_run))?,
    }
    if let Some(number) = pruning.incomplete_record {
        printer.warn(&format!(
            "commit {number} does not record everything its bundles named (an older kubepkg or \
             `mirror copy --from` wrote it), so --keep-imports removes nothing until newer imports \
             replace it; until then use --package or `kubepkg mirror rm`"
        ));
    }
    match commit {
        _ if arguments.dry_run => printer.say("nothing was changed (--dry-run)"),
        None => printer.say("nothing to do"),
        Some(number) => {
            printer.say(&format!("pruned as commit {number}"));
            printer.say(&store_folder::typeable(
                "the bytes are freed when they are collected: kubepkg mirror gc",
                &arguments.store,
            ));
        }
    }
    Ok(())
}

/// Why something stays, in words.
fn why(stays: &Stays) -> String {
    match stays {
        Stays::Pushed => "was pushed or set here".to_owned(),
        Stays::Named { import: 0 } | Stays::Brought { import: 0 } => {
            "was not selected for removal".to_owned()
        }
        Stays::Package { release, import: 0 } => release.clone(),
        Stays::Named { import } => format!("import {import} names it"),
        Stays::Package { release, import } => format!("{release}, named by import {import}"),
        Stays::Brought { import } => format!("import {import} brought it"),
        Stays::About(subject) => format!("is about {subject}, which stays"),
        Stays::Unreadable(manifest) => {
            format!("{manifest} in its repository cannot be read: kubepkg mirror check")
        }
    }
}

fn fate(fate: &Fate) -> (&'static str, String) {
    match fate {
        Fate::Stays(stays) => ("stays", why(stays)),
        Fate::Goes(Weight { own, shared }) => (
            "goes",
            format!("own {}, shared {}", size(*own), size(*shared)),
        ),
    }
}

/// What goes; with `all` what stays, too.
fn told(pruning: &Pruning, all: bool) -> String {
    let shown = |fate: &Fate| all || matches!(fate, Fate::Goes(_));
    let mut lines = Vec::new();
    for import in pruning.imports.iter().filter(|_| all) {
        lines.push(format!(
            "import   {}  kept  {}  {}",
            import.number,
            local_time(import.at),
            import.bundle
        ));
    }
    for package in pruning.packages.iter().filter(|p| shown(&p.fate)) {
        let (becomes, why) = fate(&package.fate);
        let why = match pruning.retained.get(&package.release) {
            Some(Retained::Newest) => "newest version here (--package removes it)".to_owned(),
            Some(Retained::RequiredBy(other)) => format!("{other} requires it"),
            _ => why,
        };
        lines.push(format!("package  {}  {becomes}  {why}", package.release));
    }
    for name in pruning.names.iter().filter(|n| shown(&n.fate)) {
        let (becomes, why) = fate(&name.fate);
        let reference = match &name.tag {
            Some(tag) => format!("{}:{tag}", name.repository),
            None => format!("{}@{}", name.repository, name.digest),
        };
        lines.push(format!("image    {reference}  {becomes}  {why}"));
    }
    let totals = &pruning.totals;
    let counted = |n: u64, one, many| count(usize::try_from(n).unwrap_or(usize::MAX), one, many);
    lines.push(format!(
        "{}, {}, {} and {} go; {} in {} become garbage",
        counted(totals.packages, "package", "packages"),
        counted(totals.tags, "tag", "tags"),
        counted(totals.manifests, "manifest", "manifests"),
        counted(totals.blobs, "blob", "blobs"),
        size(totals.bytes),
        counted(totals.contents, "file", "files"),
    ));
    lines.join("\n")
}

fn fate_json(fate: &Fate, mut value: Value) -> Value {
    let (stays, reason, weight) = match fate {
        Fate::Stays(stays) => (true, Some(reason(stays)), None),
        Fate::Goes(weight) => (false, None, Some(weight)),
    };
    value["stays"] = json!(stays);
    value["reason"] = json!(reason);
    value["own"] = json!(weight.map(|weight| weight.own));
    value["shared"] = json!(weight.map(|weight| weight.shared));
    value
}

fn reason(stays: &Stays) -> Value {
    let of = |kind, import: Option<u64>, package: Option<&str>, digest: Option<String>| {
        let import = import.filter(|number| *number > 0);
        json!({"kind": kind, "import": import, "package": package, "digest": digest})
    };
    match stays {
        Stays::Pushed => of("pushed", None, None, None),
        Stays::Named { import } => of("named", Some(*import), None, None),
        Stays::Package { release, import } => of("package", Some(*import), Some(release), None),
        Stays::Brought { import } => of("brought", Some(*import), None, None),
        Stays::About(subject) => of("about", None, None, Some(subject.to_string())),
        Stays::Unreadable(digest) => of("unreadable", None, None, Some(digest.to_string())),
    }
}

fn as_json(pruning: &Pruning, commit: Option<u64>) -> Value {
    let imports = pruning
        .imports
        .iter()
        .map(|import| json!({"commit": import.number, "at": import.at, "bundle": import.bundle}));
    let packages = pruning.packages.iter().map(|package| {
        let release = &package.release;
        let named = json!({
            "repository": package.site,
            "name": release.name,
            "version": release.version,
            "build": release.build,
            "digest": release.digest,
        });
        let mut value = fate_json(&package.fate, named);
        match pruning.retained.get(release) {
            Some(Retained::Newest) => value["reason"]["kind"] = json!("newest"),
            Some(Retained::RequiredBy(other)) => {
                value["reason"]["kind"] = json!("required");
                value["reason"]["package"] = json!(other.to_string());
            }
            _ => {}
        }
        value
    });
    let names = pruning.names.iter().map(|name| {
        let named = json!({
            "name": name.repository,
            "tag": name.tag,
            "digest": name.digest,
        });
        fate_json(&name.fate, named)
    });
    let totals = &pruning.totals;
    json!({
        "commit": commit,
        "incompleteRecord": pruning.incomplete_record,
        "imports": imports.collect::<Vec<_>>(),
        "packages": packages.collect::<Vec<_>>(),
        "images": names.collect::<Vec<_>>(),
        "totals": {
            "packages": totals.packages,
            "tags": totals.tags,
            "manifests": totals.manifests,
            "blobs": totals.blobs,
            "files": totals.contents,
            "bytes": totals.bytes,
        },
    })
}
