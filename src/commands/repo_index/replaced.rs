//! The index that `--force` overwrites, when it is not the one that `--merge` continues.

use std::collections::BTreeMap;
use std::path::Path;

use kubepkg_core::index::{Index, Withdrawn};
use kubepkg_core::time::Time;

use crate::flags::repository_url;
use crate::printer::Printer;
use crate::signing::{IndexFiles, MAX_LEAD};
use crate::units::count;

/// An index that is about to be overwritten.
pub struct ReplacedIndex<'f> {
    file: &'f Path,
    index: Index,
}

impl<'f> ReplacedIndex<'f> {
    /// Returns `None` if nothing can be lost: there is no valid index, or `merge` names it.
    pub fn read(files: &'f IndexFiles, merge: Option<&str>) -> Option<Self> {
        let file = &files.index;
        let url = |text: &str| repository_url(text).ok();
        if merge.is_some() && merge.and_then(url) == file.to_str().and_then(url) {
            return None;
        }
        let index = Index::read_shared(files.read().ok()?.into()).ok()?;
        Some(ReplacedIndex { file, index })
    }

    /// The time that the new index must follow. The file is not verified, so a time far in the
    /// future is ignored.
    pub fn generated(&self) -> Option<Time> {
        self.index
            .generated
            .filter(|time| time.since(Time::now()) < MAX_LEAD)
    }

    /// Warns of the versions and withdrawals that `new` lacks.
    pub fn warn_of_loss(&self, new: &Index, printer: &Printer) {
        let new = withdrawals_by_version(new);
        let (mut versions, mut withdrawals) = (0, 0);
        for (version, withdrawn) in withdrawals_by_version(&self.index) {
            match new.get(&version) {
                None => versions += 1,
                Some(None) if withdrawn.is_some_and(Withdrawn::holds) => withdrawals += 1,
                Some(_) => {}
            }
        }
        for (lost, one, many) in [
            (versions, "version", "versions"),
            (withdrawals, "withdrawal", "withdrawals"),
        ] {
            if lost > 0 {
                printer.warn(&format!(
                    "the new index drops {} of the one it replaces; publish it only if you mean \
                     that (--merge {} keeps everything)",
                    count(lost, one, many),
                    self.file.display()
                ));
            }
        }
    }
}

/// Every package, version and build of `index`, with its withdrawal.
fn withdrawals_by_version(index: &Index) -> BTreeMap<(&str, &str, u32), Option<&Withdrawn>> {
    let mut versions = BTreeMap::new();
    for (name, package) in &index.packages {
        for listed in &package.versions {
            let key = (name.as_str(), listed.version.as_str(), listed.build);
            versions.insert(key, listed.withdrawn.as_ref());
        }
    }
    versions
}
