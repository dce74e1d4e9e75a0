//! Everything that a decision about one package depends on.

mod peer;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use serde_json::Value;

pub(crate) use peer::Peer;

use crate::api::{Package, PackageRevision, PackageSource, ValuesFrom, ValuesKind, keys};
use crate::backend::{Observed, ReleaseRef};

/// The key of a values document where none is given.
const VALUES_KEY: &str = "values.yaml";

/// A snapshot of the cluster as far as it concerns one package.
#[derive(Clone, Default)]
pub(crate) struct World {
    pub now: Timestamp,
    pub policy: Arc<Policy>,
    pub package: Arc<Package>,
    pub source: Option<Arc<PackageSource>>,
    /// Oldest first.
    pub revisions: Vec<Arc<PackageRevision>>,
    /// The other packages that are [related](Peer::is_related) to this one.
    pub peers: Vec<Arc<Peer>>,
    /// The group versions that the API server serves.
    pub apis: Arc<BTreeSet<String>>,
    /// The existing CRDs that the package lists or owns.
    pub crds: BTreeMap<String, Crd>,
    pub documents: Arc<Documents>,
    /// The releases that the plan asked to observe; `None` for one that does not exist.
    pub releases: Arc<BTreeMap<ReleaseRef, Option<Observed>>>,
}

/// The operator's settings that decisions depend on.
#[derive(Clone, Default)]
pub(crate) struct Policy {
    pub platform_values: Option<DocumentRef>,
    pub retry_backoff: Duration,
    pub retry_backoff_max: Duration,
    /// The secret key of values digests.
    pub digest_key: [u8; 32],
}

/// Who a CRD belongs to.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Crd {
    pub resource_version: String,
    /// The owning package.
    pub owner: Option<String>,
    /// The Helm release that last applied it, as `namespace/name`.
    pub release: Option<String>,
}

/// The values documents that exist: their content, or why it is invalid.
pub(crate) type Documents = BTreeMap<DocumentRef, Result<Value, String>>;

/// A key of a Secret or ConfigMap that holds Helm values.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct DocumentRef {
    pub kind: ValuesKind,
    pub namespace: String,
    pub name: String,
    pub key: String,
}

impl From<&ValuesFrom> for DocumentRef {
    fn from(from: &ValuesFrom) -> DocumentRef {
        let key = if from.key.is_empty() {
            VALUES_KEY
        } else {
            &from.key
        };
        DocumentRef {
            kind: from.kind,
            namespace: from.namespace.clone(),
            name: from.name.clone(),
            key: key.to_owned(),
        }
    }
}

impl fmt::Display for DocumentRef {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "key {} of {:?} {}/{}",
            self.key, self.kind, self.namespace, self.name
        )
    }
}

impl World {
    pub fn name(&self) -> &str {
        self.package.name()
    }

    pub fn newest(&self) -> Option<&Arc<PackageRevision>> {
        self.revisions.last()
    }

    /// The latest revision that succeeded.
    pub fn current(&self) -> Option<&Arc<PackageRevision>> {
        self.revisions
            .iter()
            .rfind(|revision| revision.has_succeeded())
    }

    pub fn revision(&self, number: u64) -> Option<&Arc<PackageRevision>> {
        self.revisions
            .iter()
            .find(|revision| revision.number() == number)
    }

    /// The platform values, unless the PackageSource opts out.
    pub fn platform_values(&self) -> Option<&DocumentRef> {
        let skip = self.source.as_ref()?.has_flag(keys::SKIP_PLATFORM_VALUES);
        self.policy.platform_values.as_ref().filter(|_| !skip)
    }

    /// The documents that must be read before a decision.
    pub fn needed_documents(&self) -> BTreeSet<DocumentRef> {
        if self.package.is_deleted() {
            return BTreeSet::new();
        }
        let components = self.package.spec.components.values();
        components
            .flat_map(|settings| settings.values_from.iter().map(DocumentRef::from))
            .chain(self.platform_values().cloned())
            .collect()
    }
}
