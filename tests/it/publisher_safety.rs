//! A publisher's files stay valid through concurrent commands, crashes and key rotation.

mod arguments;
mod concurrent;
mod crashes;
mod rotation;
mod typed_files;

use kubepkg_core::index::Index;
use kubepkg_test_support::Package;

use crate::command::{Run, Scratch};

const URL: &str = "https://packages.example.com/index.yaml";
const MERGE: &str = "--merge index.yaml --force --public-key release.pub --sign-key release.key";
const NEW_ROOT: &str = "trust root new --root-key ann.pub --root-key bob.pub --root-key eve.pub \
                        --root-threshold 2 --index-key release.pub";

fn words(line: &str) -> Vec<&str> {
    line.split_whitespace().collect()
}

/// Runs a command line that needs no quoting.
pub fn run(scratch: &Scratch, line: &str) -> Run {
    scratch.run(&words(line))
}

/// Keys, and web 1.0.0 and 2.0.0 in `packages/`.
fn unpublished() -> Scratch {
    let scratch = Scratch::new();
    for key in ["release", "ann", "bob", "eve"] {
        scratch.run(&["repo", "keygen", key]).ok();
    }
    for version in ["1.0.0", "2.0.0"] {
        let text = Package::new("web", version).to_yaml();
        scratch.write(&format!("packages/{version}.yaml"), text);
    }
    scratch
}

/// The same with an index, signed by `release.key`.
pub fn published() -> Scratch {
    let scratch = unpublished();
    let line = format!("repo index packages --url {URL} --expires 90d --sign-key release.key");
    run(&scratch, &line).ok();
    scratch
}

/// The same with a root, signed by ann and bob.
fn with_root() -> Scratch {
    let scratch = published();
    run(&scratch, NEW_ROOT).ok();
    run(&scratch, "trust sign root.yaml --key ann.key --key bob.key").ok();
    scratch
}

/// Verifies the repository as a client that has never seen it.
fn verify(scratch: &Scratch, trust: &str) -> Run {
    let state = tempfile::tempdir().unwrap();
    let variables = [("XDG_STATE_HOME", state.path().to_str().unwrap())];
    scratch.run_with(
        &variables,
        &words(&format!("repo verify index.yaml {trust}")),
    )
}

fn index(scratch: &Scratch) -> Index {
    Index::read(scratch.read("index.yaml").as_bytes()).unwrap()
}
