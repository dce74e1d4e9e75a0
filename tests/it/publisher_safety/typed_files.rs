//! PackageSources, trust files and the configuration, as people write and save them.

use super::*;

const PACKAGES_PAGE: &str = include_str!("../../../docs/packages.md");

/// `text` as Notepad and PowerShell save it.
fn windows_forms(text: &str) -> [Vec<u8>; 2] {
    let text = format!("\u{FEFF}{}", text.replace('\n', "\r\n"));
    let wide = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
    [text.into_bytes(), wide]
}

#[test]
fn every_skipped_file_is_named_with_the_reason() {
    let scratch = Scratch::new();
    let db = Package::new("db", "1.0.0").to_yaml();
    let web = Package::new("web", "1.0.0").to_yaml();
    scratch.write("p/web.YAML", format!("kind: Secret\n---\n{web}"));
    scratch.write("p/typo.yaml", db.replace("PackageSource", "Packagesource"));
    scratch.write("p/empty.yml", "# later\n");
    scratch.write("p/values.yaml", "replicas: 1\n");
    for name in ["p/db.yaml.txt", "p/.old/db.yaml", "p/a\nb"] {
        scratch.write(name, &db);
    }
    std::os::unix::fs::symlink("nowhere", scratch.path("p/.#web.yaml")).unwrap();
    run(&scratch, "repo index p")
        .ok()
        .says("1 package, 1 version")
        .says("skipped p/web.YAML:1: its kind is \"Secret\"")
        .says("skipped p/typo.yaml:1: its kind is \"Packagesource\", not \"PackageSource\"")
        .says("skipped p/empty.yml: it has no YAML document")
        .says("skipped p/values.yaml:1: it has no kind")
        .says("skipped p/db.yaml.txt: its name does not end in .yaml or .yml")
        .says("skipped p/.old: its name starts with a dot")
        .says("skipped p/.#web.yaml: ")
        .says(r"skipped p/a\nb: ");
}

#[test]
fn packages_saved_on_windows_are_indexed_and_signed() {
    let scratch = published();
    let file = "packages/2.0.0.yaml";
    for bytes in windows_forms(&scratch.read(file)) {
        scratch.write(file, &bytes);
        // A merge refuses a published version whose content has changed.
        run(&scratch, &format!("repo index packages {MERGE}"))
            .ok()
            .says("2 versions unchanged");
        run(&scratch, &format!("trust sign {file} --key ann.key")).ok();
        let signed = scratch.read(file);
        assert!(signed.contains("keyid"));
        assert_eq!(signed.contains("\r\n"), str::from_utf8(&bytes).is_ok());
    }
}

#[test]
fn trust_files_and_the_configuration_may_be_saved_on_windows() {
    let scratch = published();
    let trust = format!(
        "apiVersion: kubepkg.dev/v1\nkind: Trust\nentries:\n- url: {URL}\n  keys: [release.pub]\n"
    );
    for bytes in windows_forms(&trust) {
        scratch.write("trust.yaml", bytes);
        verify(&scratch, "--trust trust.yaml").ok();
        assert!(
            run(&scratch, "trust show trust.yaml")
                .ok()
                .stdout
                .contains(URL)
        );
    }
    run(&scratch, &format!("repo add main {URL} --trust trust.yaml")).ok();
    let config = "../home/.config/kubepkg/config.yaml";
    for bytes in windows_forms(&scratch.read(config)) {
        scratch.write(config, bytes);
        assert!(run(&scratch, "repo list").ok().stdout.contains(URL));
    }
}

#[test]
fn trust_show_explains_a_faulty_trust_file_as_the_trust_flag_does() {
    let scratch = published();
    for text in [
        "",
        "kind: trust\n",
        "entries: []\n",
        "kind: Trust\nentries: [\n",
    ] {
        scratch.write("trust.yaml", text);
        let expected = verify(&scratch, "--trust trust.yaml").stderr;
        run(&scratch, "trust show trust.yaml").fails(2, &expected);
    }
    run(&scratch, "trust show index.yaml").fails(3, "hint: kubepkg repo show index.yaml");
}

#[test]
fn a_withdrawal_is_one_line() {
    let scratch = published();
    let withdraw = words("repo withdraw web@1.0.0 --sign-key release.key");
    for (reason, replacement) in [("a\nb", "2.0.0"), ("a\u{202E}b", "2.0.0"), ("a", "2\n3")] {
        let flags = ["--reason", reason, "--replacement", replacement];
        scratch
            .run(&[&withdraw[..], &flags].concat())
            .fails(2, "must be one line");
    }
}

#[test]
fn a_secret_in_a_chart_url_gets_a_warning() {
    let scratch = Scratch::new();
    let digest = Some(kubepkg_core::Digest::sha256("chart"));
    let url = "https://charts.example/?token=hunter2";
    let web = Package::new("web", "1.0.0").chart(url, "web", "1.0.0", digest);
    scratch.write("p/web.yaml", web.to_yaml());
    let run = run(&scratch, "repo index p")
        .ok()
        .says("has a password or query");
    assert!(!run.stderr.contains("hunter2"));
}

#[test]
fn the_documented_examples_are_valid_and_errors_lead_to_them() {
    let scratch = Scratch::new();
    for (n, block) in PACKAGES_PAGE.split("```yaml\n").skip(1).enumerate() {
        scratch.write(&format!("p/{n}.yaml"), block.split_once("```").unwrap().0);
    }
    run(&scratch, "repo index p").ok().says("2 packages");
    let plan = run(&scratch, "plan shop --repo index.yaml --allow-unsigned").ok();
    assert!(plan.stdout.contains("web"), "{}", plan.stdout);
    scratch.write(
        "p/0.yaml",
        scratch.read("p/0.yaml").replace("install:", "values:"),
    );
    run(&scratch, "repo index p --force").fails(3, "docs/packages.md");
}
