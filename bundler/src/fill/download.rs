//! Downloads blobs, and copies local files, to their offsets in the bundle.

use std::collections::HashMap;
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};

use futures_util::{StreamExt as _, stream};
use kubepkg_core::bundle::{Extent, FormatError, Layout};
use kubepkg_core::descriptor::{Descriptor, media_type};
use kubepkg_core::digest::{Digest, Hasher};
use kubepkg_core::error::{Classify as _, Kind};
use kubepkg_core::progress::Progress;
use kubepkg_core::reference::Reference;
use kubepkg_remote::registry::BlobSink as _;
use kubepkg_remote::{Registry, RemoteError};

use super::unplanned;
use crate::collect::{Collected, From, Source, file};
use crate::failures::Failures;
use crate::place::{Place, Target};
use crate::resume::{Prefix, Stored};
use crate::{CreateError, blocking};

/// Most URLs that are tried for a foreign layer.
const MAX_URLS: usize = 4;

/// Blobs above this count as large: their bytes take longer than being asked for them.
const LARGE: u64 = 512 << 10;

/// Most large blobs at a time. More do not fill a line better, and each holds nearly three
/// mebibytes of memory.
const MOST_LARGE: usize = 12;

/// A blob to fetch, with the part that the file already holds.
struct Job<'a> {
    source: &'a Source,
    prefix: Option<Box<Prefix>>,
}

/// Fetches all that is not `stored`, `jobs` blobs at a time. Returns the number of bytes reused.
///
/// Large blobs, the largest first, fill the line while the small ones wait for their round trips.
pub async fn download_all(
    registry: &Registry,
    target: &Target,
    layout: &Layout,
    collected: &Collected,
    mut stored: HashMap<Digest, Stored>,
    jobs: usize,
    progress: &dyn Progress,
) -> Result<u64, CreateError> {
    let (mut total, mut missing) = (0, 0);
    let mut queue = Vec::new();
    for (digest, source) in &collected.sources {
        total += source.blob.size;
        let prefix = match (stored.remove(digest), &source.from) {
            (Some(Stored::Complete), _) => continue,
            (Some(Stored::Prefix(prefix)), From::Registry(_)) => Some(prefix),
            _ => None,
        };
        missing += source.blob.size - prefix.as_ref().map_or(0, |prefix| prefix.length);
        queue.push(Job { source, prefix });
    }
    queue.sort_by_key(|job| std::cmp::Reverse(job.source.blob.size));
    let small = queue.split_off(queue.partition_point(|job| job.source.blob.size > LARGE));

    progress.begin("fetching", missing);
    let count = &Forward {
        progress,
        debt: AtomicU64::new(0),
    };
    let [large, small] = [(queue, jobs.min(MOST_LARGE)), (small, jobs)].map(|(queue, at_once)| {
        stream::iter(queue)
            .map(|job| async move {
                (
                    job.source,
                    fetch_one(registry, target, layout, job, count).await,
                )
            })
            .buffer_unordered(at_once)
    });
    let mut results = stream::select(large, small);
    let failures = Failures::default();
    while let Some((source, result)) = results.next().await {
        let Err(error) = result else { continue };
        // A missing or corrupt blob says nothing about the others; a lost line or full disk does.
        let affects_all = !matches!(error.kind(), Kind::NotFound | Kind::Refused);
        match &source.from {
            From::Registry(image) => failures.add(image, error),
            From::File(path) => failures.add(path.display(), error),
        }
        if affects_all {
            break;
        }
    }
    progress.end();
    failures.into_result()?;
    Ok(total.saturating_sub(target.received()))
}

async fn fetch_one(
    registry: &Registry,
    target: &Target,
    layout: &Layout,
    Job { source, prefix }: Job<'_>,
    count: &Forward<'_>,
) -> Result<(), CreateError> {
    let extent = layout.blob(&source.blob.digest);
    let extent = extent.ok_or_else(|| unplanned(&source.blob.digest.to_string()))?;
    let place = match &source.from {
        From::Registry(reference) => {
            let sink = |prefix| Place::new(target, extent).resuming(prefix);
            download(registry, reference, &source.blob, prefix, sink, count).await?
        }
        From::File(path) => copy(path, &source.blob, target, extent, count).await?,
    };
    if place.is_written() {
        return Ok(());
    }
    let written = blocking(|| place.finish()).await;
    written.map_err(|error| {
        let error = FormatError::Io {
            action: "write the bundle",
            at: Some(extent.offset),
            source: error,
        };
        error.in_file(target.path()).into()
    })
}

