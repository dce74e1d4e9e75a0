//! Publishes a folder as a package tree in a registry.

mod error;
mod published;

use std::io::BufWriter;
use std::path::Path;
use std::sync::Arc;

use kubepkg_core::Reference;
use kubepkg_core::progress::Progress;
use kubepkg_core::tree::{Artifact, Packed, TreeError, artifact, pack};
use kubepkg_remote::{Content, Registry};

pub use error::PushError;
pub use published::Published;
use published::find_published;

/// A package tree, packed into an unnamed temporary file.
pub struct Tree {
    packed: Packed,
    layer: Content,
    artifact: Artifact,
}

/// The result of [`Tree::push`].
#[derive(Debug)]
pub struct Outcome {
    /// The tree that the tag points to.
    pub published: Published,
    /// False if the tag already had the same files.
    pub pushed: bool,
}

impl Tree {
    /// Packs `folder`. `source` and `revision` become annotations of the manifest.
    pub fn pack(
        folder: &Path,
        source: Option<&str>,
        revision: Option<&str>,
    ) -> Result<Tree, TreeError> {
        let mut out = BufWriter::new(tempfile::tempfile().map_err(TreeError::Write)?);
        let packed = pack(folder, &mut out)?;
        let file = out
            .into_inner()
            .map_err(|error| TreeError::Write(error.into_error()))?;
        Ok(Tree {
            layer: Content::File(Arc::new(file), packed.layer.size),
            artifact: artifact(&packed, source, revision),
            packed,
        })
    }

    /// The tree's digests and sizes.
    pub fn packed(&self) -> &Packed {
        &self.packed
    }

    /// Pushes the tree, unless the tag already has the same files.
    ///
    /// # Errors
    /// The tag exists with other content, or a request fails.
    pub async fn push(
        &self,
        registry: &Registry,
        reference: &Reference,
        progress: Arc<dyn Progress>,
    ) -> Result<Outcome, PushError> {
        let Tree {
            packed,
            layer,
            artifact,
        } = self;
        if let Some(published) = find_published(registry, reference, packed).await? {
            return Ok(Outcome {
                published,
                pushed: false,
            });
        }
        progress.begin("pushing", packed.layer.size);
        let upload: Arc<dyn kubepkg_remote::Progress> = Arc::new(UploadProgress(progress.clone()));
        let config = Content::Bytes(artifact.config.into());
        for (blob, content) in [
            (&packed.layer, layer),
            (&artifact.config_descriptor, &config),
        ] {
            registry
                .push_blob(reference, blob, content, &upload)
                .await?;
        }
        progress.end();
        let manifest = artifact.manifest.clone().into();
        registry
            .push_manifest(reference, &artifact.descriptor.media_type, manifest)
            .await?;
        Ok(Outcome {
            published: Published {
                digest: artifact.descriptor.digest,
                layer: packed.layer.clone(),
                content: packed.content,
            },
            pushed: true,
        })
    }
}

/// Reports uploaded bytes. Bytes that a retry sends again count twice.
struct UploadProgress(Arc<dyn Progress>);

impl kubepkg_remote::Progress for UploadProgress {
    fn received(&self, bytes: u64) {
        self.0.advance(bytes);
    }
}
