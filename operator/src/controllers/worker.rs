//! The loop that reconciles one package. Losing any of its state only repeats work.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use tokio::time::{Instant, sleep};

use super::cache::Changes;
use super::writes::Writer;
use super::{Context, Error, events, tasks, values};
use crate::api::{PackageRevision, PackageRevisionSpec, Reason, StageName};
use crate::backend::{Observed, ReleaseRef, StageLog};
use crate::plan::task::{Setback, Task};
use crate::plan::{self, Report, Step};
use crate::readiness::Checks;
use crate::world::{Documents, World};

/// A fetch or a wait for readiness that ends sooner is not worth a status write.
const QUIET_TIME: Duration = Duration::from_secs(1);
/// Lets the changes of one `kubectl apply` arrive, so that they make one upgrade.
const DEBOUNCE: Duration = Duration::from_millis(250);
const MIN_PAUSE: Duration = Duration::from_millis(100);
const MAX_POLL_PAUSE: Duration = Duration::from_secs(5);
const MAX_ERROR_PAUSE: Duration = Duration::from_secs(15);
/// After this many errors in a row, an event tells the package's owner.
const PERSISTENT_ERRORS: u32 = 5;

struct Worker {
    name: String,
    context: Arc<Context>,
    writer: Writer,
    changes: Changes,
    /// A revision with status changes that [can wait](Step::needs_saved).
    unsaved: Option<Arc<PackageRevision>>,
    documents: Option<Arc<Documents>>,
    releases: Arc<BTreeMap<ReleaseRef, Option<Observed>>>,
    attempts: Option<Attempts>,
}

/// The repetitions of a task that has not succeeded yet.
struct Attempts {
    /// Revision, release and stage.
    task: (u64, String, StageName),
    first: Instant,
    next: Instant,
    checks: Option<Checks>,
}

/// Reconciles a package until its Package is gone.
pub(super) async fn run(context: Arc<Context>, name: String, changes: Changes) {
    let writer = Writer {
        context: Arc::clone(&context),
        changes: changes.clone(),
    };
    let mut worker = Worker {
        name,
        context,
        writer,
        changes,
        unsaved: None,
        documents: None,
        releases: Arc::default(),
        attempts: None,
    };
    let mut errors = 0;
    while let Some(world) = worker.snapshot() {
        let package = Arc::clone(&world.package);
        let Err(error) = worker.step(world).await else {
            errors = 0;
            continue;
        };
        errors += 1;
        tracing::warn!(package = worker.name, %error, "failed to reconcile; will retry");
        if errors == PERSISTENT_ERRORS {
            events::warn(
                &worker.context,
                &package,
                "ReconcileError",
                &error.to_string(),
            )
            .await;
        }
        worker
            .rest((MIN_PAUSE * 2_u32.saturating_pow(errors)).min(MAX_ERROR_PAUSE))
            .await;
    }
}

impl Worker {
    fn snapshot(&mut self) -> Option<World> {
        self.changes.mark_unchanged();
        let mut world = self.context.cache.world(&self.name)?;
        // A new Package of the same name has its own worker.
        self.changes.has_changed().ok()?;
        self.unsaved = self.unsaved.take().and_then(|unsaved| {
            let cached = world
                .revisions
                .iter_mut()
                .find(|cached| cached.metadata == unsaved.metadata)?;
            let differs = cached.status != unsaved.status;
            *cached = Arc::clone(&unsaved);
            differs.then_some(unsaved)
        });
        world.documents = self.documents.clone().unwrap_or_default();
        world.releases = Arc::clone(&self.releases);
        Some(world)
    }

    /// Whether the documents in `world` are the ones it needs, and unchanged.
    fn has_documents(&mut self, world: &World) -> bool {
        if self
            .context
            .cache
            .follow_documents(&self.name, &world.needed_documents())
        {
            self.documents = None;
        }
        self.documents.is_some()
    }

    async fn step(&mut self, world: World) -> Result<(), Error> {
        if !self.has_documents(&world) {
            let documents =
                values::read_documents(&self.context.installer, world.needed_documents()).await?;
            self.documents = Some(Arc::new(documents));
            return Ok(());
        }
        let step = plan::next(&world);
        if let Some(unsaved) = self
            .unsaved
            .as_ref()
            .filter(|unsaved| step.needs_saved(unsaved))
        {
            return self.writer.save(&world, unsaved).await;
        }
        match step {
            Step::SetFinalizer(present) => self.writer.set_finalizer(&world, present).await?,
            Step::Acknowledge {
                annotation,
                refusal,
            } => self.writer.acknowledge(&world, annotation, refusal).await?,
            Step::Prune(number) => self.writer.prune(&world, number).await?,
            Step::Crd(name, change) => self.writer.change_crd(&world, &name, change).await?,
            Step::Record(revision) => self.unsaved = Some(revision.into()),
            Step::Observe(release) => self.observe(&world, release).await?,
            Step::Create(spec) => self.admit(&world, &spec).await?,
            Step::Run(task) => self.attempt(&world, &task).await?,
            Step::Rest { report, until } => {
                self.writer.publish(&world, &report).await?;
                self.attempts = None;
                let remaining = |time: Timestamp| {
                    time.duration_since(Timestamp::now())
                        .try_into()
                        .unwrap_or_default()
                };
                self.rest(until.map_or(Duration::MAX, remaining)).await;
            }
            Step::Done => self.rest(Duration::MAX).await,
        }
        Ok(())
    }

