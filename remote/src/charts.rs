//! Charts, from Helm repositories (`https://`, `http://`, `file:///`) and registries
//! (`oci://`).

mod address;
mod index;

use bytes::Bytes;
use kubepkg_core::chart;
use kubepkg_core::location::CanonicalUrl;
use kubepkg_core::manifest::Manifest;
use kubepkg_core::{Descriptor, Digest, Reference};

pub(crate) use self::address::version_tag;
use self::address::{Address, resolve};
pub(crate) use self::index::HelmIndexes;
use self::index::LoadedIndex;
use crate::client::Client;
use crate::error::{Fault, RemoteError};
use crate::provenance::Location;

/// Largest chart archive: what the existing program accepts.
pub const MAX_CHART: u64 = 64 << 20;

/// One chart.
#[derive(Clone, Debug)]
pub struct ChartFetched {
    /// The repository it was asked of.
    pub repository: CanonicalUrl,
    /// Its name as asked for.
    pub name: String,
    /// Its version as the repository spells it (a leading `v` may differ from what was
    /// asked for).
    pub version: String,
    /// The archive, exactly as it came.
    pub archive: Bytes,
    /// Digest of the archive.
    pub digest: Digest,
    /// The digest its repository's index gives the archive, where it does. Nobody signs it.
    pub listed: Option<Digest>,
    /// Where the archive came from, redacted.
    pub url: String,
    /// What surrounds the archive in a registry; `None` from a Helm repository.
    pub oci: Option<OciChart>,
    /// Where the provenance file would be; `None` from a registry.
    pub(crate) provenance: Option<Location>,
}

/// A chart's manifest and config in a registry.
#[derive(Clone, Debug)]
pub struct OciChart {
    /// The reference by tag.
    pub reference: Reference,
    /// Media type, digest and size of the manifest.
    pub descriptor: Descriptor,
    /// The manifest, exactly as it came.
    pub manifest: Bytes,
    /// The config, exactly as it came.
    pub config: Bytes,
}

/// A downloaded archive, with the fields that [`ChartFetched`] describes.
struct Archive {
    bytes: Bytes,
    digest: Digest,
    url: String,
    oci: Option<OciChart>,
    provenance: Option<Location>,
}

impl Client {
    /// Fetches version `version` of the chart `name` from `repository`.
    ///
    /// In a Helm repository the version is found by its exact text, else with or without a
    /// leading `v`. In a registry it is the tag, with `_` for `+`. The caller compares the
    /// digest with what it expects.
    ///
    /// # Errors
    /// [`Kind::NotFound`](kubepkg_core::Kind) when there is no such chart or version; more than [`MAX_CHART`]
    /// or [`MAX_HELM_INDEX`](crate::MAX_HELM_INDEX) bytes; or what went wrong on the way.
    pub async fn chart(
        &self,
        repository: &CanonicalUrl,
        name: &str,
        version: &str,
    ) -> Result<ChartFetched, RemoteError> {
        let place = format!("chart {name} {version} of {repository}");
        let wrong = |fault| RemoteError::new(&*place, fault);
        let (archive, version, listed) = if repository.scheme() == "oci" {
            let path = repository.path().trim_end_matches('/');
            let text = format!(
                "{}{path}/{name}:{}",
                repository.host(),
                version_tag(version)
            );
            let reference = text.parse().map_err(|e| wrong(Fault::Reference(e)))?;
            let mut archive = self.oci_archive(&place, reference).await?;
            // The provenance file travels as a layer of the manifest.
            archive.provenance = None;
            (archive, version.to_owned(), None)
        } else {
            let index = self.helm_index(repository).await?;
            let entry = index
                .charts
                .find(name, version)
                .map_err(|why| wrong(Fault::NoChart(why)))?;
            let archive = self
                .first_archive(&place, &index, &entry.urls, &entry.version)
                .await?;
            (archive, entry.version.clone(), entry.digest)
        };
        Ok(ChartFetched {
            repository: repository.clone(),
            name: name.to_owned(),
            version,
            archive: archive.bytes,
            digest: archive.digest,
            listed,
            url: archive.url,
            oci: archive.oci,
            provenance: archive.provenance,
        })
    }

