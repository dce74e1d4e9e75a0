//! The pause image. containerd starts it for every pod, but no chart or manifest names it, so it
//! is easily left out of a bundle. Nodes pull it by tag: a copy without a tag does not count.

use std::collections::BTreeSet;

use kubepkg_core::bundle::head::Head;
use kubepkg_core::name::Tag;
use kubepkg_core::reference::PAUSE_REPOSITORY;
use kubepkg_core::store::Names;

/// The versions of the pause image in a store.
pub fn versions_in_store(names: &Names) -> BTreeSet<String> {
    let repositories = names.repositories.iter();
    let pause = repositories.filter(|(name, _)| name.as_str() == PAUSE_REPOSITORY);
    versions(pause.flat_map(|(_, repository)| repository.tags.keys()))
}

/// The versions of the pause image in a bundle.
pub fn versions_in_bundle(head: &Head) -> BTreeSet<String> {
    let references = head.images.iter().map(|image| &image.reference);
    let pause = references.filter(|reference| reference.repository() == PAUSE_REPOSITORY);
    versions(pause.filter_map(|reference| reference.tag()))
}

/// Skips `latest` and the tags of signatures, which no node asks for.
fn versions<'t>(tags: impl Iterator<Item = &'t Tag>) -> BTreeSet<String> {
    tags.map(Tag::to_string)
        .filter(|tag| tag.starts_with(|c: char| c.is_ascii_digit()))
        .collect()
}
