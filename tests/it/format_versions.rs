//! Files of a newer format are refused as such, and files of older formats still open.

use kubepkg_core::index::signature::Signatures;
use kubepkg_core::keys::PrivateKey;
use serde_json::{Value, json};

use crate::command::Scratch;
use crate::publisher_safety::{published, run};

const NEWER: &str = "needs a newer kubepkg";
const VERIFY: &str = "repo verify index.yaml --public-key release.pub";
const RECORDS: &str = "../home/.local/state/kubepkg/trust/remembered.json";

fn set_api_version(scratch: &Scratch, file: &str, version: &str) -> String {
    let text = scratch.read(file);
    let (first, rest) = text.split_once('\n').unwrap();
    assert!(first.starts_with("apiVersion:"));
    let text = format!("apiVersion: {version}\n{rest}");
    scratch.write(file, &text);
    text
}

#[test]
fn every_version_that_the_version_command_lists_is_read_in_any_group() {
    let formats = run(&Scratch::new(), "version -o json").ok().json()["formats"].take();
    let versions = formats["index"]["reads"].as_array().unwrap();
    assert_eq!(versions.len(), 3);
    assert_eq!(formats["packageSource"]["reads"], formats["index"]["reads"]);
    for version in versions {
        let version = version
            .as_str()
            .unwrap()
            .replace("kubepkg.dev", "example.org");
        let scratch = published();
        for file in ["index.yaml", "packages/1.0.0.yaml"] {
            set_api_version(&scratch, file, &version);
            run(&scratch, &format!("trust sign {file} --key release.key")).ok();
        }
        run(&scratch, VERIFY).ok();
        run(&scratch, "repo index packages -o -").ok();
    }
}

#[test]
fn no_command_reads_a_newer_index() {
    let scratch = published();
    let text = set_api_version(&scratch, "index.yaml", "kubepkg.dev/v2");
    let key = PrivateKey::from_pem(&scratch.read("release.key")).unwrap();
    scratch.write(
        "index.yaml.sig",
        Signatures::write_plain(&key.sign(text.as_bytes())),
    );
    for line in [
        VERIFY,
        "repo show index.yaml",
        "search --repo index.yaml --public-key release.pub",
        "plan web --repo index.yaml --public-key release.pub",
        "bundle create web -o a.tar --repo index.yaml --public-key release.pub",
        "repo withdraw web@1.0.0 --reason x --sign-key release.key",
        "repo index packages --merge index.yaml --force --sign-key release.key",
    ] {
        run(&scratch, line)
            .fails(3, NEWER)
            .says("kubepkg.dev/v2")
            .says("hint: upgrade kubepkg");
    }
    assert_eq!(scratch.read("index.yaml"), text);
}

#[test]
fn a_newer_index_is_signed_as_bytes_with_a_warning() {
    let scratch = published();
    set_api_version(&scratch, "index.yaml", "kubepkg.dev/v2");
    run(&scratch, "trust sign index.yaml --key ann.key")
        .ok()
        .says(NEWER);
    // The version is checked only after the signature.
    run(&scratch, "repo verify index.yaml --public-key ann.pub").fails(3, NEWER);
}

#[test]
fn a_newer_package_source_is_refused_for_its_version_and_not_its_members() {
    let scratch = published();
    set_api_version(
        &scratch,
        "packages/1.0.0.yaml",
        "kubepkg.dev/v2\nlater: true",
    );
    for line in [
        "repo index packages -o -",
        "trust sign packages/1.0.0.yaml --key ann.key",
    ] {
        run(&scratch, line)
            .fails(3, NEWER)
            .says("packages/1.0.0.yaml:1");
    }
}

/// A repository that was rolled back after a run accepted its newer index; that run's trust
/// records; and the id of the repository's record.
fn rolled_back() -> (Scratch, Value, String) {
    let scratch = published();
    let old = ["index.yaml", "index.yaml.sig"].map(|file| (file, scratch.read(file)));
    run(
        &scratch,
        "repo withdraw web@1.0.0 --reason x --sign-key release.key",
    )
    .ok();
    run(&scratch, VERIFY).ok();
    for (file, text) in old {
        scratch.write(file, text);
    }
    let records = serde_json::from_str(&scratch.read(RECORDS)).unwrap();
    let shown = run(&scratch, "trust show -o json").ok().json();
    let id = shown["entries"][0]["id"].as_str().unwrap().to_owned();
    (scratch, records, id)
}

#[test]
fn records_without_a_version_or_with_added_members_still_protect() {
    let (scratch, mut records, id) = rolled_back();
    for record in records.as_object_mut().unwrap().values_mut() {
        assert_eq!(
            record.as_object_mut().unwrap().remove("version"),
            Some(json!(1))
        );
    }
    for path in [
        "",
        "/known-keys",
        &format!("/known-keys/entries/{id}"),
        &format!("/{id}"),
    ] {
        records.pointer_mut(path).unwrap()["later"] = json!({"a": 1});
        scratch.write(RECORDS, records.to_string());
        run(&scratch, VERIFY).fails(3, "refusing a rollback");
    }
}

#[test]
fn newer_records_and_unknown_policies_ask_for_an_upgrade_and_are_kept() {
    let (scratch, records, id) = rolled_back();
    for (path, member) in [
        ("", "version"),
        ("/known-keys", "version"),
        (&format!("/{id}"), "version"),
        (&format!("/{id}/trust"), "witnesses"),
        (&format!("/{id}/trust/keys"), "revoked"),
    ] {
        let mut newer = records.clone();
        newer.pointer_mut(path).unwrap()[member] = json!(2);
        scratch.write(RECORDS, newer.to_string());
        for line in [VERIFY, &format!("trust reset {id}")] {
            run(&scratch, line).fails(3, NEWER).says("keep the record");
        }
        assert_eq!(scratch.read(RECORDS), newer.to_string());
    }
}
