//! `version`: which formats this kubepkg reads and writes.

use kubepkg_core::api::{GROUP, INDEX_API_VERSION, SUPPORTED_VERSIONS, VERSION};
use kubepkg_core::bundle::head::FORMAT;
use kubepkg_core::trust::RECORD_VERSION;
use kubepkg_mirror::{bucket, store};
use serde::Serialize;

use crate::flags::{Format, Reporting};
use crate::printer::Printer;

/// Flags of `version`.
#[derive(Debug, clap::Args)]
#[command(after_help = "Example:\n  kubepkg version -o json")]
pub struct Arguments {
    /// The output format.
    #[command(flatten)]
    pub reporting: Reporting,
}

/// The answer. Members are only ever added.
#[derive(Debug, Serialize)]
struct Version {
    version: &'static str,
    formats: Formats,
    /// Optional features of the bundle format that are understood.
    features: Vec<&'static str>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct Formats {
    bundle: ReadsAndWrites,
    index: ReadsAndWrites,
    package_source: ReadsAndWrites,
    trust_record: ReadsAndWrites,
    store: ReadsAndWrites,
    bucket_store: ReadsAndWrites,
}

#[derive(Debug, Serialize)]
struct ReadsAndWrites {
    reads: Vec<String>,
    writes: String,
}

impl ReadsAndWrites {
    fn only(version: String) -> ReadsAndWrites {
        ReadsAndWrites {
            reads: vec![version.clone()],
            writes: version,
        }
    }

    fn api_versions(writes: String) -> ReadsAndWrites {
        let reads = SUPPORTED_VERSIONS
            .map(|version| format!("{GROUP}/{version}"))
            .into();
        ReadsAndWrites { reads, writes }
    }
}

/// Shows the version.
pub fn run(arguments: Arguments, printer: &Printer) -> anyhow::Result<()> {
    let version = Version {
        version: env!("CARGO_PKG_VERSION"),
        formats: Formats {
            bundle: ReadsAndWrites::only(FORMAT.to_owned()),
            index: ReadsAndWrites::api_versions(INDEX_API_VERSION.to_owned()),
            package_source: ReadsAndWrites::api_versions(format!("{GROUP}/{VERSION}")),
            trust_record: ReadsAndWrites::only(RECORD_VERSION.to_string()),
            store: ReadsAndWrites::only(store::FORMAT_VERSION.to_string()),
            bucket_store: ReadsAndWrites::only(bucket::FORMAT_VERSION.to_string()),
        },
        features: Vec::new(),
    };
    let reads = SUPPORTED_VERSIONS.join(", ");
    match arguments.reporting.output {
        Format::Json => printer.answer_json(&version),
        Format::Table => printer.answer(&format!(
            "kubepkg {}\n\
             bundle format {FORMAT}\n\
             index format {INDEX_API_VERSION} (reads {reads} of any group)\n\
             PackageSource format {GROUP}/{VERSION} (reads {reads} of any group)\n\
             trust record format {RECORD_VERSION}\n\
             store format {} (in a bucket: {})",
            version.version,
            store::FORMAT_VERSION,
            bucket::FORMAT_VERSION
        )),
    }
}