    async fn observe(&mut self, world: &World, release: ReleaseRef) -> Result<(), Error> {
        let observed = self.context.backend.observe(&release).await;
        if let Err(error) = &observed
            && !error.is_transient()
        {
            let report = Report::invalid(format!("cannot read release {release}: {error}"));
            self.writer.publish(world, &report).await?;
        }
        Arc::make_mut(&mut self.releases).insert(release, observed?);
        Ok(())
    }

    /// Creates a revision if the plan still asks for one under the admission lock.
    async fn admit(&mut self, world: &World, planned: &PackageRevisionSpec) -> Result<(), Error> {
        if world.package.status.is_ready() {
            // A new source does not change the generation, so `kubectl wait` would see success.
            let report = Report::new(
                Reason::Progressing,
                format!("preparing revision {}", planned.revision),
            );
            self.writer.publish(world, &report).await?;
        }
        if world.newest().is_some() && planned.restored_from.is_none() {
            sleep(DEBOUNCE).await;
        }
        let context = Arc::clone(&self.context);
        let _admission = context.admission.lock().await;
        if let Some(world) = self.snapshot()
            && self.has_documents(&world)
            && let Step::Create(spec) = plan::next(&world)
        {
            self.writer.create(&world, &spec).await?;
        }
        Ok(())
    }

    /// Waits for a change, at most for `limit`.
    async fn rest(&mut self, limit: Duration) {
        self.releases = Arc::default();
        let _ = tokio::time::timeout(limit, self.changes.changed()).await;
    }

    /// Runs a task once, or waits until its next attempt is due.
    async fn attempt(&mut self, world: &World, task: &Task) -> Result<(), Error> {
        let now = Instant::now();
        let id = (
            task.revision.number(),
            task.component.location(),
            task.action.stage(),
        );
        let earlier = self.attempts.take().filter(|attempts| attempts.task == id);
        let mut attempts = earlier.unwrap_or(Attempts {
            task: id,
            first: now,
            next: now,
            checks: None,
        });
        let quiet = QUIET_TIME.saturating_sub(now - attempts.first);
        if now < attempts.next {
            let pause = attempts.next - now;
            self.attempts = Some(attempts);
            if quiet.is_zero() {
                if let Some(unsaved) = &self.unsaved {
                    return self.writer.save(world, unsaved).await;
                }
                self.writer.publish(world, &task.report()).await?;
            }
            self.rest(pause).await;
            return Ok(());
        }

        if task.changes_release() {
            self.writer.publish(world, &task.report()).await?;
        }
        let log = StageLog::default();
        // Boxed, so that an idle worker does not hold the memory of a download.
        let work = Box::pin(tasks::perform(
            &self.context,
            task,
            &mut attempts.checks,
            &log,
        ));
        let result = tokio::select! {
            result = work => Some(result),
            () = self.oversee(task) => None,
        };
        self.releases = Arc::default();
        let Some(result) = result else {
            return Ok(());
        };
        if let Err(setback) = &result {
            // The longer it has taken, the less a late answer matters.
            let longest = if matches!(setback, Setback::NotReady(_)) {
                MAX_POLL_PAUSE
            } else {
                MAX_ERROR_PAUSE
            };
            attempts.next =
                Instant::now() + (attempts.first.elapsed() / 5).clamp(MIN_PAUSE, longest);
            self.attempts = Some(attempts);
        }
        let mut revision = PackageRevision::clone(&task.revision);
        task.conclude(&mut revision, result, log.take(), Timestamp::now());
        self.unsaved = Some(Arc::new(revision));
        Ok(())
    }

    /// Keeps the Package's status current during a slow task. Returns if the task must stop.
    async fn oversee(&self, task: &Task) {
        let mut changes = self.changes.clone();
        sleep(QUIET_TIME).await;
        while let Some(world) = self.context.cache.world(&self.name) {
            if plan::interrupts(&world, task) {
                return;
            }
            if let Err(error) = self.writer.publish(&world, &task.report()).await {
                tracing::warn!(package = self.name, %error, "failed to report progress");
            }
            if changes.changed().await.is_err() {
                return;
            }
        }
    }
}
