//! The cluster resources. All are cluster-scoped; their schemas are in [`crate::crds`].

mod condition;
mod config;
pub mod keys;
mod package;
mod repository;
mod revision;

use kube::core::{ApiResource, ObjectMeta};
use serde::{Deserialize, Serialize};

pub use condition::{Condition, ConditionsStatus, MAX_MESSAGE, READY, Reason, bounded};
pub use config::{CONFIG_NAME, OperatorConfigSpec};
pub use kubepkg_core::api::{GROUP, PackageSourceSpec, Upgrade, VERSION};
pub use package::{
    ComponentSettings, CrdPolicy, Dependency, Downgrade, Failure, HistoryEntry, PackageSpec,
    PackageStatus, Retry, ValuesFrom, ValuesKind,
};
pub use repository::{RepositorySpec, RepositoryStatus, RepositoryTrust};
pub use revision::{
    ComponentStatus, Outcome, PackageRevisionSpec, PackageRevisionStatus, Phase, RevisionComponent,
    Stage, StageName,
};

/// One version of a package: its charts and how they are installed.
pub type PackageSource = Object<PackageSourceSpec, ConditionsStatus>;
/// A package that should be installed.
pub type Package = Object<PackageSpec, PackageStatus>;
/// One attempt to bring a package into a state.
pub type PackageRevision = Object<PackageRevisionSpec, PackageRevisionStatus>;
/// A package repository that the cluster follows.
pub type Repository = Object<RepositorySpec, RepositoryStatus>;
/// How the operator reaches the mirror.
pub type OperatorConfig = Object<OperatorConfigSpec, ConditionsStatus>;

/// An object without `apiVersion` and `kind`: the API group is only known at run time.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Object<Spec, Status> {
    /// Standard object metadata.
    pub metadata: ObjectMeta,
    /// The desired state.
    #[serde(default)]
    pub spec: Spec,
    /// The observed state.
    #[serde(default)]
    pub status: Status,
}

impl<Spec, Status> Object<Spec, Status> {
    /// The object's name.
    pub fn name(&self) -> &str {
        self.metadata.name.as_deref().unwrap_or_default()
    }

    /// The value of an annotation.
    pub fn annotation(&self, key: &str) -> Option<&str> {
        Some(self.metadata.annotations.as_ref()?.get(key)?)
    }

    /// Whether an annotation is present with any value but `false`.
    pub fn has_flag(&self, key: &str) -> bool {
        self.annotation(key).is_some_and(|value| value != "false")
    }

    /// The number that the API server raises with each change of the spec.
    pub fn generation(&self) -> i64 {
        self.metadata.generation.unwrap_or_default()
    }

    /// Whether the object was deleted and waits for its finalizers.
    pub fn is_deleted(&self) -> bool {
        self.metadata.deletion_timestamp.is_some()
    }
}

/// The kinds of the API group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// See [`PackageSource`].
    PackageSource,
    /// See [`Package`].
    Package,
    /// See [`PackageRevision`].
    PackageRevision,
    /// See [`Repository`].
    Repository,
    /// See [`OperatorConfig`].
    OperatorConfig,
}

impl Kind {
    /// The names under which the API server serves this kind in `group`.
    pub fn resource(self, group: &str) -> ApiResource {
        let (kind, plural) = match self {
            Kind::PackageSource => ("PackageSource", "packagesources"),
            Kind::Package => ("Package", "packages"),
            Kind::PackageRevision => ("PackageRevision", "packagerevisions"),
            Kind::Repository => ("Repository", "repositories"),
            Kind::OperatorConfig => ("OperatorConfig", "operatorconfigs"),
        };
        let kind = kube::core::GroupVersionKind::gvk(group, VERSION, kind);
        ApiResource::from_gvk_with_plural(&kind, plural)
    }
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}
