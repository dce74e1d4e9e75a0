//! The operator's end of the socket.

use std::io;
use std::path::{Path, PathBuf};

use tokio::net::UnixStream;

use super::protocol::{Outcome, Release, Reply, Request, Run, receive, send};

/// The address of an executor.
#[derive(Clone, Debug)]
pub struct Executor {
    socket: PathBuf,
}

/// Exclusive access to one release. Dropping it stops the running Helm.
pub(crate) struct Session(UnixStream);

impl Executor {
    /// Refers to the executor at `socket`, without connecting.
    pub fn new(socket: PathBuf) -> Executor {
        Executor { socket }
    }

    /// The path of the socket.
    pub fn socket(&self) -> &Path {
        &self.socket
    }

    /// Returns the executor's ID, which stays the same when it restarts on the same socket.
    pub async fn identify(&self) -> io::Result<String> {
        Ok(self.request(Request::Identify).await?.1)
    }

    /// Ends all sessions, including those of other operators.
    pub(crate) async fn cancel_all(&self) -> io::Result<()> {
        self.request(Request::CancelAll).await.map(drop)
    }

    /// Waits until the release has no other session and no running Helm.
    pub(crate) async fn lock(&self, namespace: &str, name: &str) -> io::Result<Session> {
        let release = Release {
            namespace: namespace.to_owned(),
            name: name.to_owned(),
        };
        Ok(Session(self.request(Request::Lock(release)).await?.0))
    }

    async fn request(&self, request: Request) -> io::Result<(UnixStream, String)> {
        let mut stream = UnixStream::connect(&self.socket).await?;
        send(&mut stream, &request).await?;
        let id = receive(&mut stream).await?;
        Ok((stream, id))
    }
}

impl Session {
    /// Runs Helm on the release and waits until it has exited.
    pub(crate) async fn run(&mut self, run: &Run) -> io::Result<Outcome> {
        send(&mut self.0, run).await?;
        receive::<Reply>(&mut self.0)
            .await?
            .map_err(io::Error::other)
    }
}
