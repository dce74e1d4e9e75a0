//! Installs CRDs and keeps Helm from deleting them.
//!
//! Helm looks for the `keep` policy in two places: upgrade and rollback read the live object, and
//! uninstall reads the stored manifest. Both get it before each run. They get it again after the
//! run, which also covers a person who uses Helm on the release later.

use std::borrow::Cow;
use std::time::{Duration, Instant};

use kubepkg_helm::manifest::{self, KEEP, RESOURCE_POLICY};
use serde_json::{Value as Json, json};

use super::blocking;
use super::history::Revision;
use crate::backend::rest::{Rest, escape};
use crate::backend::{Error, ObjectRef, Result};

const DISCOVERY_TIMEOUT: Duration = Duration::from_secs(60);
const POLL: Duration = Duration::from_millis(100);

fn path(crd: &ObjectRef) -> String {
    format!(
        "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/{}",
        escape(&crd.name)
    )
}

/// Annotates the CRD in the cluster, if it exists.
pub(super) async fn keep_live(api: &Rest, crd: &ObjectRef) -> Result<()> {
    // Unlike uninstall, upgrade accepts only this exact spelling.
    let is_unprotected = |live: Json| live["metadata"]["annotations"][RESOURCE_POLICY] != KEEP;
    if api
        .get_metadata(&path(crd))
        .await?
        .is_some_and(is_unprotected)
    {
        api.merge(
            &path(crd),
            &json!({"metadata": {"annotations": {RESOURCE_POLICY: KEEP}}}),
        )
        .await?;
    }
    Ok(())
}

/// Annotates the CRDs in the stored manifest.
pub(super) async fn keep_stored(api: &Rest, revision: &mut Revision) -> Result<()> {
    if !revision.objects.iter().any(ObjectRef::is_crd) {
        return Ok(());
    }
    let stored = revision.record.manifest.clone();
    let invalid = |error| Error::Failed(format!("cannot protect the CRDs of the release: {error}"));
    if let Some(kept) = blocking(move || manifest::keep_crds(&stored).map_err(invalid)).await? {
        revision.record.manifest = kept;
        revision.save(api).await?;
    }
    Ok(())
}

/// Applies the objects of a `crds/` folder and waits until the cluster serves the CRDs.
pub(super) async fn install(
    api: &Rest,
    objects: &[Json],
    namespace: &str,
    replace: bool,
) -> Result<()> {
    let mut pending = Vec::new();
    for object in objects {
        let name = ObjectRef::of(object, namespace);
        let location = api.locate(&name).await?.ok_or_else(|| {
            Error::Failed(format!(
                "cannot apply {name} from crds/: the cluster does not serve it in {}",
                name.api_version
            ))
        })?;
        // An existing CRD may be just as new, if an earlier call was interrupted.
        let current = match api.get(&location.path).await? {
            Some(live) if !replace => Cow::Owned(live),
            _ => {
                api.apply(&location.path, object).await?;
                Cow::Borrowed(object)
            }
        };
        pending.extend(name.is_crd().then_some(current));
    }
    // Helm finds kinds through discovery, which lags behind a CRD's Established condition.
    let started = Instant::now();
    while let Some(crd) = pending.first() {
        if started.elapsed() > DISCOVERY_TIMEOUT {
            let crd = ObjectRef::of(crd, namespace);
            return Err(Error::Failed(format!(
                "the cluster does not serve {crd}; see its conditions"
            )));
        }
        tokio::time::sleep(POLL).await;
        let discovery = api.discover().await?;
        pending.retain(|crd| !is_served(&crd["spec"], &discovery));
    }
    Ok(())
}

fn is_served(spec: &Json, discovery: &Json) -> bool {
    fn items(list: &Json) -> impl Iterator<Item = &Json> {
        list.as_array().into_iter().flatten()
    }
    items(&spec["versions"])
        .filter(|wanted| wanted["served"] == true)
        .all(|wanted| {
            items(&discovery["items"])
                .filter(|group| group["metadata"]["name"] == spec["group"])
                .flat_map(|group| items(&group["versions"]))
                .filter(|version| version["version"] == wanted["name"])
                .flat_map(|version| items(&version["resources"]))
                .any(|resource| resource["resource"] == spec["names"]["plural"])
        })
}
