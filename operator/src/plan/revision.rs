//! Reading and updating the progress that a revision records.

use jiff::Timestamp;
use kubepkg_core::api::{Component, Install, Variant};

use super::Step;
use crate::api::{
    ComponentStatus, MAX_MESSAGE, Outcome, PackageRevision, PackageRevisionSpec, Phase,
    RevisionComponent, Stage, StageName, bounded,
};
use crate::backend::{Observed, ReleaseRef};

impl RevisionComponent {
    /// The release as `namespace/name`.
    pub(crate) fn location(&self) -> String {
        format!("{}/{}", self.namespace, self.release_name)
    }

    pub(crate) fn release(&self, package: &str) -> ReleaseRef {
        ReleaseRef {
            package: package.to_owned(),
            namespace: self.namespace.clone(),
            name: self.release_name.clone(),
        }
    }
}

impl PackageRevisionSpec {
    pub(crate) fn object_name(&self) -> String {
        format!("{}-{}", self.package, self.revision)
    }

    /// What the backend writes into each release that this revision applies.
    pub(crate) fn mark(&self) -> String {
        format!("kubepkg:{}", self.object_name())
    }

    /// The hooks, then the components.
    pub(crate) fn releases(&self) -> impl DoubleEndedIterator<Item = &RevisionComponent> {
        self.hooks.iter().chain(&self.components)
    }

    /// How the PackageSource defined a component.
    pub(crate) fn definition(&self, name: &str) -> Option<(&Variant, &Component)> {
        let variant = self.source.variants.first()?;
        Some((variant, variant.components.iter().find(|c| c.name == name)?))
    }

    pub(crate) fn install(&self, name: &str) -> Install {
        self.definition(name)
            .and_then(|(_, component)| component.install.clone())
            .unwrap_or_default()
    }
}

/// The number of the revision whose [mark](PackageRevisionSpec::mark) a release carries.
pub(super) fn marked_revision(release: &Observed) -> Option<u64> {
    let (_, number) = release.mark.as_ref()?.rsplit_once('-')?;
    number.parse::<u32>().ok().map(u64::from)
}

impl PackageRevision {
    pub(crate) fn number(&self) -> u64 {
        self.spec.revision
    }

    pub(crate) fn is_running(&self) -> bool {
        matches!(self.status.phase, Phase::Pending | Phase::Applying)
    }

    pub(crate) fn has_succeeded(&self) -> bool {
        self.status.succeeded || self.status.phase == Phase::Applied
    }

    pub(super) fn is_automatic_rollback(&self) -> bool {
        self.spec.restored_from.is_some() && !self.spec.requested
    }

    pub(crate) fn progress(&self, component: &RevisionComponent) -> Option<&ComponentStatus> {
        let location = component.location();
        self.status
            .components
            .iter()
            .find(|status| status.release == location)
    }

    pub(super) fn progress_mut(&mut self, component: &RevisionComponent) -> &mut ComponentStatus {
        let release = component.location();
        let all = &mut self.status.components;
        let index = all
            .iter()
            .position(|status| status.release == release)
            .unwrap_or_else(|| {
                all.push(ComponentStatus {
                    name: component.name.clone(),
                    release,
                    ..ComponentStatus::default()
                });
                all.len() - 1
            });
        &mut all[index]
    }

    pub(super) fn stage(&self, component: &RevisionComponent, name: StageName) -> Option<&Stage> {
        self.progress(component)?
            .stages
            .iter()
            .find(|stage| stage.name == name)
    }

    pub(super) fn outcome(
        &self,
        component: &RevisionComponent,
        name: StageName,
    ) -> Option<Outcome> {
        self.stage(component, name).map(|stage| stage.outcome)
    }

    /// Every recorded stage with the name of its component.
    pub(super) fn stages(&self) -> impl DoubleEndedIterator<Item = (&str, &Stage)> {
        let components = self.status.components.iter();
        components.flat_map(|c| c.stages.iter().map(|stage| (c.name.as_str(), stage)))
    }

    pub(super) fn failed_stage(&self) -> Option<(&str, &Stage)> {
        self.stages()
            .rfind(|(_, stage)| stage.outcome == Outcome::Failed)
    }

    /// The step that records `change`.
    pub(super) fn record(&self, change: impl FnOnce(&mut PackageRevision)) -> Step {
        let mut changed = self.clone();
        change(&mut changed);
        Step::Record(Box::new(changed))
    }

    /// Ends the revision in `phase`.
    pub(super) fn finish(&mut self, phase: Phase, message: &str, now: Timestamp) {
        self.status.succeeded = self.has_succeeded() || phase == Phase::Applied;
        self.status.phase = phase;
        self.status.reason = None;
        self.status.message = bounded(message, MAX_MESSAGE);
        self.status.finished_at.get_or_insert(now);
        let stages = self
            .status
            .components
            .iter_mut()
            .flat_map(|c| &mut c.stages);
        for stage in stages.filter(|stage| stage.outcome == Outcome::Running) {
            stage.end(Outcome::Failed, now);
        }
    }
}

impl Stage {
    pub(super) fn end(&mut self, outcome: Outcome, now: Timestamp) {
        self.outcome = outcome;
        self.duration_millis = u64::try_from(now.duration_since(self.started_at).as_millis()).ok();
    }
}
