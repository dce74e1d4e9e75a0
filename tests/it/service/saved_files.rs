//! The mirror reads its files however an editor saved them, and explains values it refuses.

use crate::command::Scratch;
use crate::served::{Mirror, send_as};

const CHECK: [&str; 5] = [
    "mirror",
    "serve",
    "--check",
    "--store=s",
    "--listen=127.0.0.1:0",
];

fn notepad(text: &str) -> Vec<u8> {
    format!("\u{FEFF}{}", text.replace('\n', "\r\n")).into_bytes()
}

fn powershell(text: &str) -> Vec<u8> {
    let text = String::from_utf8(notepad(text)).unwrap();
    text.encode_utf16().flat_map(u16::to_le_bytes).collect()
}

fn pasted(text: &str) -> Vec<u8> {
    text.lines()
        .flat_map(|line| ["  ", line, " \n"])
        .collect::<String>()
        .into_bytes()
}

fn latin1_comment(text: &str) -> Vec<u8> {
    [b"# f\xFCr alle\n", text.as_bytes()].concat()
}

#[test]
fn users_passwords_and_rules_work_in_every_encoding() {
    let scratch = Scratch::new();
    for (user, password) in [
        ("alice", notepad("long enough\n")),
        ("bob", powershell("long enough\n \n")),
    ] {
        scratch.write("pw", password);
        scratch
            .run(&[
                "mirror",
                "user",
                "add",
                user,
                "--htpasswd=users",
                "--password-file=pw",
            ])
            .ok();
    }
    let users = scratch.read("users");
    for save in [notepad, powershell, pasted, latin1_comment] {
        scratch.write("users", save(&users));
        scratch.write(
            "rules",
            save("apiVersion: kubepkg.dev/v1\nkind: MirrorAccess\nanonymous: none\n"),
        );
        let mirror = Mirror::start_with(
            &scratch,
            "s",
            &["--new-store", "--htpasswd=users", "--access=rules"],
        );
        let status = |login| send_as(&mirror.host, login, "GET", "/", "", b"").status;
        assert_eq!(
            ["", "alice:long enough", "bob:long enough"].map(status),
            [401, 200, 200]
        );
        scratch
            .run(&["mirror", "user", "rm", "alice", "--htpasswd=users"])
            .ok();
        assert!(!scratch.read("users").contains("alice"));
    }
}

#[test]
fn certificates_and_keys_work_in_every_encoding() {
    let scratch = Scratch::new();
    Mirror::start_with(&scratch, "s", &["--new-store", "--self-signed=x.lan"]).stop();
    let ca = scratch.read("s/tls/ca.crt");
    let pair = std::fs::read_dir(scratch.path("s/tls"))
        .unwrap()
        .map(|entry| std::fs::read_to_string(entry.unwrap().path()).unwrap())
        .find(|pem| pem.matches("BEGIN CERTIFICATE").count() == 2)
        .unwrap();
    let check = [
        &CHECK[..],
        &["--tls-cert=pair", "--tls-ca=ca", "--client-ca=ca"],
    ]
    .concat();
    for save in [notepad, powershell, pasted, latin1_comment] {
        scratch.write("ca", save(&ca));
        scratch.write("pair", save(&pair));
        scratch.run(&check).ok();
    }
    scratch.write("pair", b"\x30\x82\x01\x00");
    scratch.run(&check).fails(2, "convert DER");
}

#[test]
fn a_refused_value_shows_what_to_write() {
    let scratch = Scratch::new();
    for (setting, advice) in [
        ("minFree: 5%", "a whole number without %"),
        ("listen: localhost:5001", "127.0.0.1:5001"),
        ("clientCa: ''", "line 3"),
        ("access:", "line 3"),
    ] {
        scratch.write("m.yaml", format!("{}{setting}\n", super::HEAD));
        scratch
            .run(&[&CHECK[..], &["--config=m.yaml"]].concat())
            .fails(2, advice);
    }
}
