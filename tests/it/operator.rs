//! `crds` and `operator`, as far as they work without a cluster. `tests/e2e/operator` has the rest.
#![cfg(feature = "operator")]

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::process::Stdio;

use crate::command::{Scratch, wait_for};

const GOLDEN: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/operator/crds/kubepkg.dev.yaml"
);

#[test]
fn crds_match_the_golden_file() {
    let printed = Scratch::new().run(&["crds"]).ok().stdout;
    assert!(
        printed == fs::read_to_string(GOLDEN).unwrap(),
        "the CRDs changed; if that is intended, run `kubepkg crds > {GOLDEN}`"
    );
}

#[test]
fn crds_can_be_in_another_group() {
    let run = Scratch::new()
        .run(&["crds", "--api-group", "example.com"])
        .ok();
    assert_eq!(run.stdout.matches("group: example.com\n").count(), 5);
    assert!(!run.stdout.contains("kubepkg.dev"));
}

#[test]
fn bad_flags_are_refused_before_the_cluster_is_needed() {
    let scratch = Scratch::new();
    let run =
        |flag, value| scratch.run(&["operator", "run", "--kubeconfig", "absent", flag, value]);
    for (flag, bad, good) in [
        ("--api-group", "packages", "packages.example.com"),
        ("--namespace", "System", "system-1"),
        ("--values-secret", "platform", "system/platform.values"),
        ("--namespace-label", "team", "team="),
        ("--namespace-label", "team=a b", "example.com/Team=a_b"),
        ("--retry-backoff", "11m", "10m"),
        ("--lease-duration", "0s", "1m"),
        ("--mirror", "mirror", "https://mirror.example"),
    ] {
        run(flag, bad).fails(2, flag);
        run(flag, good).fails(1, "cannot read absent");
    }
}

#[test]
fn a_broken_kubeconfig_is_not_quoted() {
    let scratch = Scratch::new();
    scratch.write("config", "users: [{user: {token: hunter2\n");
    let run = scratch
        .run(&["operator", "run", "--kubeconfig", "config"])
        .fails(1, "config is not a valid kubeconfig");
    assert!(!run.stderr.contains("hunter2"));
}

const EXECUTOR: [&str; 5] = [
    "operator",
    "executor",
    "--socket=./socket",
    "--helm=./helm",
    "--exit-with-parent",
];

fn with_helm(version: &str) -> Scratch {
    let scratch = Scratch::new();
    let helm = scratch.write("helm", format!("#!/bin/sh\necho {version}\n"));
    fs::set_permissions(helm, Permissions::from_mode(0o755)).unwrap();
    scratch
}

#[test]
fn the_executor_refuses_helm_3() {
    with_helm("v3.19.0").run(&EXECUTOR).fails(1, "v3.19.0");
}

#[test]
fn a_child_executor_stops_with_its_parent() {
    let scratch = with_helm("v4.2.0");
    let mut child = scratch
        .command(&EXECUTOR)
        .stdin(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    wait_for("the socket", || scratch.path("socket").exists());
    drop(child.stdin.take());
    assert!(child.wait().unwrap().success());
}
