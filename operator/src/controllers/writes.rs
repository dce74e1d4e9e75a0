//! A worker's writes to watched objects.
//!
//! Each names the resource version it was decided on, and returns once the cache has moved past
//! that version. The next decision therefore sees the write, or the change that got in its way.

use std::sync::Arc;
use std::time::Duration;

use serde_json::{Value, json};

use super::cache::Changes;
use super::collection::{Collection, crd_resource};
use super::{Context, Error, events};
use crate::api::{Kind, PackageRevision, PackageRevisionSpec, keys};
use crate::plan::{CrdChange, Report, status};
use crate::world::World;

/// How long a write may take to come back through its watch.
const WATCH_DELAY: Duration = Duration::from_secs(30);

pub(super) struct Writer {
    pub context: Arc<Context>,
    pub changes: Changes,
}

#[derive(Clone, Copy)]
enum Target<'a> {
    Package,
    Revision(u64),
    Crd(&'a str),
}

impl Target<'_> {
    fn version(self, world: &World) -> Option<&str> {
        match self {
            Target::Package => world.package.metadata.resource_version.as_deref(),
            Target::Revision(number) => {
                world.revision(number)?.metadata.resource_version.as_deref()
            }
            Target::Crd(name) => Some(&world.crds.get(name)?.resource_version),
        }
    }
}

impl Writer {
    pub async fn set_finalizer(&self, world: &World, present: bool) -> Result<(), Error> {
        let existing = world
            .package
            .metadata
            .finalizers
            .iter()
            .flatten()
            .map(String::as_str);
        let others = existing.filter(|name| *name != keys::FINALIZER);
        let finalizers: Vec<_> = others.chain(present.then_some(keys::FINALIZER)).collect();
        self.patch_package(world, json!({"finalizers": finalizers}))
            .await
            .map(drop)
    }

    pub async fn acknowledge(
        &self,
        world: &World,
        annotation: &str,
        refusal: Option<Report>,
    ) -> Result<(), Error> {
        if self
            .patch_package(world, json!({"annotations": {annotation: null}}))
            .await?
            && let Some(Report { reason, message }) = refusal
        {
            events::warn(&self.context, &world.package, &reason.to_string(), &message).await;
        }
        Ok(())
    }

    async fn patch_package(&self, world: &World, mut metadata: Value) -> Result<bool, Error> {
        metadata["resourceVersion"] = Target::Package.version(world).into();
        let answer = self
            .context
            .collection(Kind::Package)
            .patch_metadata(world.name(), metadata)
            .await;
        self.confirm(world, Target::Package, answer).await
    }

    /// Writes the Package's status if it has changed.
    pub async fn publish(&self, world: &World, report: &Report) -> Result<(), Error> {
        let status = status::status(world, report);
        if status == world.package.status {
            return Ok(());
        }
        let version = Target::Package.version(world);
        let answer = self
            .context
            .collection(Kind::Package)
            .set_status(world.name(), version, json!(status))
            .await;
        if self.confirm(world, Target::Package, answer).await? {
            events::announce(&self.context, &world.package, &status, report).await;
        }
        Ok(())
    }

    /// The revision gets no owner: foreground deletion of the Package would remove it before
    /// its releases are uninstalled.
    pub async fn create(&self, world: &World, spec: &PackageRevisionSpec) -> Result<(), Error> {
        let revision = json!({"metadata": {"labels": {keys::PACKAGE: spec.package}}, "spec": spec});
        let answer = self
            .context
            .collection(Kind::PackageRevision)
            .create(&spec.object_name(), revision)
            .await;
        self.confirm(world, Target::Revision(spec.revision), answer.map(drop))
            .await
            .map(drop)
    }

    pub async fn save(&self, world: &World, revision: &PackageRevision) -> Result<(), Error> {
        let target = Target::Revision(revision.number());
        let revisions = self.context.collection(Kind::PackageRevision);
        let answer = revisions
            .set_status(
                revision.name(),
                target.version(world),
                json!(revision.status),
            )
            .await;
        self.confirm(world, target, answer).await.map(drop)
    }

    pub async fn prune(&self, world: &World, number: u64) -> Result<(), Error> {
        let Some(revision) = world.revision(number) else {
            return Ok(());
        };
        let target = Target::Revision(number);
        let answer = self
            .context
            .collection(Kind::PackageRevision)
            .delete(revision.name(), target.version(world))
            .await;
        self.confirm(world, target, answer).await.map(drop)
    }

    pub async fn change_crd(
        &self,
        world: &World,
        name: &str,
        change: CrdChange,
    ) -> Result<(), Error> {
        let crds = Collection::new(&self.context.installer, crd_resource(), None);
        let target = Target::Crd(name);
        let version = target.version(world);
        let answer = if change == CrdChange::Delete {
            tracing::info!(
                package = world.name(),
                crd = name,
                "deleting a CRD and its objects"
            );
            crds.delete(name, version).await
        } else {
            let owner = (change == CrdChange::Claim).then_some(world.name());
            let annotations = json!({keys::OWNED_BY: owner, keys::RESOURCE_POLICY: keys::KEEP});
            crds.patch_metadata(
                name,
                json!({"resourceVersion": version, "annotations": annotations}),
            )
            .await
        };
        self.confirm(world, target, answer).await.map(drop)
    }

    /// Waits for the cache. Returns false if someone else had changed the object first.
    async fn confirm(
        &self,
        world: &World,
        target: Target<'_>,
        answer: Result<(), Error>,
    ) -> Result<bool, Error> {
        let lost = match answer {
            Ok(()) => None,
            Err(error) if error.is_conflict() || error.is_not_found() => Some(error),
            Err(error) => return Err(error),
        };
        let stale = || {
            let cached = self.context.cache.world(world.name());
            cached.is_some_and(|cached| target.version(&cached) == target.version(world))
        };
        let mut changes = self.changes.clone();
        let caught_up = async { while stale() && changes.changed().await.is_ok() {} };
        match tokio::time::timeout(WATCH_DELAY, caught_up).await {
            Ok(()) => Ok(lost.is_none()),
            Err(_) => Err(lost.unwrap_or_else(|| {
                Error::Internal("a write has had no visible effect: a watch is behind, or the CRDs are older than the operator".to_owned())
            })),
        }
    }
}
