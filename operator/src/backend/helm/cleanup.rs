//! Removes what failed and interrupted runs of Helm leave behind.

use std::collections::BTreeSet;

use kubepkg_helm::manifest;
use kubepkg_helm::record::Record;
use serde_json::Value as Json;

use crate::backend::rest::Rest;
use crate::backend::{Error, ObjectRef, ReleaseRef, Result};

/// Deletes the Jobs and Pods of hooks that were running when Helm stopped.
pub(super) async fn stop_hooks(api: &Rest, release: &ReleaseRef, record: &Record) -> Result<()> {
    for hook in record.unfinished_hooks() {
        let objects = manifest::references(&hook, &release.namespace).map_err(|error| {
            Error::Failed(format!("cannot read a hook of release {release}: {error}"))
        })?;
        for object in objects {
            if matches!(object.kind.as_str(), "Job" | "Pod")
                && let Some(location) = api.locate(&object).await?
            {
                api.delete(&location.path).await?;
            }
        }
    }
    Ok(())
}

/// Deletes the `known` objects that are not `current`.
///
/// Helm compares only two revisions, so it forgets the objects of a failed one in between.
pub(super) async fn prune(
    api: &Rest,
    release: &ReleaseRef,
    known: &BTreeSet<ObjectRef>,
    current: &[ObjectRef],
) -> Result<()> {
    for object in known {
        if object.is_crd() || current.contains(object) {
            continue;
        }
        let Some(location) = api.locate(object).await? else {
            continue;
        };
        // One object can be served under several groups and versions.
        let is_same = |other: &ObjectRef| {
            (&other.kind, &other.name) == (&object.kind, &object.name)
                && (!location.namespaced || other.namespace == object.namespace)
        };
        if !current.iter().any(is_same)
            && let Some(live) = api.get_metadata(&location.path).await?
            && may_delete(&live, release)
        {
            api.delete(&location.path).await?;
        }
    }
    Ok(())
}

fn may_delete(live: &Json, release: &ReleaseRef) -> bool {
    let annotations = &live["metadata"]["annotations"];
    annotations["meta.helm.sh/release-name"] == release.name
        && annotations["meta.helm.sh/release-namespace"] == release.namespace
        && annotations["helm.sh/hook"].is_null()
        && !manifest::is_kept(live)
}
