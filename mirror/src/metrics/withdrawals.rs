//! Metrics for the withdrawn package versions that the store holds.

use kubepkg_core::text::one_line;

use super::text::{Text, Type};
use crate::http::Seen;

/// Writes their number, and with `details` one series for each.
pub(super) fn write(text: &mut Text, seen: &Seen, details: bool) {
    let all: Vec<_> = seen.sites.iter().flat_map(|site| &site.withdrawn).collect();
    text.metric(
        "kubepkg_mirror_withdrawn_versions",
        Type::Gauge,
        "Package versions in the store that their publisher has withdrawn.",
    )
    .is(all.len());
    if !details || all.is_empty() {
        return;
    }
    let mut info = text.metric(
        "kubepkg_mirror_withdrawn_version_info",
        Type::Gauge,
        "A withdrawn package version in the store, with reason and replacement.",
    );
    for withdrawn in all {
        let replacement = withdrawn.replacement.as_deref().unwrap_or_default();
        let labels = [
            ("url", withdrawn.repository.as_str()),
            ("package", withdrawn.package.as_str()),
            ("version", &withdrawn.version),
            ("build", &withdrawn.build.to_string()),
            ("reason", &one_line(&withdrawn.reason)),
            ("replacement", &one_line(replacement)),
        ];
        info.with(&labels, 1);
    }
}
