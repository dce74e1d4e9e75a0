//! Helm's own limits, and people who use Helm on the same releases.

use std::process::Stdio;

use kubepkg_operator::backend::conformance::{Fixture, blocking_hook, eventually};
use kubepkg_operator::backend::{Error, ReleaseState};
use serde_json::{Value as Json, json};
use tokio::process::Command;

use crate::setup::Operator;

/// Runs Helm in a folder with `chart.tgz` and `values.json`.
async fn helm(f: &Fixture, arguments: &str, values: Json) {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("values.json"), values.to_string()).unwrap();
    std::fs::write(folder.path().join("chart.tgz"), f.component(values).archive).unwrap();
    let status = Command::new("helm")
        .args(arguments.split(' '))
        .args(["--namespace", &f.release.namespace])
        .current_dir(&folder)
        .env("HOME", folder.path())
        .stdout(Stdio::null())
        .kill_on_drop(true)
        .status();
    assert!(status.await.unwrap().success());
}

#[tokio::test]
#[ignore = "needs a cluster"]
async fn adoption_needs_permission_and_keeps_crds() {
    let operator = Operator::start().await;
    let f = operator.fixture().await;
    // Client-side apply, as Helm 3 does it.
    let values = json!({"data": {"a": "1", "b": "1"}, "objects": [f.crd()]});
    helm(
        &f,
        "install web chart.tgz -f values.json --server-side=false",
        values,
    )
    .await;
    f.create_widget().await;

    let mut component = f.component(json!({"data": {"a": "2"}}));
    assert!(matches!(
        f.try_apply(&component).await,
        Err(Error::NotOwned(_))
    ));
    f.backend.uninstall(&f.release, &f.log).await.unwrap();
    component.adopt = true;
    assert_eq!(f.try_apply(&component).await, Ok(2));
    assert_eq!(f.observe().await.package.as_deref(), Some("web"));
    assert_eq!(f.config_map("main").await, Some(json!({"a": "2"})));
    f.assert_widget_exists().await;
}

#[tokio::test]
#[ignore = "needs a cluster"]
async fn a_manual_uninstall_keeps_crds() {
    let operator = Operator::start().await;
    let f = operator.fixture().await;
    f.apply(json!({"objects": [f.crd()]})).await;
    f.create_widget().await;
    helm(&f, "uninstall web --keep-history", json!({})).await;
    f.assert_widget_exists().await;
    assert_eq!(f.apply(json!({"objects": [f.crd()]})).await, 1);
}

#[tokio::test]
#[ignore = "needs a cluster"]
async fn a_manual_upgrade_is_not_interrupted() {
    let operator = Operator::start().await;
    let f = operator.fixture().await;
    f.apply(json!({})).await;
    let values = json!({"objects": [blocking_hook("pre-upgrade")]});
    let check = async {
        eventually("the hook", || f.hook_is_running()).await;
        assert!(
            f.try_apply(&f.component(json!({})))
                .await
                .unwrap_err()
                .is_transient()
        );
        assert!(
            f.backend
                .uninstall(&f.release, &f.log)
                .await
                .unwrap_err()
                .is_transient()
        );
        f.backend.settle(&f.release).await.unwrap();
        assert_eq!(f.observe().await.state, ReleaseState::Pending);
        assert!(f.hook_is_running().await);
    };
    tokio::select! {
        () = helm(&f, "upgrade web chart.tgz -f values.json", values) => panic!("the hook did not block"),
        () = check => {}
    }
}

#[tokio::test]
#[ignore = "needs a cluster"]
async fn an_oversized_record_fails_before_any_change() {
    let operator = Operator::start().await;
    let f = operator.fixture().await;
    let message = f.apply_fails(json!({"noiseKiB": 900})).await;
    assert!(message.contains("1048576"), "{message}");
    assert_eq!(f.log.take().unwrap().exit_code, Some(1));
    assert_eq!(f.config_map("main").await, None);
}
