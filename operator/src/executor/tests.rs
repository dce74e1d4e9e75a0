//! Tests of the executor's folder and protocol. The conformance test covers runs of real Helm.

use std::fs::{self, File};
use std::os::unix::process::{CommandExt as _, ExitStatusExt as _};
use std::process::Command;

use tokio::io::AsyncWriteExt as _;
use tokio::net::UnixStream;

use super::protocol::{Request, receive};
use super::workspace::{PID_FILE, Workspace};

#[tokio::test]
async fn a_socket_has_one_executor_and_keeps_its_id() {
    let folder = tempfile::tempdir().unwrap();
    let socket = folder.path().join("socket");
    let first = Workspace::open(&socket).await.unwrap().unwrap();
    assert!(Workspace::open(&socket).await.unwrap().is_none());
    let id = first.id.clone();
    drop(first);
    assert_eq!(Workspace::open(&socket).await.unwrap().unwrap().id, id);
}

#[tokio::test]
async fn a_leftover_process_is_killed_only_if_it_holds_the_lock() {
    for holds_lock in [true, false] {
        let folder = tempfile::tempdir().unwrap();
        let run = folder.path().join("socket.d/runs/old");
        fs::create_dir_all(&run).unwrap();
        let lock = File::create(run.join(PID_FILE)).unwrap();
        if holds_lock {
            lock.lock().unwrap();
        }
        let mut child = Command::new("tail")
            .args(["-f", "/dev/null"])
            .process_group(0)
            .stdin(lock)
            .spawn()
            .unwrap();
        fs::write(run.join(PID_FILE), child.id().to_string()).unwrap();

        Workspace::open(&folder.path().join("socket"))
            .await
            .unwrap();

        let pid = rustix::process::Pid::from_child(&child);
        rustix::process::kill_process(pid, rustix::process::Signal::TERM).unwrap();
        assert_eq!(
            child.wait().unwrap().signal(),
            Some(if holds_lock { 9 } else { 15 })
        );
        assert!(!run.exists());
    }
}

#[tokio::test]
async fn bad_messages_are_refused_without_quoting_them() {
    for (bytes, expected) in [
        (&b"\xff\xff\xff\xff"[..], "exceeds"),
        (b"\0\0\0\x08\"secret\"", "invalid"),
    ] {
        let (mut client, mut server) = UnixStream::pair().unwrap();
        client.write_all(bytes).await.unwrap();
        let error = receive::<Request>(&mut server)
            .await
            .err()
            .unwrap()
            .to_string();
        assert!(
            error.contains(expected) && !error.contains("secret"),
            "{error}"
        );
    }
}
