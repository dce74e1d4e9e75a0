//! The executor that `operator run` starts when it is given no socket.

use std::fs::Permissions;
use std::io;
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;
use std::process::Stdio;

use kubepkg_helm::Helm;
use tempfile::TempDir;
use tokio::process::{Child, ChildStdin, Command};

use crate::error::CommandError;
use crate::flags::LogFormat;

/// The global flags that the child inherits.
#[derive(Debug, clap::Args)]
pub struct LogFlags {
    #[arg(from_global)]
    quiet: bool,
    #[arg(from_global)]
    log_format: LogFormat,
}

pub struct ChildExecutor {
    pub socket: PathBuf,
    process: Child,
    /// The child stops when this pipe closes, which also happens if this process is killed.
    stdin: Option<ChildStdin>,
    _folder: TempDir,
}

impl ChildExecutor {
    pub fn start(helm: &Helm, log: &LogFlags) -> io::Result<ChildExecutor> {
        let folder = tempfile::Builder::new()
            .prefix("kubepkg-executor.")
            .permissions(Permissions::from_mode(0o700))
            .tempdir()?;
        let socket = folder.path().join("socket");
        let mut process = Command::new(std::env::current_exe()?)
            .args(["operator", "executor", "--exit-with-parent"])
            .arg("--socket")
            .arg(&socket)
            .arg("--helm")
            .arg(helm.program())
            .args(log.quiet.then_some("--quiet"))
            .args(matches!(log.log_format, LogFormat::Json).then_some("--log-format=json"))
            .stdin(Stdio::piped())
            // Ctrl-C must reach only the operator, which then stops the child.
            .process_group(0)
            .spawn()?;
        Ok(ChildExecutor {
            socket,
            stdin: process.stdin.take(),
            process,
            _folder: folder,
        })
    }

    /// Completes if the child exits without being asked to.
    pub async fn failure(&mut self) -> CommandError {
        match self.process.wait().await {
            Ok(status) => CommandError::failed(format!("the executor stopped ({status})")),
            Err(error) => CommandError::io("cannot wait for the executor", error),
        }
    }

    /// Waits until the child has stopped its Helm processes and exited.
    pub async fn stop(mut self) {
        drop(self.stdin.take());
        let _ = self.process.wait().await;
    }
}
