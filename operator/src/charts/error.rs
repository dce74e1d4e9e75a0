//! Why a chart cannot be provided.

use std::error::Error;

use kubepkg_remote::RemoteError;

/// A failure with its causes in one line, ready for a status message.
#[derive(Debug, thiserror::Error)]
pub enum ChartError {
    /// The mirror, the cluster or the operator's settings are at fault.
    #[error("{0}")]
    Unavailable(String),
    /// The PackageSource has to change.
    #[error("{0}")]
    Invalid(String),
}

impl ChartError {
    /// Whether the same package may work later.
    pub fn is_transient(&self) -> bool {
        matches!(self, ChartError::Unavailable(_))
    }

    pub(super) fn unavailable(what: &str, cause: &dyn Error) -> ChartError {
        ChartError::Unavailable(format!("{what}: {}", with_causes(cause)))
    }

    pub(super) fn cluster(what: &str, cause: &kube::Error) -> ChartError {
        match cause {
            kube::Error::Api(status) => {
                ChartError::Unavailable(format!("{what}: {}", status.message))
            }
            _ => ChartError::unavailable(what, cause),
        }
    }
}

impl From<RemoteError> for ChartError {
    fn from(error: RemoteError) -> ChartError {
        ChartError::Unavailable(with_causes(&error))
    }
}

/// The error and its innermost cause. Those between them are layers of HTTP libraries.
fn with_causes(error: &dyn Error) -> String {
    let message = error.to_string();
    let innermost = std::iter::successors(error.source(), |&cause| cause.source()).last();
    match innermost.map(ToString::to_string) {
        Some(cause) if !message.contains(&cause) => format!("{message}: {cause}"),
        _ => message,
    }
}
