//! Commands that change the same files at once lose no change.

use std::fs::File;
use std::io::{BufRead as _, BufReader};
use std::process::Stdio;

use super::*;

/// Holds the lock of `folder` until all commands wait for it, so they always overlap.
fn at_once(scratch: &Scratch, folder: &str, lines: &[impl AsRef<str>]) {
    let lock = File::open(scratch.path(folder)).unwrap();
    lock.lock().unwrap();
    let mut waiting = Vec::new();
    for line in lines.iter().map(AsRef::as_ref) {
        let mut command = scratch.command(&words(line));
        let mut child = command.stderr(Stdio::piped()).spawn().unwrap();
        let mut stderr = BufReader::new(child.stderr.take().unwrap()).lines();
        assert!(
            stderr.any(|line| line.unwrap().contains("waiting for")),
            "{line}"
        );
        waiting.push((child, stderr));
    }
    lock.unlock().unwrap();
    for (mut child, stderr) in waiting {
        let messages: Vec<_> = stderr.collect();
        assert!(child.wait().unwrap().success(), "{messages:?}");
    }
}

#[test]
fn withdrawals_and_merges_are_all_kept() {
    let scratch = published();
    let mut lines = Vec::new();
    for (name, version) in [("db", "1.0.0"), ("queue", "2.0.0")] {
        scratch.write(
            &format!("{name}/p.yaml"),
            Package::new(name, version).to_yaml(),
        );
        lines.push(format!("repo index {name} {MERGE}"));
        lines.push(format!(
            "repo withdraw web@{version} --reason x --sign-key release.key"
        ));
    }
    at_once(&scratch, ".", &lines);
    verify(&scratch, "--public-key release.pub").ok();
    assert_eq!(index(&scratch).packages.len(), 3);
    assert_eq!(scratch.read("index.yaml").matches("withdrawn:").count(), 2);
}

#[test]
fn signatures_of_an_index_and_of_a_package_are_all_kept() {
    let scratch = published();
    let signers = ["ann", "bob", "eve"];
    for (folder, file) in [(".", "index.yaml"), ("packages", "packages/1.0.0.yaml")] {
        let lines = signers.map(|key| format!("trust sign {file} --key {key}.key"));
        at_once(&scratch, folder, &lines);
    }
    for key in signers {
        verify(&scratch, &format!("--public-key {key}.pub")).ok();
    }
    assert_eq!(
        scratch.read("packages/1.0.0.yaml").matches("keyid").count(),
        3
    );
}

#[test]
fn signatures_of_a_root_are_all_kept_under_either_name() {
    let scratch = published();
    at_once(&scratch, ".", &[NEW_ROOT]);
    let lines = [
        "trust sign root.yaml --key ann.key",
        "trust sign root/1.yaml --key bob.key",
        "trust sign ./root.yaml --key eve.key",
    ];
    at_once(&scratch, ".", &lines);
    let keys = "--root-key ann.pub --root-key bob.pub --root-key eve.pub --root-threshold 3";
    verify(&scratch, keys).ok();
}

#[test]
fn next_roots_build_on_each_other_and_each_needs_signing() {
    let scratch = with_root();
    let lines = ["db", "queue"].map(|name| {
        format!("trust root next root.yaml --delegate {name}={name} --delegate-key {name}=eve.pub")
    });
    at_once(&scratch, ".", &lines);
    let root = run(&scratch, "trust show root.yaml -o json").ok().json();
    assert_eq!(root["delegations"].as_array().unwrap().len(), 2);
    run(&scratch, "trust sign root.yaml --key ann.key --key bob.key")
        .ok()
        .says("next: kubepkg trust sign root/2.yaml");
}

#[test]
fn changes_of_the_configuration_are_all_kept() {
    let scratch = Scratch::new();
    let add = |name| format!("repo add {name} https://{name}.example/i.yaml --allow-unsigned");
    run(&scratch, &add("old")).ok();
    let lines = [add("a"), "repo remove old".to_owned(), add("b")];
    at_once(&scratch, "../home/.config/kubepkg", &lines);
    let list = run(&scratch, "repo list -o json").ok().json();
    let repositories = list["repositories"].as_array().unwrap();
    let names: Vec<_> = repositories.iter().map(|one| &one["name"]).collect();
    assert_eq!(names, ["a", "b"]);
}

#[test]
fn an_index_made_without_merge_is_newer_and_reports_lost_withdrawals() {
    let scratch = published();
    run(
        &scratch,
        "repo withdraw web@1.0.0 --reason x --sign-key release.key",
    )
    .ok();
    let before = index(&scratch).generated;
    run(
        &scratch,
        "repo index packages --force --sign-key release.key",
    )
    .ok()
    .says("drops 1 withdrawal");
    assert!(index(&scratch).generated > before);
}
