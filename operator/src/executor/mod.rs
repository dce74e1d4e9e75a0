//! Runs Helm in a separate process that has no credentials of its own.
//!
//! The operator connects to a Unix socket, locks one release and requests runs. Two runs on one
//! release never overlap, whichever process is killed:
//!
//! * Closing the connection stops its Helm, and the release stays locked until Helm has exited.
//! * An executor listens only after every Helm that its predecessor left behind has exited.

mod client;
mod process;
mod protocol;
mod server;
#[cfg(test)]
mod tests;
mod workspace;

use std::io;
use std::path::PathBuf;

use kubepkg_core::error::{Classify, Kind};

pub use client::Executor;
pub(crate) use client::Session;
pub(crate) use protocol::{Outcome, Run};
pub use server::serve;

/// Helm processes at a time. Each needs 80 to 140 MiB.
pub const MAX_RUNS: usize = 8;

/// Why an executor could not start.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// Another executor uses the socket.
    #[error("another executor is running on {}", .0.display())]
    InUse(PathBuf),
    /// The socket or the folder beside it is not usable.
    #[error("cannot start the executor on {}: {cause}", socket.display())]
    Io {
        /// Path of the socket.
        socket: PathBuf,
        /// The system's error.
        cause: io::Error,
    },
}

impl Classify for Error {
    fn kind(&self) -> Kind {
        Kind::Failed
    }
}

/// Returns an identifier that no other process has.
pub(crate) fn random_id() -> io::Result<String> {
    let number = getrandom::u64().map_err(|error| io::Error::other(error.to_string()))?;
    Ok(format!("{number:016x}"))
}
