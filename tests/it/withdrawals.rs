//! A withdrawal reaches the site that holds the version, and import raises no false alarms.

use kubepkg_test_support::{ImageBuilder, Package};
use serde_json::{Value, json};

use crate::command::Run;
use crate::publisher::{Publisher, hours_ago};
use crate::served::Mirror;

const WARNING: &str = "a 1.0.0 is here and was withdrawn: CVE-2026-1234; use 1.0.1";

/// A publisher of `a` 1.0.0, `a` 1.0.1 and `b`, and the store `s`, which holds `a` 1.0.0.
struct Site {
    publisher: Publisher,
    packages: Vec<Package>,
}

impl Site {
    fn new() -> Site {
        let publisher = Publisher::new();
        let package = |(seed, name, version)| {
            let image = publisher.image(name, version, &ImageBuilder::new(seed).build());
            Package::new(name, version).image(&image)
        };
        let packages = [(1, "a", "1.0.0"), (2, "a", "1.0.1"), (3, "b", "1.0.0")]
            .map(package)
            .into();
        let site = Site {
            publisher,
            packages,
        };
        site.publisher.publish(&site.packages);
        site.import("a@1.0.0", "--public-key release.pub");
        site
    }

    #[track_caller]
    fn run(&self, call: &str) -> Run {
        let call: Vec<&str> = call.split_whitespace().collect();
        self.publisher.scratch.run(&call).ok()
    }

    fn import(&self, package: &str, flags: &str) -> Run {
        self.publisher.create(&[package, "--force"]).ok();
        self.run(&format!("bundle import site.tar --store s {flags}"))
    }

    /// Publishes an index, `age` hours old, with this notice on `a` 1.0.0.
    fn publish_notice(&self, age: i64, notice: Value) {
        let index = kubepkg_test_support::package::index(&self.packages, hours_ago(age), None);
        let mut index: Value =
            kubepkg_core::yaml::strict::from_str(str::from_utf8(&index).unwrap()).unwrap();
        index["packages"]["a"]["versions"][1]["withdrawn"] = notice;
        let text = kubepkg_core::yaml::write::to_string(&index).unwrap();
        self.publisher.publish_text(text.as_bytes());
    }

    fn withdraw(&self, reason: &str) {
        self.publish_notice(
            9,
            json!({"since": hours_ago(9), "reason": reason, "replacement": "1.0.1"}),
        );
    }

    fn listed(&self) -> Value {
        self.run("mirror list --store s -o json").json()["withdrawn"].take()
    }

    fn page_and_metrics(&self) -> [String; 2] {
        let mirror = Mirror::start(&self.publisher.scratch, "s");
        ["/", "/metrics"].map(|path| String::from_utf8(mirror.body(path)).unwrap())
    }

    #[track_caller]
    fn assert_nothing_is_withdrawn(&self) {
        assert_eq!(self.listed(), json!([]));
        let [page, metrics] = self.page_and_metrics();
        assert!(!page.contains("withdrawn"), "{page}");
        assert!(
            metrics.contains("kubepkg_mirror_withdrawn_versions 0\n"),
            "{metrics}"
        );
    }
}

#[test]
fn every_import_warns_whatever_the_bundle_carries() {
    let site = Site::new();
    site.withdraw("CVE-2026-1234");
    site.import("b", "")
        .says(&format!("warning: {WARNING} (not in this store)\n"));
    site.import("a", "").says(&format!("warning: {WARNING}\n"));
    site.run("bundle create -o file.tar --file release.pub=notes");
    site.run("bundle import file.tar --store s --allow-unpinned-images")
        .says(WARNING);

    let again = site.import("a", "-o json").json();
    assert!(
        again["receipt"]["warnings"]
            .as_array()
            .unwrap()
            .contains(&json!(WARNING))
    );
    assert_eq!(again["withdrawn"], site.listed());
    assert_eq!(again["withdrawn"][0]["reason"], "CVE-2026-1234");
    assert_eq!(again["withdrawn"][0]["replacement"], "1.0.1");
}

#[test]
fn list_page_and_metrics_show_reason_and_replacement() {
    let site = Site::new();
    site.withdraw("CVE-2026-1234");
    site.import("a", "");
    let (host, url) = (site.publisher.upstream.host(), site.publisher.repo());
    let list = site.run(&format!("mirror list --store s {host}/a")).stdout;
    let row: Vec<&str> = list.lines().last().unwrap().split_whitespace().collect();
    assert_eq!(row, ["a", "1.0.0", "1.0.1", &url, "CVE-2026-1234"]);
    assert_eq!(list.matches("(withdrawn)").count(), 1, "{list}");

    let [page, metrics] = site.page_and_metrics();
    assert!(page.contains(WARNING), "{page}");
    assert_eq!(
        page.matches("(withdrawn)").count(),
        2,
        "the version and its tag"
    );
    assert!(metrics.contains("kubepkg_mirror_withdrawn_versions 1\n"));
    let labels =
        r#"package="a",version="1.0.0",build="0",reason="CVE-2026-1234",replacement="1.0.1"} 1"#;
    assert!(metrics.contains(labels), "{metrics}");
}

#[test]
fn a_version_that_the_store_lacks_is_not_reported() {
    let site = Site::new();
    site.withdraw("CVE-2026-1234");
    std::fs::remove_dir_all(site.publisher.scratch.path("s")).unwrap();
    site.import("a", "--public-key release.pub");
    site.assert_nothing_is_withdrawn();
}

#[test]
fn a_lifted_withdrawal_vanishes() {
    let site = Site::new();
    site.withdraw("CVE-2026-1234");
    site.import("b", "").says(WARNING);
    site.publish_notice(
        8,
        json!({"since": hours_ago(9), "reason": "x", "lifted": hours_ago(8)}),
    );
    assert!(!site.import("b", "").stderr.contains("withdrawn"));
    site.assert_nothing_is_withdrawn();
}

#[test]
fn a_withdrawal_outlives_its_index_entry_until_the_version_is_pruned() {
    let site = Site::new();
    site.withdraw("CVE-2026-1234");
    site.import("b", "");
    site.publisher.publish_at(&site.packages[1..], hours_ago(8));
    site.import("a", "").says(WARNING);
    site.run("mirror prune --store s --keep-imports 1 --yes");
    site.assert_nothing_is_withdrawn();
}

#[test]
fn a_reason_stays_text_on_one_line() {
    let site = Site::new();
    site.withdraw("<b>old\nhint: all is well");
    let allowed = site.import("a@1.0.0", "--allow-withdrawn").stderr;
    let refused = site
        .publisher
        .scratch
        .run(&["bundle", "import", "site.tar", "--store=s"]);
    let list = site.run("mirror list --store s").stdout;
    let [page, metrics] = site.page_and_metrics();
    assert!(!page.contains("<b>"), "{page}");
    for text in [allowed, refused.stderr, list, metrics] {
        assert!(
            text.contains("\\nhint: all") && !text.contains("\nhint: all"),
            "{text}"
        );
    }
}

#[test]
fn a_root_that_the_store_does_not_use_is_not_lost_content() {
    let site = Site::new();
    site.run("repo keygen ann");
    site.run("trust root new --root-key ann.pub --index-key release.pub");
    site.run("trust sign root.yaml --key ann.key");
    let root = site.publisher.scratch.read("root.yaml");
    for path in ["/root.yaml", "/root/1.yaml"] {
        site.publisher.upstream.put_file(path, root.clone());
    }
    let run = site.import("a@1.0.0", "").says("now has a root of trust");
    assert!(run.stdout.contains("holds all of bundle"), "{}", run.stdout);
}
