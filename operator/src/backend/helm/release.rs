//! The steps that change a locked release.

use std::collections::BTreeSet;
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use kubepkg_helm::operation::{Action, Deployment, Operation};
use kubepkg_helm::record::Status;
use serde_json::Value as Json;

use super::chart::{self, Needs};
use super::history::{self, History, Revision};
use super::{HelmBackend, cleanup, crds, outcome};
use crate::backend::redact::redact;
use crate::backend::{
    BackendRevision, Component, Error, ObjectRef, ReleaseRef, Result, StageLog, UpgradeCrds,
};
use crate::executor::{Run, Session};

/// How long an uninstall waits for hooks and finalizers; Helm's default.
const UNINSTALL_TIMEOUT: Duration = Duration::from_secs(300);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Intent {
    Apply,
    Restore(Option<BackendRevision>),
}

/// A release on which no other Helm of the operator runs.
pub(super) struct Release<'a> {
    backend: &'a HelmBackend,
    name: &'a ReleaseRef,
    session: Session,
    history: History,
    latest: Option<Revision>,
    /// The objects of all revisions that may have left some in the cluster.
    known: BTreeSet<ObjectRef>,
}

impl<'a> Release<'a> {
    pub async fn lock(backend: &'a HelmBackend, name: &'a ReleaseRef) -> Result<Release<'a>> {
        let session = backend
            .executor
            .lock(&name.namespace, &name.name)
            .await
            .map_err(executor_error)?;
        let history = History::load(&backend.api, name).await?;
        let latest = history.latest().await?;
        let known = history.earlier_objects().await?.into_iter().collect();
        Ok(Release {
            backend,
            name,
            session,
            history,
            latest,
            known,
        })
    }

    pub fn is_owned(&self) -> bool {
        self.latest_is(|latest| latest.package() == Some(&self.name.package))
    }

    pub fn has_foreign_run(&self) -> bool {
        self.latest_is(|latest| latest.record.status.is_pending() && latest.own_verb().is_none())
    }

    /// Makes the release safe for the next run: ends an interrupted one and protects all CRDs.
    pub async fn settle(&mut self) -> Result<()> {
        if self.has_foreign_run() {
            return Err(Error::Unavailable(format!(
                "someone else is running Helm on release {}; \
                 if that run was killed, end it with `helm rollback`",
                self.name
            )));
        }
        let api = &self.backend.api;
        let Some(latest) = &mut self.latest else {
            return Ok(());
        };
        if latest.record.status.is_pending() {
            latest.record.status = Status::Failed;
            latest.record.description = "Interrupted".to_owned();
            latest.save(api).await?;
        }
        if latest.record.status == Status::Failed && latest.own_verb().is_some() {
            cleanup::stop_hooks(api, self.name, &latest.record).await?;
        }
        self.known.extend(latest.objects.iter().cloned());
        for object in &self.known {
            if object.is_crd() {
                crds::keep_live(api, object).await?;
            }
        }
        crds::keep_stored(api, latest).await
    }

    pub async fn deploy(
        &mut self,
        component: &Component,
        needs: Needs,
        intent: Intent,
        log: &StageLog,
    ) -> Result<BackendRevision> {
        self.check_owner(component)?;
        self.settle().await?;
        if self.latest_is(|latest| {
            matches!(
                latest.record.status,
                Status::Uninstalling | Status::Uninstalled
            )
        }) {
            self.uninstall(log).await?;
        }
        if !self.latest_is(|latest| is_deployed(latest, component)) {
            let action = match self.prepare_rollback(component, intent).await? {
                Some(rollback) => rollback,
                None => self.prepare_deployment(component, needs, intent).await?,
            };
            let operation = Operation {
                action,
                wait: needs.wait,
                timeout: component.timeout,
            };
            self.run(operation, Some(component), log).await?;
        }

        let api = &self.backend.api;
        let latest = self
            .latest
            .as_mut()
            .filter(|latest| is_deployed(latest, component));
        // Helm exits with 0 even if it could not store the final state.
        let latest = latest.ok_or_else(|| {
            Error::Unavailable(format!(
                "Helm did not record release {} as deployed",
                self.name
            ))
        })?;
        if latest.mark().is_none() {
            latest.record.description.clone_from(&component.mark);
            latest.save(api).await?;
        }
        cleanup::prune(api, self.name, &self.known, &latest.objects).await?;
        Ok(latest.number)
    }

    /// Removes a settled release.
    pub async fn uninstall(&mut self, log: &StageLog) -> Result<()> {
        if let Some(latest) = &self.latest {
            cleanup::prune(&self.backend.api, self.name, &self.known, &latest.objects).await?;
        }
        // Wait, because the next release to go may be the controller that handles the finalizers.
        let operation = Operation {
            action: Action::Uninstall,
            wait: true,
            timeout: UNINSTALL_TIMEOUT,
        };
        self.run(operation, None, log).await
    }

    fn check_owner(&self, component: &Component) -> Result<()> {
        let name = self.name;
        match self.latest.as_ref().map(Revision::package) {
            Some(Some(owner)) if owner != name.package => Err(Error::NotOwned(format!(
                "release {name} belongs to package {owner}"
            ))),
            Some(None) if !component.adopt => Err(Error::NotOwned(format!(
                "release {name} was not installed by kubepkg; \
                 to take it over, annotate the Package with kubepkg.dev/adopt=true"
            ))),
            _ => Ok(()),
        }
    }

    /// Returns a rollback if Helm still has the revision to restore.
    async fn prepare_rollback(
        &self,
        component: &Component,
        intent: Intent,
    ) -> Result<Option<Action>> {
        let Intent::Restore(Some(to)) = intent else {
            return Ok(None);
        };
        // Numbers start again after an uninstall, so the number alone proves nothing.
        let target = self.history.get(to).await?;
        let Some(mut target) =
            target.filter(|target| target.mark().is_some() && target.has_content_of(component))
        else {
            return Ok(None);
        };
        // `helm rollback` takes no labels; it copies those of its target.
        let labels = history::labels(component, "rollback", self.next_number());
        target.set_labels(&self.backend.api, labels).await?;
        Ok(Some(Action::Rollback {
            to,
            server_side: target.record.is_server_side(),
        }))
    }

    /// Applies `crds/` and returns an install or an upgrade.
    async fn prepare_deployment(
        &self,
        component: &Component,
        needs: Needs,
        intent: Intent,
    ) -> Result<Action> {
        let api = &self.backend.api;
        // A failed install is repeated as an install: an upgrade would skip its hooks.
        let install = self.latest.as_ref().is_none_or(|latest| {
            latest.record.status == Status::Failed && latest.own_verb() == Some("install")
        });
        if needs.has_crd_files && (install || component.upgrade_crds != UpgradeCrds::Skip) {
            let replace =
                intent == Intent::Apply && component.upgrade_crds == UpgradeCrds::CreateReplace;
            crds::install(
                api,
                &chart::crds(component).await?,
                &self.name.namespace,
                replace,
            )
            .await?;
        }
        let take_ownership = component.adopt || component.take_ownership;
        let deployment = |verb| Deployment {
            labels: history::labels(component, verb, self.next_number()),
            description: component.mark.clone(),
            server_side: install
                || take_ownership
                || self.latest_is(|latest| latest.record.is_server_side()),
            take_ownership,
            skip_schema: needs.skip_schema,
        };
        if !install {
            return Ok(Action::Upgrade(deployment("upgrade")));
        }
        if self.latest.is_none() {
            return Ok(Action::Install(deployment("install")));
        }
        self.history.trim(api).await?;
        Ok(Action::Reinstall(deployment("install")))
    }

    /// Runs Helm, then reads the records again and settles them, also after a failure.
    async fn run(
        &mut self,
        operation: Operation,
        component: Option<&Component>,
        log: &StageLog,
    ) -> Result<()> {
        let installer = &self.backend.installer;
        let (archive, values, public) = match component {
            Some(component) => (
                &component.archive[..],
                &component.values,
                &component.public_values,
            ),
            None => (&[][..], &Json::Null, &Json::Null),
        };
        let run = Run {
            operation,
            kubeconfig: installer.kubeconfig(),
            // JSON allows raw characters that Helm's YAML parser refuses or folds.
            values: kubepkg_core::yaml::write::to_string(values)
                .map_err(|error| Error::Failed(error.to_string()))?,
            chart_base64: STANDARD.encode(archive),
        };
        let ended = self.session.run(&run).await.map_err(executor_error)?;

        // Errors can also quote the objects of the previous revision.
        let previous = self.latest.as_ref().map(|latest| latest.record.values());
        let output = redact(
            &ended.stderr,
            &serde_json::json!([values, previous]),
            &serde_json::json!([public, public]),
        );
        log.record(outcome::tool_run(&ended, &output));

        let api = &self.backend.api;
        self.history = match (&run.operation.action, ended.exit_code) {
            (Action::Install(_), Some(0)) => History::load_one(api, self.name, 1).await?,
            _ => History::load(api, self.name).await?,
        };
        self.latest = self.history.latest().await?;
        self.settle().await?;
        outcome::result(&ended, &output, installer.server())
    }

    fn latest_is(&self, predicate: impl FnOnce(&Revision) -> bool) -> bool {
        self.latest.as_ref().is_some_and(predicate)
    }

    fn next_number(&self) -> BackendRevision {
        self.latest
            .as_ref()
            .map_or(1, |latest| latest.number.saturating_add(1))
    }
}

/// Whether Helm has done its part for `component`. A rollback gets its mark only afterwards.
/// Content is compared too, because marks repeat when a Package loses its revisions.
fn is_deployed(latest: &Revision, component: &Component) -> bool {
    latest.record.status == Status::Deployed
        && latest.has_content_of(component)
        && match latest.mark() {
            Some(mark) => mark == component.mark,
            None => latest.own_verb() == Some("rollback"),
        }
}

fn executor_error(error: std::io::Error) -> Error {
    Error::Unavailable(match error.kind() {
        std::io::ErrorKind::UnexpectedEof => "the executor closed the connection".to_owned(),
        _ => format!("the executor is unavailable: {error}"),
    })
}
