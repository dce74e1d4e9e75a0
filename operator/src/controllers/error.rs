//! Errors of the operator itself. Failures of packages are conditions, not errors.

use kubepkg_core::error::{Classify, Kind};

use crate::api::GROUP;
use crate::backend::rest::ApiError;
use crate::charts::ChartError;
use crate::{backend, leader};

/// Why the operator stopped, or why a step has to be repeated.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// One of the operator's CRDs is not installed.
    #[error("the cluster has no CRD {plural}.{group}")]
    MissingCrd {
        /// The plural name of the kind.
        plural: String,
        /// The API group.
        group: String,
    },
    /// A request to the API server failed.
    #[error("{message}")]
    Request {
        /// The HTTP status, if the server answered.
        code: Option<u16>,
        /// The request and why it failed.
        message: String,
    },
    /// The leadership could not be acquired or kept.
    #[error(transparent)]
    Leader(#[from] leader::Error),
    /// The chart cache cannot be used.
    #[error(transparent)]
    Charts(#[from] ChartError),
    /// A release cannot be read.
    #[error(transparent)]
    Backend(#[from] backend::Error),
    /// The operator's own state or settings are unusable.
    #[error("{0}")]
    Internal(String),
}

impl From<ApiError> for Error {
    fn from(error: ApiError) -> Error {
        Error::Request {
            code: error.code,
            message: error.to_string(),
        }
    }
}

impl Error {
    pub(super) fn is_not_found(&self) -> bool {
        matches!(
            self,
            Error::Request {
                code: Some(404),
                ..
            }
        )
    }

    /// Whether the object exists already, or has changed since it was read.
    pub(super) fn is_conflict(&self) -> bool {
        matches!(
            self,
            Error::Request {
                code: Some(409),
                ..
            }
        )
    }
}

impl Classify for Error {
    fn kind(&self) -> Kind {
        match self {
            Error::MissingCrd { .. } => Kind::NotFound,
            Error::Request {
                code: None | Some(429 | 500..),
                ..
            } => Kind::Remote,
            Error::Leader(error) => error.kind(),
            _ => Kind::Failed,
        }
    }

    fn hint(&self) -> Option<String> {
        match self {
            Error::MissingCrd { group, .. } => {
                let flag = if group == GROUP {
                    String::new()
                } else {
                    format!(" --api-group {group}")
                };
                Some(format!(
                    "install the CRDs: kubepkg crds{flag} | kubectl apply -f -"
                ))
            }
            Error::Request {
                code: Some(403), ..
            } => Some(
                "give the operator's account the rights in samples/operator/rbac.yaml".to_owned(),
            ),
            Error::Leader(error) => error.hint(),
            _ => None,
        }
    }
}
