//! Labels, annotations and the finalizer. Their prefix does not follow the API group.

/// Label on revisions and releases: the package they belong to.
pub const PACKAGE: &str = "kubepkg.dev/package";
/// Finalizer that keeps a Package until its releases are uninstalled.
pub const FINALIZER: &str = "kubepkg.dev/cleanup";
/// Annotation on a Package: any new value applies the package again at once.
pub const RETRY: &str = "kubepkg.dev/retry";
/// Annotation on a Package: the number of the revision to restore.
pub const ROLLBACK_TO: &str = "kubepkg.dev/rollback-to";
/// Annotation on a Package: the number of the running revision to stop.
pub const CANCEL: &str = "kubepkg.dev/cancel";
/// Annotation on a Package: take over releases and objects that exist already.
pub const ADOPT: &str = "kubepkg.dev/adopt";
/// Annotation on a PackageSource: do not pass the platform values to its charts.
pub const SKIP_PLATFORM_VALUES: &str = "kubepkg.dev/skip-platform-values";
/// Annotation on a CRD: the package that owns it.
pub const OWNED_BY: &str = "kubepkg.dev/owned-by";
/// Helm's annotation that protects an object from deletion when its value is [`KEEP`].
pub const RESOURCE_POLICY: &str = "helm.sh/resource-policy";
/// See [`RESOURCE_POLICY`].
pub const KEEP: &str = "keep";
