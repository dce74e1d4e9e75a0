//! Access rules apply to the paths that users see, on every route to the same bytes.

use kubepkg_core::Digest;
use kubepkg_core::descriptor::media_type::OCI_MANIFEST;
use kubepkg_core::file::FileName;
use kubepkg_test_support::{Chart, Package};

use crate::command::Scratch;
use crate::publisher::Publisher;
use crate::served::{Answer, Mirror, send_as, send_with};

const SECRET: &str = "secret/My Plan.txt";
/// Its repository begins like those of the files in `secret/`.
const PUBLIC: &str = "secret-santa.txt";
const ONLY_ALICE: &str =
    "rules:\n- {path: files.kubepkg.dev/secret/**, pull: [alice], push: [alice]}\n";

fn file(name: &str) -> FileName {
    name.parse().unwrap()
}

fn write_rules(scratch: &Scratch, rules: &str) {
    scratch.write(
        "access.yaml",
        format!("apiVersion: kubepkg.dev/v1\nkind: MirrorAccess\n{rules}"),
    );
}

fn serve(scratch: &Scratch, rules: &str) -> Mirror {
    write_rules(scratch, rules);
    Mirror::start_with(
        scratch,
        "s",
        &["--access", "access.yaml", "--reload-every", "1s"],
    )
}

/// A store with two users and two files, each of which contains its own name.
fn store_with_files() -> Scratch {
    let scratch = Scratch::new();
    scratch.write("a", SECRET);
    scratch.write("b", PUBLIC);
    let (a, b) = (format!("--file=a={SECRET}"), format!("--file=b={PUBLIC}"));
    scratch
        .run(&["bundle", "create", "-o", "f.tar", &a, &b])
        .ok();
    scratch
        .run(&[
            "bundle",
            "import",
            "f.tar",
            "--store=s",
            "--allow-unpinned-images",
        ])
        .ok();
    scratch.write("pw", "long enough");
    for user in ["alice", "bob"] {
        scratch
            .run(&[
                "mirror",
                "user",
                "add",
                user,
                "--store=s",
                "--password-file=pw",
            ])
            .ok();
    }
    scratch
}

fn request(mirror: &Mirror, user: &str, method: &str, path: &str) -> Answer {
    send_as(
        &mirror.host,
        &format!("{user}:long enough"),
        method,
        path,
        "",
        b"",
    )
}

fn routes(name: &str) -> [String; 7] {
    let (file, blob) = (file(name), Digest::sha256(name));
    let path = file.repository();
    [
        format!("/files/{}", file.escaped()),
        format!("/files/{}", file.escaped().replace('/', "%2F")),
        format!("/v2/{path}/blobs/{blob}?ns=files.kubepkg.dev"),
        format!("/v2/files.kubepkg.dev/{path}/blobs/{blob}"),
        format!("/v2/files.kubepkg.dev/{path}/manifests/latest"),
        format!("/v2/files.kubepkg.dev/v2/{path}/tags/list"),
        format!("/files.kubepkg.dev/v2/{path}/blobs/{blob}"),
    ]
}

#[test]
fn a_rule_hides_a_file_on_every_route() {
    let scratch = store_with_files();
    for path in [
        "files.kubepkg.dev/secret/**",
        "files.kubepkg.dev/*/My Plan.txt",
        "*/secret/*",
        "files/secret/**",
        &file(SECRET).mirror_repository(),
    ] {
        let mirror = serve(
            &scratch,
            &format!("rules:\n- {{path: '{path}', pull: [alice]}}\n"),
        );
        for route in routes(SECRET) {
            let statuses =
                ["bob", "alice"].map(|user| request(&mirror, user, "GET", &route).status);
            assert_eq!(statuses, [403, 200], "{path} {route}");
            assert_eq!(mirror.get(&route).status, 401, "{path} {route}");
        }
        for route in routes(PUBLIC) {
            assert_eq!(mirror.get(&route).status, 200, "{path} {route}");
        }
    }
}

#[test]
fn a_rule_opens_a_folder_of_a_closed_mirror() {
    let scratch = store_with_files();
    let rules = "anonymous: none\nrules:\n- {path: files.kubepkg.dev/secret/**, pull: [anyone]}\n";
    let mirror = serve(&scratch, rules);
    for (name, status) in [(SECRET, 200), (PUBLIC, 401)] {
        assert_eq!(
            routes(name).map(|route| mirror.get(&route).status),
            [status; 7]
        );
    }
}

