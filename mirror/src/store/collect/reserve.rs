//! The reserve: a file that holds disk space for deletes, pruning and garbage collection, which
//! have to write before they free anything.
//!
//! They remove the file while they work on a full disk. The space that the file lacks never counts
//! as free for pushes and imports, in any process.

use std::fs::{self, File};
use std::io::{self, Read as _, Seek as _};
use std::sync::{Arc, MutexGuard, PoisonError};

use kubepkg_core::store::StoreError;
use rustix::io::Errno;

use super::super::FileStore;
use super::super::disk::failed;
use super::super::layout::Layout;
use super::super::open::{Opened, Writable};
use super::super::work::ignore_missing;
use crate::told::told;

/// Size of the reserve in bytes. An eighth is enough to remove some thousand names.
pub(in super::super) const SIZE: u64 = 8 * 1024 * 1024;

/// The space on a store's disk, in bytes.
pub(in super::super) struct Space {
    pub(in super::super) total: u64,
    pub(in super::super) free: u64,
    /// What the reserve lacks of its full size.
    pub(in super::super) owed: u64,
}

impl Space {
    pub(in super::super) fn of(layout: &Layout) -> Result<Space, StoreError> {
        let root = layout.root();
        let disk = rustix::fs::statvfs(root)
            .map_err(|e| failed("ask for the free space of", root)(e.into()))?;
        // read second: a release in between must not look like free space
        let reserved = layout.reserve().metadata().map_or(0, |file| file.len());
        Ok(Space {
            total: disk.f_blocks.saturating_mul(disk.f_frsize),
            free: disk.f_bavail.saturating_mul(disk.f_frsize),
            owed: SIZE.saturating_sub(reserved),
        })
    }

    /// What new content may use.
    pub(in super::super) fn available(&self) -> u64 {
        self.free.saturating_sub(self.owed)
    }
}

impl Writable {
    /// Fails like a full disk if writing `bytes` would use the reserve's space. Refills the reserve
    /// once the disk has space again.
    pub(in super::super) fn protect_reserve(&self, bytes: u64) -> Result<(), StoreError> {
        let space = Space::of(&self.layout)?;
        if space.owed == 0 {
            return Ok(());
        }
        if space.available() <= bytes {
            let full = io::ErrorKind::StorageFull.into();
            return Err(failed("write", self.layout.root())(full));
        }
        // another process may be working in the released space, so leave as much
        if space.available() >= SIZE {
            refill_if_unused(self);
        }
        Ok(())
    }
}

/// Keeps the reserve released until it is dropped.
pub(in super::super) struct Released<'w>(&'w Writable);

impl<'w> Released<'w> {
    /// Releases the reserve if less than its size is free.
    pub(in super::super) fn where_full(
        writable: &'w Writable,
    ) -> Result<Option<Released<'w>>, StoreError> {
        match is_full(writable)? {
            true => Released::now(writable).map(Some),
            false => Ok(None),
        }
    }

    /// Releases the reserve.
    pub(in super::super) fn now(writable: &'w Writable) -> Result<Released<'w>, StoreError> {
        release(writable)?;
        Ok(Released(writable))
    }
}

impl Drop for Released<'_> {
    fn drop(&mut self) {
        retake(self.0);
    }
}

/// [`Released`], for work that is done in several steps on a store.
pub(crate) struct Room(Arc<Opened>);

impl Drop for Room {
    fn drop(&mut self) {
        if let Ok(writable) = self.0.writable() {
            retake(writable);
        }
    }
}

impl FileStore {
    /// Releases the reserve if less than its size is free, until the guard is dropped.
    pub(crate) async fn reserve_where_full(&self) -> Result<Option<Room>, StoreError> {
        match self.work(|opened| is_full(opened.writable()?)).await? {
            true => self.reserve().await.map(Some),
            false => Ok(None),
        }
    }

    /// Releases the reserve until the guard is dropped.
    pub(crate) async fn reserve(&self) -> Result<Room, StoreError> {
        let opened = Arc::clone(&self.opened);
        self.work(move |_| release(opened.writable()?).map(|()| Room(opened)))
            .await
    }
}

fn is_full(writable: &Writable) -> Result<bool, StoreError> {
    Ok(Space::of(&writable.layout)?.free < SIZE)
}

fn users(writable: &Writable) -> MutexGuard<'_, usize> {
    writable
        .reserve_users
        .lock()
        .unwrap_or_else(PoisonError::into_inner)
}

fn release(writable: &Writable) -> Result<(), StoreError> {
    let mut users = users(writable);
    let path = writable.layout.reserve();
    ignore_missing(fs::remove_file(&path)).map_err(failed("remove", &path))?;
    *users += 1;
    Ok(())
}

fn retake(writable: &Writable) {
    *users(writable) -= 1;
    refill_if_unused(writable);
}

/// Takes back as much as there is: whatever filled the disk would use up the rest.
fn refill_if_unused(writable: &Writable) {
    let users = users(writable);
    if *users > 0 {
        return;
    }
    let refilled = Space::of(&writable.layout)
        .and_then(|space| allocate(writable, SIZE - space.owed.saturating_sub(space.free)));
    if let Err(error) = refilled {
        tracing::warn!(error = %told(&error), "failed to refill the reserve for a full disk");
    }
}

/// Grows the reserve to `wanted` bytes, or else to the largest number of eighths that fits.
pub(in super::super) fn allocate(writable: &Writable, wanted: u64) -> Result<(), StoreError> {
    let path = writable.layout.reserve();
    let file = writable.disk.open_or_create(&path)?;
    let length = file.metadata().map_err(failed("look at", &path))?.len();
    let mut grown = Ok(());
    for size in (1..=8).rev().map(|eighths| wanted * eighths / 8) {
        if length >= size {
            return Ok(());
        }
        grown = grow(&file, size);
        if grown.is_ok() {
            if size < SIZE {
                tracing::warn!(
                    bytes = size,
                    "the reserve for a full disk is smaller than it should be"
                );
            }
            return Ok(());
        }
        file.set_len(length).map_err(failed("cut", &path))?;
    }
    if length == 0 {
        let _ = fs::remove_file(&path);
    }
    grown.map_err(failed("reserve room in", &path))
}

fn grow(mut file: &File, size: u64) -> io::Result<()> {
    match rustix::fs::fallocate(file, rustix::fs::FallocateFlags::empty(), 0, size) {
        Err(Errno::OPNOTSUPP | Errno::NOSYS) => {
            file.rewind()?;
            io::copy(&mut io::repeat(0).take(size), &mut file).map(drop)
        }
        other => other.map_err(io::Error::from),
    }
}
