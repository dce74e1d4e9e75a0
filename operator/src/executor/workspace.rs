//! The executor's private folder, `<socket>.d`.
//!
//! ```text
//! id           the executor's ID; locked while it runs
//! cache/       Helm's cache of API discovery
//! runs/*/      chart, values and kubeconfig of one run
//! runs/*/pid   its process group; locked while Helm runs
//! ```

use std::fs::{self, DirBuilder, File, TryLockError};
use std::io::{self, Write as _};
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use kubepkg_helm::operation::{CHART_FILE, KUBECONFIG_FILE, VALUES_FILE};
use rustix::process::{Pid, Signal, kill_process_group};
use tempfile::TempDir;
use tokio::time::{sleep, timeout};

use super::protocol::Run;

pub(super) const PID_FILE: &str = "pid";

/// How long a new executor waits for the previous one to exit.
const HANDOVER: Duration = Duration::from_secs(2);
const POLL: Duration = Duration::from_millis(20);

pub(super) struct Workspace {
    pub id: String,
    pub cache: PathBuf,
    runs: PathBuf,
    _lock: File,
}

impl Workspace {
    /// Takes over the folder and ends the runs left in it. Returns `None` if it is in use.
    pub async fn open(socket: &Path) -> io::Result<Option<Workspace>> {
        let root = std::path::absolute(socket.with_added_extension("d"))?;
        let runs = root.join("runs");
        DirBuilder::new()
            .recursive(true)
            .mode(0o700)
            .create(&runs)?;
        let mut lock = File::options()
            .read(true)
            .append(true)
            .create(true)
            .open(root.join("id"))?;
        match timeout(HANDOVER, wait_for_lock(&lock)).await {
            Ok(locked) => locked?,
            Err(_) => return Ok(None),
        }
        let mut id = io::read_to_string(&lock)?;
        if id.is_empty() {
            id = super::random_id()?;
            lock.write_all(id.as_bytes())?;
        }
        for run in fs::read_dir(&runs)? {
            let run = run?.path();
            kill_orphan(&run).await?;
            fs::remove_dir_all(run)?;
        }
        Ok(Some(Workspace {
            id,
            cache: root.join("cache"),
            runs,
            _lock: lock,
        }))
    }

    /// Writes the files of `run` into a new folder.
    pub fn prepare(&self, run: &Run) -> io::Result<TempDir> {
        let folder = TempDir::with_prefix_in("run-", &self.runs)?;
        let chart = STANDARD
            .decode(&run.chart_base64)
            .map_err(io::Error::other)?;
        fs::write(folder.path().join(CHART_FILE), chart)?;
        fs::write(folder.path().join(VALUES_FILE), &run.values)?;
        fs::write(folder.path().join(KUBECONFIG_FILE), &run.kubeconfig)?;
        Ok(folder)
    }
}

/// Kills the Helm of a run whose executor died, and waits until it is gone.
async fn kill_orphan(run: &Path) -> io::Result<()> {
    let file = match File::open(run.join(PID_FILE)) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
        file => file?,
    };
    if try_lock(&file)? {
        return Ok(());
    }
    // The lock proves that the process is alive, so its ID has not been reused. If the executor
    // died before it wrote the ID, Helm ends by its own timeout.
    let id = io::read_to_string(&file)?
        .parse()
        .ok()
        .filter(|id: &i32| *id > 1);
    tracing::warn!(pid = id, "stopping a Helm process of the previous executor");
    if let Some(group) = id.and_then(Pid::from_raw) {
        // It may have exited in the meantime.
        let _ = kill_process_group(group, Signal::KILL);
    }
    wait_for_lock(&file).await
}

async fn wait_for_lock(file: &File) -> io::Result<()> {
    while !try_lock(file)? {
        sleep(POLL).await;
    }
    Ok(())
}

fn try_lock(file: &File) -> io::Result<bool> {
    match file.try_lock() {
        Ok(()) => Ok(true),
        Err(TryLockError::WouldBlock) => Ok(false),
        Err(TryLockError::Error(error)) => Err(error),
    }
}
