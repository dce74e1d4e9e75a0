//! Finds the images of packages that pin none. This module decides which charts are rendered with
//! which values; the caller's [`ImageFinder`] renders them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;
use kubepkg_core::api::{Component, Need, Variant};
use kubepkg_core::manifest::Manifest;
use kubepkg_core::name::PackageName;
use kubepkg_core::reference::Reference;
use kubepkg_core::tree::{self, MAX_TREE};
use kubepkg_remote::Registry;

use crate::collect::Collected;
use crate::{Chosen, CreateError, blocking};

/// Why the images of a chart cannot be found.
pub type FindError = Box<dyn std::error::Error + Send + Sync>;

/// File contents by relative path.
type Files = BTreeMap<String, Vec<u8>>;

/// Renders charts and reports their images.
pub trait ImageFinder: Send + Sync {
    /// Returns the images of `release`. Runs on a thread that may block.
    ///
    /// # Errors
    /// The chart does not render, or a part of the result cannot be read.
    fn find(&self, release: &Release) -> Result<FoundImages, FindError>;
}

/// A chart as a package installs it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Release {
    /// The release name.
    pub name: String,
    /// The namespace, if the package sets one.
    pub namespace: Option<String>,
    /// The chart, verified against the package's pin.
    pub chart: ChartContent,
    /// Values files; later ones win.
    pub values: Vec<Vec<u8>>,
}

/// The content of a chart.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ChartContent {
    /// A `.tgz` archive.
    Archive(Bytes),
    /// Files by path. The paths are relative and contain no `..`.
    Files(Files),
}

/// The images of one or more charts.
#[derive(Clone, Debug, Default)]
pub struct FoundImages {
    /// Images of containers and image fields. The bundle must carry them.
    pub used: BTreeSet<Reference>,
    /// References in arguments, variables and annotations. They are carried if they exist.
    pub mentioned: BTreeSet<Reference>,
}

/// Returns the images in the charts of every variant of `package`, which is one of `all`.
///
/// Charts that are not in `collected` are skipped: their failure is already recorded.
pub async fn discover(
    finder: &Arc<dyn ImageFinder>,
    registry: &Registry,
    package: &Chosen,
    all: &[Chosen],
    collected: &Collected,
) -> Result<FoundImages, CreateError> {
    let name = &package.head.name;
    let tree = fetch_tree(registry, name, collected).await?;
    let releases =
        releases(package, all, collected, tree.as_ref()).map_err(|error| failed(name, error))?;
    let mut images = FoundImages::default();
    for release in releases {
        let finder = Arc::clone(finder);
        let found = blocking(move || finder.find(&release)).await;
        let found = found.map_err(|error| failed(name, error))?;
        images.used.extend(found.used);
        images.mentioned.extend(found.mentioned);
    }
    Ok(images)
}

fn failed(package: &PackageName, source: impl Into<FindError>) -> CreateError {
    CreateError::Discovery {
        package: package.clone(),
        source: source.into(),
    }
}

async fn fetch_tree(
    registry: &Registry,
    package: &PackageName,
    collected: &Collected,
) -> Result<Option<Files>, CreateError> {
    let mut trees = collected.trees.iter();
    let Some(listed) = trees.find(|tree| tree.packages.contains(package)) else {
        return Ok(None);
    };
    let manifest = collected.here.get(&listed.manifest.digest);
    let manifest = manifest
        .and_then(|(_, bytes)| Manifest::parse(bytes, Some(&listed.manifest.media_type)).ok());
    let Some(layer) = manifest.as_ref().and_then(tree::layer) else {
        return Err(failed(
            package,
            format!("{} is not a package tree", listed.reference),
        ));
    };
    let archive = registry.blob(&listed.reference, layer, MAX_TREE).await?;
    let files = blocking(move || tree::read_files(&archive)).await;
    files.map(Some).map_err(|error| failed(package, error))
}

/// Each component once with its own values, and once for each package that passes values to it.
fn releases(
    package: &Chosen,
    all: &[Chosen],
    collected: &Collected,
    tree: Option<&Files>,
) -> Result<Vec<Release>, FindError> {
    let mut releases = Vec::new();
    for variant in &package.spec.variants {
        for component in &variant.components {
            let Some(own) = release(package, variant, component, collected, tree)? else {
                continue;
            };
            let passed = passed_values(all, &package.head.name, &component.name).map(Some);
            for values in std::iter::once(None).chain(passed) {
                let mut release = own.clone();
                release.values.extend(values);
                if !releases.contains(&release) {
                    releases.push(release);
                }
            }
        }
    }
    Ok(releases)
}

fn release(
    package: &Chosen,
    variant: &Variant,
    component: &Component,
    collected: &Collected,
    tree: Option<&Files>,
) -> Result<Option<Release>, FindError> {
    let (chart, values) = match (&component.chart, tree, &package.spec.source_ref) {
        (Some(chart), ..) => match collected.here.get(&chart.digest.parse()?) {
            Some((_, archive)) => (ChartContent::Archive(archive.clone()), Vec::new()),
            None => return Ok(None),
        },
        (None, Some(tree), Some(source)) => {
            let (files, values) = tree::compose_chart(tree, &source.path, variant, component)?;
            (ChartContent::Files(files), values)
        }
        _ => return Ok(None),
    };
    let install = component.install.clone().unwrap_or_default();
    let non_empty = |text: String| (!text.is_empty()).then_some(text);
    Ok(Some(Release {
        name: non_empty(install.release_name).unwrap_or_else(|| component.name.clone()),
        namespace: non_empty(install.namespace),
        chart,
        values,
    }))
}

fn passed_values(
    all: &[Chosen],
    package: &PackageName,
    component: &str,
) -> impl Iterator<Item = Vec<u8>> {
    all.iter()
        .flat_map(|other| other.spec.needs())
        .filter(move |needs| matches!(needs.need, Need::Package { name, .. } if name == package.as_str()))
        .filter_map(move |needs| needs.passed.get(component))
        .map(|values| values.to_string().into_bytes())
}
