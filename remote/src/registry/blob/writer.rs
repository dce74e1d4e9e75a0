//! The side of a download that hashes the bytes and hands them to the sink.

use std::io;

use bytes::Bytes;
use kubepkg_core::digest::{Algorithm, Hasher};
use kubepkg_core::{Descriptor, Digest};
use tokio::sync::mpsc;
use tokio::task::JoinHandle;

use super::BlobSink;

/// Batches in the queue: enough to keep both sides busy.
const WAITING: usize = 2;

/// Up to this size, hashing a blob costs less than handing it to a thread and back.
const INLINE: u64 = 64 * 1024;

/// Chunks that follow each other.
pub struct Batch {
    offset: u64,
    pub bytes: usize,
    chunks: Vec<Bytes>,
}

impl Batch {
    pub fn at(offset: u64) -> Batch {
        Batch {
            offset,
            bytes: 0,
            chunks: Vec::new(),
        }
    }

    pub fn push(&mut self, chunk: Bytes) {
        self.bytes += chunk.len();
        self.chunks.push(chunk);
    }
}

pub enum Writer<S> {
    Inline {
        sink: Box<HashingSink<S>>,
        status: io::Result<()>,
    },
    Thread {
        batches: mpsc::Sender<Batch>,
        thread: JoinHandle<io::Result<(S, Digest)>>,
    },
}

impl<S: BlobSink> Writer<S> {
    /// Starts to write `blob` after the `prefix` that `sink` already holds.
    pub fn start(sink: S, blob: &Descriptor, prefix: Option<(u64, Hasher)>) -> Writer<S> {
        let inline = blob.size <= INLINE && sink.writes_to_memory();
        let algorithm = blob.digest.algorithm();
        let (next, hasher) = prefix.unwrap_or_else(|| (0, Hasher::new(algorithm)));
        let mut sink = Box::new(HashingSink {
            sink,
            algorithm,
            hasher,
            next,
        });
        if inline {
            return Writer::Inline {
                sink,
                status: Ok(()),
            };
        }
        let (batches, mut waiting) = mpsc::channel(WAITING);
        let thread = tokio::task::spawn_blocking(move || {
            while let Some(batch) = waiting.blocking_recv() {
                sink.write(batch)?;
            }
            Ok(sink.finish())
        });
        Writer::Thread { batches, thread }
    }

    /// Passes `batch` on. Returns false once the sink has failed.
    pub async fn take(&mut self, batch: Batch) -> bool {
        match self {
            Writer::Inline { sink, status } => {
                if status.is_ok() {
                    *status = sink.write(batch);
                }
                status.is_ok()
            }
            Writer::Thread { batches, .. } => batches.send(batch).await.is_ok(),
        }
    }

    /// Returns the sink and the digest of its content.
    pub async fn finish(self) -> io::Result<(S, Digest)> {
        match self {
            Writer::Inline { sink, status } => status.map(|()| sink.finish()),
            Writer::Thread { batches, thread } => {
                drop(batches);
                thread.await.map_err(io::Error::other)?
            }
        }
    }
}

pub struct HashingSink<S> {
    sink: S,
    algorithm: Algorithm,
    hasher: Hasher,
    next: u64,
}

impl<S: BlobSink> HashingSink<S> {
    fn write(&mut self, batch: Batch) -> io::Result<()> {
        if batch.offset != self.next {
            // The download started over.
            self.hasher = Hasher::new(self.algorithm);
            self.next = batch.offset;
        }
        for chunk in batch.chunks {
            self.hasher.update(&chunk);
            self.sink.write_at(self.next, &chunk)?;
            self.next += chunk.len() as u64;
        }
        Ok(())
    }

    fn finish(self) -> (S, Digest) {
        (self.sink, self.hasher.finish())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_download_that_starts_over_is_hashed_from_the_start() {
        let digest = Digest::sha256(b"right");
        for size in [INLINE, INLINE + 1] {
            let mut writer = Writer::start(Vec::new(), &Descriptor::new("a/b", digest, size), None);
            for (offset, text) in [(0, "wro"), (3, "ng"), (0, "ri"), (2, "ght")] {
                let mut batch = Batch::at(offset);
                batch.push(Bytes::from(text));
                assert!(writer.take(batch).await);
            }
            assert_eq!(writer.finish().await.unwrap(), (b"right".to_vec(), digest));
        }
    }
}
