//! The versions of the index and PackageSource formats that this release reads.

use crate::error::shown;
use crate::yaml::Node;

/// The supported versions, oldest first. All three have the same members.
pub const SUPPORTED_VERSIONS: [&str; 3] = ["v1alpha1", "v1beta1", "v1"];

/// A document has an `apiVersion` that this release cannot read.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum ApiVersionError {
    /// A well-formed version that is not in [`SUPPORTED_VERSIONS`].
    #[error("apiVersion {} needs a newer kubepkg; this one reads {}", .0, SUPPORTED_VERSIONS.join(", "))]
    Newer(String),
    /// Text that does not end in a version, or not text at all.
    #[error("apiVersion \"{0}\" is not a group and a version like kubepkg.dev/v1")]
    Malformed(String),
}

impl ApiVersionError {
    pub(crate) fn hint(&self) -> Option<&'static str> {
        matches!(self, ApiVersionError::Newer(_)).then_some("upgrade kubepkg on this machine")
    }
}

/// Checks the `apiVersion` of a document. Call it before reading other members, whose shape a
/// newer format may have changed.
///
/// Any group is accepted, because platforms publish these kinds under their own. A document
/// without `apiVersion` has the first version.
pub(crate) fn check_api_version(document: &Node<'_>) -> Result<(), ApiVersionError> {
    let Some(member) = document.member("apiVersion") else {
        return Ok(());
    };
    let text = member.text().unwrap_or("…".into());
    let version = text.split_once('/').map_or(&*text, |(_, version)| version);
    if text.is_empty() || SUPPORTED_VERSIONS.contains(&version) {
        return Ok(());
    }
    match version.as_bytes() {
        [b'v', b'1'..=b'9', ..] => Err(ApiVersionError::Newer(shown(&text))),
        _ => Err(ApiVersionError::Malformed(shown(&text))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::yaml::go;

    fn check(value: &str) -> Result<(), ApiVersionError> {
        check_api_version(&go::parse(format!("apiVersion: {value}").as_bytes()).unwrap())
    }

    #[test]
    fn the_version_counts_and_the_group_does_not() {
        for value in ["kubepkg.dev/v1alpha1", "example.org/v1beta1", "v1", ""] {
            assert_eq!(check(value), Ok(()), "{value}");
        }
        for value in [
            "kubepkg.dev/v2",
            "a/v10",
            "a/v1alpha2",
            "a/v1beta2",
            "v2alpha1",
        ] {
            assert_eq!(check(value), Err(ApiVersionError::Newer(value.to_owned())));
        }
        for value in ["kubepkg.dev", "kubepkg.dev/", "a/V1", "2", "[v1]"] {
            assert!(
                matches!(check(value), Err(ApiVersionError::Malformed(_))),
                "{value}"
            );
        }
    }
}
