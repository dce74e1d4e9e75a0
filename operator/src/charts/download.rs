//! Downloads published charts and package trees, and checks their pins.

use std::fmt::Display;

use bytes::Bytes;
use kubepkg_core::api::{Chart, OCI_ARTIFACT, SourceRef};
use kubepkg_core::descriptor::media_type::OCI_MANIFEST;
use kubepkg_core::error::shown;
use kubepkg_core::location::{CanonicalUrl, redacted};
use kubepkg_core::manifest::Manifest;
use kubepkg_core::{Digest, Reference};
use kubepkg_remote::{Client, MAX_CHART};

use super::cache::Cache;
use super::{Archive, ChartError};

fn label(chart: &Chart) -> String {
    shown(&format!("chart {} {}", chart.name, chart.version))
}

fn invalid(what: &str, why: impl Display) -> ChartError {
    ChartError::Invalid(format!("{what}: {why}"))
}

pub(super) fn pin(chart: &Chart) -> Result<Option<Digest>, ChartError> {
    let pin = (!chart.digest.is_empty()).then(|| chart.digest.parse());
    pin.transpose()
        .map_err(|error| invalid(&label(chart), error))
}

pub(super) async fn chart(client: &Client, chart: &Chart) -> Result<Archive, ChartError> {
    let what = label(chart);
    let repository: CanonicalUrl = chart
        .repository
        .parse()
        .map_err(|error| invalid(&what, error))?;
    if repository.scheme() == "file" {
        return Err(invalid(&what, "the operator does not read local files"));
    }
    let pin = pin(chart)?;
    let bytes = client
        .chart_archive(&repository, &chart.name, &chart.version, pin.as_ref())
        .await?;
    let archive = Archive::new(bytes);
    if let Some(pin) = pin.filter(|pin| !pin.matches(&archive.bytes)) {
        return Err(ChartError::Unavailable(format!(
            "{what} of {repository} has digest {}, but the PackageSource pins {pin}",
            archive.digest
        )));
    }
    // Without a pin, this may be a proxy's error page.
    kubepkg_core::chart::read(&archive.bytes).map_err(|error| match pin {
        Some(_) => invalid(&what, error),
        None => ChartError::unavailable(&what, &error),
    })?;
    Ok(archive)
}

/// Returns the compressed layer of a package tree. A cached, pinned tree needs no request.
pub(super) async fn tree(
    client: &Client,
    cache: &Cache,
    source: &SourceRef,
) -> Result<Bytes, ChartError> {
    let url = source
        .url
        .strip_prefix("oci://")
        .filter(|_| source.kind == OCI_ARTIFACT);
    let url = url.ok_or_else(|| {
        invalid(
            "sourceRef",
            "only kind OCIArtifact with an oci:// url can be installed",
        )
    })?;
    let what = format!("package tree {}", shown(&redacted(&source.url)));
    let reference: Reference = url.parse().map_err(|error| invalid(&what, error))?;
    let manifest = tree_manifest(client, cache, &reference).await?;
    let manifest = Manifest::parse(&manifest, None)
        .or_else(|_| Manifest::parse(&manifest, Some(OCI_MANIFEST)))
        .map_err(|error| invalid(&what, error))?;
    let layer = kubepkg_core::tree::layer(&manifest)
        .ok_or_else(|| invalid(&what, "the artifact has no layer of files"))?;
    if let Some(bytes) = cache.get(&layer.digest).await {
        return Ok(bytes);
    }
    let bytes = client.registry().blob(&reference, layer, MAX_CHART).await?;
    cache.put(&layer.digest, &bytes).await;
    Ok(bytes)
}

async fn tree_manifest(
    client: &Client,
    cache: &Cache,
    reference: &Reference,
) -> Result<Bytes, ChartError> {
    if let Some(pin) = reference.digest()
        && let Some(bytes) = cache.get(pin).await
    {
        return Ok(bytes);
    }
    let manifest = client.registry().manifest(reference).await?;
    cache.put(&manifest.digest, &manifest.bytes).await;
    Ok(manifest.bytes)
}

