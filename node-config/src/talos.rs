//! Talos: machine configuration patches that replace the mirrors of the given registries.
//!
//! One patch cannot do that. Talos appends lists when it merges, so old endpoints would stay in
//! front, and a repeated endpoint makes containerd ignore the registry's settings. A patch can
//! delete an entry, but fails when the entry does not exist. So there are three, applied in one
//! call: create the entries, delete them, set them. Other registries are not touched.
//!
//! Since Talos 1.12 a `RegistryMirrorConfig` document overrides `machine.registries`, so such
//! documents are deleted in the same way. talosctl merges patches on the client; the node only
//! receives `machine.registries`, which works on Talos 1.9 (for `skipFallback`) and later.

use std::path::Path;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

use crate::containerd::Others;
use crate::{Error, Hosts, Mirror, OutFile};

/// The names of the patches, in the order in which they are applied.
const FILES: [&str; 3] = ["1-prepare.yaml", "2-clear.yaml", "registry-mirrors.yaml"];

const DELETE: &str = "$patch: delete";

/// The talosctl that applies the patches.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Version {
    /// 1.9 to 1.11, which reject `RegistryMirrorConfig` documents.
    Before1_12,
    /// 1.12 and later.
    #[default]
    Current,
}

impl std::str::FromStr for Version {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Version, Self::Err> {
        let mut numbers = text.strip_prefix('v').unwrap_or(text).split('.');
        let mut number = || numbers.next()?.parse::<u32>().ok();
        match number().zip(number()) {
            None => Err("write a Talos version such as 1.11"),
            Some(version) if version < (1, 9) => {
                Err("Talos 1.9 or later is required; older versions fall back to the internet")
            }
            Some(version) if version < (1, 12) => Ok(Version::Before1_12),
            Some(_) => Ok(Version::Current),
        }
    }
}

/// The mirror of one registry.
struct Entry<'h> {
    name: &'h str,
    url: String,
    override_path: bool,
}

/// The three patches, in the order in which they are applied.
pub fn patches(
    mirror: &Mirror,
    hosts: &Hosts,
    others: Others,
    version: Version,
) -> Result<[OutFile; 3], Error> {
    let entries = entries(mirror, hosts, others)?;
    let settings = machine_registries(mirror, &entries, Entry::settings, |pem| {
        quoted(&STANDARD.encode(pem))
    });
    let mut prepare = settings.clone();
    // The CA is a list of bytes to Talos, so it would be appended too.
    let mut clear = machine_registries(
        mirror,
        &entries,
        |_| format!("        {DELETE}\n"),
        |_| format!("{{{DELETE}}}"),
    );
    if version == Version::Current {
        for entry in &entries {
            prepare += &entry.document(&format!("endpoints:\n  - url: {}", quoted(&entry.url)));
            clear += &entry.document(DELETE);
        }
    }
    let header = format!(
        "# Written by kubepkg. To replace existing mirrors, apply all three patches in one call:\n# {}\n",
        command(Path::new(""))
    );
    let [first, second, third] = FILES;
    let patches = [(first, prepare), (second, clear), (third, settings)];
    Ok(patches.map(|(path, body)| OutFile {
        path: path.to_owned(),
        content: format!("{header}{body}"),
    }))
}

/// Only the last of [`patches`], which is enough for a configuration that has no mirrors yet.
pub fn files(mirror: &Mirror, hosts: &Hosts) -> Result<Vec<OutFile>, Error> {
    let [.., settings] = patches(mirror, hosts, Others::AsTheyAre, Version::Current)?;
    Ok(vec![settings])
}

/// The shell command that applies the patches in `folder`.
pub fn command(folder: &Path) -> String {
    let flags = FILES.map(|file| {
        let path = folder.join(file).display().to_string();
        match path
            .chars()
            .all(|c| c.is_alphanumeric() || "/._-".contains(c))
        {
            true => format!(" --patch @{path}"),
            false => format!(" --patch '@{}'", path.replace('\'', r"'\''")),
        }
    });
    format!(
        "talosctl patch machineconfig --nodes NODES{}",
        flags.concat()
    )
}

fn entries<'h>(mirror: &Mirror, hosts: &'h Hosts, others: Others) -> Result<Vec<Entry<'h>>, Error> {
    let mut entries = Vec::new();
    for name in hosts.with_aliases() {
        if name.contains('[') {
            return Err(Error::Host {
                host: name.to_owned(),
                why: "containerd, which Talos configures from this, has no folder name for an IPv6 address",
            });
        }
        entries.push(Entry {
            name,
            url: mirror.endpoint(name)?,
            override_path: true,
        });
    }
    if others == Others::ToTheMirror {
        entries.push(Entry {
            name: "*",
            url: mirror.base().to_owned(),
            override_path: false,
        });
    }
    if entries.is_empty() {
        return Err(Error::NoHosts);
    }
    Ok(entries)
}

