//! Former paths of items in [`kubepkg_helm`].

pub use kubepkg_helm::{MAX_FILE, MAX_FILES, MAX_TREE};

/// Moved to [`kubepkg_helm::Chart`].
pub type Chart = kubepkg_helm::Chart;