#[test]
fn lists_omit_hidden_files() {
    let scratch = store_with_files();
    for list in ["/files/", "/v2/_catalog", "/"] {
        let mirror = serve(&scratch, ONLY_ALICE);
        for (user, sees) in [("bob", false), ("alice", true)] {
            let text = String::from_utf8(request(&mirror, user, "GET", list).body).unwrap();
            assert!(text.contains("santa"), "{user} {text}");
            assert_eq!(
                text.contains("My Plan") || text.contains("my-plan"),
                sees,
                "{user} {text}"
            );
        }
    }
}

#[test]
fn mounts_tokens_and_writes_follow_the_rule() {
    let scratch = store_with_files();
    let mirror = serve(&scratch, ONLY_ALICE);
    let (repository, blob) = (file(SECRET).mirror_repository(), Digest::sha256(SECRET));
    let mount = format!("/v2/mine/blobs/uploads/?mount={blob}");
    let mount_from = format!("{mount}&from={repository}");
    let tag = format!("/v2/{repository}/manifests/latest");
    let new_file = format!(
        "/v2/{}/blobs/uploads/",
        file("secret/new").mirror_repository()
    );
    for (user, method, path, status) in [
        ("bob", "POST", &mount, 202),
        ("bob", "POST", &mount_from, 202),
        ("bob", "DELETE", &tag, 403),
        ("bob", "POST", &new_file, 403),
        ("alice", "POST", &new_file, 202),
        ("alice", "POST", &mount_from, 201),
    ] {
        assert_eq!(
            request(&mirror, user, method, path).status,
            status,
            "{user} {path}"
        );
    }
    let token = mirror.json(&format!("/token?scope=repository:{repository}:pull"));
    let header = format!(
        "Authorization: Bearer {}\r\n",
        token["token"].as_str().unwrap()
    );
    assert_eq!(send_with(&mirror.host, &header, "GET", &tag).status, 401);
}

#[test]
fn a_file_stays_hidden_when_its_manifest_is_replaced() {
    let scratch = store_with_files();
    let mirror = serve(&scratch, ONLY_ALICE);
    let manifests = format!("/v2/{}/manifests", file(SECRET).mirror_repository());
    let [real, renamed] = [SECRET, PUBLIC]
        .map(|name| file(name).manifest(&Digest::sha256(SECRET), SECRET.len() as u64));
    let latest = format!("{manifests}/latest");
    let put = send_as(
        &mirror.host,
        "alice:long enough",
        "PUT",
        &latest,
        OCI_MANIFEST,
        &renamed,
    );
    assert_eq!(put.status, 201);
    let real = format!("{manifests}/{}", Digest::sha256(real));
    assert_eq!(request(&mirror, "alice", "DELETE", &real).status, 202);
    drop(mirror);

    let mirror = serve(&scratch, ONLY_ALICE);
    for name in [SECRET, "secret/absent"] {
        assert_eq!(
            routes(name).map(|route| mirror.get(&route).status),
            [401; 7]
        );
    }
}

#[test]
fn user_may_answers_as_the_server_does() {
    let scratch = store_with_files();
    write_rules(&scratch, ONLY_ALICE);
    for (name, allowed) in [(SECRET, false), (PUBLIC, true)] {
        for target in [
            file(name).rule_path(),
            file(name).mirror_repository(),
            format!("/files/{name}"),
        ] {
            let call = [
                "mirror",
                "user",
                "may",
                "bob",
                &target,
                "--store=s",
                "--access=access.yaml",
                "-ojson",
            ];
            assert_eq!(
                scratch.run(&call).ok().json()["actions"][0]["allowed"],
                allowed,
                "{target}"
            );
        }
    }
}

