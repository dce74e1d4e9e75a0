//! `mirror prune`: removes what only old imports named, or chosen package versions.
//!
//! [`inventory`] reads imports and packages from the store, [`roots`] picks those that stay,
//! [`mod@plan`] derives the changes, and [`run`] commits them. Garbage collection frees the bytes
//! later.

mod beside;
mod imports;
mod inventory;
mod listing;
mod plan;
mod repository;
mod request;
mod roots;
mod run;
mod versions;
mod weigh;

use std::collections::BTreeMap;

use bytes::Bytes;
use kubepkg_core::Digest;
use kubepkg_core::carried::CarriedVersion;
use kubepkg_core::location::CanonicalUrl;
use kubepkg_core::name::{PackageName, RepositoryName, Tag};
use kubepkg_core::store::{Change, Origin, ReceiptPackage};
use kubepkg_core::time::Time;

pub use request::PruneRequest;
pub use run::{prune, prune_in_bucket, prune_plan};
pub use versions::Retained;

/// A release of a package, as receipts and lists of what is here name it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Release {
    /// Package name.
    pub name: String,
    /// Version.
    pub version: String,
    /// Build, 0 where there is none.
    pub build: u32,
    /// Digest of the spec.
    pub digest: Digest,
}

impl Release {
    fn carried(name: &PackageName, version: &CarriedVersion) -> Release {
        Release {
            name: name.to_string(),
            version: version.version.clone(),
            build: version.build,
            digest: version.digest,
        }
    }

    fn is(&self, origin: &Origin) -> bool {
        self.name == origin.package && self.version == origin.version && self.build == origin.build
    }
}

impl From<&ReceiptPackage> for Release {
    fn from(package: &ReceiptPackage) -> Release {
        Release {
            name: package.name.clone(),
            version: package.version.clone(),
            build: package.build,
            digest: package.digest,
        }
    }
}

impl std::fmt::Display for Release {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} {}", self.name, self.version)?;
        match self.build {
            0 => Ok(()),
            build => write!(f, " build {build}"),
        }
    }
}

/// One of the imports that are kept.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeptImport {
    /// Number of its commit.
    pub number: u64,
    /// When.
    pub at: Time,
    /// Bundle id.
    pub bundle: String,
}

/// Why something stays. An `import` of 0 means that the store has no record of one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Stays {
    /// A tag that no package brought: somebody pushed it, or set it by hand.
    Pushed,
    /// A package that a kept import names, or an older import: see [`Pruning::retained`].
    Named {
        /// Commit of the newest such import.
        import: u64,
    },
    /// A package that stays has or pins it.
    Package {
        /// The package.
        release: String,
        /// Commit of the newest import that names the package.
        import: u64,
    },
    /// An import whose content stays names it.
    Brought {
        /// Commit of the import.
        import: u64,
    },
    /// It is about something that stays.
    About(Digest),
    /// A manifest that stays in its repository cannot be read: nobody knows what it needs.
    Unreadable(Digest),
}

/// What something weighs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Weight {
    /// Bytes that are freed with this alone.
    pub own: u64,
    /// Bytes that something else that goes, or something that stays, needs too.
    pub shared: u64,
}

/// What becomes of something.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fate {
    /// It stays.
    Stays(Stays),
    /// Its name is taken away.
    Goes(Weight),
}

/// A package that is here, and what becomes of it.
#[derive(Clone, Debug)]
pub struct PackageFate {
    /// Its index.
    pub site: CanonicalUrl,
    /// The package.
    pub release: Release,
    /// What becomes of it.
    pub fate: Fate,
}

/// A tag, or a manifest without one, and what becomes of it.
#[derive(Clone, Debug)]
pub struct NameFate {
    /// The repository.
    pub repository: RepositoryName,
    /// The tag, `None` for a manifest without one.
    pub tag: Option<Tag>,
    /// The manifest.
    pub digest: Digest,
    /// What becomes of it.
    pub fate: Fate,
}

/// How much goes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Totals {
    /// Packages.
    pub packages: u64,
    /// Tags.
    pub tags: u64,
    /// Manifests, with all that only those tags lead to.
    pub manifests: u64,
    /// Blobs of repositories.
    pub blobs: u64,
    /// Files of content nothing needs afterwards.
    pub contents: u64,
    /// Their bytes: what collection frees.
    pub bytes: u64,
}

/// What a prune does.
#[derive(Clone, Debug, Default)]
pub struct Pruning {
    /// The imports that are kept, the newest first.
    pub imports: Vec<KeptImport>,
    /// Packages.
    pub packages: Vec<PackageFate>,
    /// Tags, and manifests without a tag, as far as nothing but themselves decides about them.
    pub names: Vec<NameFate>,
    /// What goes, all in all.
    pub totals: Totals,
    /// The package versions that stay although no kept import names them.
    pub retained: BTreeMap<Release, Retained>,
    /// A kept commit that does not record everything its bundles named. Any content may belong
    /// to it, so only the versions given to [`PruneRequest::remove_package`] are removed.
    pub incomplete_record: Option<u64>,
    /// The changes of names.
    changes: Vec<Change>,
    /// Lists of what is here, to be published before the commit.
    files: Vec<(Digest, Bytes)>,
}

impl Pruning {
    /// Whether nothing is to be done.
    pub fn is_empty(&self) -> bool {
        self.changes.is_empty()
    }

    /// The changes of names.
    pub fn changes(&self) -> &[Change] {
        &self.changes
    }
}
