//! Reads the files of a chart, with limits on their size and number.

use std::collections::BTreeMap;
use std::io::{self, Read};
use std::path::{Component, Path};

use flate2::read::MultiGzDecoder;
use kubepkg_core::chart::{ChartError, MAX_ARCHIVE};
use walkdir::WalkDir;

use crate::error::Error;

/// Bytes of all files of a chart: Helm's own limit.
pub const MAX_TREE: u64 = 100 * 1024 * 1024;

/// Maximum bytes of one file, including nested archives.
pub const MAX_FILE: u64 = 32 * 1024 * 1024;

/// Maximum number of files. Large charts have about 1,000 with their subcharts.
pub const MAX_FILES: usize = 20_000;

/// Files by their path below the chart, with `/` between elements.
type Files = BTreeMap<String, Vec<u8>>;

/// Collects files and enforces the limits.
struct Collector<'a> {
    origin: &'a str,
    files: Files,
    bytes: u64,
}

impl<'a> Collector<'a> {
    fn new(origin: &'a str) -> Collector<'a> {
        Collector {
            origin,
            files: Files::new(),
            bytes: 0,
        }
    }

    fn refuse(&self, file: &str, why: String) -> Error {
        Error::File {
            file: format!("{}/{file}", self.origin),
            why,
        }
    }

    fn check_path(&self, path: &Path) -> Result<String, Error> {
        relative_path(path).ok_or_else(|| {
            let why = "this path leads out of the chart".to_owned();
            self.refuse(&path.display().to_string(), why)
        })
    }

    fn add(&mut self, path: String, from: &mut dyn Read) -> Result<(), Error> {
        let mut content = Vec::new();
        let read = from.take(MAX_FILE + 1).read_to_end(&mut content);
        read.map_err(|error| self.refuse(&path, format!("cannot read it: {error}")))?;
        if content.len() as u64 > MAX_FILE {
            let why = format!("this file of the chart has more than {MAX_FILE} bytes");
            return Err(self.refuse(&path, why));
        }
        self.bytes += content.len() as u64;
        if self.bytes > MAX_TREE || self.files.len() >= MAX_FILES {
            let why = format!("the chart has more than {MAX_FILES} files or {MAX_TREE} bytes");
            return Err(self.refuse(&path, why));
        }
        self.files.insert(path, content);
        Ok(())
    }
}

/// Normalizes `path`. Returns `None` if it leaves the chart or is not UTF-8.
fn relative_path(path: &Path) -> Option<String> {
    let mut parts = Vec::new();
    for part in path.components() {
        match part {
            Component::Normal(name) => parts.push(name.to_str()?),
            Component::CurDir => {}
            _ => return None,
        }
    }
    Some(parts.join("/"))
}

/// The files of a folder. Links are followed within it only.
pub(super) fn folder(root: &Path) -> Result<Files, Error> {
    let origin = root.display().to_string();
    let mut found = Collector::new(&origin);
    let home = root.canonicalize().map_err(Error::io("read", root))?;
    for entry in WalkDir::new(root).follow_links(true).sort_by_file_name() {
        let entry = entry.map_err(|error| {
            let path = error.path().unwrap_or(root).to_owned();
            let source = error
                .into_io_error()
                .unwrap_or_else(|| io::Error::other("its links go round in a circle"));
            Error::io("read", path)(source)
        })?;
        let below = entry.path().strip_prefix(root).unwrap_or(entry.path());
        if entry.path_is_symlink() {
            let target = entry
                .path()
                .canonicalize()
                .map_err(Error::io("read", entry.path()))?;
            if !target.starts_with(&home) {
                let why = "this link leads out of the chart".to_owned();
                return Err(found.refuse(&below.display().to_string(), why));
            }
        }
        if !entry.file_type().is_file() {
            continue;
        }
        // Helm cannot use a name that is not UTF-8 either.
        let Some(path) = relative_path(below) else {
            continue;
        };
        let mut file =
            std::fs::File::open(entry.path()).map_err(Error::io("read", entry.path()))?;
        found.add(path, &mut file)?;
    }
    Ok(found.files)
}

/// Checks the paths and sizes of files that are already in memory.
pub(super) fn in_memory(
    origin: &str,
    files: impl IntoIterator<Item = (impl AsRef<Path>, impl AsRef<[u8]>)>,
) -> Result<Files, Error> {
    let mut found = Collector::new(origin);
    for (path, content) in files {
        found.add(found.check_path(path.as_ref())?, &mut content.as_ref())?;
    }
    Ok(found.files)
}

/// The files of an archive on disk.
pub(super) fn archive_file(path: &Path) -> Result<Files, Error> {
    let mut bytes = Vec::new();
    std::fs::File::open(path)
        .and_then(|file| file.take(MAX_ARCHIVE + 1).read_to_end(&mut bytes))
        .map_err(Error::io("read", path))?;
    archive(&path.display().to_string(), &bytes)
}

/// Reads the files in the top-level folder of an archive.
pub(super) fn archive(origin: &str, bytes: &[u8]) -> Result<Files, Error> {
    let refuse = |source| Error::Chart {
        chart: origin.to_owned(),
        source,
    };
    if bytes.len() as u64 > MAX_ARCHIVE {
        return Err(refuse(ChartError::TooLarge(bytes.len() as u64)));
    }
    let unreadable = |error: io::Error| refuse(ChartError::Archive(error.to_string()));
    let mut found = Collector::new(origin);
    // Twice the limit, because headers and skipped entries count too.
    let plain = MultiGzDecoder::new(bytes).take(2 * MAX_TREE);
    let mut tar = tar::Archive::new(plain);
    for entry in tar.entries().map_err(unreadable)? {
        let mut entry = entry.map_err(unreadable)?;
        if !entry.header().entry_type().is_file() {
            continue;
        }
        let path = found.check_path(&entry.path().map_err(unreadable)?)?;
        // Top-level files are not part of the chart.
        if let Some((_, below)) = path.split_once('/') {
            found.add(below.to_owned(), &mut entry)?;
        }
    }
    Ok(found.files)
}

#[cfg(test)]
mod tests {
    use std::io::Write as _;

