//! Every file of the vector set by name: run here, or not and why.

use std::collections::BTreeSet;
use std::path::Path;

/// Files that are run, with the test that does. They are copied whole; cases of them that are
/// not run are listed there.
pub const RUN: &[(&str, &str)] = &[
    ("interop/constraints.jsonl", "interop/constraints.rs"),
    ("interop/digests.jsonl", "interop/digests.rs"),
    ("interop/gate.jsonl", "interop/gate.rs"),
    ("interop/index.jsonl", "interop/index.rs"),
    ("interop/resolve.jsonl", "interop/resolve.rs"),
    ("interop/select.jsonl", "interop/select.rs"),
    ("interop/genuine-root.json", "interop/signed.rs"),
    ("interop/signed-bytes.jsonl", "interop/signed.rs"),
    ("interop/trust.jsonl", "interop/trust.rs"),
    // reading, not yet how Helm's templates print the values
    ("interop/values-yaml.jsonl", "yaml.rs"),
    ("interop/versions.jsonl", "interop/versions.rs"),
    ("data/index.yaml", "../src/index/build/tests.rs"),
    ("data/index.yaml.sig", "interop/trust.rs"),
    ("data/root.yaml", "interop/trust.rs"),
    ("data/root/1.yaml", "interop/trust.rs"),
    ("data/root/2.yaml", "interop/trust.rs"),
    ("data/root/3.yaml", "interop/trust.rs"),
    ("data/root/4.yaml", "interop/trust.rs"),
    ("data/packages/app.yaml", "../src/index/build/tests.rs"),
    ("data/packages/cdi.yaml", "../src/index/build/tests.rs"),
    ("data/packages/free.yaml", "../src/index/build/tests.rs"),
    (
        "data/packages/kubevirt-ui.yaml",
        "../src/index/build/tests.rs",
    ),
];

/// Files that are not run, by their name in the set, with the reason. They are not copied.
pub const NOT_RUN: &[(&str, &str)] = &[
    (
        "bundle/cases.jsonl",
        "these modify a bundle in the Go program's format; each has a counterpart below",
    ),
    (
        "bundle/example.tar",
        "a bundle in the Go program's format, which kubepkg does not read",
    ),
    (
        "bundle/example.contents.txt",
        "the entries of that bundle in order",
    ),
];

fn tests() -> &'static Path {
    Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/tests"))
}

/// Files below `folder` that are no Rust, by their path from the folder of tests.
fn copied(folder: &str) -> BTreeSet<String> {
    let mut files = BTreeSet::new();
    for entry in std::fs::read_dir(tests().join(folder)).unwrap() {
        let entry = entry.unwrap();
        let name = format!("{folder}/{}", entry.file_name().to_str().unwrap());
        if entry.file_type().unwrap().is_dir() {
            files.extend(copied(&name));
        } else if !name.ends_with(".rs") {
            files.insert(name);
        }
    }
    files
}

#[test]
fn what_is_copied_is_run() {
    let mut there = copied("interop");
    there.extend(copied("data"));
    // one test reads them all, by the names in the list beside them
    there.retain(|file| !file.starts_with("data/keys/"));
    let run: BTreeSet<String> = RUN.iter().map(|(file, _)| (*file).to_owned()).collect();
    assert_eq!(there, run);
    for (file, test) in RUN {
        let source = std::fs::read_to_string(tests().join(test)).unwrap();
        let name = file.trim_start_matches("interop/");
        assert!(source.contains(name), "{test} does not read {file}");
    }
}

#[test]
fn what_is_not_run_is_not_copied() {
    for (file, reason) in NOT_RUN {
        assert!(!reason.is_empty());
        for folder in ["interop", "data"] {
            let copy = tests().join(folder).join(file);
            assert!(!copy.exists(), "{file} is here: run it");
        }
    }
}
