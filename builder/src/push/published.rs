//! Compares an existing tag with the tree to push.

use std::io;

use kubepkg_core::manifest::Manifest;
use kubepkg_core::tree::{MAX_TREE, Packed, Unpacked, content_digest, layer};
use kubepkg_core::{Descriptor, Digest, Reference};
use kubepkg_remote::Registry;
use kubepkg_remote::registry::BlobSink;

use super::error::PushError;

/// A tree that is published.
#[derive(Debug)]
pub struct Published {
    /// Digest of its manifest.
    pub digest: Digest,
    /// Its layer, however it was compressed.
    pub layer: Descriptor,
    /// Digest of its archive before compression.
    pub content: Digest,
}

/// Returns the tree under `reference`, or `None` if the tag does not exist. It must equal `packed`,
/// except that it may lack executable modes, as older tools wrote it.
///
/// The layer itself is checked, because anyone who may push can forge the digest annotation.
///
/// # Errors
/// The tag has other content, or a request fails.
pub(super) async fn find_published(
    registry: &Registry,
    reference: &Reference,
    packed: &Packed,
) -> Result<Option<Published>, PushError> {
    let Some(existing) = registry.published(reference).await? else {
        return Ok(None);
    };
    let conflict = |found: &str| PushError::TagTaken {
        reference: Box::new(reference.clone()),
        found: found.to_owned(),
        content: packed.content,
    };
    let manifest = Manifest::parse(&existing.bytes, Some(&existing.media_type));
    let Some((manifest, layer)) = manifest.as_ref().ok().and_then(|m| Some((m, layer(m)?))) else {
        let what = format!("{}, which is no package tree,", existing.digest);
        return Err(conflict(&what));
    };
    let is_same = |content| content == packed.content || Some(content) == packed.without_modes;
    let declared = content_digest(manifest);
    // An annotation that already differs saves the download.
    if let Some(declared) = declared.filter(|declared| !is_same(*declared)) {
        return Err(conflict(&format!(
            "{} with the content {declared}",
            existing.digest
        )));
    }
    let content = if layer.digest == packed.layer.digest {
        if !registry.has_published(reference, layer).await? {
            return Err(PushError::LayerMissing {
                reference: Box::new(reference.clone()),
                layer: layer.digest,
            });
        }
        packed.content
    } else if layer.size > MAX_TREE {
        let what = format!("{}, which is larger than a package tree,", existing.digest);
        return Err(conflict(&what));
    } else {
        content_of(registry, reference, layer).await?
    };
    if !is_same(content) || declared.is_some_and(|declared| declared != content) {
        let what = match declared {
            Some(declared) => format!(
                "{}, which says that its content is {declared} and has the content {content},",
                existing.digest
            ),
            None => format!("{} with the content {content}", existing.digest),
        };
        return Err(conflict(&what));
    }
    Ok(Some(Published {
        digest: existing.digest,
        layer: layer.clone(),
        content,
    }))
}

/// Downloads a layer and returns the digest of its uncompressed archive.
async fn content_of(
    registry: &Registry,
    reference: &Reference,
    layer: &Descriptor,
) -> Result<Digest, PushError> {
    let sink = DigestSink::default();
    let sink = registry.download_published(reference, layer, sink).await?;
    sink.finish().map_err(|source| PushError::Unpack {
        reference: Box::new(reference.clone()),
        source,
    })
}

/// Unpacks what is downloaded and keeps only its digest.
#[derive(Default)]
struct DigestSink {
    unpacked: Unpacked,
    /// Reported only after the download, so that a corrupted transfer is detected and retried
    /// first.
    failed: Option<io::Error>,
}

impl DigestSink {
    fn finish(self) -> io::Result<Digest> {
        match self.failed {
            Some(error) => Err(error),
            None => self.unpacked.finish(),
        }
    }
}

impl BlobSink for DigestSink {
    fn write_at(&mut self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        if offset == 0 {
            *self = DigestSink::default();
        }
        if self.failed.is_none() {
            self.failed = self.unpacked.take(bytes).err();
        }
        Ok(())
    }
}
