//! What import accepts of content that no signed package pins. `tests/e2e/create` covers
//! finding images with the real Helm.

use kubepkg_core::bundle::format::DISCOVERED_IMAGES;
use kubepkg_test_support::forge::Forge;
use kubepkg_test_support::{Chart, ImageBuilder, Package};

use crate::command::{Run, Scratch};
use crate::publisher::Publisher;

const ALLOW: &[&str] = &["--allow-unpinned-images"];

fn import(publisher: &Publisher, flags: &[&str]) -> Run {
    let call = [
        "bundle",
        "import",
        "site.tar",
        "--store=store",
        "--public-key=release.pub",
    ];
    publisher.scratch.run(&[&call[..], flags].concat())
}

/// A bundle of `db`, which pins an image, and `web`, for which the image `name` was discovered.
/// `change` alters it before it is written.
fn with_discovered(name: &str, change: impl FnOnce(&mut Forge)) -> Publisher {
    let publisher = Publisher::new();
    let chart = Chart::new("web", "1.0.0", "web:1");
    let web = Package::new("web", "1.0.0").chart(
        &publisher.chart(&chart),
        "web",
        "1.0.0",
        Some(chart.digest()),
    );
    let pinned = publisher.image("db", "1", &ImageBuilder::new(1).build());
    publisher.publish(&[web, Package::new("db", "1.0.0").image(&pinned)]);
    publisher.create(&["web", "db", "--no-images=web"]).ok();
    let path = publisher.scratch.path("site.tar");
    let mut forge = Forge::of(&path);
    let found = ImageBuilder::new(2).build();
    forge.image(
        &format!("{}/{name}:1", publisher.upstream.host()),
        &found,
        &["web"],
    );
    forge.head.images[1].pinned = false;
    forge.head.packages[1].no_images = false;
    forge.head.requires.push(DISCOVERED_IMAGES.to_owned());
    change(&mut forge);
    forge.write(&path);
    publisher
}

#[test]
fn a_discovered_image_needs_the_flag() {
    let publisher = with_discovered("web", |_| {});
    import(&publisher, &[])
        .fails(3, "web:1 of web is pinned only by the bundle")
        .says(ALLOW[0]);
    import(&publisher, ALLOW).ok();
}

#[test]
fn a_discovered_image_cannot_pose_as_pinned() {
    let publisher = with_discovered("web", |forge| forge.head.images[1].pinned = true);
    import(&publisher, ALLOW).fails(3, "no signed package pins it");
}

#[test]
fn a_package_that_pins_its_images_gets_no_others() {
    let publisher = with_discovered("web", |forge| {
        forge.head.images[1].packages.push("db".parse().unwrap())
    });
    import(&publisher, ALLOW).fails(3, "no signed package pins it");
}

#[test]
fn a_discovered_image_cannot_take_a_pinned_tag() {
    let publisher = with_discovered("db", |forge| forge.head.images[0].untagged = true);
    import(&publisher, ALLOW).fails(3, "without its tag");
}

/// Removes `package` from the store, and returns whether `db:1` and `web:1` are left.
fn images_after_pruning(publisher: &Publisher, package: &str) -> [bool; 2] {
    let scratch = &publisher.scratch;
    scratch
        .run(&[
            "mirror",
            "prune",
            "--store=store",
            "-y",
            "--package",
            package,
        ])
        .ok();
    ["db:1", "web:1"].map(|image| {
        let image = format!("{}/{image}", publisher.upstream.host());
        let stat = scratch.run(&["mirror", "stat", "--store=store", &image]);
        stat.stdout.contains("sha256:")
    })
}

#[test]
fn prune_tells_pinned_and_discovered_images_of_one_bundle_apart() {
    for (package, left) in [("db@1.0.0", [false, true]), ("web@1.0.0", [true, false])] {
        let publisher = with_discovered("web", |_| {});
        import(&publisher, ALLOW).ok();
        assert_eq!(images_after_pruning(&publisher, package), left, "{package}");
    }
}

#[test]
fn prune_keeps_a_pinned_image_that_was_also_discovered_for_a_kept_package() {
    let publisher = with_discovered("web", |forge| {
        forge.head.images[0].packages.push("web".parse().unwrap())
    });
    import(&publisher, ALLOW).ok();
    assert_eq!(images_after_pruning(&publisher, "db@1.0.0"), [true, true]);
}

#[test]
fn create_does_not_advise_the_flag_where_import_needs_a_signature() {
    let (publisher, _) = Publisher::of_web();
    let run = publisher.create(&["web", "--file", "release.pub=notes.txt"]);
    let run = run.ok().says("import needs a signature");
    assert!(!run.stderr.contains(ALLOW[0]), "{}", run.stderr);
    import(&publisher, ALLOW).fails(3, "1 file belongs to no package");
}

#[test]
fn create_does_not_advise_the_flag_for_a_signed_bundle() {
    let scratch = Scratch::new();
    scratch.run(&["repo", "keygen", "ann"]).ok();
    let run = scratch.run(&[
        "bundle",
        "create",
        "-o",
        "f.tar",
        "--file=ann.pub=notes.txt",
        "--sign-key=ann.key",
    ]);
    let run = run.ok().says("--bundle-key");
    assert!(!run.stderr.contains(ALLOW[0]), "{}", run.stderr);
}
