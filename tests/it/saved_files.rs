//! Files are read the same however an editor saved them.

use kubepkg_core::keys::PrivateKey;

use crate::command::Scratch;

const PACKAGE: &str = "apiVersion: kubepkg.dev/v1\nkind: PackageSource\nmetadata: {name: web}\n\
                       spec:\n  version: 1.0.0\n  rollback: {safe: TRUE}\n  variants: [{name: default}]\n";

const SETTINGS: &str = "apiVersion: kubepkg.dev/v1\nkind: MirrorSettings\nstore: store\n";

/// The text as Notepad saves it, as PowerShell redirects it, and as it is pasted from a terminal.
fn saved_forms(text: &str) -> [Vec<u8>; 3] {
    let windows = format!("\u{FEFF}{}", text.replace('\n', "\r\n"));
    let utf16 = windows.encode_utf16().flat_map(u16::to_le_bytes).collect();
    [windows.into(), utf16, text.replace('\n', "  \n").into()]
}

fn sign_index(scratch: &Scratch) {
    scratch.write("packages/web.yaml", PACKAGE);
    let call = [
        "repo",
        "index",
        "packages",
        "--sign-key",
        "k.key",
        "--force",
    ];
    scratch
        .run_with(&[("KUBEPKG_KEY_PASSPHRASE_FILE", "passphrase")], &call)
        .ok();
}

#[test]
fn keys_and_passphrases_are_read_in_every_saved_form() {
    let key = PrivateKey::generate().unwrap();
    let files = [
        (
            "k.key",
            saved_forms(&key.to_encrypted_pem("sésame").unwrap()),
        ),
        ("k.pub", saved_forms(&key.public().unwrap().to_pem())),
        ("passphrase", saved_forms("sésame\n")),
    ];
    for form in 0..files[0].1.len() {
        let scratch = Scratch::new();
        for (name, forms) in &files {
            scratch.write(name, &forms[form]);
        }
        sign_index(&scratch);
        scratch
            .run(&["repo", "verify", "index.yaml", "--public-key", "k.pub"])
            .ok();
    }
}

#[test]
fn a_key_encrypted_with_a_byte_order_mark_in_its_passphrase_still_opens() {
    let scratch = Scratch::new();
    let key = PrivateKey::generate().unwrap();
    scratch.write(
        "k.key",
        key.to_encrypted_pem("\u{FEFF}word").unwrap().as_bytes(),
    );
    scratch.write("passphrase", "\u{FEFF}word\r\n");
    sign_index(&scratch);
}

#[test]
fn mirror_settings_are_read_in_every_saved_form() {
    let scratch = Scratch::new();
    let check = |content: &[u8]| {
        scratch.write("mirror.yaml", content);
        let call = [
            "mirror",
            "serve",
            "--config",
            "mirror.yaml",
            "--check",
            "--new-store",
        ];
        scratch.run(&call).ok().stdout
    };
    let settings = |value: &str| format!("{SETTINGS}listen: 127.0.0.1:0\nanonymousPush: {value}\n");
    let want = check(settings("true").as_bytes());
    for form in saved_forms(&settings("TRUE")) {
        assert_eq!(check(&form), want);
    }
}

#[test]
fn an_empty_mirror_setting_is_an_error_that_names_its_line() {
    let scratch = Scratch::new();
    for empty in ["", "\"\"", "~", "# access.yaml"] {
        scratch.write(
            "mirror.yaml",
            format!("{SETTINGS}access: {empty}\nminFree: 5\n"),
        );
        scratch
            .run(&["mirror", "serve", "--config", "mirror.yaml", "--check"])
            .fails(2, "access: there is no value")
            .says("mirror.yaml: line 4");
    }
}

#[test]
fn a_tilde_that_the_shell_left_alone_means_the_home_folder() {
    let scratch = Scratch::new();
    scratch.write("packages/web.yaml", PACKAGE);
    scratch.run(&["repo", "keygen", "../home/k"]).ok();
    scratch
        .run(&[
            "repo",
            "index",
            "packages",
            "--sign-key=~/k.key",
            "--output=~/index.yaml",
        ])
        .ok();
    assert!(scratch.path("../home/index.yaml.sig").exists());
    assert_eq!(scratch.names(), ["packages"]);
}
