//! Merges the images of packages, charts and the command line, and resolves tags to digests.

use std::collections::{BTreeMap, BTreeSet};

use futures_util::{StreamExt as _, stream};
use kubepkg_core::digest::Digest;
use kubepkg_core::error::{Classify as _, Kind};
use kubepkg_core::name::PackageName;
use kubepkg_core::pins::Pins;
use kubepkg_core::reference::Reference;
use kubepkg_remote::{Fault, RawManifest, Registry};

use crate::CreateError;
use crate::collect::Fetched;
use crate::discover::FoundImages;
use crate::failures::{Failures, describe};
use crate::unpackaged::Unpackaged;

/// Who asks for an image. If images share a tag, the one with the highest origin keeps it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Origin {
    /// A mirror's list of failed pulls.
    Wanted,
    /// The user, without a package.
    Named,
    /// A chart of a package that lists no images.
    Discovered,
    /// The signed spec of a package.
    Package,
}

/// Whether the bundle can be made without an image.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Need {
    /// Anyone may have asked for it: not even its registry has to exist.
    Optional,
    /// It may not be an image at all, but its registry has to say so.
    IfExists,
    /// Any failure is an error.
    Required,
}

impl Need {
    /// Turns `error` into the warning that `image` is left out, if that is allowed.
    pub fn leave_out(self, image: &Reference, error: CreateError) -> Result<String, CreateError> {
        let remote = match &error {
            CreateError::Remote(remote) => Some(remote),
            _ => None,
        };
        let fault = remote.map(|remote| remote.fault());
        let allowed = match self {
            Need::Optional => !remote.is_some_and(|remote| remote.is_of_us()),
            // Many registries deny access to repositories that do not exist.
            Need::IfExists => {
                error.kind() == Kind::NotFound || matches!(fault, Some(Fault::Denied { .. }))
            }
            Need::Required => false,
        };
        match fault {
            _ if !allowed => Err(error),
            Some(Fault::NotFound) => Ok(format!("left out: the registry does not have {image}")),
            _ => Ok(format!(
                "left out: {}",
                describe(&image.to_string(), &error)
            )),
        }
    }
}

/// Why and how an image goes into the bundle.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Selected {
    /// The highest of its origins.
    pub origin: Origin,
    /// The highest of its needs.
    pub need: Need,
    /// The packages whose specs list it.
    pub listed_by: BTreeSet<PackageName>,
    /// The packages in whose charts it was found.
    pub found_in: BTreeSet<PackageName>,
    /// A spec lists it by digest.
    pub pinned: bool,
    /// Another image gets its tag.
    pub untagged: bool,
}

impl Selected {
    /// An image of no package.
    pub fn new(origin: Origin, need: Need) -> Selected {
        Selected {
            origin,
            need,
            listed_by: BTreeSet::new(),
            found_in: BTreeSet::new(),
            pinned: false,
            untagged: false,
        }
    }

    /// An image that the specs of `packages` list.
    pub fn listed(packages: &BTreeSet<PackageName>, pinned: bool) -> Selected {
        Selected {
            listed_by: packages.clone(),
            pinned,
            ..Selected::new(Origin::Package, Need::Required)
        }
    }

    /// All packages that it belongs to, sorted.
    pub fn packages(&self) -> impl Iterator<Item = &PackageName> {
        self.listed_by.union(&self.found_in)
    }
}

/// Images by reference.
pub type Images = BTreeMap<Reference, Selected>;

/// The result of [`resolve`].
#[derive(Default)]
pub struct Resolved {
    /// The images; every reference has a digest.
    pub images: Images,
    /// Manifests that were fetched on the way.
    pub fetched: Fetched,
    /// Moved tags, and images that were left out.
    pub warnings: Vec<String>,
}

/// Returns every image that is asked for, once.
pub fn select(
    pins: &Pins,
    discovered: &[(PackageName, FoundImages)],
    unpackaged: &Unpackaged,
) -> Images {
    let mut images = Images::new();
    for (list, pinned) in [(&pins.images, true), (&pins.unpinned, false)] {
        for (image, packages) in list {
            add(&mut images, image, Selected::listed(packages, pinned));
        }
    }
    for (package, found) in discovered {
        for (list, need) in [
            (&found.used, Need::Required),
            (&found.mentioned, Need::IfExists),
        ] {
            let mut selected = Selected::new(Origin::Discovered, need);
            selected.found_in.insert(package.clone());
            for image in list {
                add(&mut images, image, selected.clone());
            }
        }
    }
    // An image named by digest alone is the one that a package pins with a tag.
    let by_digest = |image: &Reference| image.digest().map(|digest| image.at(*digest));
    let pinned: BTreeSet<Reference> = pins.images.keys().filter_map(by_digest).collect();
    for (list, origin, need) in [
        (&unpackaged.images, Origin::Named, Need::Required),
        (&unpackaged.wanted, Origin::Wanted, Need::Optional),
    ] {
        for image in list.difference(&pinned) {
            add(&mut images, image, Selected::new(origin, need));
        }
    }
    images
}

