//! The watched objects, and which workers each change wakes. Only watches write objects here.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use jiff::Timestamp;
use kubepkg_core::resolve::state::API_PREFIX;
use tokio::sync::{mpsc, watch};
use tokio_util::sync::CancellationToken;

use crate::api::{Package, PackageRevision, PackageSource};
use crate::world::{Crd, DocumentRef, Peer, Policy, World};

/// Signals that the world of a package has changed. It closes when the Package is gone.
pub(crate) type Changes = watch::Receiver<()>;

pub(crate) struct Cache {
    state: Mutex<State>,
    policy: Arc<Policy>,
    /// Receives each package that needs a worker.
    new_packages: mpsc::UnboundedSender<(String, Changes)>,
    /// Triggered by the first use of a values document. Until then, Secrets are not watched.
    pub documents_used: CancellationToken,
}

#[derive(Default)]
struct State {
    packages: BTreeMap<String, Entry>,
    sources: BTreeMap<String, Arc<PackageSource>>,
    revisions: BTreeMap<(String, u64), Arc<PackageRevision>>,
    crds: BTreeMap<String, Crd>,
    apis: Arc<BTreeSet<String>>,
}

struct Entry {
    package: Arc<Package>,
    peer: Arc<Peer>,
    changes: watch::Sender<()>,
    /// The documents that the worker has read, if none of them has changed since.
    documents: Option<BTreeSet<DocumentRef>>,
}

impl Cache {
    pub fn new(policy: Policy, new_packages: mpsc::UnboundedSender<(String, Changes)>) -> Cache {
        Cache {
            state: Mutex::default(),
            policy: Arc::new(policy),
            new_packages,
            documents_used: CancellationToken::new(),
        }
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The world of a package, without documents and releases.
    pub fn world(&self, name: &str) -> Option<World> {
        let state = self.lock();
        let Entry { package, peer, .. } = state.packages.get(name)?;
        let peers = state.packages.values().map(|entry| &entry.peer);
        let crds = state
            .crds
            .iter()
            .filter(|(crd_name, crd)| concerns(peer, crd_name, Some(crd)));
        Some(World {
            now: Timestamp::now(),
            policy: Arc::clone(&self.policy),
            package: Arc::clone(package),
            source: state.sources.get(name).cloned(),
            revisions: state.revisions_of(name),
            peers: peers
                .filter(|other| peer.is_related(other))
                .cloned()
                .collect(),
            apis: Arc::clone(&state.apis),
            crds: crds
                .map(|(name, crd)| (name.clone(), crd.clone()))
                .collect(),
            documents: Arc::default(),
            releases: Arc::default(),
        })
    }

    pub fn set_package(&self, name: &str, package: Option<Package>) {
        let mut state = self.lock();
        match (state.packages.remove(name), package.map(Arc::new)) {
            (Some(old), Some(package)) => {
                state
                    .packages
                    .insert(name.to_owned(), Entry { package, ..old });
            }
            (None, Some(package)) => {
                let (changes, receiver) = watch::channel(());
                state.packages.insert(
                    name.to_owned(),
                    Entry {
                        package,
                        peer: Arc::default(),
                        changes,
                        documents: None,
                    },
                );
                // This fails only during shutdown.
                let _ = self.new_packages.send((name.to_owned(), receiver));
            }
            (Some(old), None) => state.wake(|other| old.peer.is_related(other)),
            (None, None) => {}
        }
        state.refresh(name);
    }

    pub fn set_source(&self, name: &str, source: Option<PackageSource>) {
        let source = source.map(|mut source| {
            source.spec.images = Vec::new();
            source.spec.permissions = None;
            Arc::new(source)
        });
        let mut state = self.lock();
        set(&mut state.sources, name.to_owned(), source);
        state.refresh(name);
    }

    pub fn set_revision(&self, name: &str, revision: Option<PackageRevision>) {
        let Some((package, Ok(number))) = name
            .rsplit_once('-')
            .map(|(package, number)| (package, number.parse()))
        else {
            return;
        };
        let revision = revision.filter(|revision| revision.spec.object_name() == name);
        let mut state = self.lock();
        set(
            &mut state.revisions,
            (package.to_owned(), number),
            revision.map(Arc::new),
        );
        state.refresh(package);
    }

    pub fn set_crd(&self, name: &str, crd: Option<Crd>) {
        let mut state = self.lock();
        let old = set(&mut state.crds, name.to_owned(), crd);
        state.wake(|peer| concerns(peer, name, old.as_ref()));
    }

    pub fn set_api(&self, group_version: &str, served: bool) {
        let mut state = self.lock();
        let apis = Arc::make_mut(&mut state.apis);
        let changed = if served {
            apis.insert(group_version.to_owned())
        } else {
            apis.remove(group_version)
        };
        if changed {
            let capability = format!("{API_PREFIX}{group_version}");
            state.wake(|peer| peer.is_interested_in(&capability));
        }
    }

    /// Subscribes a package to `documents`. Returns whether it has to read them again.
    pub fn follow_documents(&self, name: &str, documents: &BTreeSet<DocumentRef>) -> bool {
        if !documents.is_empty() {
            self.documents_used.cancel();
        }
        let mut state = self.lock();
        let before = state
            .packages
            .get_mut(name)
            .and_then(|entry| entry.documents.replace(documents.clone()));
        before.as_ref() != Some(documents)
    }

    pub fn invalidate_documents(&self, changed: impl Fn(&DocumentRef) -> bool) {
        for entry in self.lock().packages.values_mut() {
            if entry
                .documents
                .take_if(|documents| documents.iter().any(&changed))
                .is_some()
            {
                entry.changes.send_replace(());
            }
        }
    }
}

impl State {
    fn revisions_of(&self, name: &str) -> Vec<Arc<PackageRevision>> {
        let range = self
            .revisions
            .range((name.to_owned(), 0)..=(name.to_owned(), u64::MAX));
        range.map(|(_, revision)| Arc::clone(revision)).collect()
    }

    /// Wakes a package after a change, and the related ones if they can see a difference.
    fn refresh(&mut self, name: &str) {
        let revisions = self.revisions_of(name);
        let Some(entry) = self.packages.get_mut(name) else {
            return;
        };
        entry.changes.send_replace(());
        let new = Arc::new(Peer::new(
            &entry.package,
            self.sources.get(name).map(Arc::as_ref),
            &revisions,
        ));
        let old = std::mem::replace(&mut entry.peer, Arc::clone(&new));
        if old != new {
            self.wake(|other| old.is_related(other) || new.is_related(other));
        }
    }

    fn wake(&self, affected: impl Fn(&Peer) -> bool) {
        for entry in self.packages.values().filter(|entry| affected(&entry.peer)) {
            entry.changes.send_replace(());
        }
    }
}

fn concerns(peer: &Peer, name: &str, crd: Option<&Crd>) -> bool {
    peer.is_interested_in(name) || crd.is_some_and(|crd| crd.owner.as_deref() == Some(peer.name()))
}

fn set<K: Ord, V>(map: &mut BTreeMap<K, V>, key: K, value: Option<V>) -> Option<V> {
    match value {
        Some(value) => map.insert(key, value),
        None => map.remove(&key),
    }
}
