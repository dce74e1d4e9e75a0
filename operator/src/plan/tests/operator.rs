//! The simulated operator: performs steps on the [`Cluster`], with a stand-in for Helm.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;

use super::cluster::Cluster;
use crate::api::{PackageRevision, keys};
use crate::backend::{Observed, ReleaseRef, ReleaseState};
use crate::controllers::cache::Changes;
use crate::plan::task::{Action, Product, Setback, Task};
use crate::plan::{self, CrdChange, Report, Step, status};
use crate::world::World;

pub struct Worker {
    changes: Changes,
    memory: Memory,
}

/// What a crash loses.
#[derive(Default)]
struct Memory {
    unsaved: Option<PackageRevision>,
    releases: BTreeMap<ReleaseRef, Option<Observed>>,
    resting_until: Timestamp,
}

impl Cluster {
    /// Lets the workers take turns until all rest. Only the cache and the clock wake them.
    pub fn settle(&mut self) {
        while let Ok((name, changes)) = self.new_packages.try_recv() {
            self.workers.insert(
                name,
                Worker {
                    changes,
                    memory: Memory::default(),
                },
            );
        }
        for _ in 0..1000 {
            self.workers
                .retain(|_, worker| worker.changes.has_changed().is_ok());
            let awake = self.workers.iter().filter(|(_, w)| {
                w.changes.has_changed().unwrap() || w.memory.resting_until <= self.now
            });
            let awake: Vec<_> = awake.map(|(name, _)| name.clone()).collect();
            if awake.is_empty() {
                return;
            }
            for name in awake {
                let mut worker = self.workers.remove(&name).unwrap();
                worker.changes.mark_unchanged();
                self.step(&name, &mut worker.memory);
                self.workers.insert(name, worker);
                if self
                    .crash_after
                    .take_if(|write| *write <= self.writes)
                    .is_some()
                {
                    self.workers
                        .values_mut()
                        .for_each(|worker| worker.memory = Memory::default());
                }
            }
        }
        panic!("the operator never rests: {}", self.summary());
    }

    fn step(&mut self, name: &str, memory: &mut Memory) {
        memory.resting_until = self.now;
        let mut world = World {
            now: self.now,
            releases: Arc::new(memory.releases.clone()),
            ..self.world(name)
        };
        for revision in &mut world.revisions {
            if let Some(unsaved) = memory
                .unsaved
                .as_ref()
                .filter(|r| r.name() == revision.name())
            {
                *revision = Arc::new(unsaved.clone());
            }
        }
        let step = plan::next(&world);
        if let Some(unsaved) = memory.unsaved.take_if(|unsaved| step.needs_saved(unsaved)) {
            return self.save(unsaved);
        }
        match step {
            Step::Observe(release) => {
                let observed = self.releases.get(&release.name).cloned();
                memory.releases.insert(release, observed);
            }
            Step::Record(revision) => memory.unsaved = Some(*revision),
            Step::Run(task) => self.run(&world, &task, memory),
            Step::Rest { report, until } => {
                self.publish(&world, &report);
                *memory = Memory {
                    resting_until: until.unwrap_or(Timestamp::MAX),
                    ..Memory::default()
                };
            }
            Step::Create(spec) => {
                assert!(world.revision(spec.revision).is_none());
                let mut revision = PackageRevision {
                    spec: *spec,
                    ..PackageRevision::default()
                };
                revision.metadata.name = Some(revision.spec.object_name());
                self.save(revision);
            }
            step => self.write(name, step),
        }
    }

    fn write(&mut self, name: &str, step: Step) {
        self.writes += 1;
        match step {
            Step::SetFinalizer(true) => self.edit(name, |p| {
                p.metadata.finalizers = Some(vec![keys::FINALIZER.to_owned()])
            }),
            Step::SetFinalizer(false) => self.cache.set_package(name, None),
            Step::Acknowledge {
                annotation,
                refusal,
            } => {
                self.edit(name, |p| {
                    drop(p.metadata.annotations.as_mut().unwrap().remove(annotation))
                });
                self.warnings.extend(refusal.map(|report| report.message));
            }
            Step::Prune(number) => {
                self.cache.set_revision(&format!("{name}-{number}"), None);
                self.values.remove(&format!("{name}-{number}"));
            }
            Step::Crd(crd, change) => {
                self.crds.get_mut(&crd).unwrap().owner =
                    (change == CrdChange::Claim).then(|| name.to_owned());
                if change == CrdChange::Delete {
                    self.crds.remove(&crd);
                }
                self.cache.set_crd(&crd, self.crds.get(&crd).cloned());
            }
            _ => panic!("package {name} was abandoned"),
        }
    }

