//! `push`: a folder as a package tree in a registry.

use std::path::PathBuf;
use std::sync::Arc;

use kubepkg_builder::push::{Outcome, Tree};
use kubepkg_core::reference::is_host;
use kubepkg_core::tree::Packed;
use kubepkg_core::{Digest, Reference};
use serde::Serialize;

use crate::error::CommandError;
use crate::flags::{Format, Jobs, Network, Reporting};
use crate::interrupt;
use crate::printer::Printer;
use crate::progress::Meter;
use crate::units::{count, size};

/// Flags of `push`.
#[derive(Debug, clap::Args)]
#[command(after_help = EXAMPLE, after_long_help = LONG)]
pub struct Arguments {
    /// The folder whose files are the package tree
    #[arg(value_name = "DIR")]
    pub folder: PathBuf,
    /// The destination: registry, path and tag
    #[arg(value_name = "REF")]
    pub reference: String,
    /// Record where the files come from, e.g. the URL of a git repository
    #[arg(long, value_name = "URL", value_parser = annotation)]
    pub source: Option<String>,
    /// Record the revision of the source, e.g. main@sha1:1f2e3d
    #[arg(long, value_name = "TEXT", value_parser = annotation)]
    pub revision: Option<String>,
    /// The output format.
    #[command(flatten)]
    pub reporting: Reporting,
    /// How to reach the registry.
    #[command(flatten)]
    pub network: Network,
}

const EXAMPLE: &str = "Example:\n  kubepkg push web registry.example.com/packages/web:1.0.0-1";

const LONG: &str = "\
Pack the files of DIR into one artifact, push it, and print its reference with the digest. With \
oci:// in front, that is the sourceRef.url of a package. Flux reads the artifact too.

The same files give the same artifact on every machine: sorted paths, no times or owners, mode \
0755 for executables and 0644 for the rest. Empty folders are left out. Links, devices, names \
that are not UTF-8, and more than 512 MiB are refused.

An existing tag is never changed. If it has the same files, even without executable modes, \
nothing is sent and its digest is printed. If it has other files, the push fails. It is safe to \
run the command again.

The push goes to the registry itself, never to a mirror of it. Credentials come from docker \
login and similar tools, or from --registry-config. Only a temporary file is written on this \
machine.

Example:
  kubepkg push web registry.example.com/packages/web:1.0.0-1 --source https://git.example.com/web \\
    --revision main@sha1:1f2e3d";

/// Longest text of --source and --revision: a URL fits, and it stays a small part of a manifest.
const MAX_ANNOTATION: usize = 1024;

/// A tree is three requests of weight.
const JOBS: Jobs = Jobs {
    jobs: 4,
    per_host: Some(4),
};

/// What was pushed, or was there.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct Answer {
    /// With tag and digest.
    reference: String,
    digest: Digest,
    /// Digest of the archive before compression.
    content: Digest,
    layer: Layer,
    files: usize,
    bytes: u64,
    /// Whether this run has pushed it.
    pushed: bool,
}

#[derive(Debug, Serialize)]
struct Layer {
    digest: Digest,
    size: u64,
}

/// Pushes the tree.
pub fn run(arguments: Arguments, printer: &Printer) -> anyhow::Result<()> {
    let reference = destination(&arguments.reference)?;
    for (flag, text) in [
        ("--source", &arguments.source),
        ("--revision", &arguments.revision),
    ] {
        if text.as_deref().is_some_and(has_login) {
            let why = "there is a user or password in this URL, and everybody who can read the artifact \
                       would read it";
            let error = CommandError::usage(why).at(flag);
            return Err(error
                .hint("give the URL without what is before its @")
                .into());
        }
    }
    // Pack first, so that an invalid folder is refused before any request.
    let tree = Tree::pack(
        &arguments.folder,
        arguments.source.as_deref(),
        arguments.revision.as_deref(),
    )?;
    let packed = tree.packed();
    let registry = arguments.network.client(None, &JOBS)?.registry();
    let again = "run the same command again; what was published by then is found there";
    let answer = interrupt::run(printer, again, async {
        let meter = Arc::new(Meter::new(printer));
        let outcome = tree.push(&registry, &reference, meter).await?;
        Ok(answer_of(&reference, packed, &outcome))
    })?;
    let what = format!(
        "{} ({}), content {}",
        count(answer.files, "file", "files"),
        size(answer.bytes),
        answer.content
    );
    printer.say(&match answer.pushed {
        true => format!("pushed {what}"),
        false if answer.content == packed.content => format!("already there: {what}"),
        false => format!("already there, published without the modes of executables: {what}"),
    });
    match arguments.reporting.output {
        Format::Json => printer.answer_json(&answer),
        Format::Table => printer.answer(&answer.reference),
    }
}

