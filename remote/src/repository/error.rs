//! Errors from loading package repositories.

use kubepkg_core::error::{Classify, Kind};
use kubepkg_core::location::CanonicalUrl;
use kubepkg_core::trust::{GivenError, TrustError};

use crate::RemoteError;

/// Why a package repository cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum RepositoryError {
    /// Keys and repositories do not fit together.
    #[error(transparent)]
    Given(#[from] GivenError),
    /// A file cannot be fetched.
    #[error(transparent)]
    Remote(#[from] RemoteError),
    /// An index is not accepted.
    #[error("{source}")]
    Trust {
        /// The repository.
        url: CanonicalUrl,
        /// Why.
        source: Box<TrustError>,
    },
    /// `root.yaml` and its numbered copies do not agree.
    #[error("the root of trust is not consistent: {why}")]
    Root {
        /// The repository.
        url: CanonicalUrl,
        /// What is wrong.
        why: String,
    },
    /// Two different indexes declare the same URL.
    #[error("{first} and {second} both say that they are {url}, and they differ")]
    Duplicate {
        /// The URL both name.
        url: CanonicalUrl,
        /// The source of the first index.
        first: CanonicalUrl,
        /// The source of the second index.
        second: CanonicalUrl,
    },
}

pub(super) fn refused(url: &CanonicalUrl, source: TrustError) -> RepositoryError {
    RepositoryError::Trust {
        url: url.clone(),
        source: Box::new(source),
    }
}

impl Classify for RepositoryError {
    fn kind(&self) -> Kind {
        match self {
            Self::Given(error) => error.kind(),
            Self::Remote(error) => error.kind(),
            Self::Trust { source, .. } => source.kind(),
            Self::Root { .. } => Kind::Refused,
            Self::Duplicate { .. } => Kind::Usage,
        }
    }

    fn place(&self) -> Option<String> {
        match self {
            Self::Remote(error) => error.place(),
            Self::Trust { url, .. } | Self::Root { url, .. } => Some(url.to_string()),
            Self::Given(_) | Self::Duplicate { .. } => None,
        }
    }

    fn hint(&self) -> Option<String> {
        match self {
            Self::Given(error) => error.hint(),
            Self::Remote(error) => error.hint(),
            Self::Trust { source, .. } => source.hint(),
            Self::Root { .. } => None,
            Self::Duplicate { .. } => Some("give one of them".to_owned()),
        }
    }

    fn retry(&self) -> bool {
        matches!(self, Self::Remote(error) if error.retry())
    }
}
