//! Errors from publishing a package tree.

use std::io;

use kubepkg_core::error::{Classify, Kind};
use kubepkg_core::{Digest, Reference};
use kubepkg_remote::RemoteError;

/// Why a package tree was not published.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum PushError {
    /// A request failed.
    #[error(transparent)]
    Remote(#[from] RemoteError),
    /// The tag exists with other content.
    #[error(
        "{reference}: this tag is published with other content: {found} is there, and the files \
         to push have the content {content}"
    )]
    TagTaken {
        /// The tag.
        reference: Box<Reference>,
        /// Describes the published content.
        found: String,
        /// The content digest of the local tree.
        content: Digest,
    },
    /// The tag exists, but its layer is gone.
    #[error(
        "{reference}: this tag is published, and its layer {layer} is not in the registry any more"
    )]
    LayerMissing {
        /// The tag.
        reference: Box<Reference>,
        /// The missing layer.
        layer: Digest,
    },
    /// The published layer is not a valid archive.
    #[error("{reference}: what is published under this tag cannot be unpacked")]
    Unpack {
        /// The tag.
        reference: Box<Reference>,
        /// The cause.
        source: io::Error,
    },
}

impl Classify for PushError {
    fn kind(&self) -> Kind {
        match self {
            Self::Remote(error) => error.kind(),
            Self::TagTaken { .. } | Self::LayerMissing { .. } => Kind::Failed,
            Self::Unpack { .. } => Kind::Refused,
        }
    }

    fn place(&self) -> Option<String> {
        match self {
            Self::Remote(error) => error.place(),
            Self::TagTaken { reference, .. }
            | Self::LayerMissing { reference, .. }
            | Self::Unpack { reference, .. } => Some(reference.to_string()),
        }
    }

    fn hint(&self) -> Option<String> {
        match self {
            Self::Remote(error) => error.hint(),
            Self::TagTaken { .. } => Some(
                "what is published does not change, as clusters may run it; push under another \
                 tag, for a package with a new version or build number"
                    .to_owned(),
            ),
            Self::LayerMissing { .. } => Some(
                "take the tag away in the registry and push again, or push under another tag"
                    .to_owned(),
            ),
            _ => None,
        }
    }

    fn retry(&self) -> bool {
        matches!(self, Self::Remote(error) if error.retry())
    }
}
