//! Settings that make nodes pull from the mirror.
//!
//! `tests/e2e/nodes` gives the same settings to containerd and talosctl.

use kubepkg_test_support::ImageBuilder;

use crate::command::Run;
use crate::maker::Maker;

const NGINX: &str = "registry.hub.docker.com/library/nginx:1";

/// A site whose bundle and store hold one image.
fn site(reference: &str) -> Maker {
    let maker = Maker::new();
    let image = ImageBuilder::new(1).build();
    maker.image("docker.io/library/nginx", &["1"], &image);
    maker.image("registry.k8s.io/pause", &["3.10"], &image);
    let reference = reference.replace("DIGEST", &image.digest().to_string());
    let upstream = maker.upstream.url("");
    maker
        .create(&["--image", &reference, "--mirror", &upstream])
        .ok();
    maker.import_on_its_word();
    maker
}

/// Writes settings into a folder named `kind`.
fn node_config(site: &Maker, kind: &str, flags: &[&str]) -> Run {
    let call = ["node-config", kind, "--mirror", "https://m", "-o", kind];
    site.scratch.run(&[&call[..], flags].concat()).ok()
}

#[test]
fn a_missing_pause_image_is_a_warning() {
    for (image, missing) in [
        (NGINX, true),
        ("registry.k8s.io/pause@DIGEST", true),
        ("registry.k8s.io/pause:3.10", false),
    ] {
        let site = site(image);
        for kind in ["containerd", "talos"] {
            for source in ["site.tar", "--store=store"] {
                let run = node_config(&site, kind, &[source]);
                assert_eq!(run.stderr.contains("warning:"), missing, "{}", run.stderr);
                run.says(match missing {
                    true => "--image registry.k8s.io/pause:TAG",
                    false => "has registry.k8s.io/pause 3.10.",
                });
            }
        }
        let page = String::from_utf8(site.serve().body("/")).unwrap();
        assert_eq!(
            page.contains("does not offer registry.k8s.io/pause"),
            missing
        );
    }
}

#[test]
fn the_command_and_the_page_give_the_same_steps() {
    let site = site(NGINX);
    let page = String::from_utf8(site.serve().body("/")).unwrap();
    let page = page.replace("&quot;", "\"");
    for (kind, count) in [("containerd", 4), ("talos", 1)] {
        let output = node_config(&site, kind, &["site.tar"]).stderr;
        let output = output.replace("@talos/", "@");
        let steps: Vec<&str> = output
            .lines()
            .filter(|line| line.starts_with("  ") && !line.contains('#'))
            .collect();
        assert_eq!(steps.len(), count, "{output}");
        for step in steps {
            assert!(page.contains(step.trim()), "{step}");
        }
    }
}

#[test]
fn the_mirror_serves_the_talos_patches_that_the_command_writes() {
    let site = site(NGINX);
    node_config(
        &site,
        "talos",
        &["site.tar", "--catch-all", "--talos-version=1.11"],
    );
    let query = "mirror=https://m&catch-all=true&talos-version=1.11";
    let archive = site
        .serve()
        .body(&format!("/node-config/talos.tar?{query}"));
    tar::Archive::new(&archive[..])
        .unpack(site.scratch.path("served"))
        .unwrap();
    for name in ["1-prepare", "2-clear", "registry-mirrors"] {
        let patch = site.scratch.read(&format!("talos/{name}.yaml"));
        assert_eq!(patch, site.scratch.read(&format!("served/{name}.yaml")));
        assert!(patch.contains("\"registry.hub.docker.com\":") && patch.contains("\"*\":"));
        assert!(!patch.contains("RegistryMirrorConfig"), "{patch}");
    }
}

#[test]
fn a_ca_saved_by_notepad_reaches_nodes_as_plain_pem() {
    let site = site(NGINX);
    let pem = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
    site.scratch
        .write("ca.crt", format!("\u{FEFF}{}", pem.replace('\n', " \r\n")));
    node_config(&site, "containerd", &["site.tar", "--ca-file=ca.crt"]);
    assert_eq!(site.scratch.read("containerd/kubepkg-mirror-ca.crt"), pem);
}
