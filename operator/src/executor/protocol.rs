//! Messages between operator and executor: a big-endian `u32` length, then JSON.

use std::io;
use std::time::Duration;

use kubepkg_helm::operation::Operation;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::UnixStream;

/// Maximum size of a message, which may contain a chart.
const MAX_MESSAGE: u32 = 96 * 1024 * 1024;

/// The first message of a connection. The executor answers with its ID when it has complied.
#[derive(Serialize, Deserialize)]
pub(super) enum Request {
    /// Only asks for the ID.
    Identify,
    /// Ends all sessions.
    CancelAll,
    /// Starts a session. Each further message is a [`Run`], answered by a [`Reply`].
    Lock(Release),
}

#[derive(Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Release {
    pub namespace: String,
    pub name: String,
}

/// A run of Helm with the content of its files. The executor builds the arguments.
#[derive(Serialize, Deserialize)]
pub(crate) struct Run {
    pub operation: Operation,
    pub kubeconfig: String,
    pub values: String,
    pub chart_base64: String,
}

/// How Helm ended, or why it could not be started.
pub(super) type Reply = Result<Outcome, String>;

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Outcome {
    /// `None` if a signal ended the process.
    pub exit_code: Option<i32>,
    /// Whether the executor stopped the process.
    pub timed_out: bool,
    /// The end of standard error, not redacted.
    pub stderr: String,
    pub duration: Duration,
}

pub(super) async fn send(stream: &mut UnixStream, message: &impl Serialize) -> io::Result<()> {
    let json = serde_json::to_vec(message)?;
    stream
        .write_u32(check_length(json.len().try_into().unwrap_or(u32::MAX))?)
        .await?;
    stream.write_all(&json).await
}

pub(super) async fn receive<T: DeserializeOwned>(stream: &mut UnixStream) -> io::Result<T> {
    let mut json = vec![0; check_length(stream.read_u32().await?)? as usize];
    stream.read_exact(&mut json).await?;
    // The parser's error could quote values.
    serde_json::from_slice(&json).map_err(|_| {
        io::Error::other("invalid message; operator and executor must have the same version")
    })
}

fn check_length(length: u32) -> io::Result<u32> {
    if length > MAX_MESSAGE {
        return Err(io::Error::other(format!(
            "a message exceeds {MAX_MESSAGE} bytes"
        )));
    }
    Ok(length)
}
