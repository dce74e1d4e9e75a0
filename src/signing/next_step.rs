//! Works out what a publisher must still do before clients accept a root and its index.
//!
//! A root that names a new index key locks every client out until that key has signed the index.
//! So each command that writes one of these files ends by naming the next step.

use std::path::Path;

use kubepkg_builder::root_files;
use kubepkg_core::index::Index;
use kubepkg_core::time::Time;
use kubepkg_core::trust::{CURRENT, Root, numbered};

use super::IndexFiles;
use crate::error::CommandError;

const INDEX: &str = "index.yaml";

const PUBLISH: &str = "publish root/, root.yaml, the index and its signature together";

/// The lines to print after `root` was written to `file`.
pub fn after_root(file: &Path, root: &Root) -> Result<Vec<String>, CommandError> {
    let before = root_files::previous(file, root)?;
    let rotated = before.is_some_and(|before| before.index != root.index);
    let files = IndexFiles::at(&root_files::repository_folder(file).join(INDEX));
    if let Some(mut lines) = sign_roots(file, root)? {
        if rotated {
            lines.push(format!(
                "then, before you publish, sign the index with the new index keys: {}",
                sign_command(&files.index, "INDEX")
            ));
        }
        return Ok(lines);
    }
    let mut lines = vec!["it is signed by enough keys".to_owned()];
    let text = files.read().unwrap_or_default();
    match Index::read(&text) {
        Ok(index) => lines.extend(finish_index(&files, &text, index.expires, root)?),
        // Root keys are often kept on a machine that does not have the index.
        Err(_) => lines.push(format!(
            "next: make sure that the index expires and is signed by this root's index keys \
             ({}), then {PUBLISH}",
            sign_command(&files.index, "INDEX")
        )),
    }
    Ok(lines)
}

/// The lines to print after the index `text` was written or signed beside `root`.
pub fn after_index(
    files: &IndexFiles,
    text: &[u8],
    expires: Option<Time>,
    root: &Root,
) -> Result<Vec<String>, CommandError> {
    match sign_roots(&files.index.with_file_name(CURRENT), root)? {
        Some(lines) => Ok(lines),
        None => finish_index(files, text, expires, root),
    }
}

/// Asks for the signatures that `root` or an earlier version lacks: clients walk the whole chain.
fn sign_roots(file: &Path, root: &Root) -> Result<Option<Vec<String>>, CommandError> {
    let folder = root_files::repository_folder(file);
    let (mut path, mut root) = (file.to_owned(), root.clone());
    loop {
        let before = root_files::previous(file, &root)?;
        let missing = root_files::missing(&root, before.as_ref());
        if !missing.is_empty() {
            let lines = missing
                .iter()
                .map(|line| format!("{} has {line}", path.display()));
            let next = format!("next: {}", sign_command(&path, "ROOT"));
            return Ok(Some(lines.chain([next]).collect()));
        }
        match before {
            Some(before) if before.version < root.version => root = before,
            _ => return Ok(None),
        }
        path = folder.join(numbered(root.version));
    }
}

fn finish_index(
    files: &IndexFiles,
    text: &[u8],
    expires: Option<Time>,
    root: &Root,
) -> Result<Vec<String>, CommandError> {
    let index = files.index.display();
    if expires.is_none_or(|expires| expires < Time::now()) {
        return Ok(vec![
            format!("do not publish yet: under a root, {index} needs an expiry in the future"),
            format!(
                "next: kubepkg repo index DIR --merge {index} -o {index} --force --expires 90d \
                 --sign-key INDEX.key"
            ),
        ]);
    }
    let signed = root.index.signed_by(text, &files.signatures()?);
    let role = format!("the index keys of root version {}", root.version);
    Ok(match root_files::shortfall(&root.index, &signed, &role) {
        Some(line) => vec![
            format!("do not publish yet: {index} has {line}"),
            format!("next: {}", sign_command(&files.index, "INDEX")),
        ],
        None => vec![format!("next: {PUBLISH}")],
    })
}

fn sign_command(file: &Path, role: &str) -> String {
    format!("kubepkg trust sign {} --key {role}.key", file.display())
}