    /// Fetches only the archive of a chart. If there is a mirror, no request goes upstream, even
    /// when the mirror lacks the chart.
    ///
    /// A mirror is asked for `pin` first, so a moved tag does not matter. Otherwise this returns
    /// what `version` names, and the caller compares that with the pin.
    ///
    /// # Errors
    /// As [`Client::chart`].
    pub async fn chart_archive(
        &self,
        repository: &CanonicalUrl,
        name: &str,
        version: &str,
        pin: Option<&Digest>,
    ) -> Result<Bytes, RemoteError> {
        let Some(mirror) = self.mirror_for(repository) else {
            return Ok(self.chart(repository, name, version).await?.archive);
        };
        self.registry()
            .mirrored_chart(mirror, repository, name, version, pin)
            .await
    }

    /// Downloads the archive from the first of `urls` that has it.
    async fn first_archive(
        &self,
        place: &str,
        index: &LoadedIndex,
        urls: &[String],
        version: &str,
    ) -> Result<Archive, RemoteError> {
        let mut failed = None;
        for url in urls {
            let result = match resolve(&index.url, url, version) {
                Ok(address) => self.listed_archive(place, index, address).await,
                Err(why) => Err(RemoteError::new(place, Fault::Shape(why))),
            };
            match result {
                Ok(archive) => return Ok(archive),
                Err(error) => {
                    tracing::debug!(place, %error, "failed to download the chart from this address");
                    failed.get_or_insert(error);
                }
            }
        }
        let none = || RemoteError::new(place, Fault::Shape("it has no address".to_owned()));
        Err(failed.unwrap_or_else(none))
    }

    async fn listed_archive(
        &self,
        place: &str,
        index: &LoadedIndex,
        address: Address,
    ) -> Result<Archive, RemoteError> {
        let (bytes, url, provenance) = match address {
            Address::Url(url) => {
                let fetched = self
                    .fetch_at(&url, index.access.as_ref(), MAX_CHART)
                    .await?;
                let provenance = Location::beside(&url, index.access.clone());
                (fetched.bytes, fetched.url, Some(provenance))
            }
            // It stays a chart of the Helm repository, wherever that keeps the archive today.
            Address::Registry(reference) => {
                let archive = self.oci_archive(place, reference).await?;
                (archive.bytes, archive.url, archive.provenance)
            }
        };
        Ok(Archive {
            digest: Digest::sha256(&bytes),
            bytes,
            url,
            oci: None,
            provenance,
        })
    }

    async fn oci_archive(&self, place: &str, reference: Reference) -> Result<Archive, RemoteError> {
        let wrong = |fault| RemoteError::new(place, fault);
        let registry = self.registry();
        let manifest = match registry.manifest(&reference).await {
            Err(error) if error.is_not_found() => {
                return Err(wrong(Fault::NoChart(format!("{reference} does not exist"))));
            }
            result => result?,
        };
        let parsed = Manifest::parse(&manifest.bytes, Some(&manifest.media_type))
            .map_err(|e| wrong(Fault::Manifest(e)))?;
        let parts = chart::parts(&parsed).map_err(|why| wrong(Fault::Shape(why.to_owned())))?;
        let descriptor = manifest.descriptor();
        let pinned = reference.pinned(descriptor.digest);
        let (config, bytes) = tokio::try_join!(
            registry.blob(&pinned, parts.config, chart::MAX_CONFIG),
            registry.blob(&pinned, parts.archive, MAX_CHART),
        )?;
        Ok(Archive {
            bytes,
            digest: parts.archive.digest,
            url: format!("oci://{pinned}"),
            oci: Some(OciChart {
                reference,
                descriptor,
                manifest: manifest.bytes,
                config,
            }),
            provenance: parts
                .provenance
                .map(|layer| Location::Layer(pinned, Box::new(layer.clone()))),
        })
    }
}