/// Pinned images must be added first: import expects them to list only the specs that pin them.
fn add(images: &mut Images, image: &Reference, new: Selected) {
    let Some(known) = images.get_mut(image) else {
        images.insert(image.clone(), new);
        return;
    };
    known.origin = known.origin.max(new.origin);
    known.need = known.need.max(new.need);
    known.found_in.extend(new.found_in);
    if !known.pinned {
        known.listed_by.extend(new.listed_by);
    }
}

/// Gives each image without a digest the one that its tag has now, `jobs` images at a time.
pub async fn resolve(
    registry: &Registry,
    images: Images,
    jobs: usize,
    failures: &Failures,
) -> Resolved {
    let (pinned, others): (Images, Images) = images
        .into_iter()
        .partition(|(_, selected)| selected.pinned);
    let mut resolved = Resolved {
        images: pinned,
        ..Resolved::default()
    };
    let lookups = stream::iter(others).map(|(image, selected)| async move {
        let lookup = look_up(registry, &image, selected.need);
        let outcome = failures.attempt(image.host(), &image, lookup).await;
        (image, selected, outcome)
    });
    let mut lookups = lookups.buffer_unordered(jobs);
    while let Some((image, selected, outcome)) = lookups.next().await {
        match outcome {
            Some(Lookup::Manifest(raw)) => {
                add(&mut resolved.images, &image.pinned(raw.digest), selected);
                resolved
                    .fetched
                    .insert((image.repository(), raw.digest), raw);
            }
            Some(Lookup::HasDigest { warning }) => {
                add(&mut resolved.images, &image, selected);
                resolved.warnings.extend(warning);
            }
            Some(Lookup::LeftOut { warning }) => resolved.warnings.push(warning),
            None => {}
        }
    }
    resolved.warnings.sort();
    resolved
}

enum Lookup {
    Manifest(RawManifest),
    HasDigest { warning: Option<String> },
    LeftOut { warning: String },
}

async fn look_up(
    registry: &Registry,
    image: &Reference,
    need: Need,
) -> Result<Lookup, CreateError> {
    if let (Some(digest), Need::Required) = (image.digest(), need) {
        let warning = match image.tag() {
            Some(tag) => check_tag(registry, &image.tagged(tag.clone()), digest).await,
            None => None,
        };
        return Ok(Lookup::HasDigest { warning });
    }
    match registry.manifest(image).await {
        Ok(raw) => Ok(Lookup::Manifest(raw)),
        Err(error) => {
            let warning = need.leave_out(image, error.into())?;
            Ok(Lookup::LeftOut { warning })
        }
    }
}

/// Returns a warning unless `tag` still points at `digest`. The digest decides either way.
async fn check_tag(registry: &Registry, tag: &Reference, digest: &Digest) -> Option<String> {
    match registry.resolve(tag).await {
        Ok(now) if now.digest == *digest => None,
        Ok(now) => Some(format!(
            "{tag} has moved: it is {} now; the bundle carries {digest} under this tag",
            now.digest
        )),
        Err(error) if error.is_not_found() => Some(format!(
            "there is no tag {tag} any more; the bundle carries {digest} under this tag"
        )),
        Err(error) => Some(format!(
            "cannot check whether {tag} is still {digest}: {error}"
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pinned_image_absorbs_other_requests_for_it() {
        let digest = Digest::sha256("x");
        let image: Reference = format!("ghcr.io/a/b:1@{digest}").parse().unwrap();
        let package = |name: &str| BTreeSet::from([name.parse().unwrap()]);
        let pins = Pins {
            images: [(image.clone(), package("web"))].into(),
            ..Pins::default()
        };
        let unpackaged = Unpackaged {
            images: [image.at(digest)].into(),
            wanted: [image.clone()].into(),
            ..Unpackaged::default()
        };
        let mut images = select(&pins, &[], &unpackaged);
        add(&mut images, &image, Selected::listed(&package("db"), false));
        assert_eq!(
            images,
            [(image, Selected::listed(&package("web"), true))].into()
        );
    }
}
