//! Installs charts with the Helm binary, one process for each change.
//!
//! The release records in the cluster are the only state. Each call locks the release in the
//! executor, reads the records, and continues from whatever they show.

mod chart;
mod cleanup;
mod crds;
mod history;
mod outcome;
mod release;

use async_trait::async_trait;
use tokio::sync::Semaphore;

use self::history::{History, Revision};
use self::release::{Intent, Release};
use super::rest::Rest;
use super::{
    Backend, BackendRevision, Component, Error, Observed, ReleaseRef, ReleaseState, Result,
    StageLog,
};
use crate::executor::{Executor, MAX_RUNS};
use crate::leader::Installer;

/// The Helm backend.
pub struct HelmBackend {
    api: Rest,
    installer: Installer,
    executor: Executor,
    /// Bounds the charts and records in memory, while keeping the executor busy.
    calls: Semaphore,
    /// Runs that wait for objects can take minutes, so they get only half of the executor.
    waiting_calls: Semaphore,
    /// Uninstalls wait too. They get the other half, less one run that is always free for the rest.
    uninstalls: Semaphore,
}

impl HelmBackend {
    /// Creates a backend that acts as `installer` and runs Helm in `executor`.
    pub fn new(installer: Installer, executor: Executor) -> HelmBackend {
        HelmBackend {
            api: Rest(installer.client()),
            installer,
            executor,
            calls: Semaphore::new(MAX_RUNS * 2),
            waiting_calls: Semaphore::new(MAX_RUNS / 2),
            uninstalls: Semaphore::new(MAX_RUNS / 2 - 1),
        }
    }

    async fn deploy(
        &self,
        component: &Component,
        intent: Intent,
        log: &StageLog,
    ) -> Result<BackendRevision> {
        let needs = {
            let _call = self.calls.acquire().await;
            chart::inspect(component).await?
        };
        let _waiting = match needs.wait {
            true => Some(self.waiting_calls.acquire().await),
            false => None,
        };
        let _call = self.calls.acquire().await;
        let mut release = Release::lock(self, &component.release).await?;
        release.deploy(component, needs, intent, log).await
    }
}

#[async_trait]
impl Backend for HelmBackend {
    async fn observe(&self, release: &ReleaseRef) -> Result<Option<Observed>> {
        let latest = History::load(&self.api, release).await?.latest().await?;
        Ok(latest.map(Revision::into_observed))
    }

    async fn observe_applied(
        &self,
        release: &ReleaseRef,
        applied: BackendRevision,
    ) -> Result<Option<Observed>> {
        let history = History::load_one(&self.api, release, applied).await?;
        match history.latest().await?.map(Revision::into_observed) {
            Some(observed) if observed.state == ReleaseState::Deployed => Ok(Some(observed)),
            _ => self.observe(release).await,
        }
    }

    async fn apply(&self, component: &Component, log: &StageLog) -> Result<BackendRevision> {
        self.deploy(component, Intent::Apply, log).await
    }

    async fn restore(
        &self,
        component: &Component,
        to: Option<BackendRevision>,
        log: &StageLog,
    ) -> Result<BackendRevision> {
        self.deploy(component, Intent::Restore(to), log).await
    }

    async fn settle(&self, release: &ReleaseRef) -> Result<()> {
        let mut release = Release::lock(self, release).await?;
        if release.is_owned() && !release.has_foreign_run() {
            release.settle().await?;
        }
        Ok(())
    }

    async fn uninstall(&self, release: &ReleaseRef, log: &StageLog) -> Result<()> {
        // Often there is nothing to do, and then there is no reason to queue behind slow uninstalls.
        let call = self.calls.acquire().await;
        if !Release::lock(self, release).await?.is_owned() {
            return Ok(());
        }
        drop(call);
        let _uninstall = self.uninstalls.acquire().await;
        let mut release = Release::lock(self, release).await?;
        if release.is_owned() {
            release.settle().await?;
            release.uninstall(log).await?;
        }
        Ok(())
    }
}

/// Parses or compresses outside the runtime's threads, which must stay free to renew the Lease.
async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T> + Send + 'static,
) -> Result<T> {
    let result = tokio::task::spawn_blocking(work).await;
    result.map_err(|error| Error::Unavailable(error.to_string()))?
}
