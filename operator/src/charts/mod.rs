//! Fetches the charts of components, checks them against their pins and keeps them in the cluster.
//!
//! A pinned chart comes from the local cache, the cluster's copy or the mirror, in that order, and
//! is hashed each time. Upstream is asked only if no mirror is set.

mod archive;
mod cache;
mod connection;
mod download;
mod error;
mod store;

use std::path::Path;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::OwnerReference;
use kubepkg_core::Digest;
use kubepkg_core::api::{Chart, Component, SourceRef, Variant};

pub use self::archive::Archive;
use self::cache::Cache;
pub use self::connection::Connection;
use self::connection::Connector;
pub use self::error::ChartError;
use self::store::Store;
use crate::api::OperatorConfigSpec;

/// The operator's source of chart archives.
pub struct Charts {
    cache: Cache,
    store: Store,
    connector: Connector,
}

impl Charts {
    /// Keeps charts in `namespace` and caches them below `cache_dir`.
    ///
    /// # Errors
    /// The cache folder cannot be created.
    pub fn new(
        client: kube::Client,
        namespace: &str,
        cache_dir: &Path,
        base: Connection,
    ) -> Result<Charts, ChartError> {
        Ok(Charts {
            cache: Cache::open(cache_dir.join("chart-blobs"), cache::MAX_BYTES)?,
            store: Store::new(client.clone(), namespace),
            connector: Connector::new(client, namespace, base),
        })
    }

    /// Applies `config` on top of the flags for all later downloads.
    ///
    /// # Errors
    /// The configuration is unusable. It stays in force, so downloads fail instead of bypassing
    /// the mirror it names.
    pub async fn configure(&self, config: &OperatorConfigSpec) -> Result<(), ChartError> {
        self.connector.set(config.clone());
        self.connector.connect().await.map(drop)
    }

    /// Returns the chart of `component`: a published one, or one composed from `tree`.
    ///
    /// # Errors
    /// It is unavailable, does not match its pin, or is not a chart.
    pub async fn fetch(
        &self,
        tree: Option<&SourceRef>,
        variant: &Variant,
        component: &Component,
    ) -> Result<Archive, ChartError> {
        match (&component.chart, tree) {
            (Some(chart), _) => self.published(chart).await,
            (None, Some(tree)) => self.composed(tree, variant, component).await,
            (None, None) => Err(ChartError::Invalid(
                "a component with a path needs spec.sourceRef in its PackageSource".to_owned(),
            )),
        }
    }

    /// Keeps `archive` in the cluster for at least as long as `owner` exists.
    ///
    /// # Errors
    /// The API server refuses or cannot be reached.
    pub async fn store(&self, archive: &Archive, owner: &OwnerReference) -> Result<(), ChartError> {
        self.store.put(archive, owner).await
    }

    /// Returns the archive with `digest` if the cache or the cluster has an intact copy.
    ///
    /// # Errors
    /// The API server refuses or cannot be reached.
    pub async fn load(&self, digest: &Digest) -> Result<Option<Archive>, ChartError> {
        if let Some(bytes) = self.cache.get(digest).await {
            return Ok(Some(Archive {
                digest: *digest,
                bytes,
            }));
        }
        let stored = self.store.get(digest).await?;
        if let Some(archive) = &stored {
            self.cache.put(digest, &archive.bytes).await;
        }
        Ok(stored)
    }

    async fn published(&self, chart: &Chart) -> Result<Archive, ChartError> {
        if let Some(pin) = download::pin(chart)?
            && let Some(archive) = self.load(&pin).await?
        {
            return Ok(archive);
        }
        let archive = download::chart(&self.connector.connect().await?, chart).await?;
        self.cache.put(&archive.digest, &archive.bytes).await;
        Ok(archive)
    }

    async fn composed(
        &self,
        tree: &SourceRef,
        variant: &Variant,
        component: &Component,
    ) -> Result<Archive, ChartError> {
        let layer = download::tree(&self.connector.connect().await?, &self.cache, tree).await?;
        let (root, variant, component) = (tree.path.clone(), variant.clone(), component.clone());
        let compose = move || Archive::compose(&layer, &root, &variant, &component);
        let archive = tokio::task::spawn_blocking(compose)
            .await
            .map_err(|error| ChartError::unavailable("cannot compose the chart", &error))?
            .map_err(ChartError::Invalid)?;
        self.cache.put(&archive.digest, &archive.bytes).await;
        Ok(archive)
    }
}
