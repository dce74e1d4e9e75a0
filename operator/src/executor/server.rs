//! The executor's end of the socket.

use std::collections::HashMap;
use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::{FileTypeExt as _, PermissionsExt as _};
use std::path::Path;
use std::pin::pin;
use std::sync::{Arc, Weak};
use std::time::Duration;

use kubepkg_helm::Helm;
use tokio::io::AsyncReadExt as _;
use tokio::net::{UnixListener, UnixStream};
use tokio::sync::{Mutex, OwnedMutexGuard, Semaphore};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use super::protocol::{Outcome, Release, Reply, Request, Run, receive, send};
use super::workspace::{PID_FILE, Workspace};
use super::{Error, MAX_RUNS, process};

/// Extra time for Helm to report its own timeout, which names what it was waiting for.
const TIMEOUT_MARGIN: Duration = Duration::from_secs(15);

/// Pause after a failed `accept`, which usually means too many open files.
const ACCEPT_PAUSE: Duration = Duration::from_secs(1);

struct Server {
    helm: Helm,
    workspace: Workspace,
    slots: Semaphore,
    locks: Mutex<HashMap<Release, Weak<Mutex<()>>>>,
    shutdown: CancellationToken,
    /// Ends the current sessions; a child of `shutdown`.
    sessions: Mutex<CancellationToken>,
}

/// Serves `socket` until `shutdown` completes, then stops all runs and waits for them.
///
/// # Errors
/// Another executor uses the socket, or its folder is not writable.
pub async fn serve(
    helm: Helm,
    socket: &Path,
    shutdown: impl Future<Output = ()>,
) -> Result<(), Error> {
    let failed = |cause| Error::Io {
        socket: socket.to_owned(),
        cause,
    };
    let workspace = Workspace::open(socket).await.map_err(failed)?;
    let workspace = workspace.ok_or_else(|| Error::InUse(socket.to_owned()))?;
    let listener = listen(socket).map_err(failed)?;
    tracing::info!(socket = %socket.display(), helm = helm.version, "executor is listening");
    let token = CancellationToken::new();
    let server = Arc::new(Server {
        helm,
        workspace,
        slots: Semaphore::new(MAX_RUNS),
        locks: Mutex::default(),
        sessions: Mutex::new(token.child_token()),
        shutdown: token,
    });
    let connections = TaskTracker::new();
    tokio::select! {
        () = shutdown => {}
        () = server.accept(listener, &connections) => {}
    }
    server.shutdown.cancel();
    connections.close();
    connections.wait().await;
    // A stale socket does no harm: the next executor replaces it.
    let _ = fs::remove_file(socket);
    Ok(())
}

fn listen(socket: &Path) -> io::Result<UnixListener> {
    match fs::symlink_metadata(socket) {
        Ok(file) if file.file_type().is_socket() => fs::remove_file(socket)?,
        Ok(_) => return Err(io::Error::other("the path exists and is not a socket")),
        Err(_) => {}
    }
    let listener = UnixListener::bind(socket)?;
    fs::set_permissions(socket, Permissions::from_mode(0o600))?;
    Ok(listener)
}

impl Server {
    async fn accept(self: &Arc<Self>, listener: UnixListener, connections: &TaskTracker) {
        loop {
            match listener.accept().await {
                Ok((stream, _)) => {
                    let cancel = self.sessions.lock().await.clone();
                    connections.spawn(Arc::clone(self).handle(Connection { stream, cancel }));
                }
                Err(error) => {
                    tracing::warn!(%error, "failed to accept a connection; will retry");
                    tokio::time::sleep(ACCEPT_PAUSE).await;
                }
            }
        }
    }

    /// Returns `None` as soon as the connection is closed or cancelled.
    async fn handle(self: Arc<Self>, mut connection: Connection) -> Option<()> {
        match connection.receive().await? {
            Request::Identify => {}
            Request::CancelAll => {
                connection.cancel = self.shutdown.child_token();
                let mut sessions = self.sessions.lock().await;
                std::mem::replace(&mut *sessions, connection.cancel.clone()).cancel();
            }
            Request::Lock(release) => return self.session(connection, &release).await,
        }
        connection.send(&self.workspace.id).await
    }

    async fn session(&self, mut connection: Connection, release: &Release) -> Option<()> {
        let _lock = tokio::select! {
            lock = self.lock(release) => lock,
            () = connection.closed() => return None,
        };
        connection.send(&self.workspace.id).await?;
        loop {
            let run = connection.receive().await?;
            let outcome = self
                .run(release, run, connection.closed())
                .await
                .transpose()?;
            let reply: Reply = outcome.map_err(|error| format!("cannot run Helm: {error}"));
            connection.send(&reply).await?;
        }
    }

    async fn lock(&self, release: &Release) -> OwnedMutexGuard<()> {
        let mut locks = self.locks.lock().await;
        locks.retain(|_, lock| lock.strong_count() > 0);
        let lock = locks
            .get(release)
            .and_then(Weak::upgrade)
            .unwrap_or_default();
        locks.insert(release.clone(), Arc::downgrade(&lock));
        drop(locks);
        lock.lock_owned().await
    }

    async fn run(
        &self,
        release: &Release,
        run: Run,
        cancelled: impl Future<Output = ()>,
    ) -> io::Result<Option<Outcome>> {
        let mut cancelled = pin!(cancelled);
        let _slot = tokio::select! {
            biased;
            () = &mut cancelled => return Ok(None),
            slot = self.slots.acquire() => slot,
        };
        let Release { namespace, name } = release;
        let folder = self.workspace.prepare(&run)?;
        let command = run.operation.command(
            &self.helm,
            namespace,
            name,
            folder.path(),
            &self.workspace.cache,
        );
        let limit = run.operation.timeout.saturating_add(TIMEOUT_MARGIN);
        let outcome = process::run(
            command.into(),
            &folder.path().join(PID_FILE),
            limit,
            cancelled,
        )
        .await?;
        match &outcome {
            Some(Outcome {
                exit_code,
                duration,
                ..
            }) => {
                tracing::info!(namespace, name, exit_code, ?duration, "Helm exited");
            }
            None => tracing::info!(namespace, name, "Helm was cancelled"),
        }
        Ok(outcome)
    }
}

struct Connection {
    stream: UnixStream,
    cancel: CancellationToken,
}

impl Connection {
    async fn receive<T: serde::de::DeserializeOwned>(&mut self) -> Option<T> {
        let message = self
            .cancel
            .run_until_cancelled(receive(&mut self.stream))
            .await?;
        if let Err(error) = &message
            && error.kind() == io::ErrorKind::Other
        {
            tracing::warn!(%error, "refused a request");
        }
        message.ok()
    }

    async fn send(&mut self, message: &impl serde::Serialize) -> Option<()> {
        self.cancel
            .run_until_cancelled(send(&mut self.stream, message))
            .await?
            .ok()
    }

    /// A client sends nothing while it waits for an answer, so any result of a read ends the session.
    async fn closed(&mut self) {
        self.cancel.run_until_cancelled(self.stream.read_u8()).await;
    }
}
