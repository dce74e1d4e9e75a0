//! Runs Helm with limits on time, memory and output.

use std::io::{self, Read};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::{Duration, Instant};

use kubepkg_core::error::shown;

/// Seconds that one call may take. The largest charts take two; a loop in a template never ends.
pub const MAX_SECONDS: u64 = 60;

/// Bytes that a chart may render to. The largest ones, definitions included, come to 8 MiB.
pub const MAX_RENDERED: usize = 128 * 1024 * 1024;

/// Bytes of address space of the process. Helm takes 1.5 GiB of it and uses a tenth.
pub const MAX_MEMORY: u64 = 3 * 1024 * 1024 * 1024;

/// Bytes of stderr that are kept.
const MAX_MESSAGE: usize = 64 * 1024;

/// The status and output of a finished process.
#[derive(Debug)]
pub(crate) struct Output {
    pub(crate) status: ExitStatus,
    pub(crate) stdout: String,
    pub(crate) stderr: String,
}

/// Why a process did not finish.
#[derive(Debug, thiserror::Error)]
pub(crate) enum RunError {
    #[error("it did not end within {MAX_SECONDS} s")]
    TooLong,
    #[error("it wrote more than {MAX_RENDERED} bytes")]
    TooMuch,
    #[error("{0}")]
    Io(#[from] io::Error),
}

/// Reads at most `limit` bytes. Also returns whether there were more.
fn read(mut from: impl Read, limit: usize) -> io::Result<(Vec<u8>, bool)> {
    let mut bytes = Vec::new();
    from.by_ref().take(limit as u64).read_to_end(&mut bytes)?;
    let more = bytes.len() == limit && from.read(&mut [0])? > 0;
    Ok((bytes, more))
}

/// Runs `command` to its end.
pub(crate) fn run(command: Command) -> Result<Output, RunError> {
    run_within(command, Duration::from_secs(MAX_SECONDS), MAX_RENDERED)
}

fn run_within(mut command: Command, time: Duration, bytes: usize) -> Result<Output, RunError> {
    command
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    let mut child = command.spawn()?;
    limit_memory(&child);
    let (sender, receiver) = channel();
    let (Some(out), Some(err)) = (child.stdout.take(), child.stderr.take()) else {
        return Err(io::Error::other("it has no output").into());
    };
    let to_err = sender.clone();
    std::thread::spawn(move || {
        // Sending fails only if the caller has stopped waiting.
        let _ = sender.send((true, read(out, bytes)));
    });
    std::thread::spawn(move || {
        let mut err = err;
        let _ = to_err.send((false, read(&mut err, MAX_MESSAGE)));
        // Drain the rest: a closed pipe would kill the process.
        let _ = io::copy(&mut err, &mut io::sink());
    });
    let deadline = Instant::now() + time;
    let (mut stdout, mut stderr) = (Vec::new(), Vec::new());
    for _ in 0..2 {
        let left = deadline.saturating_duration_since(Instant::now());
        match receiver.recv_timeout(left) {
            Ok((true, Ok((_, true)))) => return Err(stop(child, RunError::TooMuch)),
            Ok((true, Ok((text, false)))) => stdout = text,
            // Truncated stderr is not an error.
            Ok((false, Ok((text, _)))) => stderr = text,
            Ok((_, Err(error))) => return Err(stop(child, error.into())),
            Err(RecvTimeoutError::Timeout | RecvTimeoutError::Disconnected) => {
                return Err(stop(child, RunError::TooLong));
            }
        }
    }
    Ok(Output {
        status: child.wait()?,
        stdout: text(stdout),
        stderr: text(stderr),
    })
}

fn text(bytes: Vec<u8>) -> String {
    String::from_utf8(bytes)
        .unwrap_or_else(|error| String::from_utf8_lossy(error.as_bytes()).into_owned())
}

fn stop(mut child: Child, why: RunError) -> RunError {
    // This fails only if the process has already exited.
    let _ = child.kill();
    let _ = child.wait();
    why
}

/// A template can ask for any amount of memory.
#[cfg(target_os = "linux")]
fn limit_memory(child: &Child) {
    use rustix::process::{Pid, Resource, Rlimit, prlimit};
    let limit = Rlimit {
        current: Some(MAX_MEMORY),
        maximum: Some(MAX_MEMORY),
    };
    let pid = i32::try_from(child.id()).ok().and_then(Pid::from_raw);
    if pid.is_some() {
        // If the system forbids this, the time and output limits still apply.
        let _ = prlimit(pid, Resource::As, limit);
    }
}

#[cfg(not(target_os = "linux"))]
fn limit_memory(_: &Child) {}

/// Extracts Helm's error message from `stderr` as one line.
pub(crate) fn message(stderr: &str) -> String {
    let text = match stderr.find("Error: ") {
        Some(at) => &stderr[at + "Error: ".len()..],
        None => stderr,
    };
    let text = text.split("Use --debug flag").next().unwrap_or(text).trim();
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
    match text.as_str() {
        "" => "Helm says nothing".to_owned(),
        text => shown(text),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shell(script: &str, time: Duration, bytes: usize) -> Result<Output, RunError> {
        let mut command = Command::new("/bin/sh");
        command.args(["-c", script]);
        run_within(command, time, bytes)
    }

    const LONG: Duration = Duration::from_secs(60);

    #[test]
    fn error_messages_are_one_line() {
        let text = "level=WARN msg=x\nError: execution error at (a/b.yaml:1:2): needs a\npassword\n\nUse --debug flag to render out invalid YAML\n";
        assert_eq!(
            message(text),
            "execution error at (a/b.yaml:1:2): needs a password"
        );
        assert_eq!(message(""), "Helm says nothing");
    }

    #[test]
    fn both_outputs_and_the_status_are_kept() {
        let output = shell("echo out; echo err >&2; exit 3", LONG, 100).unwrap();
        assert_eq!(output.status.code(), Some(3));
        assert_eq!(
            (output.stdout.as_str(), output.stderr.as_str()),
            ("out\n", "err\n")
        );
    }

    #[test]
    fn the_time_limit_kills_the_process() {
        let failure = shell(
            "exec cat /dev/zero >/dev/null",
            Duration::from_millis(100),
            100,
        );
        assert!(matches!(failure, Err(RunError::TooLong)));
    }

    #[test]
    fn the_output_limit_kills_the_process() {
        let failure = shell("exec cat /dev/zero", LONG, 1000);
        assert!(matches!(failure, Err(RunError::TooMuch)));
        let exact = shell("printf 1234", LONG, 4).unwrap();
        assert_eq!(exact.stdout, "1234");
        let words = shell("exec head -c 1000000 /dev/zero >&2", LONG, 10).unwrap();
        assert_eq!(words.stderr.len(), MAX_MESSAGE);
    }
}
