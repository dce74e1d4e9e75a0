//! A root of trust as files: `root.yaml` and, byte for byte the same, `root/<N>.yaml`.
//!
//! Both are published beside the index. Clients compare them, so they are always written together.

use std::path::{Path, PathBuf};

use kubepkg_core::keys::KeyId;
use kubepkg_core::trust::{CURRENT, KeySet, MAX_ROOT, Root, numbered};

use crate::files::{FileError, FolderLock, exists, read_file};

/// A root and the bytes it was parsed from.
#[derive(Debug)]
pub struct RootFile {
    /// The root.
    pub root: Root,
    /// The file's bytes.
    pub bytes: Vec<u8>,
}

/// Reads a root.
pub fn read(file: &Path) -> Result<RootFile, FileError> {
    let bytes = read_file(file, MAX_ROOT as u64)?;
    let root = Root::read(&bytes).map_err(|error| FileError::Root {
        path: file.to_owned(),
        error: Box::new(error),
    })?;
    Ok(RootFile { root, bytes })
}

fn read_if_present(file: &Path) -> Result<Option<RootFile>, FileError> {
    exists(file)?.then(|| read(file)).transpose()
}

/// The `N` of a file `root/<N>.yaml`.
fn number_in_chain(file: &Path) -> Option<u32> {
    let number = file.file_stem()?.to_str()?.parse().ok()?;
    let absolute = std::path::absolute(file).ok()?;
    absolute.ends_with(numbered(number)).then_some(number)
}

/// The folder that holds `root.yaml`, `root/` and the index, given any file of the root.
pub fn repository_folder(file: &Path) -> PathBuf {
    let folder = file.parent().unwrap_or(Path::new(""));
    match (number_in_chain(file), folder.parent()) {
        (None, _) => folder.to_owned(),
        (Some(_), Some(above)) if folder.file_name().is_some() => above.to_owned(),
        (Some(_), _) => folder.join(".."),
    }
}

/// Locks all files of the root that `file` belongs to, and the index beside them.
pub fn lock(file: &Path, on_wait: impl FnOnce(&str)) -> Result<FolderLock, FileError> {
    match number_in_chain(file) {
        Some(_) => FolderLock::acquire(&repository_folder(file).join(CURRENT), on_wait),
        None => FolderLock::acquire(file, on_wait),
    }
}

/// The other file that holds the same root: `root/<N>.yaml` for a `root.yaml`, and `root.yaml`
/// for the current `root/<N>.yaml`. A file of another name has none.
pub fn twin(file: &Path, version: u32) -> Result<Option<PathBuf>, FileError> {
    let folder = repository_folder(file);
    if file.ends_with(CURRENT) {
        return Ok(Some(folder.join(numbered(version))));
    }
    if number_in_chain(file) != Some(version) {
        return Ok(None);
    }
    let current = folder.join(CURRENT);
    let is_current = read_if_present(&current)?.is_some_and(|read| read.root.version == version);
    Ok(is_current.then_some(current))
}

/// Reads version `number` of the chain that `file` belongs to, if it is there.
pub fn version_beside(file: &Path, number: u32) -> Result<Option<RootFile>, FileError> {
    read_if_present(&repository_folder(file).join(numbered(number)))
}

/// Reads the version before `root`, if the chain of `file` has it.
pub fn previous(file: &Path, root: &Root) -> Result<Option<Root>, FileError> {
    match root.version {
        ..=1 => Ok(None),
        version => Ok(version_beside(file, version - 1)?.map(|read| read.root)),
    }
}

/// Reads the `root.yaml` beside an index, if there is one.
pub fn beside_index(index: &Path) -> Result<Option<Root>, FileError> {
    Ok(read_if_present(&index.with_file_name(CURRENT))?.map(|read| read.root))
}

/// Writes `root` to `file` and its twin, and returns the twin. Twins that were equal are equal
/// at every moment.
pub fn write(lock: &FolderLock, file: &Path, root: &Root) -> Result<Option<PathBuf>, FileError> {
    let text = root.to_yaml();
    let Some(twin) = twin(file, root.version)? else {
        lock.stage(file, text.as_bytes())?.replace()?;
        return Ok(None);
    };
    let (folder, name) = (repository_folder(file), numbered(root.version));
    let (current, in_chain) = (folder.join(CURRENT), folder.join(&name));
    make_folder(&in_chain)?;
    lock.remove_leftovers(&in_chain);
    let next_current = lock.stage(&current, text.as_bytes())?;
    let next_in_chain = lock.stage(&in_chain, text.as_bytes())?;
    // While root.yaml is a link to the numbered file, one rename changes both.
    if !in_chain.is_symlink()
        && let (Ok(one), Ok(other)) = (read(&current), read(&in_chain))
        && one.bytes == other.bytes
    {
        lock.replace_with_link(&current, Path::new(&name))?;
    }
    next_in_chain.replace()?;
    next_current.replace()?;
    Ok(Some(twin))
}

