//! Finds the content that an interrupted run left in its partial file.
//!
//! There is no journal, because a journal cannot vouch for bytes that were damaged later. The
//! file starts as zeros and each blob is written from front to back, so the file itself shows how
//! far a blob got. That length is only an estimate: a blob counts when its bytes, read back from
//! the disk, match its digest. A wrong estimate costs a download and nothing else.

use std::collections::HashMap;
use std::fs::File;
use std::io::{self, Seek as _};
use std::ops::Range;
use std::os::unix::fs::FileExt as _;
use std::sync::Arc;

use futures_util::{StreamExt as _, stream};
use kubepkg_core::bundle::{Extent, Layout, open_head};
use kubepkg_core::digest::{Digest, Hasher};
use kubepkg_core::progress::Progress;
use rustix::fs::{Advice, FallocateFlags, SeekFrom};

use crate::blocking;

/// Bytes read at a time.
const CHUNK: u64 = 1 << 20;

/// Blobs hashed at a time: enough to keep an SSD busy.
const READERS: usize = 4;

/// The usable part of one blob.
pub enum Stored {
    /// All of it, verified.
    Complete,
    /// Its first bytes. They are verified together with the rest.
    Prefix(Box<Prefix>),
}

/// The first bytes of a blob.
pub struct Prefix {
    /// How many there are.
    pub length: u64,
    /// A hasher that has seen them.
    pub hasher: Hasher,
}

/// Returns the layout that `file` was written for, if its head is readable.
pub fn layout_of(mut file: &File) -> Option<Layout> {
    file.rewind().ok()?;
    Some(open_head(file).ok()?.layout)
}

/// Hashes what `file` holds of `blobs`. Absent, damaged and unreadable blobs are not in the result.
pub async fn scan(
    file: &Arc<File>,
    blobs: &[(Digest, Extent)],
    progress: &dyn Progress,
) -> io::Result<HashMap<Digest, Stored>> {
    let flushed = Arc::clone(file);
    blocking(move || flushed.sync_data()).await?;
    // After a failed write-back, the page cache holds bytes that the disk never got.
    drop_cached_pages(file);
    let total = blobs.iter().map(|(_, extent)| extent.size).sum();
    progress.begin("checking the partial file", total);
    let inspections = stream::iter(blobs.iter().copied()).map(|(digest, extent)| {
        let file = Arc::clone(file);
        blocking(move || (digest, extent, inspect(&file, &digest, extent)))
    });
    let mut inspections = inspections.buffer_unordered(READERS);
    let mut stored = HashMap::new();
    while let Some((digest, extent, found)) = inspections.next().await {
        progress.advance(extent.size);
        if let Ok(Some(found)) = found {
            stored.insert(digest, found);
        }
    }
    progress.end();
    drop_cached_pages(file);
    Ok(stored)
}

/// Moves what the partial file of another plan holds of `blobs` to their extents in `file`.
///
/// Each blob's old space is released at once, so the disk need not hold both files.
pub async fn move_blobs(
    previous: File,
    file: &Arc<File>,
    blobs: &[(Digest, Extent)],
    progress: &dyn Progress,
) {
    let Some(layout) = layout_of(&previous) else {
        return;
    };
    let previous = Arc::new(previous);
    let total = blobs.iter().map(|(_, extent)| extent.size).sum();
    progress.begin("rearranging the partial file", total);
    for &(digest, to) in blobs {
        if let Some(from) = layout.blob(&digest).filter(|from| from.size == to.size) {
            let (previous, file) = (Arc::clone(&previous), Arc::clone(file));
            // A blob that cannot be moved is downloaded, which reports a lasting disk fault.
            let _ = blocking(move || move_blob(&previous, from, &file, to)).await;
        }
        progress.advance(to.size);
    }
    progress.end();
}

fn move_blob(source: &File, from: Extent, target: &File, to: Extent) -> io::Result<()> {
    let end = trim_zeros(source, from.offset..first_hole(source, from))?;
    read_chunks(source, from.offset..end, |offset, bytes| {
        target.write_all_at(bytes, to.offset + (offset - from.offset))
    })?;
    let release = FallocateFlags::PUNCH_HOLE | FallocateFlags::KEEP_SIZE;
    Ok(rustix::fs::fallocate(
        source,
        release,
        from.offset,
        from.size,
    )?)
}

