//! What stays and what goes. Pure: manifests are read through a [`Closure`].

use std::collections::{BTreeMap, BTreeSet, HashSet};

use bytes::Bytes;
use kubepkg_core::Digest;
use kubepkg_core::carried;
use kubepkg_core::name::{RepositoryName, Tag};
use kubepkg_core::store::{Change, Names, Repository, SiteEntry, SiteFile, StoreError};

use super::repository::{Judged, judge, resolve};
use super::roots::Roots;
use super::weigh::{Contents, weigh};
use super::{Fate, NameFate, PackageFate, Pruning, Release, Stays, Totals};
use crate::manage::closure::Closure;

/// Plans a prune of `names`.
pub(super) fn plan(
    closure: &mut Closure<'_>,
    names: &Names,
    roots: &Roots,
) -> Result<Pruning, StoreError> {
    let mut judged = BTreeMap::new();
    for (name, repository) in &names.repositories {
        judged.insert(name, judge(closure, roots, name, repository)?);
    }
    let freed = freed(names, &judged);
    let mut pruning = Pruning {
        imports: roots.imports.clone(),
        retained: roots.retained.clone(),
        incomplete_record: roots.incomplete_record,
        totals: Totals {
            contents: freed.len() as u64,
            bytes: freed.values().sum(),
            ..Totals::default()
        },
        ..Pruning::default()
    };
    let mut going = Vec::new();
    let mut contents = Vec::new();
    for (name, repository) in &names.repositories {
        let Some(judged) = judged.get(name) else {
            continue;
        };
        pruning.changes.extend(changes(name, judged));
        pruning.totals.tags += judged.gone_tags.len() as u64;
        pruning.totals.manifests += judged.gone.manifests.len() as u64;
        pruning.totals.blobs += judged.gone.blobs.len() as u64;
        let fate = |tag: Option<&Tag>, digest: &Digest, fate: Fate| NameFate {
            repository: name.clone(),
            tag: tag.cloned(),
            digest: *digest,
            fate,
        };
        for (tag, entry) in &repository.tags {
            match judged.tags.get(tag) {
                Some(why) => {
                    let why = Fate::Stays(why.clone());
                    pruning.names.push(fate(Some(tag), &entry.digest, why));
                }
                None => going.push((name, Some(tag), entry.digest)),
            }
        }
        for (digest, why) in &judged.pinned {
            let why = Fate::Stays(why.clone());
            pruning.names.push(fate(None, digest, why));
        }
        let untagged = alone(closure, repository, judged)?;
        going.extend(untagged.into_iter().map(|digest| (name, None, digest)));
    }
    for (name, _, digest) in &going {
        contents.push(match names.repositories.get(*name) {
            Some(repository) => closure.of(repository, [*digest])?.sizes(repository),
            None => Contents::new(),
        });
    }
    let weights = weigh(&contents, &freed);
    for ((name, tag, digest), weight) in going.into_iter().zip(weights) {
        pruning.names.push(NameFate {
            repository: name.clone(),
            tag: tag.cloned(),
            digest,
            fate: Fate::Goes(weight),
        });
    }
    pruning.names.sort_by(|a, b| {
        (&a.repository, &a.tag, &a.digest).cmp(&(&b.repository, &b.tag, &b.digest))
    });
    packages(closure, names, roots, &freed, &mut pruning)?;
    sites(names, roots, &mut pruning);
    pruning.changes.retain(|change| names.differs(change));
    Ok(pruning)
}

/// Manifests that go and that neither a tag that goes nor another one of them leads to.
fn alone(
    closure: &mut Closure<'_>,
    repository: &Repository,
    judged: &Judged,
) -> Result<Vec<Digest>, StoreError> {
    let tagged = judged.gone_tags.iter();
    let tagged = tagged.filter_map(|tag| Some(repository.tags.get(tag)?.digest));
    let led_to = closure.of(repository, tagged)?.manifests;
    let rest: Vec<Digest> = judged.gone.manifests.difference(&led_to).copied().collect();
    let mut below = BTreeSet::new();
    for digest in &rest {
        let mut led_to = closure.of(repository, [*digest])?.manifests;
        led_to.remove(digest);
        below.extend(led_to);
    }
    Ok(rest.into_iter().filter(|d| !below.contains(d)).collect())
}

