//! The warnings and reports that all commands share which write or sign an index.

use kubepkg_core::time::Time;
use kubepkg_core::trust::Root;

use super::{IndexFiles, Signers, next_step};
use crate::error::CommandError;
use crate::printer::Printer;
use crate::units::local_time;

/// How many seconds ahead of the clock a burst of changes may date an index.
pub const MAX_LEAD: i64 = 300;

/// The `generated` time of an index that follows one generated at `before`. It is always later:
/// clients refuse an equal time as a fork, and an earlier one as a rollback.
pub fn later_than(before: Option<Time>, printer: &Printer) -> Time {
    let now = Time::now();
    let earliest = before.map_or(now, |before| before.plus(1));
    if earliest.since(now) > MAX_LEAD {
        printer.warn(&format!(
            "the clock of this machine is behind the published index, so this one is dated {}",
            local_time(earliest)
        ));
    }
    now.max(earliest)
}

/// An index that a command has just written or signed.
pub struct WrittenIndex<'a> {
    /// Its files.
    pub files: &'a IndexFiles,
    /// Its content.
    pub text: &'a [u8],
    /// Its expiry.
    pub expires: Option<Time>,
    /// The root of trust beside it.
    pub root: Option<Root>,
}

impl WrittenIndex<'_> {
    /// Reports who signed, what the root objects to, and the next step.
    pub fn report(&self, signers: &Signers, printer: &Printer) -> Result<(), CommandError> {
        if signers.is_empty() {
            printer.warn("the index is not signed; its users must pass --allow-unsigned");
        } else {
            printer.say(&format!(
                "signed {} in {} with key {}",
                self.files.index.display(),
                self.files.signature.display(),
                signers.ids()
            ));
        }
        let Some(root) = &self.root else {
            return Ok(());
        };
        for (id, _) in signers.keys() {
            if !root.index.ids().contains(id) {
                printer.warn(&format!(
                    "key {id} is not an index key of root.yaml version {}: clients that trust \
                     the root ignore its signature",
                    root.version
                ));
            }
        }
        if self.expires.is_none() {
            printer.warn("under a root of trust an index must expire, and this one does not");
        }
        for line in next_step::after_index(self.files, self.text, self.expires, root)? {
            printer.say(&line);
        }
        Ok(())
    }
}
