//! Progress lines and warnings of `repo index`.

use kubepkg_builder::charts::FetchedChart;
use kubepkg_builder::sources::{SkipReason, Skipped};
use kubepkg_core::error::shown;
use kubepkg_core::index::build::{Draft, DraftChart};

use crate::flags::has_unused_parts;
use crate::printer::Printer;

/// Reports a skipped file. Hidden files are expected, so they cause no warning.
pub fn skipped(skipped: &Skipped, printer: &Printer) {
    match skipped.reason {
        SkipReason::Hidden => printer.say(&skipped.to_string()),
        _ => printer.warn(&skipped.to_string()),
    }
}

/// Reports a newly pinned chart.
pub fn pinned(fetched: &FetchedChart, printer: &Printer) {
    let chart = &fetched.listed.chart;
    printer.say(&format!(
        "pinned {} {} at {} (from {})",
        chart.name, chart.version, fetched.digest, fetched.url
    ));
}

/// Warns of chart URLs that may hold a secret, because the index repeats them in full.
pub fn warn_of_secrets(draft: &Draft, printer: &Printer) {
    for DraftChart { chart, .. } in draft.charts() {
        if has_unused_parts(&chart.repository) {
            printer.warn(&format!(
                "the URL of chart {} has a password or query, which everyone who reads the index \
                 or a bundle will see; if it is a secret, remove it from the package and give the \
                 full URL to `helm repo add`, where kubepkg finds it",
                shown(&chart.name)
            ));
        }
    }
}