fn answer_of(reference: &Reference, packed: &Packed, outcome: &Outcome) -> Answer {
    let published = &outcome.published;
    Answer {
        reference: reference.pinned(published.digest).to_string(),
        digest: published.digest,
        content: published.content,
        layer: Layer {
            digest: published.layer.digest,
            size: published.layer.size,
        },
        files: packed.files,
        bytes: packed.bytes,
        pushed: outcome.pushed,
    }
}

/// The reference to push to. Registry and tag have to be said: what is meant by a short name
/// is not worth a guess when it is published.
fn destination(text: &str) -> anyhow::Result<Reference> {
    let wrong = |message: &str| {
        CommandError::usage(message)
            .at(kubepkg_core::error::shown(text))
            .hint("write it as registry.example.com/packages/web:1.0.0-1")
    };
    let bare = text.strip_prefix("oci://").unwrap_or(text);
    let Some((host, path)) = bare.split_once('/') else {
        return Err(wrong("this names no repository of a registry").into());
    };
    if !is_host(host) {
        return Err(wrong("this does not begin with the name of a registry").into());
    }
    let reference: Reference =
        bare.parse()
            .map_err(|error: kubepkg_core::reference::ParseReferenceError| {
                wrong(&error.why.to_string())
            })?;
    if reference.digest().is_some() {
        return Err(wrong("a digest is the answer of push; give a tag only").into());
    }
    if !path.rsplit('/').next().unwrap_or_default().contains(':') {
        return Err(wrong("this has no tag").into());
    }
    Ok(reference)
}

fn annotation(text: &str) -> Result<String, String> {
    if text.is_empty() || text.len() > MAX_ANNOTATION || text.chars().any(char::is_control) {
        return Err(format!(
            "it has to be one line of at most {MAX_ANNOTATION} bytes"
        ));
    }
    Ok(text.to_owned())
}

/// Whether there is a URL in `text` that says who asks. The user of SSH alone is no secret, and
/// most such URLs have one (`git@`).
fn has_login(text: &str) -> bool {
    let mut parts = text.split("://");
    let mut before = parts.next().unwrap_or_default();
    for rest in parts {
        let authority = rest.split(['/', '?', '#', '\\']).next().unwrap_or_default();
        let ssh = before.to_ascii_lowercase().ends_with("ssh");
        if let Some((user, _)) = authority.rsplit_once('@')
            && (!ssh || user.contains(':'))
        {
            return true;
        }
        before = rest;
    }
    false
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_asks_is_seen_in_a_url() {
        for text in [
            "https://token@git.example/web",
            "https://u:p@git.example/web",
            "git+https://u:p@git.example",
            "HTTPS://u@git.example?x",
            "https://a@b@git.example/",
            "ssh://git:secret@git.example/web",
            "see ssh://git@git.example/web and https://u:p@git.example/web",
        ] {
            assert!(has_login(text), "{text}");
        }
        for text in [
            "https://git.example/web@1?a=b@c#@",
            "https://git.example",
            "main@sha1:1f2e3d",
            "git@git.example:team/web",
            "ssh://git@git.example/web",
            "git+ssh://git@git.example/web",
            "",
        ] {
            assert!(!has_login(text), "{text}");
        }
    }

    #[test]
    fn registry_and_tag_have_to_be_said() {
        for (text, want) in [
            ("registry.example.com/a/b:1", "registry.example.com/a/b:1"),
            ("oci://localhost/a:1", "localhost/a:1"),
            ("h.example:5000/a:1.0.0-1", "h.example:5000/a:1.0.0-1"),
        ] {
            assert_eq!(destination(text).unwrap().to_string(), want);
        }
        let digest = Digest::sha256("x");
        for text in [
            "web:1",
            "team/web:1",
            "localhost:5000",
            "h.example/a",
            "h.example:5000/a",
            "h.example/A:1",
            "https://h.example/a:1",
            &format!("h.example/a:1@{digest}"),
            "",
        ] {
            assert!(destination(text).is_err(), "{text}");
        }
    }
}