    use super::*;

    fn tgz(files: &[(&str, &[u8])]) -> Vec<u8> {
        let mut builder = tar::Builder::new(Vec::new());
        for (path, content) in files {
            let mut header = tar::Header::new_ustar();
            // Written directly, because the tar crate refuses these paths.
            header.as_mut_bytes()[..path.len()].copy_from_slice(path.as_bytes());
            header.set_size(content.len() as u64);
            header.set_mode(0o644);
            header.set_entry_type(tar::EntryType::Regular);
            header.set_cksum();
            builder.append(&header, *content).unwrap();
        }
        let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        encoder.write_all(&builder.into_inner().unwrap()).unwrap();
        encoder.finish().unwrap()
    }

    #[test]
    fn an_archive_is_read_below_its_folder() {
        let files = archive(
            "x.tgz",
            &tgz(&[
                ("web/Chart.yaml", b"a"),
                ("web/templates/b.yaml", b"b"),
                ("beside", b"c"),
            ]),
        );
        let files = files.unwrap();
        let paths: Vec<&str> = files.keys().map(String::as_str).collect();
        assert_eq!(paths, ["Chart.yaml", "templates/b.yaml"]);
    }

    #[test]
    fn escaping_paths_and_oversized_files_are_refused() {
        for path in ["web/../../x", "/etc/x"] {
            let error = archive("x.tgz", &tgz(&[(path, b"")])).unwrap_err();
            assert!(error.to_string().contains("leads out"), "{path}: {error}");
            assert!(in_memory("web", [(path, "")]).is_err(), "{path}");
        }
        let large = vec![0; usize::try_from(MAX_FILE).unwrap() + 1];
        let error = archive("x.tgz", &tgz(&[("web/zeros", &large)])).unwrap_err();
        assert!(error.to_string().contains("more than"), "{error}");
        assert!(archive("x.tgz", b"hello").is_err());
    }

    #[test]
    fn a_folder_is_read_and_links_stay_within() {
        let home = tempfile::tempdir().unwrap();
        let root = home.path().join("web");
        std::fs::create_dir_all(root.join("templates")).unwrap();
        std::fs::write(root.join("Chart.yaml"), "a").unwrap();
        std::os::unix::fs::symlink("../Chart.yaml", root.join("templates/b.yaml")).unwrap();
        let files = folder(&root).unwrap();
        assert_eq!(files["templates/b.yaml"], b"a");
        std::fs::write(home.path().join("secret"), "s").unwrap();
        std::os::unix::fs::symlink("../secret", root.join("c")).unwrap();
        let error = folder(&root).unwrap_err();
        assert!(error.to_string().contains("leads out"), "{error}");
    }
}
