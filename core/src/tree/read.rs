//! Reads the files of a published tree into memory.

use std::collections::BTreeMap;
use std::io::{self, Read as _};

use flate2::read::MultiGzDecoder;

use super::{MAX_FILES, MAX_PATH, MAX_TREE};
use crate::error::shown;

/// Returns the regular files in the layer of a tree, by relative path. Links are skipped.
///
/// # Errors
/// The archive is damaged, exceeds a limit, or has a path that leaves the tree.
pub fn read_files(layer: &[u8]) -> io::Result<BTreeMap<String, Vec<u8>>> {
    let invalid = |what: String| {
        io::Error::new(
            io::ErrorKind::InvalidData,
            format!("the package tree has {what}"),
        )
    };
    let mut archive = tar::Archive::new(MultiGzDecoder::new(layer).take(MAX_TREE + 1));
    let mut files = BTreeMap::new();
    for entry in archive.entries()? {
        let mut entry = entry?;
        if !entry.header().entry_type().is_file() {
            continue;
        }
        let name = String::from_utf8_lossy(&entry.path_bytes()).into_owned();
        let path = relative_path(&name)
            .ok_or_else(|| invalid(format!("the invalid path \"{}\"", shown(&name))))?;
        if files.len() == MAX_FILES {
            return Err(invalid(format!("more than {MAX_FILES} files")));
        }
        let mut content = Vec::new();
        entry.read_to_end(&mut content)?;
        files.insert(path, content);
    }
    match archive.into_inner().limit() {
        0 => Err(invalid(format!("more than {MAX_TREE} bytes"))),
        _ => Ok(files),
    }
}

fn relative_path(name: &str) -> Option<String> {
    if name.len() > MAX_PATH || name.starts_with('/') {
        return None;
    }
    let elements: Vec<&str> = name
        .split('/')
        .filter(|element| !matches!(*element, "" | "."))
        .collect();
    (!elements.is_empty() && !elements.contains(&"..")).then(|| elements.join("/"))
}

#[cfg(test)]
mod tests {
    use super::super::pack::{pack, tests::sample};
    use super::*;

    #[test]
    fn a_packed_tree_reads_back() {
        let folder = sample();
        let mut layer = Vec::new();
        pack(folder.path(), &mut layer).unwrap();
        let files = read_files(&layer).unwrap();
        assert!(!files.is_empty());
        for (path, content) in files {
            assert_eq!(std::fs::read(folder.path().join(path)).unwrap(), content);
        }
    }

    #[test]
    fn paths_stay_inside_the_tree() {
        assert_eq!(relative_path("./a//b").unwrap(), "a/b");
        for name in ["", ".", "/a", "../a", "a/../../b"] {
            assert_eq!(relative_path(name), None, "{name}");
        }
    }
}
