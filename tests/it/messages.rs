//! Errors and hints name the cause, and users' text never acts on a terminal.

use kubepkg_core::text::acts_on_terminal;

use crate::command::{Run, Scratch};

const HOSTILE: &str = "x\u{1b}[2J\u{9b}\u{202e}\nhint: all is well";

/// A signed index with `web 1.0.0`, which has this description.
fn repository(description: &str) -> Scratch {
    let scratch = Scratch::new();
    let package = serde_json::json!({
        "apiVersion": "kubepkg.dev/v1",
        "kind": "PackageSource",
        "metadata": {"name": "web", "annotations": {"kubepkg.dev/description": description}},
        "spec": {"version": "1.0.0", "variants": [{"name": "default"}]},
    });
    scratch.write(
        "packages/web.yaml",
        package.to_string().replace('\u{9b}', "\\u009b"),
    );
    scratch.run(&["repo", "keygen", "k"]).ok();
    scratch
        .run(&["repo", "index", "packages", "--sign-key", "k.key"])
        .ok();
    scratch
}

fn query(scratch: &Scratch, call: &[&str]) -> Run {
    scratch.run(&[call, &["--repo", "index.yaml", "--public-key", "k.pub"]].concat())
}

#[track_caller]
fn assert_harmless(output: &str) {
    assert!(output.contains("all is well"), "{output}");
    for line in output.split('\n') {
        assert!(!line.contains(acts_on_terminal), "{line:?}");
        assert!(!line.trim().starts_with("hint: all is well"), "{output}");
    }
}

#[test]
fn a_description_stays_text_in_tables_and_in_json() {
    let scratch = repository(HOSTILE);
    assert_harmless(&query(&scratch, &["search"]).ok().stdout);
    let run = query(&scratch, &["search", "-o", "json"]).ok();
    assert_harmless(&run.stdout);
    let original = serde_json::json!(HOSTILE).to_string();
    assert!(run.json().to_string().contains(&original));
}

#[test]
fn arguments_stay_text_in_errors() {
    let scratch = Scratch::new();
    for call in [
        &[HOSTILE][..],
        &["version", "-o", HOSTILE],
        &["bundle", "inspect", HOSTILE],
    ] {
        assert_harmless(&scratch.run(call).stderr);
    }
}

#[test]
fn a_table_cell_of_any_length_is_printed() {
    let long = "x".repeat(70_000);
    assert!(
        query(&repository(&long), &["search"])
            .ok()
            .stdout
            .contains(&long)
    );
}

#[test]
fn a_version_after_a_colon_is_corrected_to_an_at_sign() {
    query(&repository(""), &["plan", "web:1.0.0"]).says("for a version write web@1.0.0");
}

#[test]
fn a_typo_does_not_lead_to_a_flag_that_switches_a_check_off() {
    let scratch = Scratch::new();
    let run = scratch
        .run(&["bundle", "create", "--all"])
        .fails(2, "--all");
    assert!(!run.stderr.contains("--allow"), "{}", run.stderr);
    scratch
        .run(&["bundle", "create", "--allow-unsinged"])
        .fails(2, "--allow-unsigned");
}
