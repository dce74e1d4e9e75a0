//! The command connects with the settings that other tools use.

use kubepkg_test_support::{ImageBuilder, Package, Upstream};

use crate::command::Scratch;
use crate::far_side::run;
use crate::served::Mirror;

/// `text` as PowerShell saves it, with spaces at line ends.
fn utf16(text: &str) -> Vec<u8> {
    let text = format!("\u{FEFF}{}", text.replace('\n', " \r\n"));
    text.encode_utf16().flat_map(u16::to_le_bytes).collect()
}

#[test]
fn push_reaches_a_tls_mirror_on_loopback_with_settings_saved_on_windows() {
    let scratch = Scratch::new();
    let flags = [
        "--new-store",
        "--anonymous-push",
        "--self-signed",
        "127.0.0.1",
    ];
    let mirror = Mirror::start_with(&scratch, "store", &flags);
    scratch.write("web/file", "content");
    let push = format!("push web {}/web:1", mirror.host);
    run(&scratch, &push).fails(5, "--ca-file");

    let hosts = format!("hosts/{}/hosts.toml", mirror.host);
    for (file, text) in [
        ("ca.crt", scratch.read("store/tls/ca.crt").as_str()),
        (hosts.as_str(), "ca = '../../ca.crt'\n"),
        ("../home/.docker/config.json", "{\"auths\": {}}\n"),
        ("../home/.config/helm/registry/config.json", ""),
        (
            "../home/.config/helm/repositories.yaml",
            "repositories: []\n",
        ),
    ] {
        scratch.write(file, utf16(text));
    }
    run(&scratch, &format!("{push} --ca-file ca.crt")).ok();
    run(&scratch, &format!("{push} --hosts-dir hosts"))
        .ok()
        .says("already there");
}

#[test]
fn no_proxy_takes_ports_and_a_star() {
    let (scratch, registry, proxy) = (Scratch::new(), Upstream::start(), Upstream::start());
    registry.put_image("a", &["1"], &ImageBuilder::new(1).build());
    // The same server under an address that does not count as loopback.
    let host = registry.host().replace("127.0.0.1", "0.0.0.0");
    let line = format!("bundle create --force -o a.tar --plain-http {host} --image {host}/a:1");
    let call: Vec<&str> = line.split(' ').collect();
    let address = proxy.url("");
    for (list, direct) in [(host.as_str(), true), ("*", true), ("0.0.0.0:1", false)] {
        let variables = [
            ("HTTP_PROXY", address.as_str()),
            ("NO_PROXY", ""),
            ("no_proxy", list),
        ];
        let code = scratch.run_with(&variables, &call).code;
        assert_eq!(
            (code == 0, proxy.seen().is_empty()),
            (direct, direct),
            "{list}"
        );
    }
}

#[test]
fn secrets_in_the_url_of_an_index_are_not_stored_or_printed() {
    let (scratch, upstream) = (Scratch::new(), Upstream::start());
    scratch.write("p/web.yaml", Package::new("web", "1.0.0").to_yaml());
    run(&scratch, "repo keygen k").ok();
    run(&scratch, "repo index p --sign-key k.key").ok();
    for name in ["index.yaml", "index.yaml.sig"] {
        upstream.put_file(&format!("/{name}"), scratch.read(name));
    }
    let secret = "hush-hush";
    let url = format!(
        "http://u:{secret}@{}/index.yaml?sig={secret}",
        upstream.host()
    );
    let installed = "apiVersion: kubepkg.dev/v1\nkind: Installed\n";
    scratch.write("installed.yaml", utf16(installed));
    for verb in [
        "bundle create web -o a.tar",
        "plan web --installed installed.yaml --lock a.lock",
    ] {
        let run = run(
            &scratch,
            &format!("{verb} -vvv --repo {url} --public-key k.pub"),
        )
        .ok();
        let printed = run.stdout + &run.stderr;
        assert!(!printed.contains(secret), "{printed}");
    }
    for entry in walkdir::WalkDir::new(scratch.path("..")) {
        let path = entry.unwrap().into_path();
        let bytes = std::fs::read(&path).unwrap_or_default();
        assert!(
            !String::from_utf8_lossy(&bytes).contains(secret),
            "{}",
            path.display()
        );
    }
}
