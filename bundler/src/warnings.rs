//! What the maker of a bundle should know before the file crosses the gap.

use kubepkg_core::bundle::Head;
use kubepkg_core::bundle::head::{HeadImage, HeadPackage};
use kubepkg_core::name::PackageName;
use kubepkg_core::units::count;

/// Returns the warnings about `head`. The charts of the packages in `searched` were rendered to
/// find their images.
pub fn about(head: &Head, searched: &[PackageName], signed: bool) -> Vec<String> {
    let packages = head.packages.iter();
    let packages = packages
        .filter_map(|package| about_package(head, package, searched.contains(&package.name)));
    let is_listed = |image: &HeadImage| image.packages.iter().any(|name| !searched.contains(name));
    let unpinned = head
        .images
        .iter()
        .filter(|image| !image.pinned && is_listed(image));
    let unpinned = unpinned.map(|image| {
        format!(
            "image {} is pinned by this bundle only; import needs --allow-unpinned-images",
            image.reference
        )
    });
    let unpackaged = head
        .has_unpackaged()
        .then(|| about_unpackaged(head, signed));
    let holes = head.holes.iter();
    let holes = holes.map(|hole| format!("left out: {} of {}: {}", hole.kind, hole.of, hole.why));
    packages
        .chain(unpinned)
        .chain(unpackaged)
        .chain(holes)
        .collect()
}

fn about_package(head: &Head, package: &HeadPackage, searched: bool) -> Option<String> {
    let name = &package.name;
    match (searched, package.no_images) {
        (false, false) => None,
        (false, true) => Some(format!(
            "package {name} carries no images, as --no-images says"
        )),
        (true, true) => Some(format!(
            "package {name} carries no images: it pins none, and none was found in its charts"
        )),
        (true, false) => {
            let images = head
                .images
                .iter()
                .filter(|image| image.packages.contains(name));
            Some(format!(
                "package {name} pins no images; the bundle carries {} found in its charts, and \
                 import needs --allow-unpinned-images",
                count(images.count(), "image", "images")
            ))
        }
    }
}

fn about_unpackaged(head: &Head, signed: bool) -> String {
    let key = match signed {
        true => "the public key of the bundle's signer (--bundle-key)",
        false => "a signature (`kubepkg bundle sign`) and its public key (--bundle-key)",
    };
    let alternative = match signed || head.needs_signature() {
        true => "",
        false => ", or --allow-unpinned-images",
    };
    format!("some content belongs to no package: import needs {key}{alternative}")
}
