//! Loads the index of a Helm repository once, from the mirror or from upstream.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use http::{HeaderValue, header};
use kubepkg_core::location::CanonicalUrl;
use tokio::sync::OnceCell;

use crate::client::Client;
use crate::error::{Fault, RemoteError, shown_url};
use crate::helm::{HelmIndex, MAX_HELM_INDEX, Read};
use crate::login::RepositoryAccess;

/// Indexes by the full URL of their repository, since a query may select the content. Many charts
/// come from one index, and some indexes have 20 MiB.
pub(crate) type HelmIndexes = Mutex<BTreeMap<String, Arc<OnceCell<Arc<LoadedIndex>>>>>;

pub(crate) struct LoadedIndex {
    pub(super) charts: HelmIndex,
    /// The base of relative addresses. It may hold secrets.
    pub(super) url: String,
    /// `None` for an index from a local file or from the mirror.
    pub(super) access: Option<RepositoryAccess>,
}

impl Client {
    pub(super) async fn helm_index(
        &self,
        repository: &CanonicalUrl,
    ) -> Result<Arc<LoadedIndex>, RemoteError> {
        let cell = {
            let mut indexes = self
                .inner
                .helm
                .lock()
                .unwrap_or_else(PoisonError::into_inner);
            Arc::clone(indexes.entry(repository.with_secrets()).or_default())
        };
        let load = || async { self.load_helm_index(repository).await.map(Arc::new) };
        cell.get_or_try_init(load).await.cloned()
    }

    async fn load_helm_index(&self, repository: &CanonicalUrl) -> Result<LoadedIndex, RemoteError> {
        if repository.scheme() == "file" {
            let folder = repository.as_str().trim_end_matches('/');
            return self.whole_index(format!("{folder}/index.yaml")).await;
        }
        if let Some(mirror) = self.mirror_for(repository)
            && let Some(url) = mirror.helm_index_url(self, repository).await?
        {
            match self.whole_index(url.into()).await {
                Err(error) if error.is_not_found() => {}
                result => return result,
            }
        }
        let access = self.repository_access(repository)?;
        let charts = self.streamed_index(&access).await;
        Ok(LoadedIndex {
            charts: charts.map_err(|error| self.not_mirrored(repository, error))?,
            url: access.index.to_string(),
            access: Some(access),
        })
    }

    async fn whole_index(&self, url: String) -> Result<LoadedIndex, RemoteError> {
        let fetched = self.fetch_at(&url, None, MAX_HELM_INDEX).await?;
        // Parsing can take seconds, which must not hold up other downloads.
        let parsed = tokio::task::spawn_blocking(move || HelmIndex::read(&fetched.bytes)).await;
        let charts = parsed
            .unwrap_or_else(|panic| Err(panic.to_string()))
            .map_err(|why| RemoteError::new(fetched.url, Fault::Shape(why)))?;
        Ok(LoadedIndex {
            charts,
            url,
            access: None,
        })
    }

    /// The index of a repository, read while it comes in. Where it is not written as tools write it,
    /// it is fetched once more and read as a whole.
    async fn streamed_index(&self, access: &RepositoryAccess) -> Result<HelmIndex, RemoteError> {
        let place = shown_url(&access.index);
        let packed = HeaderValue::from_static("gzip");
        let login = self.login(access.index.clone(), Some(access)).await;
        let mut login = login.with(header::ACCEPT_ENCODING, packed);
        let mut whole = false;
        loop {
            let http = &self.inner.http;
            match http.receive_index(&place, login.ask(), whole).await {
                Ok(Read::Index(index)) => {
                    login.accepted();
                    return Ok(index);
                }
                Ok(Read::Odd) if whole => break,
                Ok(Read::Odd) => whole = true,
                Err(error) => login.refused(error).await?,
            }
        }
        let why = "it is no Helm index".to_owned();
        Err(RemoteError::new(place, Fault::Shape(why)))
    }
}
