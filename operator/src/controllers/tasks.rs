//! Performing the tasks of the plan with the chart store, the backend and the readiness poller.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::OwnerReference;
use serde_json::{Map, Value, json};

use super::{Context, Error, namespaces};
use crate::api::{Kind, PackageRevision};
use crate::backend::redact::redact;
use crate::backend::{self, Component, StageLog, UpgradeCrds};
use crate::charts::{Archive, ChartError};
use crate::plan::task::{Action, Product, Setback, Task};
use crate::plan::values::{RevisionValues, merge};
use crate::readiness::{Checks, Health};

type Result<T> = std::result::Result<T, Setback>;

/// Runs a task once. `checks` is kept between repetitions of the same task.
pub(super) async fn perform(
    context: &Context,
    task: &Task,
    checks: &mut Option<Checks>,
    log: &StageLog,
) -> Result<Product> {
    let release = task.component.release(&task.revision.spec.package);
    match &task.action {
        Action::Fetch { values } => return fetch(context, task, values.as_ref()).await,
        Action::Apply {
            adopt,
            take_ownership,
        } => return apply(context, task, *adopt, *take_ownership, log).await,
        Action::Check => check(context, task, checks).await?,
        Action::Settle => context.backend.settle(&release).await?,
        Action::Uninstall => context.backend.uninstall(&release, log).await?,
    }
    Ok(Product::Nothing)
}

async fn fetch(context: &Context, task: &Task, values: Option<&RevisionValues>) -> Result<Product> {
    let revision = &task.revision;
    let resource = Kind::PackageRevision.resource(&context.settings.api_group);
    let owner = OwnerReference {
        api_version: resource.api_version,
        kind: resource.kind,
        name: revision.name().to_owned(),
        uid: revision.metadata.uid.clone().unwrap_or_default(),
        ..OwnerReference::default()
    };
    let archive = archive(context, task, task.target.as_ref().unwrap_or(revision)).await?;
    context.charts.store(&archive, &owner).await?;
    if let Some(values) = values {
        context.values.save(&revision.spec, values, &owner).await?;
    } else if let Some(target) = &task.target
        && revision.spec.components.first() == Some(&task.component)
    {
        context
            .values
            .save(
                &revision.spec,
                &stored_values(context, target).await?,
                &owner,
            )
            .await?;
    }
    Ok(Product::Archive(archive.digest.to_string()))
}

/// The chart that `revision` recorded for the task's component, else the one its source names.
async fn archive(context: &Context, task: &Task, revision: &PackageRevision) -> Result<Archive> {
    let recorded = revision
        .progress(&task.component)
        .and_then(|status| status.archive_digest.parse().ok());
    if let Some(digest) = &recorded
        && let Some(archive) = context.charts.load(digest).await?
    {
        return Ok(archive);
    }
    let spec = &revision.spec;
    let (variant, component) = spec.definition(&task.component.name).ok_or_else(|| {
        Setback::Failed(format!(
            "revision {} does not record its chart",
            spec.revision
        ))
    })?;
    let archive = context
        .charts
        .fetch(spec.source.source_ref.as_ref(), variant, component)
        .await?;
    if task.component.chart_digest.is_empty()
        && recorded.is_some_and(|digest| digest != archive.digest)
    {
        let message = format!(
            "the stored chart of revision {} is lost, and the unpinned original has changed",
            spec.revision
        );
        return Err(Setback::Failed(message));
    }
    Ok(archive)
}

async fn stored_values(context: &Context, revision: &PackageRevision) -> Result<RevisionValues> {
    context.values.load(&revision.spec).await?.ok_or_else(|| {
        Setback::Failed(format!(
            "the Secret with the values of revision {} is missing from namespace {} or damaged",
            revision.number(),
            context.settings.namespace
        ))
    })
}

