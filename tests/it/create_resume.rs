//! An interrupted `bundle create` resumes, and ends with the same bytes.

use std::fs::{self, File};
use std::os::unix::fs::FileExt as _;

use kubepkg_core::bundle::{Extent, open_head};
use kubepkg_core::descriptor::media_type;
use kubepkg_core::{Algorithm, Digest};
use kubepkg_test_support::{Content, Fault, Image, ImageBuilder};
use rustix::process::Signal;

use crate::maker::Maker;
use crate::publisher::Publisher;
use crate::served::Running;

const PARTIAL: &str = "site.tar.partial";

/// An image with two large layers. With one job, they are fetched in the order of `layers`.
struct Fixture {
    maker: Maker,
    image: String,
    layers: Vec<Digest>,
}

impl Fixture {
    fn new() -> Fixture {
        let maker = Maker::new();
        let image = ImageBuilder::new(1).layers(2, 1_500_000).build();
        let mut layers = image.blobs();
        layers.sort_by_key(|digest| std::cmp::Reverse(image.content.blobs[digest].len()));
        let image = maker.image("app", &["latest"], &image);
        Fixture {
            maker,
            image,
            layers,
        }
    }

    /// After a run that got the first layer and half of the second.
    fn after_lost_line() -> Fixture {
        let fixture = Fixture::new();
        fixture.fault(Fault::CutBody);
        fixture.fault(Fault::TooMany(86_400));
        let run = fixture
            .maker
            .create(&["--image", &fixture.image, "--jobs=1"]);
        run.fails(5, "kept site.tar.partial");
        fixture
    }

    fn fault(&self, fault: Fault) {
        self.maker.upstream.fault(&self.layers[1].hex(), fault, 1);
    }

    fn partial(&self, layer: usize) -> (File, Extent) {
        let path = self.maker.scratch.path(PARTIAL);
        let file = File::options().read(true).write(true).open(path).unwrap();
        let extent = open_head(&file).unwrap().layout.blob(&self.layers[layer]);
        (file, extent.unwrap())
    }

    /// Completes the bundle and compares it with one made in a single run. Returns how each layer
    /// was requested.
    fn resume(&self, flags: &[&str]) -> [String; 2] {
        let Maker { upstream, scratch } = &self.maker;
        assert!(!scratch.path("site.tar").exists());
        let create = || {
            self.maker
                .create(&[&["--image", &self.image], flags].concat())
                .ok();
            assert_eq!(scratch.names(), ["site.tar"]);
            Digest::sha256(fs::read(scratch.path("site.tar")).unwrap())
        };
        let before = upstream.seen().len();
        let resumed = create();
        let requests = upstream.seen().split_off(before);
        assert_eq!(resumed, create());
        [0, 1].map(|n| {
            let requests = requests
                .iter()
                .filter(|seen| seen.path.contains(&self.layers[n].hex()));
            let kinds = requests.map(|seen| seen.range.as_ref().map_or("all", |_| "rest"));
            kinds.collect::<Vec<_>>().join(" ")
        })
    }
}

#[test]
fn resumes_within_a_blob_after_a_lost_line() {
    assert_eq!(Fixture::after_lost_line().resume(&[]), ["", "rest"]);
}

#[test]
fn resumes_after_a_signal() {
    for signal in [Signal::KILL, Signal::INT, Signal::TERM] {
        let fixture = Fixture::new();
        fixture.fault(Fault::Silence);
        let call = [
            "bundle",
            "create",
            "-o=site.tar",
            "--jobs=1",
            "--image",
            &fixture.image,
        ];
        let running = Running::start(&fixture.maker.scratch, &call);
        fixture.maker.upstream.wait_for(&fixture.layers[1].hex(), 1);
        running.signal(signal);
        running.end();
        assert_eq!(fixture.resume(&[]), ["", "all"]);
    }
}

#[test]
fn damaged_blobs_are_fetched_again() {
    let fixture = Fixture::after_lost_line();
    for (file, extent) in [fixture.partial(0), fixture.partial(1)] {
        file.write_all_at(&[0; 4096], extent.offset + 4096).unwrap();
    }
    let [complete, half] = fixture.resume(&[]);
    assert!(complete.ends_with("all"), "{complete}");
    assert_eq!(half, "rest all");
}

#[test]
fn a_damaged_head_and_a_wrong_length_cost_no_download() {
    let fixture = Fixture::after_lost_line();
    let (file, _) = fixture.partial(0);
    file.write_all_at(&[0xff; 8192], 0).unwrap();
    file.write_all_at(b"beyond the end", 5_000_000).unwrap();
    assert_eq!(fixture.resume(&[]), ["", "rest"]);
}

#[test]
fn a_registry_may_ignore_the_range() {
    let fixture = Fixture::after_lost_line();
    fixture.fault(Fault::IgnoreRange);
    assert_eq!(fixture.resume(&[]), ["", "rest"]);
}

#[test]
fn a_run_that_fails_early_keeps_the_earlier_work() {
    let fixture = Fixture::after_lost_line();
    let missing = format!("{}:gone", fixture.image);
    fixture
        .maker
        .create(&["--image", &missing])
        .fails(4, "kept");
    assert_eq!(fixture.resume(&[]), ["", "rest"]);
}

#[test]
fn another_plan_reuses_the_blobs_that_it_shares() {
    for killed_while_moving in [false, true] {
        let fixture = Fixture::after_lost_line();
        if killed_while_moving {
            let partial = fixture.maker.scratch.path(PARTIAL);
            fs::rename(&partial, partial.with_extension("partial.previous")).unwrap();
        }
        let other = ImageBuilder::new(2).layers(8, 9_000).build();
        let other = fixture.maker.image("other", &["latest"], &other);
        assert_eq!(fixture.resume(&["--image", &other]), ["", "rest"]);
    }
}

#[test]
fn free_space_is_checked_before_any_layer_is_fetched() {
    let maker = Maker::new();
    let mut content = Content::default();
    let config = content.add_blob(Algorithm::Sha256, "application/json", b"{}".to_vec());
    let layer = kubepkg_core::Descriptor::new("a/b", Digest::sha256("huge"), 1 << 52);
    let manifest = serde_json::json!({"schemaVersion": 2, "config": config, "layers": [layer]});
    let descriptor = content.add_manifest(Algorithm::Sha256, media_type::OCI_MANIFEST, &manifest);
    let image = maker.image(
        "huge",
        &["latest"],
        &Image {
            descriptor,
            content,
        },
    );
    maker
        .create(&["--image", &image])
        .fails(1, "not enough space: the bundle needs 4.0 PiB");
    assert_eq!(maker.upstream.count(&layer.digest.hex()), 0);
    assert!(maker.scratch.names().is_empty());
}

#[test]
fn the_state_folder_is_checked_before_any_request() {
    let (publisher, _) = Publisher::of_web();
    // A dangling link reads as an empty state, and not even root can write there.
    let home = publisher.scratch.path("../home");
    std::os::unix::fs::symlink("missing/folder", home.join(".local")).unwrap();
    publisher.refuses(&["web"], 1, "state folder");
    assert!(publisher.upstream.seen().is_empty());
    // A bundle without packages has no trust record.
    let image = format!("{}/web:1.0", publisher.upstream.host());
    publisher.create(&["--image", &image]).ok();
}
