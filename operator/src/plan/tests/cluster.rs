//! The simulated cluster as its user sees it. The operator's real cache holds the objects.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use serde_json::{Value, from_value};
use tokio::sync::mpsc;

use super::operator::Worker;
use crate::api::{Package, PackageSource, Reason};
use crate::backend::Observed;
use crate::controllers::cache::{Cache, Changes};
use crate::plan::values::RevisionValues;
use crate::world::{Crd, Policy, World};

pub struct Cluster {
    pub cache: Cache,
    pub new_packages: mpsc::UnboundedReceiver<(String, Changes)>,
    pub workers: BTreeMap<String, Worker>,
    pub now: Timestamp,
    pub releases: BTreeMap<String, Observed>,
    pub crds: BTreeMap<String, Crd>,
    /// By revision name.
    pub values: BTreeMap<String, RevisionValues>,
    pub mirror_down: bool,
    /// What Helm has done since the last [`Cluster::assert_ran`].
    pub runs: Vec<String>,
    pub warnings: Vec<String>,
    pub writes: usize,
    pub crash_after: Option<usize>,
}

impl Cluster {
    pub fn new(crash_after: Option<usize>) -> Cluster {
        let (sender, new_packages) = mpsc::unbounded_channel();
        let policy = Policy {
            retry_backoff: Duration::from_secs(30),
            retry_backoff_max: Duration::from_secs(100),
            ..Policy::default()
        };
        Cluster {
            cache: Cache::new(policy, sender),
            new_packages,
            workers: BTreeMap::new(),
            now: Timestamp::UNIX_EPOCH,
            releases: BTreeMap::new(),
            crds: BTreeMap::new(),
            values: BTreeMap::new(),
            mirror_down: false,
            runs: Vec::new(),
            warnings: Vec::new(),
            writes: 0,
            crash_after,
        }
    }

    pub fn world(&self, name: &str) -> World {
        self.cache.world(name).unwrap()
    }

    /// Changes or creates a Package without letting the operator run.
    pub fn edit(&self, name: &str, change: impl FnOnce(&mut Package)) {
        let mut package = Package::clone(&self.cache.world(name).unwrap_or_default().package);
        package.metadata.name = Some(name.to_owned());
        change(&mut package);
        self.cache.set_package(name, Some(package));
    }

    /// Writes a PackageSource, and a Package if there is none, without letting the operator run.
    pub fn put(&self, name: &str, spec: Value) {
        self.cache.set_source(
            name,
            Some(PackageSource {
                spec: from_value(spec).unwrap(),
                ..PackageSource::default()
            }),
        );
        self.edit(name, |_| {});
    }

    pub fn install(&mut self, name: &str, spec: Value) {
        self.put(name, spec);
        self.settle();
    }

    pub fn configure(&mut self, name: &str, spec: Value) {
        self.edit(name, |package| {
            package.spec = from_value(spec).unwrap();
            package.metadata.generation = Some(package.generation() + 1);
        });
        self.settle();
    }

    pub fn annotate(&mut self, name: &str, key: &str, value: &str) {
        self.edit(name, |package| {
            package
                .metadata
                .annotations
                .get_or_insert_default()
                .insert(key.to_owned(), value.to_owned());
        });
        self.settle();
    }

    pub fn delete(&mut self, name: &str) {
        self.edit(name, |package| {
            package.metadata.deletion_timestamp = Some(Time(self.now))
        });
        self.settle();
        assert!(self.cache.world(name).is_none());
    }

    pub fn wait(&mut self, seconds: u64) {
        self.now += Duration::from_secs(seconds);
        self.settle();
    }

    #[track_caller]
    pub fn assert_reports(&self, name: &str, reason: Reason, text: &str) {
        let world = self.world(name);
        let ready = world.package.status.ready().unwrap();
        assert!(
            ready.reason == reason.to_string() && ready.message.contains(text),
            "{ready:?}"
        );
    }

    #[track_caller]
    pub fn assert_ready(&self, name: &str) {
        self.assert_reports(name, Reason::ReconciliationSucceeded, "");
    }

    /// A run is `<release> <version>` or `remove <release>`.
    #[track_caller]
    pub fn assert_ran(&mut self, expected: &str) {
        assert_eq!(std::mem::take(&mut self.runs).join(", "), expected);
    }

    pub fn history(&self, name: &str) -> String {
        let revisions = self.world(name).revisions;
        let entries: Vec<_> = revisions
            .iter()
            .map(|r| format!("{} {:?}", r.number(), r.status.phase))
            .collect();
        entries.join(", ")
    }

    pub fn summary(&self) -> String {
        let packages: Vec<_> = self
            .workers
            .keys()
            .map(|name| self.world(name).package)
            .collect();
        format!(
            "{packages:?} {:?} {:?} {:?}",
            self.releases, self.crds, self.runs
        )
    }
}