    pub fn save(&mut self, revision: PackageRevision) {
        self.writes += 1;
        self.cache
            .set_revision(&revision.spec.object_name(), Some(revision));
    }

    /// Returns whether the status changed.
    fn publish(&mut self, world: &World, report: &Report) -> bool {
        let status = status::status(world, report);
        let changed = status != world.package.status;
        if changed {
            self.writes += 1;
            self.edit(world.name(), |package| package.status = status);
        }
        changed
    }

    fn run(&mut self, world: &World, task: &Task, memory: &mut Memory) {
        if task.changes_release() && self.publish(world, &task.report()) {
            return;
        }
        let mut revision = PackageRevision::clone(&task.revision);
        task.conclude(&mut revision, self.perform(task), None, self.now);
        memory.releases.clear();
        if revision != *task.revision {
            memory.unsaved = Some(revision);
        } else if let Some(unsaved) = memory.unsaved.take() {
            self.save(unsaved);
        } else {
            self.publish(world, &task.report());
            memory.resting_until = self.now + Duration::from_secs(1);
        }
    }

    fn perform(&mut self, task: &Task) -> Result<Product, Setback> {
        let spec = &task.revision.spec;
        let release = &task.component.release_name;
        let chart = spec
            .definition(&task.component.name)
            .and_then(|(_, c)| c.chart.as_ref())
            .map(|chart| chart.name.as_str());
        match &task.action {
            Action::Fetch { .. } if self.mirror_down && task.target.is_none() => {
                return Err(Setback::Unavailable("the mirror is down".to_owned()));
            }
            Action::Fetch { values } => {
                self.writes += 1;
                let values = values
                    .clone()
                    .or_else(|| Some(self.values[task.target.as_ref()?.name()].clone()));
                self.values
                    .extend(values.map(|values| (spec.object_name(), values)));
            }
            Action::Apply { take_ownership, .. } => {
                return self.helm_apply(task, chart == Some("broken"), *take_ownership);
            }
            Action::Check if chart == Some("slow") => {
                return Err(Setback::NotReady("no pod runs".to_owned()));
            }
            Action::Check => assert!(self.releases.contains_key(release)),
            Action::Settle => {}
            Action::Uninstall => {
                if self.releases.remove(release).is_some() {
                    self.writes += 1;
                    self.runs.push(format!("remove {release}"));
                }
            }
        }
        Ok(Product::Nothing)
    }

    /// Every chart renders all CRDs that its package lists.
    fn helm_apply(
        &mut self,
        task: &Task,
        broken: bool,
        take_ownership: bool,
    ) -> Result<Product, Setback> {
        let spec = &task.revision.spec;
        assert!(self.values[task.revision.name()].contains_key(&task.component.name));
        for name in &spec.source.crds {
            let crd = self.crds.entry(name.clone()).or_default();
            let location = task.component.location();
            if !take_ownership
                && crd
                    .release
                    .as_ref()
                    .is_some_and(|release| *release != location)
            {
                return Err(Setback::Failed("invalid ownership metadata".to_owned()));
            }
            crd.release = Some(location);
            self.cache.set_crd(name, Some(crd.clone()));
        }
        let name = &task.component.release_name;
        let old = self.releases.get(name);
        if old.is_none_or(|old| old.mark != Some(spec.mark())) {
            let release = Observed {
                revision: old.map_or(1, |old| old.revision + 1),
                state: if broken {
                    ReleaseState::Failed
                } else {
                    ReleaseState::Deployed
                },
                package: Some(spec.package.clone()),
                mark: Some(spec.mark()),
                objects: Vec::new(),
            };
            self.releases.insert(name.clone(), release);
            self.writes += 1;
            let from = task.hook_values["kubepkg"]["fromVersion"]
                .as_str()
                .map(|from| format!(" from {from}"));
            self.runs.push(format!(
                "{name} {}{}",
                spec.version,
                from.unwrap_or_default()
            ));
        }
        match broken {
            true => Err(Setback::Failed("the chart is broken".to_owned())),
            false => Ok(Product::Release(self.releases[name].revision)),
        }
    }
}
