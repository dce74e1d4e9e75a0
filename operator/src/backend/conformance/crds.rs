//! Scenarios in which a tool on its own would lose a CRD and its objects.

use serde_json::{Value as Json, json};

use super::fixture::{Fixture, eventually, invalid_object};
use crate::backend::UpgradeCrds;

impl Fixture {
    /// Returns a CRD of the kind Widget, in a group that only this fixture uses.
    pub fn crd(&self) -> Json {
        let schema = json!({"openAPIV3Schema": {"type": "object"}});
        json!({
            "apiVersion": "apiextensions.k8s.io/v1",
            "kind": "CustomResourceDefinition",
            "metadata": {"name": format!("widgets.{}", self.group())},
            "spec": {
                "group": self.group(),
                "scope": "Cluster",
                "names": {"kind": "Widget", "plural": "widgets"},
                "versions": [{"name": "v1", "served": true, "storage": true, "schema": schema}],
            },
        })
    }

    /// Creates an object of the CRD, as a user would.
    pub async fn create_widget(&self) {
        let (path, widget) = (self.widget_path(), self.widget());
        eventually("the CRD to be served", || async {
            self.api.apply(&path, &widget).await.is_ok()
        })
        .await;
    }

    /// Checks that the CRD and its object exist.
    pub async fn assert_widget_exists(&self) {
        self.live_crd().await;
        assert!(
            self.get(&self.widget_path()).await.is_some(),
            "the Widget was deleted"
        );
    }

    async fn live_crd(&self) -> Json {
        let path = format!(
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.{}",
            self.group()
        );
        self.get(&path).await.expect("the CRD exists")
    }

    fn widget(&self) -> Json {
        json!({"apiVersion": format!("{}/v1", self.group()), "kind": "Widget", "metadata": {"name": "data"}})
    }

    fn widget_path(&self) -> String {
        format!("/apis/{}/v1/widgets/data", self.group())
    }

    fn group(&self) -> String {
        format!("{}.test", self.release.namespace)
    }
}

pub async fn kept_on_uninstall(f: &Fixture) {
    let list = json!({"apiVersion": "v1", "kind": "List", "items": [f.crd()]});
    for object in [f.crd(), list] {
        f.apply(json!({"objects": [object]})).await;
        f.create_widget().await;
        f.uninstall().await;
        f.assert_widget_exists().await;
        assert_eq!(f.config_map("main").await, None);
    }
}

pub async fn kept_on_upgrade_and_restore(f: &Fixture) {
    let values = json!({"objects": [f.crd()]});
    let without = f.apply(json!({})).await;
    let with = f.apply(values.clone()).await;
    f.create_widget().await;
    for (values, to) in [(json!({}), without), (values, with)] {
        f.backend
            .restore(&f.component(values), Some(to), &f.log)
            .await
            .expect("restore");
        f.assert_widget_exists().await;
    }
    f.apply(json!({})).await;
    f.assert_widget_exists().await;
}

pub async fn kept_after_failed_install(f: &Fixture) {
    f.apply_fails(json!({"objects": [f.crd(), invalid_object()]}))
        .await;
    f.create_widget().await;
    f.uninstall().await;
    f.assert_widget_exists().await;
}

pub async fn move_to_another_package(f: &Fixture) {
    let values = json!({"objects": [f.crd()]});
    f.apply(values.clone()).await;
    f.create_widget().await;

    let other = Fixture::new(f.backend.clone(), f.api.0.clone()).await;
    let mut component = other.component(values);
    component.release.package = "other".into();
    other
        .try_apply(&component)
        .await
        .expect_err("the CRD has an owner");
    component.take_ownership = true;
    other
        .try_apply(&component)
        .await
        .expect("take the CRD over");
    f.uninstall().await;
    f.assert_widget_exists().await;
}

pub async fn folder_follows_the_policy(f: &Fixture) {
    for (edition, policy, expected) in [
        ("1", UpgradeCrds::Skip, "1"),
        ("2", UpgradeCrds::Create, "1"),
        ("3", UpgradeCrds::CreateReplace, "3"),
    ] {
        let mut crd = f.crd();
        crd["metadata"]["labels"] = json!({"edition": edition});
        let mut component =
            f.component_with_crds(json!({"objects": [f.widget()]}), &crd.to_string());
        component.upgrade_crds = policy;
        f.try_apply(&component).await.expect("apply");
        f.assert_widget_exists().await;
        assert_eq!(
            f.live_crd().await["metadata"]["labels"]["edition"],
            expected
        );
    }
    f.uninstall().await;
    f.live_crd().await;
}
