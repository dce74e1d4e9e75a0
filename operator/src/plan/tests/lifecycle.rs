//! One package, from install to removal.

use serde_json::json;

use super::{Cluster, source, with, with_crashes};
use crate::api::{PackageRevision, Reason, keys};

/// If this digest changes, updating the operator upgrades every package in every cluster.
#[test]
fn the_desired_digest_is_stable() {
    let mut c = Cluster::new(None);
    c.configure(
        "app",
        json!({"components": {"a": {"values": {"z": 1, "b": null}}}}),
    );
    c.install("app", source("1", &["a", "hook"]));
    assert_eq!(
        c.world("app").revisions[0].spec.desired_digest,
        "sha256:d741505d0cbffe96cc7893fcee1afd285ff0c21c4de5c45fb1ba19cae589150e"
    );
}

#[test]
fn a_small_install_takes_few_writes() {
    let mut c = Cluster::new(None);
    c.install("app", source("1", &["a"]));
    c.wait(3600);
    // Finalizer, revision, chart, Helm, and two status writes each for revision and Package.
    assert_eq!(c.writes, 8);
}

#[test]
fn components_are_installed_in_order_and_removed_in_reverse() {
    with_crashes(|c| {
        let mut spec = source("1", &["web", "db", "cache"]);
        spec["variants"][0]["components"][0]["install"]["dependsOn"] = json!(["db"]);
        c.install("app", spec);
        c.assert_ready("app");
        c.delete("app");
        c.assert_ran("db 1, web 1, cache 1, remove cache, remove web, remove db");
    });
}

#[test]
fn a_moved_release_goes_first_and_a_dropped_one_last() {
    with_crashes(|c| {
        c.install("app", source("1", &["a", "b"]));
        c.configure(
            "app",
            json!({"components": {"a": {"releaseName": "z"}, "b": {"enabled": false}}}),
        );
        c.assert_ran("a 1, b 1, remove a, z 1, remove b");
        assert_eq!(c.history("app"), "1 Superseded, 2 Applied");
    });
}

#[test]
fn a_release_with_volumes_moves_only_after_it_was_disabled() {
    with_crashes(|c| {
        c.install("app", source("1", &["db"]));
        for release in c.releases.values_mut() {
            release.objects.push(crate::backend::ObjectRef {
                api_version: "v1".to_owned(),
                kind: "PersistentVolumeClaim".to_owned(),
                name: "data".to_owned(),
                namespace: Default::default(),
            });
        }
        let settings =
            |enabled| json!({"components": {"db": {"releaseName": "z", "enabled": enabled}}});
        c.configure("app", settings(true));
        c.assert_reports(
            "app",
            Reason::InvalidConfiguration,
            "PersistentVolumeClaim data",
        );
        c.assert_ran("db 1");
        c.configure("app", settings(false));
        c.configure("app", settings(true));
        c.assert_ran("remove db, z 1");
    });
}

#[test]
fn a_failed_upgrade_restores_only_what_it_changed() {
    with_crashes(|c| {
        c.install("app", source("1", &["a", "b", "c"]));
        c.assert_ran("a 1, b 1, c 1");
        c.install("app", source("2", &["a", "new", "b:broken", "c"]));
        assert_eq!(c.history("app"), "1 Superseded, 2 Failed, 3 Applied");
        for _ in 0..2 {
            c.assert_reports("app", Reason::UpgradeRolledBack, "component b, stage Apply");
            c.assert_ran("a 2, new 2, b 2, remove new, b 1, a 1");
            c.wait(30);
        }
    });
}

#[test]
fn an_unsafe_version_is_not_left_through_a_safe_one() {
    with_crashes(|c| {
        c.configure("app", json!({"revisionHistoryLimit": 1}));
        c.install("app", source("1", &["a"]));
        c.install(
            "app",
            with(source("2", &["a:broken"]), "rollback", json!({})),
        );
        c.install("app", source("3", &["a:broken"]));
        c.wait(30);
        c.assert_reports("app", Reason::UpgradeFailed, "version 2 does not declare");
        c.install("app", source("1", &["a"]));
        c.assert_reports("app", Reason::DowngradeDenied, "than version 2");
        c.assert_ran("a 1, a 2, a 3, a 3");
    });
}

#[test]
fn retries_back_off_and_a_change_starts_over() {
    with_crashes(|c| {
        let attempts = |c: &Cluster| {
            c.world("app")
                .package
                .status
                .retry
                .clone()
                .unwrap()
                .attempts
        };
        c.install("app", source("1", &["a:broken"]));
        for (attempt, seconds) in [(1, 30), (2, 60), (3, 100)] {
            c.wait(seconds - 1);
            assert_eq!(attempts(c), attempt);
            c.wait(1);
            assert_eq!(attempts(c), attempt + 1);
        }
        c.configure("app", json!({"upgrade": {"timeout": "1.5h30m"}}));
        assert_eq!(attempts(c), 1);
    });
}

#[test]
fn a_component_that_stays_unready_times_out() {
    with_crashes(|c| {
        c.install("app", source("1", &["a:slow", "b"]));
        c.wait(599);
        c.assert_reports("app", Reason::Progressing, "no pod runs");
        c.wait(1);
        c.assert_reports("app", Reason::UpgradeFailed, "not ready within 10m");
        c.assert_ran("a 1");
    });
}

