//! `images`: the container images that charts and manifests run.

mod answer;
mod fetch;
mod pin;

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use clap::ValueEnum;
use kubepkg_core::location::redacted;
use kubepkg_core::text;
use kubepkg_helm::{Helm, Options};
use kubepkg_images::inputs::read_text;
use kubepkg_images::{Error, Inputs, Report, Rules, Search};

use crate::error::CommandError;
use crate::flags::{Jobs, Network};
use crate::printer::Printer;
use crate::units::count;
use crate::{interrupt, places};

/// Flags of `images`.
#[derive(Debug, clap::Args)]
#[command(after_help = EXAMPLE, after_long_help = LONG)]
pub struct Arguments {
    /// Search these charts (folder or .tgz), recipes, manifests or folders; - reads manifests from stdin
    #[arg(value_name = "CHART|DIR|FILE|-", required = true)]
    pub inputs: Vec<PathBuf>,
    /// Print in this format; with json, errors on stderr are JSON too
    #[arg(short, long, value_name = "FORM", default_value = "table")]
    pub output: Form,
    /// Render charts with the values in this file (repeatable)
    #[arg(short = 'f', long, value_name = "FILE")]
    pub values: Vec<PathBuf>,
    /// Render charts with this value (repeatable)
    #[arg(long, value_name = "KEY=VALUE")]
    pub set: Vec<String>,
    /// Render charts with this string value (repeatable)
    #[arg(long, value_name = "KEY=VALUE")]
    pub set_string: Vec<String>,
    /// Render charts for this Kubernetes version [default: Helm's]
    #[arg(long, value_name = "VERSION")]
    pub kube_version: Option<String>,
    /// Render charts for a cluster that has this API (repeatable)
    #[arg(long, value_name = "GROUP/VERSION")]
    pub api_version: Vec<String>,
    /// Render charts for this namespace
    #[arg(long, value_name = "NAME")]
    pub namespace: Option<String>,
    /// Render charts with this release name
    #[arg(long, value_name = "NAME")]
    pub release_name: Option<String>,
    /// Use this Helm binary, 4.0.0 or newer [default: helm on PATH]
    #[arg(long, value_name = "FILE")]
    pub helm: Option<PathBuf>,
    /// Find optional images by rendering charts again with one setting changed at a time
    #[arg(long)]
    pub explore: bool,
    /// Do not fetch what recipes and packages name, and do not pin tags in -o images
    #[arg(long)]
    pub offline: bool,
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
}

/// Forms the answer can have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Form {
    /// A table for people
    Table,
    /// JSON for programs
    Json,
    /// The `images:` block of a package, pinned by digest
    Images,
}

const EXAMPLE: &str = "Example:\n  kubepkg images web-1.2.0.tgz --set metrics.enabled=true";

const LONG: &str = "\
Lists each image with where and how it was found: container (a container or image volume), listed \
(by a package), field (of a known kind, or named like an image), environment, argument, annotation \
(of the chart) or text (a full reference anywhere else). A second table lists images that other \
values may run, with the settings that include them.

Helm renders a temporary copy of each chart, without network access and with limits on time, memory \
and size. Dependencies must already be in the chart. Hooks, tests and CRDs are searched too. If a \
document cannot be read, the command names it and exits with 1.

Charts and files that a recipe or package names are fetched and checked against their digests. With \
-o images, each tag is resolved to its current digest. --offline skips both. A second run gives the \
same result unless tags have moved.

Example:
  kubepkg images web-1.2.0.tgz --set metrics.enabled=true
  kubepkg images web-1.2.0.tgz manifests/ -o images
  kubepkg images web-1.2.0.tgz --explore";

/// Larger than any file of values, in bytes.
const MAX_VALUES: u64 = 16 * 1024 * 1024;

