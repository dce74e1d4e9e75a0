//! The operator's I/O: watches that fill a cache, and workers that carry out the plan.

pub(crate) mod cache;
mod collection;
mod config;
mod error;
mod events;
mod namespaces;
mod tasks;
mod values;
mod watches;
mod worker;
mod writes;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{Mutex, mpsc};
use tokio::task::JoinSet;

use self::cache::Cache;
use self::collection::Collection;
pub use self::error::Error;
use self::values::ValuesStore;
use crate::api::{Kind, ValuesFrom};
use crate::backend::Backend;
use crate::backend::helm::HelmBackend;
use crate::charts::{Charts, Connection};
use crate::executor::Executor;
use crate::leader::{self, Installer};
use crate::readiness::Poller;
use crate::world::{DocumentRef, Policy};

/// The settings of [`run`].
pub struct Settings {
    /// The cluster and the operator's own credentials.
    pub kube: kube::Config,
    /// The socket of the executor.
    pub socket: PathBuf,
    /// The namespace of the Lease, the installer account, and stored charts and values.
    pub namespace: String,
    /// The API group of the operator's kinds.
    pub api_group: String,
    /// A folder for downloaded charts. It may be lost at any time.
    pub cache_dir: PathBuf,
    /// How charts are fetched, unless the OperatorConfig says otherwise.
    pub connection: Connection,
    /// Namespace and name of the Secret with the platform values.
    pub values_secret: Option<(String, String)>,
    /// Labels for the namespaces that the operator creates.
    pub namespace_labels: BTreeMap<String, String>,
    /// The wait before the first retry of a failed revision. It doubles with each failure.
    pub retry_backoff: Duration,
    /// The longest wait before a retry.
    pub retry_backoff_max: Duration,
    /// How long other operators wait for a silent leader.
    pub lease_duration: Duration,
}

/// What all workers share.
struct Context {
    settings: Settings,
    /// The operator's own account, for its own kinds and namespace.
    client: kube::Client,
    /// The account for everything else. The next leader revokes its token.
    installer: kube::Client,
    cache: Cache,
    charts: Charts,
    values: ValuesStore,
    backend: Box<dyn Backend>,
    poller: Poller,
    /// Held from the decision to create a revision until the cache has it. Without it, two
    /// conflicting packages could both find the cluster free.
    admission: Mutex<()>,
}

impl Context {
    fn collection(&self, kind: Kind) -> Collection {
        Collection::new(&self.client, kind.resource(&self.settings.api_group), None)
    }
}

/// Waits to become the leader, then reconciles packages until `shutdown` completes.
///
/// # Errors
///
/// Fails if the cluster is not set up for the operator, or if the leadership is lost.
pub async fn run(settings: Settings, shutdown: impl Future<Output = ()>) -> Result<(), Error> {
    let mut shutdown = pin!(shutdown);
    let client = kube::Client::try_from(settings.kube.clone())
        .map_err(|error| Error::Internal(format!("cannot use the kubeconfig: {error}")))?;
    let executor = Executor::new(settings.socket.clone());
    let mut leader = tokio::select! {
        leader = elect(&settings, &client, &executor) => leader?,
        () = &mut shutdown => return Ok(()),
    };

    let mut tasks = JoinSet::new();
    let installer = leader.installer();
    let result = tokio::select! {
        result = supervise(settings, client, installer, executor, &mut tasks) => result,
        lost = leader.lost() => return Err(lost.into()),
        () = shutdown => Ok(()),
    };
    tasks.shutdown().await;
    leader.release().await;
    result
}

async fn elect(
    settings: &Settings,
    client: &kube::Client,
    executor: &Executor,
) -> Result<leader::Leader, Error> {
    let group = &settings.api_group;
    for kind in [
        Kind::Package,
        Kind::PackageSource,
        Kind::PackageRevision,
        Kind::OperatorConfig,
    ] {
        if !Collection::new(client, kind.resource(group), None)
            .is_served()
            .await?
        {
            return Err(Error::MissingCrd {
                plural: kind.resource(group).plural,
                group: group.clone(),
            });
        }
    }
    let options = leader::Options {
        namespace: settings.namespace.clone(),
        lease_name: group.clone(),
        lease_duration: settings.lease_duration,
    };
    Ok(leader::acquire(settings.kube.clone(), &options, executor).await?)
}

async fn supervise(
    settings: Settings,
    client: kube::Client,
    installer: Installer,
    executor: Executor,
    tasks: &mut JoinSet<()>,
) -> Result<(), Error> {
    let values = ValuesStore::new(&client, &settings.namespace);
    let policy = Policy {
        platform_values: settings.values_secret.clone().map(|(namespace, name)| {
            DocumentRef::from(&ValuesFrom {
                namespace,
                name,
                ..ValuesFrom::default()
            })
        }),
        retry_backoff: settings.retry_backoff,
        retry_backoff_max: settings.retry_backoff_max,
        digest_key: values.digest_key().await?,
    };
    let (sender, mut new_packages) = mpsc::unbounded_channel();
    let context = Arc::new(Context {
        cache: Cache::new(policy, sender),
        charts: Charts::new(
            client.clone(),
            &settings.namespace,
            &settings.cache_dir,
            settings.connection.clone(),
        )?,
        poller: Poller::new(installer.client()),
        installer: installer.client(),
        backend: Box::new(HelmBackend::new(installer, executor)),
        admission: Mutex::new(()),
        values,
        client,
        settings,
    });

    // No chart may be fetched before the mirror is known, and nothing decided on a partial cache.
    config::load(&context).await?;
    tasks.spawn(config::follow(Arc::clone(&context)));
    watches::start(&context, tasks).await;
    tracing::info!(group = context.settings.api_group, "reconciling packages");
    loop {
        tokio::select! {
            Some((name, changes)) = new_packages.recv() => {
                tasks.spawn(worker::run(Arc::clone(&context), name, changes));
            }
            Some(ended) = tasks.join_next() => ended.map_err(|panic| Error::Internal(panic.to_string()))?,
        }
    }
}