fn inspect(file: &File, digest: &Digest, extent: Extent) -> io::Result<Option<Stored>> {
    let (start, end) = (extent.offset, extent.offset + extent.size);
    let hole = first_hole(file, extent);
    let written = trim_zeros(file, start..hole)?;
    if written == start {
        return Ok(None);
    }
    let hasher = hash(file, start..written, Hasher::new(digest.algorithm()))?;
    // The zeros may be content: tar and gzip streams end with some.
    if hole == end && hash(file, written..end, hasher.clone())?.finish() == *digest {
        return Ok(Some(Stored::Complete));
    }
    let length = written - start;
    Ok((written < end).then(|| Stored::Prefix(Box::new(Prefix { length, hasher }))))
}

/// Returns the first offset in `extent` that the file system knows to be unwritten, or its end.
fn first_hole(file: &File, extent: Extent) -> u64 {
    let end = extent.offset + extent.size;
    // The search runs past the extent, so reading a small blob is cheaper.
    if extent.size <= CHUNK {
        return end;
    }
    rustix::fs::seek(file, SeekFrom::Hole(extent.offset)).map_or(end, |hole| hole.min(end))
}

/// Returns the offset after the last byte in `range` that is not zero.
fn trim_zeros(file: &File, mut range: Range<u64>) -> io::Result<u64> {
    let zeros = vec![0; chunk_length(&range)];
    let mut buffer = zeros.clone();
    while !range.is_empty() {
        let chunk = &mut buffer[..chunk_length(&range)];
        range.end -= chunk.len() as u64;
        file.read_exact_at(chunk, range.end)?;
        // Comparing slices is many times faster than searching them.
        if *chunk != zeros[..chunk.len()]
            && let Some(last) = chunk.iter().rposition(|byte| *byte != 0)
        {
            return Ok(range.end + last as u64 + 1);
        }
    }
    Ok(range.start)
}

fn hash(file: &File, range: Range<u64>, mut hasher: Hasher) -> io::Result<Hasher> {
    read_chunks(file, range, |_, bytes| {
        hasher.update(bytes);
        Ok(())
    })?;
    Ok(hasher)
}

fn read_chunks(
    file: &File,
    mut range: Range<u64>,
    mut consume: impl FnMut(u64, &[u8]) -> io::Result<()>,
) -> io::Result<()> {
    let mut buffer = vec![0; chunk_length(&range)];
    while !range.is_empty() {
        let chunk = &mut buffer[..chunk_length(&range)];
        file.read_exact_at(chunk, range.start)?;
        consume(range.start, chunk)?;
        range.start += chunk.len() as u64;
    }
    Ok(())
}

fn chunk_length(range: &Range<u64>) -> usize {
    (range.end - range.start).min(CHUNK) as usize
}

fn drop_cached_pages(file: &File) {
    // File systems without a page cache may refuse the advice.
    let _ = rustix::fs::fadvise(file, 0, None, Advice::DontNeed);
}

#[cfg(test)]
mod tests {
    use super::*;

    /// How many bytes of `blob` are reused when its extent starts with `written`.
    fn reused(blob: &[u8], written: &[u8]) -> usize {
        let file = tempfile::tempfile().unwrap();
        let (offset, size) = (512, blob.len() as u64);
        file.write_all_at(b"next header", offset + size).unwrap();
        file.write_all_at(written, offset).unwrap();
        match inspect(&file, &Digest::sha256(blob), Extent { offset, size }).unwrap() {
            None => 0,
            Some(Stored::Complete) => blob.len(),
            Some(Stored::Prefix(prefix)) => {
                let length = prefix.length as usize;
                assert_eq!(prefix.hasher.finish(), Digest::sha256(&written[..length]));
                length
            }
        }
    }

    #[test]
    fn the_written_prefix_is_found_with_and_without_holes() {
        let blob = vec![7; 3_000_001];
        for length in [0, 1, 3584, 1 << 20, 3_000_000, blob.len()] {
            let mut written = blob[..length].to_vec();
            assert_eq!(reused(&blob, &written), length);
            written.resize(blob.len(), 0);
            assert_eq!(reused(&blob, &written), length);
        }
    }

    #[test]
    fn a_blob_that_ends_with_zeros_is_complete() {
        assert_eq!(reused(b"tar\0\0", b"tar\0\0"), 5);
    }

    #[test]
    fn a_damaged_blob_is_not_reused() {
        assert_eq!(reused(b"layer", b"laYer"), 0);
    }
}
