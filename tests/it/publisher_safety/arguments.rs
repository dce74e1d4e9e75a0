//! URLs with secrets, links and `~` in arguments.

use std::os::unix::fs::symlink;

use super::*;
use crate::publisher::Publisher;

#[test]
fn merge_does_not_print_the_secrets_of_its_url() {
    let scratch = published();
    let publisher = Publisher::new();
    let url = publisher.repo().replace("://", "://ann:SECRET@");
    let line = format!("repo index packages -o - --merge {url}?token=SECRET");
    let missing = run(&scratch, &line).ok().says("does not exist yet");
    publisher.publish(&[]);
    let found = run(&scratch, &line).ok().says("continuing http");
    for run in [missing, found] {
        assert!(!run.stderr.contains("SECRET"), "{}", run.stderr);
    }
}

#[test]
fn images_refuses_a_url_without_printing_its_password() {
    let scratch = published();
    let refused =
        run(&scratch, "images http://ann:SECRET@example.com/c@1.0.0").fails(4, "not URLs");
    assert!(!refused.stderr.contains("SECRET"), "{}", refused.stderr);
}

#[test]
fn the_url_of_a_key_may_have_a_query() {
    let scratch = published();
    verify(&scratch, &format!("--public-key {URL}?a=1&b=2=release.pub")).ok();
}

#[test]
fn a_withdrawal_through_links_changes_the_real_files() {
    let scratch = published();
    std::fs::create_dir(scratch.path("links")).unwrap();
    for (name, version) in [("index.yaml", "1.0.0"), ("index.yaml.sig", "2.0.0")] {
        let link = scratch.path("links").join(name);
        symlink(scratch.path(name), &link).unwrap();
        let flags = "--index links/index.yaml --sign-key release.key";
        run(
            &scratch,
            &format!("repo withdraw web@{version} --reason bad-{version} {flags}"),
        )
        .ok();
        assert!(link.is_symlink());
        assert!(
            scratch
                .read("index.yaml")
                .contains(&format!("bad-{version}"))
        );
        verify(&scratch, "--public-key release.pub").ok();
    }
}

#[test]
fn only_a_dangling_link_to_yaml_stops_the_index() {
    let scratch = published();
    symlink("nowhere", scratch.path("packages/l.txt")).unwrap();
    run(&scratch, "repo index packages -o -")
        .ok()
        .says("skipped packages/l.txt: it is a link");
    symlink("nowhere", scratch.path("packages/l.yaml")).unwrap();
    run(&scratch, "repo index packages -o -").fails(4, "l.yaml");
}

#[test]
fn paths_of_keys_and_repositories_may_start_with_a_tilde() {
    let scratch = published();
    let home = scratch.work();
    for key in ["~/release.pub", &format!("{URL}=~/release.pub")] {
        let call = ["search", "--repo=~/index.yaml", "--public-key", key];
        scratch
            .run_with(&[("HOME", home.to_str().unwrap())], &call)
            .ok();
    }
}

#[test]
fn with_a_mirror_a_missing_root_suggests_an_import() {
    let scratch = published();
    verify(&scratch, "--root-key ann.pub").fails(3, "ask the publisher");
    let mirror = Publisher::new();
    let flags = format!("--root-key ann.pub --mirror {}", mirror.upstream.url("/"));
    verify(&scratch, &flags).fails(3, "bundle import FILE --root-key");
}