/// Downloads from the registry. A foreign layer may exist only at the URLs in its descriptor.
async fn download(
    registry: &Registry,
    reference: &Reference,
    blob: &Descriptor,
    prefix: Option<Box<Prefix>>,
    sink: impl Fn(Option<Box<Prefix>>) -> Place,
    count: &Forward<'_>,
) -> Result<Place, RemoteError> {
    let mut result = registry
        .download(reference, blob, sink(prefix), count)
        .await;
    if media_type::is_foreign_layer(&blob.media_type) {
        for url in blob.urls.iter().take(MAX_URLS) {
            if result.is_ok() {
                break;
            }
            // The failed attempt may have overwritten the prefix, so its hash no longer counts.
            result = registry
                .download_from_url(url, blob, sink(None), count)
                .await;
        }
    }
    result
}

/// From a file of this host. It was hashed before; what is written must be that.
async fn copy(
    path: &Path,
    blob: &Descriptor,
    target: &Target,
    extent: Extent,
    count: &Forward<'_>,
) -> Result<Place, CreateError> {
    let (path, output, blob) = (path.to_owned(), target.path().to_owned(), blob.clone());
    let mut sink = Place::new(target, extent);
    let (told, mut written) = tokio::sync::mpsc::unbounded_channel::<u64>();
    let work = move || {
        let mut hasher = Hasher::new(blob.digest.algorithm());
        let mut at = 0;
        let open = file::open(&path)?;
        file::pieces(&path, open, |piece| {
            hasher.update(piece);
            let length = piece.len() as u64;
            if at + length > blob.size {
                return Err(CreateError::FileChanged(path.clone()));
            }
            let done = sink.write_at(at, piece);
            at += length;
            // nobody counts any more when the run was given up
            let _ = told.send(length);
            done.map_err(|source| CreateError::Io {
                action: "write the bundle",
                path: output.clone(),
                source,
            })
        })?;
        match hasher.finish() == blob.digest {
            true => Ok(sink),
            false => Err(CreateError::FileChanged(path)),
        }
    };
    let working = tokio::task::spawn_blocking(work);
    while let Some(bytes) = written.recv().await {
        kubepkg_remote::Progress::received(count, bytes);
    }
    match working.await {
        Ok(done) => done,
        Err(panic) => std::panic::resume_unwind(panic.into_panic()),
    }
}

/// Progress that never goes backwards: bytes fetched a second time are counted once.
struct Forward<'p> {
    progress: &'p dyn Progress,
    debt: AtomicU64,
}

impl kubepkg_remote::Progress for Forward<'_> {
    fn received(&self, bytes: u64) {
        let paid = self
            .debt
            .fetch_update(Ordering::Relaxed, Ordering::Relaxed, |debt| {
                Some(debt.saturating_sub(bytes))
            })
            .unwrap_or(0)
            .min(bytes);
        self.progress.advance(bytes - paid);
    }

    fn again(&self, bytes: u64) {
        self.debt.fetch_add(bytes, Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use kubepkg_remote::Progress as _;

    #[derive(Default)]
    struct Sum(AtomicU64);

    impl Progress for Sum {
        fn begin(&self, _what: &str, _total: u64) {}
        fn advance(&self, bytes: u64) {
            self.0.fetch_add(bytes, Ordering::Relaxed);
        }
        fn end(&self) {}
    }

    #[test]
    fn bytes_fetched_twice_count_once() {
        let sum = Sum::default();
        let forward = Forward {
            progress: &sum,
            debt: AtomicU64::new(0),
        };
        forward.received(100);
        forward.again(60);
        forward.received(50);
        forward.received(50);
        assert_eq!(sum.0.load(Ordering::Relaxed), 140);
    }
}
