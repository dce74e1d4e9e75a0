//! A command that is killed leaves valid files, and can be run again.

use std::os::unix::process::ExitStatusExt as _;
use std::process::Command;

use kubepkg_test_support::can_trace;
use walkdir::WalkDir;

use super::*;

/// Runs `line` and kills it at its `n`th fsync. Returns `false` if it finished before that.
/// An fsync follows every write and every rename, so this reaches each state of the files.
fn killed_at(scratch: &Scratch, line: &str, n: u32) -> bool {
    let command = scratch.command(&words(line));
    let output = Command::new("strace")
        .args(["-qq", "-o", "/dev/null", "-e"])
        .arg(format!("inject=fsync:signal=KILL:when={n}"))
        .arg(command.get_program())
        .args(command.get_args())
        .env_clear()
        .envs(std::env::var_os("PATH").map(|path| ("PATH", path)))
        .envs(
            command
                .get_envs()
                .filter_map(|(name, value)| Some((name, value?))),
        )
        .current_dir(scratch.work())
        .output()
        .unwrap();
    let killed = output.status.signal().is_some();
    assert!(killed || output.status.success(), "{output:?}");
    killed
}

/// Kills `line` at each point in turn, in a fresh folder, and passes the folder to `recover`.
/// After that no temporary file or link may be left.
fn at_every_point(setup: fn() -> Scratch, line: &str, recover: impl Fn(&Scratch)) {
    if !can_trace() {
        return;
    }
    for n in 1.. {
        let scratch = setup();
        if !killed_at(&scratch, line, n) {
            return assert!(n > 2, "{line} was not killed");
        }
        recover(&scratch);
        for entry in WalkDir::new(scratch.work()) {
            let entry = entry.unwrap();
            let hidden = entry.file_name().as_encoded_bytes().starts_with(b".");
            assert!(
                !hidden && !entry.path_is_symlink(),
                "{line}, {n}: {entry:?}"
            );
        }
    }
}

#[test]
fn an_accepted_repository_stays_accepted() {
    for line in [
        "repo withdraw web@1.0.0 --reason x --sign-key release.key",
        &format!("repo index packages --expires 9d {MERGE} --sign-key eve.key"),
        "trust sign index.yaml --key eve.key",
        "trust sign root.yaml --key eve.key",
        "trust sign root/1.yaml --key eve.key",
        "trust sign packages/1.0.0.yaml --key eve.key",
    ] {
        at_every_point(with_root, line, |scratch| {
            verify(scratch, "--public-key release.pub").ok();
            verify(scratch, "--root-key ann.pub").ok();
            run(scratch, line).ok();
            verify(scratch, "--root-key ann.pub").ok();
        });
    }
}

#[test]
fn signatures_do_not_pile_up_over_repeated_kills() {
    if !can_trace() {
        return;
    }
    let scratch = published();
    // 4 is just before the index is replaced, 5 just after.
    for (round, n) in [4, 4, 5, 4, 5, 5, 4].into_iter().enumerate() {
        let line = format!("repo withdraw web@1.0.0 --reason r{round} --sign-key release.key");
        assert!(killed_at(&scratch, &line, n));
        verify(&scratch, "--public-key release.pub").ok();
        let entries = scratch.read("index.yaml.sig").matches(" sig:").count();
        assert!((2..=3).contains(&entries), "{entries}");
    }
}

#[test]
fn a_first_index_appears_signed_or_can_be_made_again() {
    let line = "repo index packages --sign-key release.key";
    at_every_point(unpublished, line, |scratch| {
        if !scratch.path("index.yaml").exists() {
            run(scratch, line).ok();
        }
        verify(scratch, "--public-key release.pub").ok();
    });
}

#[test]
fn a_root_appears_under_both_names_or_can_be_made_again() {
    at_every_point(unpublished, NEW_ROOT, |scratch| {
        if !scratch.path("root.yaml").exists() {
            run(scratch, NEW_ROOT).ok();
        }
        assert_eq!(scratch.read("root.yaml"), scratch.read("root/1.yaml"));
    });
    let line = "trust root next root.yaml --index-key eve.pub";
    at_every_point(with_root, line, |scratch| {
        if scratch.read("root.yaml") == scratch.read("root/1.yaml") {
            verify(scratch, "--root-key ann.pub").ok();
            run(scratch, line).ok();
        }
        assert_eq!(scratch.read("root.yaml"), scratch.read("root/2.yaml"));
    });
}

#[test]
fn the_configuration_keeps_its_repositories() {
    let setup = || {
        let scratch = Scratch::new();
        run(&scratch, &format!("repo add main {URL} --allow-unsigned")).ok();
        scratch
    };
    let line = "repo add more https://more.example/i.yaml --allow-unsigned";
    at_every_point(setup, line, |scratch| {
        assert!(run(scratch, "repo list").ok().stdout.contains(URL));
    });
}
