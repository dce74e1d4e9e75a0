//! Fetches the charts of an index to pin or verify their digests.

use futures_util::{Stream, StreamExt as _, TryStreamExt as _, stream};
use kubepkg_core::digest::Digest;
use kubepkg_core::error::{Classify, Kind};
use kubepkg_core::index::build::{BuildError, Draft, DraftChart};
use kubepkg_core::location::{CanonicalUrl, UrlError};
use kubepkg_remote::{Client, RemoteError};

/// A chart as its repository serves it.
#[derive(Debug)]
pub struct FetchedChart {
    /// The chart as the index lists it.
    pub listed: DraftChart,
    /// The digest of the served archive.
    pub digest: Digest,
    /// Where it was fetched, without secrets.
    pub url: String,
}

/// Pins the charts that have no digest, fetching `jobs` at a time. Returns their number.
pub async fn pin(
    client: &Client,
    draft: &mut Draft,
    jobs: usize,
    mut on_pin: impl FnMut(&FetchedChart),
) -> Result<usize, ChartError> {
    let charts = draft.unpinned_charts();
    let count = charts.len();
    let mut fetches = fetch_all(client, charts, jobs, "pin");
    while let Some(fetched) = fetches.try_next().await? {
        draft.pin(&fetched.listed.chart, &fetched.digest)?;
        on_pin(&fetched);
    }
    Ok(count)
}

/// Checks that `charts` are served with their pinned digests. Returns their number.
pub async fn verify(
    client: &Client,
    charts: Vec<DraftChart>,
    jobs: usize,
) -> Result<usize, ChartError> {
    let count = charts.len();
    let mut fetches = fetch_all(client, charts, jobs, "verify");
    while let Some(fetched) = fetches.try_next().await? {
        if fetched.listed.chart.digest != fetched.digest.to_string() {
            return Err(ChartError::Mismatch {
                fetched: Box::new(fetched),
            });
        }
    }
    Ok(count)
}

fn fetch_all(
    client: &Client,
    charts: Vec<DraftChart>,
    jobs: usize,
    action: &'static str,
) -> impl Stream<Item = Result<FetchedChart, ChartError>> + Unpin {
    stream::iter(charts)
        .map(move |chart| fetch(client, chart, action))
        .buffer_unordered(jobs.max(1))
}

async fn fetch(
    client: &Client,
    listed: DraftChart,
    action: &'static str,
) -> Result<FetchedChart, ChartError> {
    let chart = &listed.chart;
    let used_by = listed.used_by.join(", ");
    let repository: CanonicalUrl = match chart.repository.parse() {
        Ok(url) => url,
        Err(error) => return Err(ChartError::Url { used_by, error }),
    };
    match client.chart(&repository, &chart.name, &chart.version).await {
        Ok(fetched) => Ok(FetchedChart {
            listed,
            digest: fetched.digest,
            url: fetched.url.to_string(),
        }),
        Err(source) => Err(ChartError::Fetch {
            action,
            used_by,
            source,
        }),
    }
}

/// Why a chart cannot be pinned or verified.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ChartError {
    /// The index refuses the pin.
    #[error(transparent)]
    Pin(#[from] BuildError),
    /// The repository URL is invalid.
    #[error("{used_by}: {error}")]
    Url {
        /// The packages that use the chart.
        used_by: String,
        /// What is wrong with the URL.
        error: UrlError,
    },
    /// The chart cannot be fetched.
    #[error("cannot {action} a chart of {used_by}")]
    Fetch {
        /// What was attempted.
        action: &'static str,
        /// The packages that use the chart.
        used_by: String,
        /// The cause.
        source: RemoteError,
    },
    /// The served chart differs from its pin.
    #[error(
        "chart {} {} is pinned at {} and has {} where it is served",
        .fetched.listed.chart.name, .fetched.listed.chart.version,
        .fetched.listed.chart.digest, .fetched.digest
    )]
    Mismatch {
        /// The chart with both digests.
        fetched: Box<FetchedChart>,
    },
}

impl Classify for ChartError {
    fn kind(&self) -> Kind {
        match self {
            Self::Pin(error) => error.kind(),
            Self::Url { .. } => Kind::Usage,
            Self::Fetch { source, .. } => source.kind(),
            Self::Mismatch { .. } => Kind::Refused,
        }
    }

    fn place(&self) -> Option<String> {
        match self {
            Self::Pin(error) => error.place(),
            Self::Url { used_by, .. } => Some(used_by.clone()),
            Self::Fetch { source, .. } => source.place(),
            Self::Mismatch { fetched } => Some(format!(
                "{} ({})",
                fetched.url,
                fetched.listed.used_by.join(", ")
            )),
        }
    }

    fn hint(&self) -> Option<String> {
        match self {
            Self::Pin(error) => error.hint(),
            Self::Fetch { source, .. } => source.hint(),
            Self::Mismatch { .. } => Some(
                "find out who changed a published chart; a new chart needs a new version"
                    .to_owned(),
            ),
            _ => None,
        }
    }

    fn retry(&self) -> bool {
        matches!(self, Self::Fetch { source, .. } if source.retry())
    }
}