/// Content that nothing needs afterwards.
fn freed(names: &Names, judged: &BTreeMap<&RepositoryName, Judged>) -> Contents {
    let mut freed = Contents::new();
    let mut needed: HashSet<Digest> = HashSet::new();
    for (name, repository) in &names.repositories {
        let gone = judged.get(name).map(|judged| &judged.gone);
        for (digest, entry) in &repository.manifests {
            match gone.is_some_and(|gone| gone.manifests.contains(digest)) {
                true => drop(freed.insert(*digest, entry.size)),
                false => drop(needed.insert(*digest)),
            }
        }
        for (digest, size) in &repository.blobs {
            match gone.is_some_and(|gone| gone.blobs.contains(digest)) {
                true => drop(freed.insert(*digest, *size)),
                false => drop(needed.insert(*digest)),
            }
        }
    }
    for site in names.sites.values() {
        needed.extend(site.files.values().map(|file| file.digest));
    }
    freed.retain(|digest, _| !needed.contains(digest));
    freed
}

fn changes<'j>(
    name: &RepositoryName,
    judged: &'j Judged,
) -> impl Iterator<Item = Change> + use<'j> {
    let (a, b, c) = (name.clone(), name.clone(), name.clone());
    let tags = judged.gone_tags.iter().map(move |tag| Change::Tag {
        repository: a.clone(),
        tag: tag.clone(),
        new: None,
    });
    let manifests = judged
        .gone
        .manifests
        .iter()
        .map(move |digest| Change::Manifest {
            repository: b.clone(),
            digest: *digest,
            new: None,
        });
    let blobs = judged.gone.blobs.iter().map(move |digest| Change::Blob {
        repository: c.clone(),
        digest: *digest,
        new: None,
    });
    tags.chain(manifests).chain(blobs)
}

/// What becomes of the packages that are here.
fn packages(
    closure: &mut Closure<'_>,
    names: &Names,
    roots: &Roots,
    freed: &Contents,
    pruning: &mut Pruning,
) -> Result<(), StoreError> {
    let mut going = Vec::new();
    let mut contents = Vec::new();
    for held in &roots.inventory.held {
        let (site, release) = (held.site.clone(), held.release.clone());
        if let Some(&import) = roots.kept.get(&release) {
            let fate = Fate::Stays(Stays::Named { import });
            pruning.packages.push(PackageFate {
                site,
                release,
                fate,
            });
        } else if held.carried || roots.removed.contains(&release) {
            contents.push(of_package(closure, names, roots, &release)?);
            going.push((site, release));
        }
    }
    pruning.totals.packages = going.len() as u64;
    let weights = weigh(&contents, freed);
    for ((site, release), weight) in going.into_iter().zip(weights) {
        pruning.packages.push(PackageFate {
            site,
            release,
            fate: Fate::Goes(weight),
        });
    }
    pruning
        .packages
        .sort_by(|a, b| (&a.site, &a.release).cmp(&(&b.site, &b.release)));
    Ok(())
}

/// Everything a package leads to: what it pins.
fn of_package(
    closure: &mut Closure<'_>,
    names: &Names,
    roots: &Roots,
    release: &Release,
) -> Result<Contents, StoreError> {
    let mut contents = Contents::new();
    for pin in roots.pins(release) {
        if let Some(repository) = names.repositories.get(&pin.repository) {
            let pinned = resolve(closure, repository, pin)?;
            contents.extend(closure.of(repository, pinned)?.sizes(repository));
        }
    }
    Ok(contents)
}

/// Brings the lists of what is here in line.
fn sites(names: &Names, roots: &Roots, pruning: &mut Pruning) {
    for (folder, list) in &roots.inventory.carried {
        let Some(site) = names.sites.get(folder) else {
            continue;
        };
        let mut new = list.clone();
        new.packages.retain(|name, versions| {
            versions.retain(|version| roots.kept.contains_key(&Release::carried(name, version)));
            !versions.is_empty()
        });
        if new == *list {
            continue;
        }
        let bytes = Bytes::from(new.to_bytes());
        let digest = Digest::sha256(&bytes);
        let mut files = site.files.clone();
        let size = bytes.len() as u64;
        files.insert(carried::FILE.to_owned(), SiteFile { digest, size });
        pruning.files.push((digest, bytes));
        pruning.changes.push(Change::Site {
            folder: folder.clone(),
            new: Some(SiteEntry {
                url: site.url.clone(),
                set: 0,
                files,
            }),
        });
    }
}
