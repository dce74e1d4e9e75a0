//! Reads a chart archive from a mirror by the registry API alone, so any registry can be the mirror.

use bytes::Bytes;
use kubepkg_core::location::{CanonicalUrl, mirror_chart};
use kubepkg_core::manifest::{MAX_MANIFEST, Manifest};
use kubepkg_core::name::Tag;
use kubepkg_core::{Digest, chart};

use super::endpoint::Endpoint;
use super::{Registry, checked_digest, declared_type};
use crate::charts::{MAX_CHART, version_tag};
use crate::error::{Fault, RemoteError};
use crate::mirror::Mirror;

impl Registry {
    /// See [`Client::chart_archive`](crate::Client::chart_archive).
    pub(crate) async fn mirrored_chart(
        &self,
        mirror: &Mirror,
        repository: &CanonicalUrl,
        name: &str,
        version: &str,
        pin: Option<&Digest>,
    ) -> Result<Bytes, RemoteError> {
        let chart = format!("chart {name} {version} of {repository}");
        let location = mirror_chart(repository, name)
            .map_err(|error| RemoteError::new(&*chart, Fault::Location(error)))?;
        let at = self.routes().in_mirror(mirror, location.as_str());
        let place = at.place(&chart);
        if let Some(pin) = pin {
            match self.archive(&at, &place, pin).await {
                Err(error) if error.is_not_found() => {}
                result => return result,
            }
        }
        for tag in tags(version) {
            match self.archive_digest(&at, &place, &tag).await {
                Err(error) if error.is_not_found() => {}
                digest => return self.archive(&at, &place, &digest?).await,
            }
        }
        let why = format!(
            "not in the mirror {}; import a bundle that carries it",
            mirror.shown()
        );
        Err(RemoteError::new(chart, Fault::NoChart(why)))
    }

    async fn archive(
        &self,
        at: &Endpoint,
        place: &str,
        digest: &Digest,
    ) -> Result<Bytes, RemoteError> {
        let ask = at.ask(at.url(place, &format!("blobs/{digest}"))?);
        let whole = self.get_asked(at, place, &ask, MAX_CHART).await?;
        checked_digest(&whole, Some(digest)).map_err(|fault| RemoteError::new(place, fault))?;
        Ok(whole.bytes)
    }

    async fn archive_digest(
        &self,
        at: &Endpoint,
        place: &str,
        tag: &Tag,
    ) -> Result<Digest, RemoteError> {
        let invalid = |fault| RemoteError::new(place, fault);
        let ask = self.ask(at, place, &format!("manifests/{tag}"))?;
        let whole = self.get_asked(at, place, &ask, MAX_MANIFEST).await?;
        let manifest = Manifest::parse(&whole.bytes, declared_type(&whole.headers))
            .map_err(|error| invalid(Fault::Manifest(error)))?;
        let parts = chart::parts(&manifest).map_err(|why| invalid(Fault::Shape(why.to_owned())))?;
        Ok(parts.archive.digest)
    }
}

/// As in a Helm repository, a version matches with or without a leading `v`.
fn tags(version: &str) -> Vec<Tag> {
    let exact = version_tag(version);
    let other = match exact.strip_prefix('v') {
        Some(bare) => bare.to_owned(),
        None => format!("v{exact}"),
    };
    [exact, other]
        .iter()
        .filter_map(|tag| tag.parse().ok())
        .collect()
}