#[cfg(test)]
mod tests {
    use kubepkg_remote::Options;
    use kubepkg_test_support::{Chart as TestChart, ImageBuilder, Upstream};

    use super::*;

    /// A chart that upstream has, and an empty mirror.
    struct Site {
        upstream: Upstream,
        mirror: Upstream,
        client: Client,
        /// Where the mirror would hold `web`.
        location: String,
        web: TestChart,
        pinned: Chart,
    }

    fn site() -> Site {
        let (upstream, mirror) = (Upstream::start(), Upstream::start());
        let web = TestChart::new("web", "1.0.0", "web:1");
        upstream.put_charts("/charts", std::slice::from_ref(&web));
        let options = Options {
            mirror: Some(mirror.url("/").parse().unwrap()),
            ..Options::default()
        };
        Site {
            client: Client::new(options).unwrap(),
            location: format!("{}/charts/web", upstream.host().replace(':', "_")),
            pinned: Chart {
                repository: upstream.url("/charts"),
                name: web.name.clone(),
                version: web.version.clone(),
                digest: web.digest().to_string(),
            },
            upstream,
            mirror,
            web,
        }
    }

    #[tokio::test]
    async fn upstream_is_asked_only_without_a_mirror() {
        let site = site();
        let error = chart(&site.client, &site.pinned).await.unwrap_err();
        assert!(error.is_transient());
        assert!(error.to_string().contains("not in the mirror"), "{error}");
        assert!(site.upstream.seen().is_empty());
        let direct = Client::new(Options::default()).unwrap();
        assert_eq!(
            chart(&direct, &site.pinned).await.unwrap().bytes,
            site.web.archive
        );
    }

    #[tokio::test]
    async fn a_republished_version_does_not_replace_the_pinned_one() {
        let site = site();
        let other = TestChart::new("web", "1.0.0", "web:2");
        site.mirror
            .put_image(&site.location, &["v1.0.0"], &other.image());
        let error = chart(&site.client, &site.pinned)
            .await
            .unwrap_err()
            .to_string();
        let want = format!(
            "{}, but the PackageSource pins {}",
            other.digest(),
            site.web.digest()
        );
        assert!(error.ends_with(&want), "{error}");

        site.mirror
            .put_image(&site.location, &[], &site.web.image());
        assert_eq!(
            chart(&site.client, &site.pinned).await.unwrap().bytes,
            site.web.archive
        );
        let unpinned = Chart {
            digest: String::new(),
            ..site.pinned.clone()
        };
        assert_eq!(
            chart(&site.client, &unpinned).await.unwrap().bytes,
            other.archive
        );
    }

    #[tokio::test]
    async fn wrong_bytes_under_the_pinned_digest_are_refused() {
        let site = site();
        let mut image = site.web.image();
        let other = TestChart::new("web", "1.0.0", "web:2");
        image.content.blobs.insert(site.web.digest(), other.archive);
        site.mirror.put_image(&site.location, &["1.0.0"], &image);
        let error = chart(&site.client, &site.pinned).await.unwrap_err();
        assert!(error.to_string().contains(&site.pinned.digest), "{error}");
    }

    #[tokio::test]
    async fn a_pinned_tree_is_downloaded_once() {
        let site = site();
        let artifact = ImageBuilder::new(1).layers(1, 100).build();
        site.mirror.put_image(&site.location, &[], &artifact);
        let source = SourceRef {
            kind: OCI_ARTIFACT.to_owned(),
            url: format!(
                "oci://{}/charts/web@{}",
                site.upstream.host(),
                artifact.digest()
            ),
            ..SourceRef::default()
        };
        let folder = tempfile::tempdir().unwrap();
        let cache = Cache::open(folder.path().to_owned(), 1 << 20).unwrap();
        let layer = tree(&site.client, &cache, &source).await.unwrap();
        let requests = site.mirror.seen().len();
        assert_eq!(tree(&site.client, &cache, &source).await.unwrap(), layer);
        assert_eq!(site.mirror.seen().len(), requests);
        assert!(site.upstream.seen().is_empty());
    }
}
