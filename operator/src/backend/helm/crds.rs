//! Installs CRDs and keeps Helm from deleting them.
//!
//! Helm looks for the `keep` policy in two places: upgrade and rollback read the live object, and
//! uninstall reads the stored manifest. Both get it before each run. They get it again after the
//! run, which also covers a person who uses Helm on the release later.

use std::time::Duration;

use kubepkg_helm::manifest::{self, KEEP, RESOURCE_POLICY};
use serde_json::{Value as Json, json};

use super::blocking;
use super::history::Revision;
use crate::backend::rest::{Rest, escape};
use crate::backend::{Error, ObjectRef, Result};

const ESTABLISH_TIMEOUT: Duration = Duration::from_secs(60);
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
    let mut crds = Vec::new();
    for object in objects {
        let name = ObjectRef::of(object, namespace);
        let location = api.locate(&name).await?.ok_or_else(|| {
            Error::Failed(format!(
                "cannot apply {name} from crds/: the cluster does not serve it in {}",
                name.api_version
            ))
        })?;
        if replace || api.get_metadata(&location.path).await?.is_none() {
            api.apply(&location.path, object).await?;
        }
        crds.extend(name.is_crd().then_some(name));
    }
    for crd in crds {
        let late = |_| {
            Error::Failed(format!(
                "{crd} did not become established; see its conditions"
            ))
        };
        tokio::time::timeout(ESTABLISH_TIMEOUT, established(api, &crd))
            .await
            .map_err(late)??;
    }
    Ok(())
}

async fn established(api: &Rest, crd: &ObjectRef) -> Result<()> {
    loop {
        let live = api.get(&path(crd)).await?.unwrap_or_default();
        let mut conditions = live["status"]["conditions"]
            .as_array()
            .into_iter()
            .flatten();
        if conditions
            .any(|condition| condition["type"] == "Established" && condition["status"] == "True")
        {
            return Ok(());
        }
        tokio::time::sleep(POLL).await;
    }
}
