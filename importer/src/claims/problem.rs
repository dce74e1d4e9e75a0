//! The ways in which a head can contradict its signed packages.

use std::fmt;

use kubepkg_core::error::{Classify, Kind};
use kubepkg_core::name::PackageName;
use kubepkg_core::reference::Reference;

use crate::listed;

/// One thing the head claims wrongly.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, thiserror::Error)]
pub enum Problem {
    /// Content no signed package pins.
    #[error("{0} is in the bundle, but no signed package pins it")]
    Extra(String),
    /// Content a signed package pins.
    #[error("{what} is missing; {by} pins it")]
    Missing {
        /// The content.
        what: String,
        /// The packages that pin it.
        by: String,
    },
    /// The packages named for some content are not those that pin it.
    #[error("{what} is said to belong to {claimed}; it belongs to {by}")]
    Packages {
        /// The content.
        what: String,
        /// What the head says.
        claimed: String,
        /// The packages that pin it.
        by: String,
    },
    /// The manifest of a tree or image is not the one its reference pins.
    #[error("{0} is carried with another manifest than its digest says")]
    Manifest(Reference),
    /// An image that a package lists by tag only, or that was found in its charts.
    #[error("image {image} of {by} is pinned only by the bundle, not by the signed package")]
    Unpinned {
        /// The image.
        image: Reference,
        /// The packages that name its tag.
        by: String,
    },
    /// A package pins no images and the head does not say so, or the other way round.
    #[error("package {0} pins no images; confirm that with `bundle create --no-images {0}`")]
    NoImages(PackageName),
    /// The head says that a package has no images, and it has.
    #[error("package {0} is said to have no images, and its signed spec names some")]
    HasImages(PackageName),
    /// An image that would lose its tag to nobody.
    #[error("image {0} is to be without its tag, and no other image of a package takes that")]
    Untagged(Reference),
    /// A variant the package does not have.
    #[error("package {package} has no variant \"{variant}\"")]
    Variant {
        /// The package.
        package: PackageName,
        /// The variant.
        variant: String,
    },
}

/// Everything the head claims wrongly.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClaimError {
    /// The problems, sorted.
    pub problems: Vec<Problem>,
}

impl fmt::Display for ClaimError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the bundle does not hold what its signed packages pin: ")?;
        listed::write(f, &self.problems)
    }
}

impl std::error::Error for ClaimError {}

impl Classify for ClaimError {
    fn kind(&self) -> Kind {
        Kind::Refused
    }

    fn hint(&self) -> Option<String> {
        let unpinned = |problem: &Problem| matches!(problem, Problem::Unpinned { .. });
        let text = if self.problems.iter().all(unpinned) {
            "have the package pin its images, or accept the bundle's choice with --allow-unpinned-images"
        } else {
            "this file was not made by kubepkg from these packages; ask for one that was, and do not use it"
        };
        Some(text.to_owned())
    }
}