/// Finds images.
pub fn run(arguments: Arguments, printer: &Printer) -> anyhow::Result<()> {
    let options = Options {
        values: read_values(&arguments.values)?,
        set: arguments.set.clone(),
        set_string: arguments.set_string.clone(),
        kube_version: arguments.kube_version.clone(),
        api_versions: arguments.api_version.clone(),
        namespace: arguments.namespace.clone(),
        release_name: arguments.release_name.clone(),
    };
    let mut inputs = read_inputs(&arguments.inputs)?;
    fetch::wanted(&arguments, &mut inputs, printer)?;
    for chart in inputs.charts.iter().filter(|chart| !chart.has_templates()) {
        printer.warn(&format!(
            "{}: the chart has no templates, so it runs no images; check that it is complete",
            text::one_line(&chart.origin)
        ));
    }
    let helm = match inputs.charts.is_empty() {
        true => None,
        false => Some(Helm::find(arguments.helm.as_deref(), &places::programs())?),
    };
    // Outside the work, so that it is removed also when that is interrupted.
    let scratch = tempfile::Builder::new()
        .prefix("kubepkg-images.")
        .tempdir()
        .map_err(|error| CommandError::write("cannot make a temporary folder", error))?;
    let folder = scratch.path().to_owned();
    let explore = arguments.explore;
    let again = "nothing was changed; run the same command again";
    let result = interrupt::run(printer, again, async move {
        let work = tokio::task::spawn_blocking(move || {
            let search = Search {
                rules: &Rules::built_in(),
                options: &options,
                explore,
                scratch: &folder,
            };
            search.run(inputs, helm.as_ref())
        });
        Ok(work.await?)
    })?;
    let (report, errors) = result.map_err(|error| match error {
        Error::Values { index, .. } => CommandError::of(&error)
            .at(arguments.values[index].display())
            .into(),
        error => anyhow::Error::from(error),
    })?;
    warn(&report, printer);
    let mut errors = errors.into_iter();
    match (errors.next(), errors.len()) {
        // there is nothing to show but the error
        (Some(error), 0) if report.images.is_empty() && report.possible.is_empty() => {
            return Err(error.into());
        }
        (first, more) => {
            answer(&arguments, &report, printer)?;
            match (first, more) {
                (Some(error), 0) => return Err(error.into()),
                (Some(_), _) => {
                    let failed = count(report.failed.len(), "chart does", "charts do");
                    return Err(CommandError::failed(format!("{failed} not render")).into());
                }
                (None, _) => {}
            }
        }
    }
    match report.unread.len() {
        0 => Ok(()),
        n => Err(CommandError::failed(format!(
            "{} be read, so images may be missing above",
            count(n, "place cannot", "places cannot")
        ))
        .hint("the warnings say which and why")
        .into()),
    }
}

fn answer(arguments: &Arguments, report: &Report, printer: &Printer) -> anyhow::Result<()> {
    if report.images.is_empty() && report.failed.is_empty() && arguments.output != Form::Json {
        printer.say("no image was found");
    }
    match arguments.output {
        Form::Json => printer.answer_json(report),
        Form::Table => match answer::text(report) {
            text if text.is_empty() => Ok(()),
            text => printer.answer(&text),
        },
        Form::Images => {
            let images = match arguments.offline {
                true => report.references().into_iter().collect(),
                false => pin::all(arguments, report, printer)?,
            };
            if !report.possible.is_empty() {
                printer.say(&format!(
                    "not in this block: {} that may be run with other values (-o table shows them)",
                    count(report.possible.len(), "image", "images")
                ));
            }
            printer.answer(&answer::block(&images)?)
        }
    }
}

/// What the user must know besides the answer.
fn warn(report: &Report, printer: &Printer) {
    for outside in &report.outside {
        printer.warn(&format!(
            "{}: not looked into: {} ({})",
            outside.source, outside.what, outside.hint
        ));
    }
    for chart in &report.schemas_skipped {
        printer.warn(&format!(
            "{chart}: values are not checked, as their schema refers to something outside of the chart"
        ));
    }
    for unread in &report.unread {
        printer.warn(&format!(
            "{}: line {}: {}",
            unread.source, unread.line, unread.why
        ));
    }
    if report.failed.len() > 1 {
        for failed in &report.failed {
            printer.warn(&format!("{}: {}", failed.chart, failed.why));
        }
    }
}

fn read_inputs(paths: &[PathBuf]) -> anyhow::Result<Inputs> {
    let mut inputs = Inputs::default();
    for path in paths {
        if path == Path::new("-") {
            let text = read_text("standard input", std::io::stdin().lock())?;
            inputs.add_text("standard input", text);
        } else if path.to_string_lossy().contains("://") && !path.exists() {
            let error = CommandError::not_found("images takes files and folders, not URLs")
                .at(redacted(&path.to_string_lossy()))
                .hint("download it first; for a chart, use `helm pull`");
            return Err(error.into());
        } else {
            inputs.add(path)?;
        }
    }
    Ok(inputs)
}

/// Values are read here: Helm would also fetch what looks like a URL.
fn read_values(paths: &[PathBuf]) -> Result<Vec<Vec<u8>>, CommandError> {
    let read = |path: &PathBuf| {
        let values = text::read_file(path, MAX_VALUES).map_err(|error| match error.kind() {
            ErrorKind::FileTooLarge => CommandError::usage("cannot read the values").because(error),
            _ => CommandError::io("cannot read the values", error),
        });
        values
            .map(String::into_bytes)
            .map_err(|error| error.at(path.display()))
    };
    paths.iter().map(read).collect()
}
