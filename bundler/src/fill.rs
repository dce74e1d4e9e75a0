//! Writes the planned file: the frame and the content in memory first, then all other blobs in
//! parallel, each straight to its offset.

mod download;

use std::collections::HashMap;
use std::fs::File;

use kubepkg_core::bundle::write::{self, put};
use kubepkg_core::bundle::{Extent, FormatError, Layout, Signatures};
use kubepkg_core::digest::Digest;
use kubepkg_core::progress::Progress;

pub use download::download_all;

use crate::CreateError;
use crate::collect::Collected;
use crate::output::Output;
use crate::repositories::Loaded;
use crate::resume::{self, Stored};

/// Reserves the space and writes everything that needs no download. Returns what an earlier run
/// left of the other blobs.
pub async fn prepare(
    output: &mut Output,
    layout: &Layout,
    signatures: &Signatures,
    repositories: &[&Loaded],
    collected: &Collected,
    progress: &dyn Progress,
) -> Result<HashMap<Digest, Stored>, CreateError> {
    output.check_space(layout.len())?;
    let previous = output.set_aside_other_plan(layout.id())?;
    let file = output.file();
    let in_output = |error: FormatError| error.in_file(output.partial());
    let pending: Vec<(Digest, Extent)> = layout
        .blobs()
        .iter()
        .filter_map(|member| Some((member.digest?, member.extent())))
        .filter(|(digest, _)| collected.sources.contains_key(digest))
        .collect();
    if let Some(previous) = previous {
        resume::move_blobs(previous, file, &pending, progress).await;
        output.remove_previous()?;
    }
    write::allocate(file, layout.len()).map_err(in_output)?;
    write::write_frame(file, layout, signatures).map_err(in_output)?;
    put_small(file, layout, repositories, collected).map_err(in_output)?;
    if !output.is_resumed() {
        return Ok(HashMap::new());
    }
    resume::scan(file, &pending, progress)
        .await
        .map_err(|source| CreateError::Io {
            action: "make the file durable",
            path: output.partial().to_owned(),
            source,
        })
}

/// Writes the content that is in memory: repository files, manifests, charts.
fn put_small(
    file: &File,
    layout: &Layout,
    repositories: &[&Loaded],
    collected: &Collected,
) -> Result<(), FormatError> {
    for loaded in repositories {
        for (path, bytes) in &loaded.files {
            let extent = layout.repository_file(&loaded.url, path);
            put(file, extent.ok_or_else(|| unplanned(path))?, bytes)?;
        }
    }
    for (digest, (_, bytes)) in &collected.here {
        let extent = layout.blob(digest);
        put(
            file,
            extent.ok_or_else(|| unplanned(&digest.to_string()))?,
            bytes,
        )?;
    }
    Ok(())
}

fn unplanned(what: &str) -> FormatError {
    FormatError::Absent(what.to_owned())
}