impl Entry<'_> {
    fn settings(&self) -> String {
        let (url, override_path) = (quoted(&self.url), self.override_path);
        format!(
            "        endpoints:\n          - {url}\n        overridePath: {override_path}\n        skipFallback: true\n"
        )
    }

    fn document(&self, body: &str) -> String {
        let name = quoted(self.name);
        format!("---\napiVersion: v1alpha1\nkind: RegistryMirrorConfig\nname: {name}\n{body}\n")
    }
}

/// The `machine.registries` document, with `body` under each registry and `ca` as the CA's value.
fn machine_registries<'h>(
    mirror: &Mirror,
    entries: &[Entry<'h>],
    body: impl Fn(&Entry<'h>) -> String,
    ca: impl Fn(&str) -> String,
) -> String {
    let mut text = "machine:\n  registries:\n    mirrors:\n".to_owned();
    for entry in entries {
        text += &format!("      {}:\n{}", quoted(entry.name), body(entry));
    }
    if let Some(pem) = mirror.carried_ca() {
        let (host, ca) = (quoted(mirror.host()), ca(pem));
        text += &format!("    config:\n      {host}:\n        tls:\n          ca: {ca}\n");
    }
    text
}

/// A YAML double-quoted string; JSON's is one.
fn quoted(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_exact_patch() {
        let mirror = Mirror::new("https://mirror.lan:5000").unwrap();
        let hosts = Hosts {
            hosts: ["quay.io", "r.example:8443"].map(str::to_owned).into(),
            ..Hosts::default()
        };
        let want = r#"# Written by kubepkg. To replace existing mirrors, apply all three patches in one call:
# talosctl patch machineconfig --nodes NODES --patch @1-prepare.yaml --patch @2-clear.yaml --patch @registry-mirrors.yaml
machine:
  registries:
    mirrors:
      "quay.io":
        endpoints:
          - "https://mirror.lan:5000/v2/quay.io"
        overridePath: true
        skipFallback: true
      "r.example:8443":
        endpoints:
          - "https://mirror.lan:5000/v2/r.example_8443"
        overridePath: true
        skipFallback: true
"#;
        let files = files(&mirror, &hosts).unwrap();
        assert_eq!(
            files,
            [OutFile {
                path: "registry-mirrors.yaml".to_owned(),
                content: want.to_owned()
            }]
        );
    }

    #[test]
    fn everything_that_is_deleted_is_created_first() {
        let mirror = Mirror::new("https://m").unwrap();
        let mirror = mirror.carry_ca("-----BEGIN CERTIFICATE-----\n").unwrap();
        let emit = |version| {
            let patches = patches(&mirror, &Hosts::default(), Others::ToTheMirror, version);
            patches.unwrap().map(|file| file.content)
        };
        let [prepare, clear, settings] = emit(Version::Before1_12);
        assert_eq!(prepare, settings);
        let deleted = r#"
    mirrors:
      "*":
        $patch: delete
    config:
      "m":
        tls:
          ca: {$patch: delete}
"#;
        assert!(clear.ends_with(deleted), "{clear}");
        let document = "---\napiVersion: v1alpha1\nkind: RegistryMirrorConfig\nname: \"*\"\n";
        assert_eq!(
            emit(Version::Current),
            [
                format!("{prepare}{document}endpoints:\n  - url: \"https://m\"\n"),
                format!("{clear}{document}$patch: delete\n"),
                settings
            ]
        );
    }

    #[test]
    fn versions_are_compared_as_numbers() {
        for text in ["1.9", "v1.11.5"] {
            assert_eq!(text.parse(), Ok(Version::Before1_12));
        }
        for text in ["1.12", "v1.13.0-beta.1", "2.0"] {
            assert_eq!(text.parse(), Ok(Version::Current));
        }
        for text in ["1.8", "1", "latest"] {
            assert!(text.parse::<Version>().is_err(), "{text}");
        }
    }

    #[test]
    fn the_command_quotes_folders_for_the_shell() {
        let command = command(Path::new("Ann's site"));
        assert!(command.contains(r"--patch '@Ann'\''s site/2-clear.yaml'"));
    }

    #[test]
    fn a_carried_ca_is_in_the_patch() {
        let mirror = Mirror::new("https://mirror.lan:5000/proxy").unwrap();
        let mirror = mirror.carry_ca("-----BEGIN CERTIFICATE-----\n").unwrap();
        let hosts = Hosts {
            hosts: ["docker.io".to_owned()].into(),
            ..Hosts::default()
        };
        let content = files(&mirror, &hosts).unwrap().remove(0).content;
        let want = "        skipFallback: true\n    config:\n      \"mirror.lan:5000\":\n        tls:\n          \
                    ca: \"LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCg==\"\n";
        assert!(content.ends_with(want), "{content}");
    }

    #[test]
    fn nothing_to_write_and_hosts_without_a_form_are_said() {
        let mirror = Mirror::new("http://m").unwrap();
        let of = |hosts: &[&str]| Hosts {
            hosts: hosts.iter().map(|host| (*host).to_owned()).collect(),
            ..Hosts::default()
        };
        assert!(matches!(files(&mirror, &of(&[])), Err(Error::NoHosts)));
        let ipv6 = files(&mirror, &of(&["[::1]:5000"]));
        assert!(matches!(ipv6, Err(Error::Host { .. })));
    }
}
