//! What stays in one repository. Pure: manifests are read through a [`Closure`].

use std::collections::{BTreeMap, BTreeSet, HashSet};

use kubepkg_core::Digest;
use kubepkg_core::name::{RepositoryName, Tag};
use kubepkg_core::store::{Repository, StoreError, TagEntry};

use super::Stays;
use super::listing::{Pin, Pinned};
use super::roots::Roots;
use crate::manage::closure::{Closure, Reached};

/// What becomes of one repository.
#[derive(Default)]
pub(super) struct Judged {
    /// The tags that stay.
    pub(super) tags: BTreeMap<Tag, Stays>,
    /// The untagged manifests that a kept package pins.
    pub(super) pinned: BTreeMap<Digest, Stays>,
    pub(super) gone_tags: Vec<Tag>,
    pub(super) gone: Reached,
}

/// Manifests and tags that stay for a reason of their own.
#[derive(Default)]
struct Kept {
    manifests: BTreeMap<Digest, Stays>,
    tags: BTreeMap<Tag, Stays>,
}

pub(super) fn judge(
    closure: &mut Closure<'_>,
    roots: &Roots,
    name: &RepositoryName,
    repository: &Repository,
) -> Result<Judged, StoreError> {
    let Kept {
        mut manifests,
        mut tags,
    } = pinned(closure, roots, name, repository)?;
    let removed = removed_manifests(closure, roots, name, repository)?;
    let always = roots.named.get(name).into_iter().flat_map(|n| &n.manifests);
    let others = (roots.named_unless_removed.get(name).into_iter())
        .flat_map(|named| &named.manifests)
        .filter(|(digest, _)| !removed.contains(digest));
    for (&digest, &import) in always.chain(others) {
        manifests.entry(digest).or_insert(Stays::Brought { import });
    }
    let mut attachments = Vec::new();
    for (tag, entry) in &repository.tags {
        if let Some(subject) = closure.subject_of(repository, tag)? {
            attachments.push((tag, subject));
        } else if let Some(why) = tag_reason(roots, name, tag, entry, &removed) {
            manifests.entry(entry.digest).or_insert_with(|| why.clone());
            tags.entry(tag.clone()).or_insert(why);
        }
    }
    let reached = closure.of(repository, manifests.keys().copied())?;
    if let Some(digest) = reached.unreadable.first() {
        // it may need anything in this repository
        for tag in repository.tags.keys() {
            tags.entry(tag.clone())
                .or_insert(Stays::Unreadable(*digest));
        }
        return Ok(Judged {
            tags,
            ..Judged::default()
        });
    }
    for (tag, subject) in attachments {
        if reached.manifests.contains(&subject) {
            tags.insert(tag.clone(), Stays::About(subject));
        }
    }
    let all = repository.manifests.keys().copied();
    let gone: BTreeSet<Digest> = all.filter(|d| !reached.manifests.contains(d)).collect();
    // a blob without a manifest may belong to a running push, so it is left to GC
    let blobs = closure.of(repository, gone.iter().copied())?.blobs;
    let tagged: HashSet<Digest> = repository.tags.values().map(|e| e.digest).collect();
    manifests
        .retain(|digest, why| matches!(why, Stays::Package { .. }) && !tagged.contains(digest));
    let gone_tags = repository.tags.keys().filter(|t| !tags.contains_key(*t));
    Ok(Judged {
        gone_tags: gone_tags.cloned().collect(),
        tags,
        pinned: manifests,
        gone: Reached {
            manifests: gone,
            blobs: blobs.difference(&reached.blobs).copied().collect(),
            ..Reached::default()
        },
    })
}

/// What the kept versions pin.
fn pinned(
    closure: &mut Closure<'_>,
    roots: &Roots,
    name: &RepositoryName,
    repository: &Repository,
) -> Result<Kept, StoreError> {
    let mut kept = Kept::default();
    for (release, &import) in &roots.kept {
        let why = || Stays::Package {
            release: release.to_string(),
            import,
        };
        for pin in roots.pins(release).iter().filter(|p| p.repository == *name) {
            for digest in resolve(closure, repository, pin)? {
                if let Some(tag) = &pin.tag
                    && points_at(repository, tag, &digest)
                {
                    kept.tags.entry(tag.clone()).or_insert_with(why);
                }
                kept.manifests.entry(digest).or_insert_with(why);
            }
        }
    }
    Ok(kept)
}

/// The manifests that the removed versions pin or tagged, with their children and referrers.
fn removed_manifests(
    closure: &mut Closure<'_>,
    roots: &Roots,
    name: &RepositoryName,
    repository: &Repository,
) -> Result<BTreeSet<Digest>, StoreError> {
    let mut found = Vec::new();
    for release in &roots.removed {
        for pin in roots.pins(release).iter().filter(|p| p.repository == *name) {
            found.extend(resolve(closure, repository, pin)?);
        }
        let is_own = |entry: &&TagEntry| entry.origin.as_ref().is_some_and(|o| release.is(o));
        found.extend(repository.tags.values().filter(is_own).map(|e| e.digest));
    }
    Ok(closure.of(repository, found)?.manifests)
}

/// Why an ordinary tag stays, if it does.
fn tag_reason(
    roots: &Roots,
    name: &RepositoryName,
    tag: &Tag,
    entry: &TagEntry,
    removed: &BTreeSet<Digest>,
) -> Option<Stays> {
    let Some(origin) = &entry.origin else {
        return Some(Stays::Pushed);
    };
    if let Some((release, &import)) = roots.kept_origin(origin) {
        let release = release.to_string();
        return Some(Stays::Package { release, import });
    }
    let is_removed = removed.contains(&entry.digest) && !origin.is_of_bundle();
    let others = roots.named_unless_removed.get(name).filter(|_| !is_removed);
    let key = (tag.clone(), entry.digest);
    let mut named = roots.named.get(name).into_iter().chain(others);
    let import = *named.find_map(|named| named.tags.get(&key))?;
    Some(Stays::Brought { import })
}

fn points_at(repository: &Repository, tag: &Tag, digest: &Digest) -> bool {
    (repository.tags.get(tag)).is_some_and(|entry| entry.digest == *digest)
}

/// The manifests of `repository` that match `pin`.
pub(super) fn resolve(
    closure: &mut Closure<'_>,
    repository: &Repository,
    pin: &Pin,
) -> Result<Vec<Digest>, StoreError> {
    match &pin.what {
        Pinned::Manifest(digest) => Ok(repository
            .manifests
            .contains_key(digest)
            .then_some(*digest)
            .into_iter()
            .collect()),
        Pinned::Tag => {
            let entry = pin.tag.as_ref().and_then(|tag| repository.tags.get(tag));
            Ok(entry.map(|entry| entry.digest).into_iter().collect())
        }
        Pinned::Archive(archive) => {
            let mut found = Vec::new();
            if !repository.blobs.contains_key(archive) {
                return Ok(found);
            }
            for (digest, entry) in &repository.manifests {
                let manifest = closure.manifest(digest, &entry.media_type)?;
                if manifest.is_some_and(|m| m.blobs().iter().any(|b| b.digest == *archive)) {
                    found.push(*digest);
                }
            }
            Ok(found)
        }
    }
}
