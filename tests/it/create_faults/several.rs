//! One run names everything that cannot be bundled.

use kubepkg_test_support::{Chart, Fault, ImageBuilder, Upstream};

use super::{ALWAYS, layer};
use crate::maker::Maker;

#[test]
fn missing_images_platforms_and_charts_are_named_together() {
    let maker = Maker::new();
    let windows = ImageBuilder::new(1).platform("windows/amd64").build();
    let name = maker.image("app", &["windows"], &windows);
    maker.image(
        "app",
        &["fine"],
        &ImageBuilder::new(2).platform("linux/amd64").build(),
    );
    let digest = ImageBuilder::new(3).build().digest();
    let mut missing = vec![format!("{name}:windows"), format!("{name}@{digest}")];
    missing.extend((10..70).map(|n| format!("{name}:{n}")));
    maker
        .scratch
        .write("list", format!("{name}:fine\n{}", missing.join("\n")));
    maker
        .upstream
        .put_charts("/stable", &[Chart::new("web", "1.0.0", "web:1")]);
    let chart = maker.upstream.url("/stable/db@1.0.0");

    let run = maker.create(&[
        "--images-from=list",
        "--platform=linux/amd64",
        "--chart",
        &chart,
    ]);
    let run = run
        .fails(4, "63 items cannot be bundled")
        .says("\n  chart db 1.0.0");
    for image in missing {
        assert!(run.stderr.contains(&image), "{image}: {}", run.stderr);
    }
    assert_eq!(maker.scratch.names(), ["list"]);
}

#[test]
fn images_with_missing_layers_are_named_together() {
    let maker = Maker::new();
    let [first, second] = [1, 2].map(|seed| {
        let image = ImageBuilder::new(seed).layers(1, 3_000).build();
        maker
            .upstream
            .fault(&layer(&image), Fault::Status(404), ALWAYS);
        maker.image(&format!("app{seed}"), &["latest"], &image)
    });
    let run = maker.create(&["--image", &first, "--image", &second]);
    run.fails(4, "2 items").says(&first).says(&second);
}

#[test]
fn a_registry_that_is_down_is_not_asked_for_every_image() {
    let (maker, down) = (Maker::new(), Upstream::start());
    down.fault("/manifests/", Fault::TooMany(86_400), ALWAYS);
    let mut list: Vec<String> = (0..20)
        .map(|n| format!("{}/app:{n}", down.host()))
        .collect();
    list.push(format!("{}/gone:1", maker.upstream.host()));
    maker.scratch.write("list", list.join("\n"));
    let run = maker.create(&["--images-from=list", "--jobs=1"]);
    run.fails(4, "21 items").says("app:19: skipped");
    assert_eq!(down.count("/manifests/"), 1);
    assert_eq!(maker.upstream.count("/gone/manifests/"), 1);
}

#[test]
fn queued_requests_give_up_together_when_the_registry_is_down() {
    let maker = Maker::new();
    maker
        .upstream
        .fault("/manifests/", Fault::Status(502), usize::MAX);
    let list: Vec<String> = (0..200)
        .map(|n| format!("{}/app:{n}", maker.upstream.host()))
        .collect();
    maker.scratch.write("list", list.join("\n"));
    maker.create(&["--images-from=list"]).fails(5, "200 items");
    let requests = maker.upstream.count("/manifests/");
    assert!(requests < 100, "{requests}");
}
