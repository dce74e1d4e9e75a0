//! Leader election with fencing.
//!
//! A Lease elects the leader, but it cannot stop the Helm of a leader that is paused or cut off.
//! So packages are installed with a token that the next leader revokes before it starts.

mod fence;
mod installer;
mod lease;

use std::fs::File;
use std::time::Duration;

use kubepkg_core::error::{Classify, Kind};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

pub use self::installer::{INSTALLER_ACCOUNT, Installer};
use self::lease::Lease;
use crate::backend::rest::{ApiError, Rest};
use crate::executor::{Executor, random_id};

/// How long to wait for the executor, which starts at the same time as the operator.
const EXECUTOR_TIMEOUT: Duration = Duration::from_secs(60);
const EXECUTOR_POLL: Duration = Duration::from_millis(50);

/// Settings of an election.
#[derive(Clone, Debug)]
pub struct Options {
    /// Namespace of the Lease and of the installer's ServiceAccount.
    pub namespace: String,
    /// Name of the Lease.
    pub lease_name: String,
    /// How long others wait for a leader that has stopped renewing the Lease.
    pub lease_duration: Duration,
}

/// Why this process is not the leader.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A request to the API server failed.
    #[error("leader election failed: {0}")]
    Api(String),
    /// The executor or a local file is not usable.
    #[error("{0}")]
    Local(String),
    /// The process was the leader and must stop working.
    #[error("lost leadership: {0}")]
    Lost(String),
}

impl From<ApiError> for Error {
    fn from(error: ApiError) -> Error {
        Error::Api(error.to_string())
    }
}

impl Classify for Error {
    fn kind(&self) -> Kind {
        match self {
            Error::Api(_) | Error::Lost(_) => Kind::Remote,
            Error::Local(_) => Kind::Failed,
        }
    }
}

/// Leadership. The Lease and the installer's token are renewed until it is dropped.
pub struct Leader {
    lease: Lease,
    installer: Installer,
    renewals: JoinSet<Error>,
    _identity_lock: Option<IdentityLock>,
}

/// Waits until this process is the leader and no earlier leader can change a release.
///
/// # Errors
/// The executor or the API server cannot be reached, or a permission is missing.
pub async fn acquire(
    config: kube::Config,
    options: &Options,
    executor: &Executor,
) -> Result<Leader, Error> {
    let unusable = |error| {
        Error::Local(format!(
            "cannot use the executor at {}: {error}",
            executor.socket().display()
        ))
    };
    let api = Rest(connect(config.clone())?);
    let executor_id = wait_for_executor(executor).await.map_err(unusable)?;
    let (identity, identity_lock) = identity(executor, &executor_id).map_err(unusable)?;
    let token_file = executor
        .socket()
        .with_added_extension(format!("{identity}.token"));

    let lease = Lease::new(api.clone(), options, identity);
    let term = lease.acquire().await?;
    let is_first = term.is_first();
    let mut renewals = JoinSet::new();
    renewals.spawn(lease.clone().keep(term));

    executor.cancel_all().await.map_err(unusable)?;
    let secret = fence::replace(&api, options, &lease, &executor_id, is_first).await?;
    let (installer, refresh) =
        Installer::new(api, config, &options.namespace, &secret, token_file).await?;
    renewals.spawn(refresh.run());
    tracing::info!(lease = options.lease_name, "became the leader");
    Ok(Leader {
        lease,
        installer,
        renewals,
        _identity_lock: identity_lock,
    })
}

impl Leader {
    /// The credentials for installing packages.
    pub fn installer(&self) -> Installer {
        self.installer.clone()
    }

    /// Completes when leadership is lost. Cancel-safe.
    pub async fn lost(&mut self) -> Error {
        match self.renewals.join_next().await {
            Some(Ok(error)) => error,
            _ => Error::Lost("renewal has stopped".to_owned()),
        }
    }

    /// Gives up the Lease, so that the next leader need not wait for it to expire.
    pub async fn release(mut self) {
        self.renewals.shutdown().await;
        self.lease.release().await;
    }
}

fn connect(config: kube::Config) -> Result<kube::Client, Error> {
    kube::Client::try_from(config)
        .map_err(|error| Error::Local(format!("cannot create a Kubernetes client: {error}")))
}

async fn wait_for_executor(executor: &Executor) -> std::io::Result<String> {
    if let Ok(id) = executor.identify().await {
        return Ok(id);
    }
    tracing::info!(socket = %executor.socket().display(), "waiting for the executor");
    let deadline = Instant::now() + EXECUTOR_TIMEOUT;
    loop {
        match executor.identify().await {
            Err(_) if Instant::now() < deadline => sleep(EXECUTOR_POLL).await,
            result => return result,
        }
    }
}

/// Returns the name under which this process holds the Lease.
///
/// Whoever locks the file beside the socket is named after the executor. The lock proves that the
/// previous process of that name is dead, so a restarted operator resumes its Lease at once.
fn identity(
    executor: &Executor,
    executor_id: &str,
) -> std::io::Result<(String, Option<IdentityLock>)> {
    let system = rustix::system::uname();
    let host = system.nodename().to_string_lossy();
    let lock = File::create(executor.socket().with_added_extension("lock"))?;
    Ok(match lock.try_lock() {
        Ok(()) => (format!("{host}_{executor_id}"), Some(IdentityLock(lock))),
        Err(_) => (format!("{host}_{}", random_id()?), None),
    })
}

struct IdentityLock(File);

impl Drop for IdentityLock {
    fn drop(&mut self) {
        // Closing is not enough while a child process that is just starting shares the file.
        let _ = self.0.unlock();
    }
}