#[test]
fn pruning_forgets_no_release() {
    with_crashes(|c| {
        c.configure("app", json!({"revisionHistoryLimit": 1}));
        c.install("app", source("1", &["a:slow"]));
        c.install("app", source("2", &["b:broken"]));
        c.install("app", source("3", &["c:slow"]));
        assert_eq!(c.history("app"), "3 Applying");
        c.delete("app");
        assert!(c.releases.is_empty());
    });
}

#[test]
fn a_hook_runs_once_per_version_and_afresh_after_a_failure() {
    with_crashes(|c| {
        c.configure("app", json!({"upgrade": {"atomic": false}}));
        c.install("app", source("1", &["a", "hook"]));
        c.install("app", source("2", &["a", "hook:broken"]));
        c.assert_ran("a 1, hook 2 from 1");
        c.install("app", source("2", &["a", "hook"]));
        c.assert_ran("remove hook, hook 2 from 1, a 2, remove hook");
        c.annotate("app", keys::RETRY, "1");
        c.assert_ran("a 2");
    });
}

#[test]
fn only_cancel_stops_a_running_hook() {
    with_crashes(|c| {
        c.install("app", source("1", &["a"]));
        c.install("app", source("2", &["a", "hook:slow"]));
        c.install("app", source("3", &["a"]));
        c.assert_ran("a 1, hook 2 from 1");
        c.annotate("app", keys::CANCEL, "2");
        c.assert_ran("remove hook, a 3");
    });
}

#[test]
fn a_cancelled_revision_is_neither_rolled_back_nor_retried() {
    with_crashes(|c| {
        c.install("app", source("1", &["a"]));
        c.install("app", source("2", &["a:slow"]));
        c.annotate("app", keys::CANCEL, "2");
        c.wait(3600);
        c.assert_reports("app", Reason::Cancelled, "revision 2");
        c.assert_ran("a 1, a 2");
        assert!(c.warnings.is_empty());
    });
}

#[test]
fn a_requested_rollback_holds_until_the_next_change() {
    with_crashes(|c| {
        c.install("app", source("1", &["a", "b", "c"]));
        c.install("app", source("2", &["a"]));
        c.runs.clear();
        c.annotate("app", keys::ROLLBACK_TO, "1");
        c.wait(3600);
        c.assert_ran("a 1, b 1, c 1");
        assert_eq!(c.history("app"), "1 Superseded, 2 RolledBack, 3 Applied");
        c.annotate("app", keys::ROLLBACK_TO, "last");
        assert!(c.warnings[0].contains("[1, 2, 3]"));
        c.assert_reports("app", Reason::RolledBack, "revision 1");
        c.install("app", source("3", &["a"]));
        c.assert_ready("app");
    });
}

#[test]
fn nothing_changes_while_suspended_or_without_the_mirror() {
    with_crashes(|c| {
        c.install("app", source("1", &["a"]));
        c.configure("app", json!({"suspend": true}));
        c.assert_ready("app");
        c.install("app", source("2", &["a"]));
        c.assert_reports("app", Reason::Suspended, "");
        c.mirror_down = true;
        c.configure("app", json!({}));
        c.wait(3600);
        c.assert_reports("app", Reason::ArtifactUnavailable, "mirror is down");
        c.assert_ran("a 1");
        c.mirror_down = false;
        c.wait(1);
        assert_eq!(c.history("app"), "1 Superseded, 2 Applied");
    });
}

#[test]
fn lost_status_is_rebuilt_without_running_anything() {
    with_crashes(|c| {
        c.install("app", source("1", &["a"]));
        c.install("app", source("2", &["a", "hook"]));
        c.runs.clear();
        for revision in c.world("app").revisions {
            c.save(PackageRevision {
                status: Default::default(),
                ..PackageRevision::clone(&revision)
            });
        }
        c.edit("app", |package| package.status = Default::default());
        c.settle();
        c.assert_ready("app");
        c.annotate("app", keys::ROLLBACK_TO, "1");
        c.assert_ran("a 1");
    });
}

#[test]
fn a_deleted_revision_does_not_pass_for_its_successor() {
    with_crashes(|c| {
        c.install("app", source("1", &["a"]));
        c.cache.set_revision("app-1", None);
        c.install("app", source("2", &["a"]));
        c.assert_ran("a 1, a 2");
    });
}

#[test]
fn mistakes_are_reported_before_anything_runs() {
    with_crashes(|c| {
        c.put("app", source("1", &["a", "b"]));
        for (components, text) in [
            (json!({"typo": {}}), "spec.components.typo"),
            (json!({"a": {"releaseName": "b"}}), "both use the release"),
            (json!({"a": {"releaseName": "-x"}}), "invalid release name"),
            (json!({"a": {"namespace": "../x"}}), "invalid namespace"),
            (json!({"a": {"values": [1]}}), "must be a map"),
            (
                json!({"a": {"valuesFrom": [{"name": "x"}]}}),
                "does not exist",
            ),
        ] {
            c.configure("app", json!({"components": components}));
            c.assert_reports("app", Reason::InvalidConfiguration, text);
        }
        assert_eq!(c.history("app"), "");
    });
}
