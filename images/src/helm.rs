//! Former paths of items in [`kubepkg_helm`].

pub use kubepkg_helm::{Extra, MAX_MEMORY, MAX_RENDERED, MAX_SECONDS, MIN_VERSION as OLDEST};

/// Moved to [`kubepkg_helm::Helm`].
pub type Helm = kubepkg_helm::Helm;
/// Moved to [`kubepkg_helm::Options`].
pub type Options = kubepkg_helm::Options;
/// Moved to [`kubepkg_helm::Rendered`].
pub type Rendered = kubepkg_helm::Rendered;
/// Moved to [`kubepkg_helm::Renderer`].
pub type Renderer<'a> = kubepkg_helm::Renderer<'a>;
