//! Behind the air gap, commands read repositories, charts and images from the mirror.

use kubepkg_test_support::{Chart, ImageBuilder, Package, Upstream};
use serde_json::json;

use crate::command::{Run, Scratch};
use crate::served::Mirror;

/// Runs a command line whose arguments hold no spaces.
pub fn run(scratch: &Scratch, line: &str) -> Run {
    scratch.run(&line.split_whitespace().collect::<Vec<_>>())
}

/// A store with the package `web`, whose index is not served at its own URL.
struct Site {
    scratch: Scratch,
    upstream: Upstream,
    index: String,
    image: String,
}

impl Site {
    fn new() -> Site {
        let (scratch, upstream) = (Scratch::new(), Upstream::start());
        let built = ImageBuilder::new(1).build();
        upstream.put_image("web", &["1"], &built);
        let image = format!("{}/web:1@{}", upstream.host(), built.digest());
        upstream.put_charts("/charts", &[Chart::new("web", "1.0.0", &image)]);
        let package = Package::new("web", "1.0.0")
            .chart(&upstream.url("/charts"), "web", "1.0.0", None)
            .image(&image);
        scratch.write("packages/web.yaml", package.to_yaml());
        let index = upstream.url("/~Team/My%20Packages/index.yaml");
        for line in [
            "repo keygen k",
            &format!("repo index packages --sign-key k.key --url {index}"),
            "bundle create web -o site.tar --repo index.yaml --public-key k.pub",
            "bundle import site.tar --store store --public-key k.pub",
        ] {
            run(&scratch, line).ok();
        }
        Site {
            scratch,
            upstream,
            index,
            image,
        }
    }

    fn assert_needs_only(&self, mirror_flags: &str) {
        let Site {
            scratch,
            upstream,
            index,
            image,
        } = self;
        let (tagged, _) = image.split_once('@').unwrap();
        let containers = json!([{"name": "web", "image": tagged}]);
        let pod = json!({"apiVersion": "v1", "kind": "Pod", "spec": {"containers": containers}});
        scratch.write("pod.yaml", pod.to_string());
        let requests = upstream.seen().len();
        for (line, want) in [
            (format!("search --repo {index}"), "web"),
            (format!("plan web --repo {index}"), "1 to install"),
            (format!("repo show {index}"), "1.0.0"),
            (format!("repo verify {index}"), "is accepted"),
            ("images pod.yaml -o images".to_owned(), image.as_str()),
        ] {
            let answer = run(scratch, &format!("{line} {mirror_flags}")).ok().stdout;
            assert!(answer.contains(want), "{line}: {answer}");
        }
        run(
            scratch,
            &format!("bundle create web -o next.tar --repo {index} {mirror_flags}"),
        )
        .ok();
        assert_eq!(upstream.seen().len(), requests);
    }
}

#[test]
fn commands_read_what_an_import_published() {
    let site = Site::new();
    let mirror = Mirror::start(&site.scratch, "store");
    let flags = format!("--mirror {}", mirror.url(""));
    site.assert_needs_only(&flags);
    let other = site.upstream.url("/other/index.yaml");
    run(&site.scratch, &format!("repo show {other} {flags}")).fails(4, "not in the mirror");
}

#[test]
fn a_mirror_may_require_tls_and_a_login() {
    let site = Site::new();
    let scratch = &site.scratch;
    let password = "a long enough password";
    scratch.write("password", password);
    run(
        scratch,
        "mirror user add reader --htpasswd users --password-file password",
    )
    .ok();
    let serve = [
        "--self-signed",
        "127.0.0.1",
        "--htpasswd",
        "users",
        "--access",
        "rules.yaml",
    ];
    scratch.write(
        "rules.yaml",
        "apiVersion: kubepkg.dev/v1\nkind: MirrorAccess\nrules: [{path: '**', pull: [reader]}]\n",
    );
    let mirror = Mirror::start_with(scratch, "store", &serve);
    let host = &mirror.host;
    let flags = format!("--mirror https://{host} --ca-file store/tls/ca.crt");
    run(scratch, &format!("search --repo {} {flags}", site.index)).fails(5, "without credentials");
    let login = json!({"auths": {host: {"username": "reader", "password": password}}});
    scratch.write("auth.json", login.to_string());
    site.assert_needs_only(&format!("{flags} --registry-config auth.json"));
}

#[test]
fn an_unwritable_state_folder_does_not_prevent_an_answer() {
    let Site { scratch, .. } = Site::new();
    let state = scratch.write("file", "").join("state");
    let variables = [("XDG_STATE_HOME", state.to_str().unwrap())];
    for verb in ["search", "plan"] {
        let call = [verb, "web", "--repo", "index.yaml", "--public-key", "k.pub"];
        let run = scratch.run_with(&variables, &call).ok().says("warning");
        assert!(run.stdout.contains("1.0.0"), "{}", run.stdout);
    }
}

#[test]
fn the_reason_of_a_withdrawal_stays_on_its_line() {
    let Site { scratch, .. } = Site::new();
    run(
        &scratch,
        "repo withdraw web@1.0.0 --reason OLD --sign-key k.key",
    )
    .ok();
    let index = scratch.read("index.yaml");
    scratch.write(
        "index.yaml",
        index.replace("reason: OLD", r#"reason: "old\nsecond""#),
    );
    run(&scratch, "trust sign index.yaml --key k.key").ok();
    for line in ["plan web@1.0.0 --repo index.yaml", "repo show index.yaml"] {
        let answer = run(&scratch, line).ok().stdout;
        assert!(
            answer.contains("second") && !answer.contains("\nsecond"),
            "{answer}"
        );
    }
}