async fn apply(
    context: &Context,
    task: &Task,
    adopt: bool,
    take_ownership: bool,
    log: &StageLog,
) -> Result<Product> {
    let spec = &task.revision.spec;
    let install = spec.install(&task.component.name);
    let archive = archive(context, task, &task.revision).await?;
    let mut layers = stored_values(context, &task.revision)
        .await?
        .remove(&task.component.name)
        .unwrap_or_default();
    layers.add_public(&task.hook_values);
    let mut values = Map::new();
    merge(
        &mut values,
        &archive.accepted_values(&Value::Object(layers.platform)),
    );
    merge(&mut values, &Value::Object(layers.package));
    namespaces::ensure(context, &task.component.namespace, install.privileged).await?;

    let privileged = (
        format!("{}/privileged", context.settings.api_group),
        "true".to_owned(),
    );
    let component = Component {
        release: task.component.release(&spec.package),
        archive: archive.bytes,
        digest: archive.digest,
        values: values.into(),
        public_values: layers.public.into(),
        values_digest: task.component.values_digest.clone(),
        mark: spec.mark(),
        labels: install
            .privileged
            .then_some(privileged)
            .into_iter()
            .collect(),
        timeout: task.timeout.unsigned_abs(),
        adopt,
        take_ownership,
        upgrade_crds: UpgradeCrds::from_field(&install.upgrade_crds),
    };
    let number = if spec.restored_from.is_some() {
        let to = task
            .target
            .as_ref()
            .and_then(|target| target.progress(&task.component)?.backend_revision);
        context.backend.restore(&component, to, log).await?
    } else {
        context.backend.apply(&component, log).await?
    };
    Ok(Product::Release(number))
}

async fn check(context: &Context, task: &Task, checks: &mut Option<Checks>) -> Result<()> {
    let checks = match checks {
        Some(checks) => checks,
        None => {
            let spec = &task.revision.spec;
            let release = task.component.release(&spec.package);
            let progress = task.revision.progress(&task.component);
            let observed = match progress.and_then(|progress| progress.backend_revision) {
                Some(applied) => context.backend.observe_applied(&release, applied).await?,
                None => context.backend.observe(&release).await?,
            };
            let observed = observed.ok_or_else(|| {
                Setback::Failed(format!("someone uninstalled the release {release}"))
            })?;
            let install = spec.install(&task.component.name);
            checks.insert(
                Checks::new(observed.objects, &release.namespace, &install)
                    .map_err(Setback::Failed)?,
            )
        }
    };
    match context
        .poller
        .check(checks)
        .await
        .map_err(Setback::Unavailable)?
    {
        Health::Ready => Ok(()),
        Health::Progressing(message) => {
            Err(Setback::NotReady(redacted(context, task, &message).await?))
        }
        Health::Failed(message) => Err(Setback::Failed(redacted(context, task, &message).await?)),
    }
}

/// Conditions and events of a release's objects can quote its values.
async fn redacted(context: &Context, task: &Task, message: &str) -> Result<String> {
    let layers = stored_values(context, &task.revision)
        .await?
        .remove(&task.component.name)
        .unwrap_or_default();
    Ok(redact(
        message,
        &json!([layers.platform, layers.package]),
        &json!([null, layers.public]),
    ))
}

impl From<backend::Error> for Setback {
    fn from(error: backend::Error) -> Setback {
        match error.is_transient() {
            true => Setback::Unavailable(error.to_string()),
            false => Setback::Failed(error.to_string()),
        }
    }
}

impl From<ChartError> for Setback {
    fn from(error: ChartError) -> Setback {
        match error.is_transient() {
            true => Setback::Unavailable(error.to_string()),
            false => Setback::Invalid(error.to_string()),
        }
    }
}

impl From<Error> for Setback {
    fn from(error: Error) -> Setback {
        match error {
            // The object is invalid or too large, and will be next time too.
            Error::Request {
                code: Some(413 | 422),
                ..
            } => Setback::Failed(error.to_string()),
            _ => Setback::Unavailable(error.to_string()),
        }
    }
}
