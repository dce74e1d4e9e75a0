//! Checks that a [`Backend`](super::Backend) keeps the promises of the trait.
//!
//! Run each of the [`SCENARIOS`] with a new [`Fixture`]. They need an API server, but neither
//! controllers nor nodes, and may run in parallel. A scenario fails by panicking. It leaves its
//! namespace and CRDs behind, so use a disposable cluster.

mod crds;
mod fixture;
mod releases;

use futures_util::future::BoxFuture;

pub use fixture::{Fixture, blocking_hook, eventually};

/// A check of one promise.
pub type Scenario = fn(&Fixture) -> BoxFuture<'_, ()>;

macro_rules! scenarios {
    ($($scenario:path,)*) => {
        &[$((stringify!($scenario), |fixture| Box::pin($scenario(fixture))),)*]
    };
}

/// All scenarios with their names.
pub const SCENARIOS: &[(&str, Scenario)] = scenarios![
    releases::install_upgrade_uninstall,
    releases::failed_install_is_repeated_with_its_hooks,
    releases::failing_hook_changes_nothing,
    releases::cancel_stops_hooks,
    releases::restore_with_and_without_history,
    releases::uninstall_after_failed_upgrade,
    releases::other_packages_cannot_touch_a_release,
    releases::secrets_are_redacted,
    releases::wrong_digest_is_refused,
    releases::terminating_namespace_is_transient,
    crds::kept_on_uninstall,
    crds::kept_on_upgrade_and_restore,
    crds::kept_after_failed_install,
    crds::move_to_another_package,
    crds::folder_follows_the_policy,
];
