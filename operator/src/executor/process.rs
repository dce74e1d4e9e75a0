//! Supervises one process group.

use std::fs::File;
use std::io::{self, Write as _};
use std::path::Path;
use std::process::Stdio;
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process_group};
use tokio::io::AsyncReadExt as _;
use tokio::process::{ChildStderr, Command};
use tokio::time::{sleep, timeout};

use super::protocol::Outcome;

/// Time between TERM and KILL, in which Helm marks its revision as failed.
const GRACE: Duration = Duration::from_secs(15);

/// Bytes kept of standard error.
const MAX_STDERR: usize = 256 * 1024;

/// Runs `command` until it exits, `limit` passes or `cancelled` completes. In each case the process
/// is gone when this returns. Returns `None` if it was cancelled.
pub(super) async fn run(
    mut command: Command,
    pid_file: &Path,
    limit: Duration,
    cancelled: impl Future<Output = ()>,
) -> io::Result<Option<Outcome>> {
    // The process inherits this lock as its standard input and holds it even if the executor dies.
    let mut lock = File::create_new(pid_file)?;
    lock.lock()?;
    let started = Instant::now();
    let mut child = command
        .process_group(0)
        .stdin(lock.try_clone()?)
        // Standard output has the chart's notes, which often show passwords.
        .stdout(Stdio::null())
        .stderr(Stdio::piped())
        .kill_on_drop(true)
        .spawn()?;
    let group = child.id().and_then(|id| Pid::from_raw(id.try_into().ok()?));
    let (Some(group), Some(stderr)) = (group, child.stderr.take()) else {
        return Err(io::Error::other("the process has no ID or no output"));
    };
    if let Err(error) = lock.write_all(group.as_raw_nonzero().to_string().as_bytes()) {
        child.kill().await?;
        return Err(error);
    }

    let (mut timed_out, mut was_cancelled) = (false, false);
    let supervise = async {
        tokio::select! {
            _ = child.wait() => {}
            () = sleep(limit) => timed_out = true,
            () = cancelled => was_cancelled = true,
        }
        // Signals fail only if the group is empty.
        if timed_out || was_cancelled {
            let _ = kill_process_group(group, Signal::TERM);
            let _ = timeout(GRACE, child.wait()).await;
        }
        let _ = kill_process_group(group, Signal::KILL);
        child.wait().await
    };
    let (status, stderr) = tokio::join!(supervise, read_tail(stderr));
    let outcome = Outcome {
        exit_code: status?.code(),
        timed_out,
        stderr,
        duration: started.elapsed(),
    };
    Ok((!was_cancelled).then_some(outcome))
}

async fn read_tail(mut stderr: ChildStderr) -> String {
    let mut tail = Vec::new();
    while let Ok(1..) = stderr.read_buf(&mut tail).await {
        tail.drain(..tail.len().saturating_sub(MAX_STDERR));
    }
    String::from_utf8_lossy(&tail).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn shell(script: &str, limit: Duration) -> Outcome {
        let folder = tempfile::tempdir().unwrap();
        let mut command = Command::new("/bin/sh");
        command.args(["-c", script]);
        let pid_file = folder.path().join("pid");
        run(command, &pid_file, limit, std::future::pending())
            .await
            .unwrap()
            .unwrap()
    }

    #[tokio::test]
    async fn the_limit_stops_the_whole_group() {
        let outcome = shell("tail -f /dev/null & wait", Duration::from_millis(50)).await;
        assert!(outcome.timed_out);
        assert_eq!(outcome.exit_code, None);
    }

    #[tokio::test]
    async fn only_the_end_of_stderr_is_kept() {
        let script = "head -c 1000000 /dev/zero >&2; echo end >&2; echo notes; exit 3";
        let outcome = shell(script, Duration::MAX).await;
        assert_eq!(
            (outcome.exit_code, outcome.stderr.len()),
            (Some(3), MAX_STDERR)
        );
        assert!(outcome.stderr.ends_with("end\n"));
    }
}
