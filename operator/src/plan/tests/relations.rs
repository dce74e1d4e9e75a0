//! Packages that require each other, conflict, or compete for CRDs and releases.

use serde_json::{Value, json};

use super::{requiring, source, with, with_crashes};
use crate::api::{Reason, keys};

fn with_crd(source: Value) -> Value {
    with(source, "crds", json!(["widgets"]))
}

#[test]
fn a_dependent_stays_ready_during_an_upgrade_but_not_after_a_failure() {
    with_crashes(|c| {
        c.install(
            "app",
            requiring(source("1", &["app"]), json!({"package": "db"})),
        );
        c.assert_reports("app", Reason::RequirementsNotMet, "db: not installed");
        c.install("db", source("1", &["db"]));
        c.install("db", source("2", &["db:slow"]));
        c.assert_ready("app");
        c.wait(600);
        c.assert_reports("app", Reason::RequirementsNotMet, "db: not ready");
        c.assert_ran("db 1, app 1, db 2, db 1");
    });
}

#[test]
fn upgrades_that_arrive_together_run_in_order() {
    with_crashes(|c| {
        for version in ["1", "2"] {
            c.put(
                "app",
                requiring(source(version, &["app"]), json!({"capability": "sql"})),
            );
            c.install(
                "db",
                with(source(version, &["db"]), "provides", json!(["sql"])),
            );
        }
        c.assert_ran("db 1, app 1, db 2, app 2");
    });
}

#[test]
fn a_served_api_meets_a_requirement() {
    with_crashes(|c| {
        c.install(
            "app",
            requiring(source("1", &[]), json!({"capability": "api:x.io/v1"})),
        );
        c.assert_reports("app", Reason::RequirementsNotMet, "x.io/v1");
        c.cache.set_api("x.io/v1", true);
        c.settle();
        c.assert_ready("app");
    });
}

#[test]
fn of_two_conflicting_packages_only_one_is_installed() {
    with_crashes(|c| {
        c.put("cat", with(source("1", &[]), "conflicts", json!(["dog"])));
        c.install("dog", source("1", &["dog"]));
        c.assert_reports("dog", Reason::Conflict, "cat");
        c.delete("cat");
        c.assert_ready("dog");
    });
}

#[test]
fn a_package_waits_until_the_values_it_passes_are_applied() {
    with_crashes(|c| {
        let passing = |values| json!({"package": "db", "values": {"db": values}});
        c.configure(
            "db",
            json!({"components": {"db": {"values": {"x": {"own": null}}}}}),
        );
        c.install("db", source("1", &["db"]));
        c.install(
            "app",
            requiring(
                source("1", &["app"]),
                passing(json!({"x": {"own": 1, "size": 3}})),
            ),
        );
        c.assert_ran("db 1, db 1, app 1");
        assert_eq!(
            c.values["db-2"]["db"].package["x"],
            json!({"own": null, "size": 3})
        );
        c.install(
            "rival",
            requiring(source("1", &[]), passing(json!({"x": {"size": 5}}))),
        );
        c.assert_reports("db", Reason::ConflictingRequirements, "db.x.size");
        c.delete("rival");
        c.assert_ready("app");
        c.assert_ran("");
    });
}

#[test]
fn a_crd_moves_to_a_package_that_its_owner_requires() {
    with_crashes(|c| {
        c.install("old", with_crd(source("1", &["old"])));
        c.install("new", with_crd(source("1", &["new"])));
        c.assert_reports("new", Reason::CRDOwnershipConflict, "package old");
        c.install(
            "old",
            requiring(source("2", &["old"]), json!({"package": "new"})),
        );
        c.annotate("old", keys::ROLLBACK_TO, "1");
        assert!(c.warnings[0].contains("owned by package new"));
        c.assert_ran("old 1, new 1, old 2");
        assert_eq!(c.crds["widgets"].owner.as_deref(), Some("new"));
    });
}

#[test]
fn a_crd_is_reserved_while_its_package_installs() {
    with_crashes(|c| {
        c.install("first", with_crd(source("1", &["first:slow"])));
        c.install("second", with_crd(source("1", &["second"])));
        c.assert_reports("second", Reason::CRDOwnershipConflict, "package first");
    });
}

#[test]
fn a_crd_is_deleted_only_on_request() {
    with_crashes(|c| {
        c.install("first", with_crd(source("1", &["first"])));
        c.delete("first");
        assert_eq!(c.crds["widgets"].owner, None);
        c.install("second", with_crd(source("1", &["second"])));
        c.configure("second", json!({"crdPolicy": "Delete"}));
        c.delete("second");
        assert!(c.crds.is_empty());
    });
}

#[test]
fn only_a_release_without_a_package_can_be_adopted() {
    with_crashes(|c| {
        c.install("first", source("1", &["shared"]));
        c.install("second", source("1", &["shared"]));
        c.annotate("second", keys::ADOPT, "true");
        c.assert_reports(
            "second",
            Reason::ReleaseNotOwned,
            "belongs to package first",
        );
        c.releases.get_mut("shared").unwrap().package = None;
        c.wait(30);
        c.assert_ready("second");
        assert_eq!(c.world("second").package.annotation(keys::ADOPT), None);
    });
}

#[test]
fn a_release_installed_by_hand_keeps_its_crds() {
    with_crashes(|c| {
        c.install("manual", with_crd(source("1", &["manual"])));
        let mut release = c.releases["manual"].clone();
        c.delete("manual");
        release.package = None;
        c.releases.insert("manual".to_owned(), release);

        c.install("app", with_crd(source("1", &["app"])));
        c.assert_reports("app", Reason::UpgradeFailed, "ownership");
        c.releases.clear();
        c.wait(30);
        c.assert_ready("app");
    });
}

#[test]
fn a_failed_upgrade_does_not_uninstall_what_it_adopted() {
    with_crashes(|c| {
        c.install("app", source("1", &["app"]));
        let mut manual = c.releases["app"].clone();
        manual.package = None;
        c.releases.insert("db".to_owned(), manual);

        c.install("app", source("2", &["db", "app:broken"]));
        c.annotate("app", keys::ADOPT, "true");
        c.annotate("app", keys::ADOPT, "false");
        c.annotate("app", keys::ROLLBACK_TO, "1");
        c.assert_reports("app", Reason::UpgradeFailed, "adopted release apps/db");
        c.assert_ran("app 1, db 2, app 2");
    });
}

#[test]
fn a_member_keeps_its_variant_when_the_meta_package_goes() {
    with_crashes(|c| {
        let mut member = source("1", &["db"]);
        member["variants"][0]["name"] = json!("large");
        c.put("db", member);
        c.install(
            "meta",
            requiring(
                source("1", &[]),
                json!({"package": "db", "variant": "large"}),
            ),
        );
        c.delete("meta");
        c.assert_ready("db");
        c.assert_ran("db 1");
    });
}

#[test]
fn a_crd_follows_a_renamed_component() {
    with_crashes(|c| {
        c.install("app", with_crd(source("1", &["old"])));
        c.install("app", with_crd(source("2", &["new"])));
        c.assert_ready("app");
        c.assert_ran("old 1, remove old, new 2");
    });
}
