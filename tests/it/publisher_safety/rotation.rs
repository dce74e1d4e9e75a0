//! Rotating the index key works as documented, and each command names the next step.

use super::*;

/// The commands in a section of docs/publishing.md.
fn documented(heading: &str) -> Vec<&'static str> {
    let page = include_str!("../../../docs/publishing.md");
    let section = page.lines().skip_while(|line| *line != heading).skip(1);
    let section = section.take_while(|line| !line.starts_with('#'));
    section
        .filter_map(|line| line.strip_prefix("    kubepkg "))
        .collect()
}

#[test]
fn the_documented_rotation_locks_nobody_out() {
    let scratch = with_root();
    let trust = "--root-key ann.pub --root-key bob.pub --root-key eve.pub --root-threshold 2";
    run(
        &scratch,
        &format!("bundle create web -o 1.tar --repo index.yaml {trust}"),
    )
    .ok();
    run(
        &scratch,
        &format!("bundle import 1.tar --store site {trust}"),
    )
    .ok();
    let steps = documented("## Rotating the index key");
    let messages = [
        "new-release.pub",
        "before you publish, sign the index with the new index keys",
        "next: kubepkg trust sign root.yaml",
        "next: kubepkg trust sign index.yaml",
        "next: publish root/, root.yaml, the index and its signature together",
    ];
    assert_eq!(steps.len(), messages.len());
    for (step, message) in steps.into_iter().zip(messages) {
        run(&scratch, step).ok().says(message);
    }
    verify(&scratch, trust).ok();
    let merge = "repo index packages --merge index.yaml --force --expires 90d --sign-key";
    run(&scratch, &format!("{merge} new-release.key"))
        .ok()
        .says("next: publish");
    run(&scratch, "bundle create web -o 2.tar --repo index.yaml").ok();
    run(&scratch, "bundle import 2.tar --store site").ok();
    run(&scratch, &format!("{merge} release.key"))
        .ok()
        .says("do not publish yet");
    verify(&scratch, trust).fails(3, "not signed by a key you trust");
}

#[test]
fn merging_too_early_names_the_step_that_was_skipped() {
    let scratch = with_root();
    let merge =
        "repo index packages --merge index.yaml --force --root-key ann.pub --sign-key eve.key";
    run(&scratch, "trust root next root.yaml --index-key eve.pub").ok();
    run(&scratch, merge).fails(3, "kubepkg trust sign root.yaml");
    run(&scratch, "trust sign root.yaml --key ann.key --key bob.key").ok();
    run(&scratch, merge).fails(3, "kubepkg trust sign index.yaml");
}

#[test]
fn a_first_root_asks_for_an_index_that_expires() {
    let scratch = unpublished();
    run(
        &scratch,
        &format!("repo index packages --url {URL} --sign-key release.key"),
    )
    .ok();
    run(&scratch, NEW_ROOT).ok();
    let signed = run(&scratch, "trust sign root.yaml --key ann.key --key bob.key").ok();
    let (_, next) = signed.stderr.split_once("next: kubepkg ").unwrap();
    run(
        &scratch,
        &next.replace("DIR", "packages").replace("INDEX", "release"),
    )
    .ok();
    verify(&scratch, "--root-key ann.pub").ok();
}