#[test]
fn reloading_takes_new_rules_and_refuses_emptied_ones() {
    let scratch = store_with_files();
    let mirror = serve(&scratch, "");
    write_rules(&scratch, ONLY_ALICE);
    mirror.process.line("read again");
    write_rules(
        &scratch,
        "rules:\n- path: files.kubepkg.dev/secret/**\n  pull:\n  # - alice\n",
    );
    mirror.process.line("line 5");
    scratch.write("access.yaml", "");
    mirror.process.line("cannot be used");
    for (name, status) in [(SECRET, 401), (PUBLIC, 200)] {
        assert_eq!(
            routes(name).map(|route| mirror.get(&route).status),
            [status; 7]
        );
    }
}

#[test]
fn rules_apply_to_the_urls_of_charts_and_package_repositories() {
    let publisher = Publisher::new();
    let scratch = &publisher.scratch;
    let chart = Chart::new("web", "1.2.3", "web:1.0");
    let charts = publisher.chart(&chart);
    publisher.publish(&[Package::new("web", "1.0.0").chart(
        &charts,
        "web",
        "1.2.3",
        Some(chart.digest()),
    )]);
    publisher.create(&["web", "--no-images", "web"]).ok();
    scratch
        .run(&[
            "bundle",
            "import",
            "site.tar",
            "--store=s",
            "--public-key=release.pub",
        ])
        .ok();
    let host = publisher.upstream.host().replace(':', "_");
    let urls = [
        format!("/charts/{host}/stable/index.yaml"),
        format!("/charts/{host}/stable/web-1.2.3.tgz"),
        format!("/v2/{host}/stable/web/manifests/1.2.3"),
        format!("/repositories/{host}/index.yaml"),
        format!("/repositories/{host}/carried.json"),
    ];
    for (path, statuses) in [
        ("HOST/stable/web", [403, 403, 403, 200, 200]),
        ("charts/HOST/stable/**", [403, 403, 403, 200, 200]),
        ("HOST/stable/index.yaml", [403, 200, 200, 200, 200]),
        ("HOST/index.yaml", [200, 200, 200, 403, 403]),
        ("repositories/HOST/index.yaml", [200, 200, 200, 403, 403]),
        ("HOST/stable/web-1.2.3.tgz", [200, 403, 200, 200, 200]),
    ] {
        let path = path.replace("HOST", &host);
        let mirror = serve(scratch, &format!("rules:\n- {{path: {path}, pull: []}}\n"));
        assert_eq!(
            urls.each_ref().map(|url| mirror.get(url).status),
            statuses,
            "{path}"
        );
    }
    let check = [
        "mirror",
        "serve",
        "--check",
        "--store=s",
        "--access=access.yaml",
        "--listen=127.0.0.1:0",
    ];
    scratch
        .run(&check)
        .fails(2, "name the chart without version");

    let mirror = serve(scratch, "");
    let page = String::from_utf8(mirror.body("/")).unwrap();
    let url = mirror.url(&format!("/charts/{host}/stable"));
    assert!(
        page.contains(&format!("helm repo add {host}-stable {url}<")),
        "{page}"
    );
}

#[test]
fn a_rule_that_just_misses_a_file_gets_a_warning_with_the_path_to_write() {
    let scratch = store_with_files();
    let check = [
        "mirror",
        "serve",
        "--check",
        "--store=s",
        "--access=access.yaml",
        "--listen=127.0.0.1:0",
    ];
    let rule = |path: &str| format!("- {{path: {path}, pull: [alice]}}\n");
    for (path, meant) in [
        ("files.kubepkg.dev/secret", "secret/**"),
        ("files/secret", "secret/**"),
        ("secret/**", "secret/**"),
        ("secret", "secret/**"),
        (PUBLIC, PUBLIC),
    ] {
        let advice = format!("to hide it, write files.kubepkg.dev/{meant}");
        let mirror = serve(&scratch, &format!("rules:\n{}", rule(path)));
        assert!(
            mirror.process.line("does not hide").ends_with(&advice),
            "{path}"
        );
        scratch.run(&check).ok().says(&advice);
    }
    for rules in [
        format!("{ONLY_ALICE}{}", rule("secret/**")),
        format!("rules:\n{}", rule("team/**")),
        format!("rules:\n{}", rule("files.kubepkg.dev/secret-santa.txt")),
    ] {
        write_rules(&scratch, &rules);
        let said = scratch.run(&check).ok().stderr;
        assert!(!said.contains("does not hide"), "{said}");
    }
}