/// Copies `old` into the chain beside `file` and returns its path. Only a `root.yaml` has a chain.
pub fn keep(lock: &FolderLock, file: &Path, old: &RootFile) -> Result<Option<PathBuf>, FileError> {
    if !file.ends_with(CURRENT) {
        return Ok(None);
    }
    let kept = repository_folder(file).join(numbered(old.root.version));
    make_folder(&kept)?;
    lock.stage(&kept, &old.bytes)?.replace()?;
    Ok(Some(kept))
}

fn make_folder(of: &Path) -> Result<(), FileError> {
    let folder = of.parent().filter(|folder| !folder.as_os_str().is_empty());
    let Some(folder) = folder else { return Ok(()) };
    std::fs::create_dir_all(folder)
        .map_err(|error| FileError::write("make the folder", folder, error))
}

/// `root.yaml and root/1.yaml (the same bytes)`.
pub fn describe(file: &Path, twin: Option<&Path>) -> String {
    match twin {
        Some(twin) => format!("{} and {} (the same bytes)", file.display(), twin.display()),
        None => format!("{}", file.display()),
    }
}

/// The signatures that `root` lacks as the successor of `before`: one [`shortfall`] per version.
pub fn missing(root: &Root, before: Option<&Root>) -> Vec<String> {
    let check = |signer: &Root| {
        let role = format!("the root keys of version {}", signer.version);
        shortfall(&signer.root, &root.signed_by(&signer.root), &role)
    };
    std::iter::once(root)
        .chain(before)
        .filter_map(check)
        .collect()
}

/// `1 of the 2 signatures it needs from …`, unless enough of `keys` have signed.
pub fn shortfall(keys: &KeySet, signed: &[KeyId], role: &str) -> Option<String> {
    if keys.met_by(signed.len()) {
        return None;
    }
    let others = keys.ids().into_iter().filter(|id| !signed.contains(id));
    let others: Vec<String> = others.map(|id| id.to_string()).collect();
    let amount = match keys.threshold() {
        1 => "no signature yet".to_owned(),
        needed => format!("{} of the {needed} signatures it needs", signed.len()),
    };
    Some(format!(
        "{amount} from {role}; still to sign: {}",
        others.join(", ")
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use kubepkg_core::keys::PrivateKey;
    use kubepkg_core::time::Time;
    use kubepkg_core::trust::{RootChange, RootDraft};

    fn root() -> (PrivateKey, Root) {
        let key = PrivateKey::generate().unwrap();
        let public = key.public().unwrap();
        let root = Root::first(&RootDraft {
            expires: Time::from_unix(4_000_000_000),
            root: (vec![public.clone()], 1),
            index: (vec![public], 1),
            approvals: None,
            delegations: Vec::new(),
        });
        (key, root.unwrap())
    }

    #[test]
    fn both_files_hold_the_same_bytes_whichever_is_named() {
        let folder = tempfile::tempdir().unwrap();
        let current = folder.path().join("root.yaml");
        let lock = lock(&current, |_| ()).unwrap();
        let write = |file: &Path, root: &Root| write(&lock, file, root);
        let (key, mut root) = root();
        let twin = write(&current, &root).unwrap().unwrap();
        assert_eq!(twin, folder.path().join("root/1.yaml"));
        assert_eq!(missing(&root, None).len(), 1);
        root.sign(&key).unwrap();
        assert!(missing(&root, None).is_empty());
        assert_eq!(write(&twin, &root).unwrap().unwrap(), current);
        let bytes = std::fs::read(&twin).unwrap();
        assert_eq!(bytes, std::fs::read(&current).unwrap());
        // an older version of the chain has no twin any more
        let next = root.next(&RootChange::renewed(root.expires)).unwrap();
        write(&current, &next).unwrap();
        assert_eq!(write(&twin, &root).unwrap(), None);
        assert_eq!(read(&current).unwrap().root.version, 2);
        assert_eq!(missing(&next, Some(&root)).len(), 2);
        let other = folder.path().join("other.yaml");
        assert_eq!(write(&other, &next).unwrap(), None);
        assert_eq!(version_beside(&current, 1).unwrap().unwrap().bytes, bytes);
        assert!(version_beside(&current, 9).unwrap().is_none());
    }

    #[test]
    fn a_repository_may_be_in_a_folder_named_root() {
        for (file, folder) in [
            ("/root/root.yaml", "/root"),
            ("/root/root/2.yaml", "/root"),
            ("root/2.yaml", ""),
            ("drafts/2.yaml", "drafts"),
        ] {
            assert_eq!(repository_folder(Path::new(file)), Path::new(folder));
        }
    }
}
