//! Checks a chart archive and reads what decides how it is installed.

use kubepkg_core::error::shown;
use kubepkg_helm::{Chart, manifest};
use serde_json::Value as Json;

use super::blocking;
use crate::backend::{Component, Error, Result};

/// How Helm must treat a chart.
#[derive(Clone, Copy)]
pub(super) struct Needs {
    /// Hooks that run after an install expect running pods, so Helm has to wait for them.
    pub wait: bool,
    /// Validation would download a schema.
    pub skip_schema: bool,
    pub has_crd_files: bool,
}

pub(super) async fn inspect(component: &Component) -> Result<Needs> {
    let component = component.clone();
    blocking(move || {
        let chart = open(&component)?;
        Ok(Needs {
            wait: chart.may_have_post_hooks(&component.values),
            skip_schema: chart.has_external_schema(),
            has_crd_files: !chart.crd_files(&component.values).is_empty(),
        })
    })
    .await
}

/// Parses `crds/`. This is apart from [`inspect`], so that queued calls do not hold the result.
pub(super) async fn crds(component: &Component) -> Result<Vec<Json>> {
    let component = component.clone();
    blocking(move || {
        let mut objects = Vec::new();
        for (path, content) in open(&component)?.crd_files(&component.values) {
            let invalid = |error| Error::Failed(format!("{}: {error}", shown(path)));
            objects.extend(manifest::objects(&String::from_utf8_lossy(content)).map_err(invalid)?);
        }
        Ok(objects)
    })
    .await
}

fn open(component: &Component) -> Result<Chart> {
    let origin = format!("the chart of release {}", component.release);
    if !component.digest.matches(&component.archive) {
        return Err(Error::Failed(format!(
            "{origin} does not match its digest {}",
            component.digest
        )));
    }
    Chart::from_archive(&origin, &component.archive)
        .map_err(|error| Error::Failed(error.to_string()))
}
