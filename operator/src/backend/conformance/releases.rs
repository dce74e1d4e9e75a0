//! Scenarios for the life cycle of a release.

use std::time::Duration;

use kubepkg_core::digest::Digest;
use serde_json::json;

use super::fixture::{Fixture, blocking_hook, eventually, invalid_object};
use crate::backend::{Error, ReleaseState};

pub async fn install_upgrade_uninstall(f: &Fixture) {
    let data = json!({"a": "on", "b": "two\nlines 🦀"});
    let component = f.component(json!({"data": data, "extra": ["old"]}));
    let revision = f.try_apply(&component).await.expect("install");
    let observed = f.observe().await;
    assert_eq!(
        (observed.revision, observed.state),
        (revision, ReleaseState::Deployed)
    );
    assert_eq!(observed.mark.as_ref(), Some(&component.mark));
    assert_eq!(observed.package.as_ref(), Some(&f.release.package));
    assert_eq!(observed.objects.len(), 2);
    assert_eq!(f.config_map("main").await, Some(data));

    f.log.take();
    assert_eq!(f.try_apply(&component).await, Ok(revision));
    assert_eq!(f.log.take(), None, "a deployed mark runs nothing");

    let mut changed = f.component(json!({}));
    changed.mark = component.mark;
    assert!(
        f.try_apply(&changed)
            .await
            .expect("upgrade with a reused mark")
            > revision
    );
    assert_eq!(f.config_map("main").await, Some(json!(null)));
    assert_eq!(f.config_map("old").await, None);

    f.uninstall().await;
    f.uninstall().await;
    assert_eq!(f.config_map("main").await, None);
}

pub async fn failed_install_is_repeated_with_its_hooks(f: &Fixture) {
    let message = f
        .apply_fails(json!({"extra": ["leftover"], "objects": [invalid_object()]}))
        .await;
    assert!(message.contains("99999"), "{message}");
    assert_eq!(f.observe().await.state, ReleaseState::Failed);

    let metadata = json!({"name": "setup", "annotations": {"helm.sh/hook": "pre-install"}});
    let hook = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata});
    f.apply(json!({"data": {"a": "2"}, "objects": [hook]}))
        .await;
    assert!(f.config_map("setup").await.is_some());
    assert_eq!(f.config_map("main").await, Some(json!({"a": "2"})));
    assert_eq!(f.config_map("leftover").await, None);
}

pub async fn failing_hook_changes_nothing(f: &Fixture) {
    let mut component = f.component(json!({"objects": [blocking_hook("pre-install")]}));
    component.timeout = Duration::from_secs(1);
    let result = f.try_apply(&component).await;
    assert!(matches!(result, Err(Error::Failed(_))), "{result:?}");
    assert_eq!(f.config_map("main").await, None);
}

pub async fn cancel_stops_hooks(f: &Fixture) {
    for event in ["pre-install", "pre-upgrade"] {
        let component = f.component(json!({"objects": [blocking_hook(event)]}));
        tokio::select! {
            result = f.try_apply(&component) => panic!("the hook did not block: {result:?}"),
            () = eventually("the hook", || f.hook_is_running()) => {}
        }
        f.backend.settle(&f.release).await.expect("settle");
        assert_eq!(f.observe().await.state, ReleaseState::Failed);
        assert!(!f.hook_is_running().await);
        f.apply(json!({})).await;
    }
}

pub async fn restore_with_and_without_history(f: &Fixture) {
    let good = json!({"data": {"a": "1"}, "extra": ["old"]});
    let bad = json!({"data": {"b": "2"}, "extra": ["new"], "objects": [invalid_object()]});
    let first = f.apply(good.clone()).await;
    for history in ["kept", "lost", "different"] {
        f.apply_fails(bad.clone()).await;
        let to = match history {
            "kept" => Some(first),
            "lost" => None,
            _ => Some(f.observe().await.revision),
        };
        let component = f.component(good.clone());
        let revision = f
            .backend
            .restore(&component, to, &f.log)
            .await
            .expect(history);
        assert_eq!(
            f.backend.restore(&component, to, &f.log).await,
            Ok(revision)
        );
        assert_eq!(f.observe().await.mark, Some(component.mark));
        assert_eq!(
            f.config_map("main").await,
            Some(json!({"a": "1"})),
            "{history}"
        );
        assert!(f.config_map("old").await.is_some(), "{history}");
        assert_eq!(f.config_map("new").await, None, "{history}");
    }
}

pub async fn uninstall_after_failed_upgrade(f: &Fixture) {
    let metadata = json!({"name": "kept", "annotations": {"helm.sh/resource-policy": "keep"}});
    let kept = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata});
    f.apply(json!({"extra": ["old"], "objects": [kept]})).await;
    f.apply_fails(json!({"extra": ["new"], "objects": [invalid_object()]}))
        .await;
    f.uninstall().await;
    for name in ["main", "old", "new", "kept"] {
        assert_eq!(f.config_map(name).await.is_some(), name == "kept", "{name}");
    }
}

pub async fn other_packages_cannot_touch_a_release(f: &Fixture) {
    f.apply(json!({})).await;
    let before = f.observe().await;
    let mut other = f.component(json!({}));
    other.release.package = "other".into();
    other.adopt = true;
    assert!(matches!(f.try_apply(&other).await, Err(Error::NotOwned(_))));
    assert_eq!(f.backend.uninstall(&other.release, &f.log).await, Ok(()));
    assert_eq!(f.observe().await, before);
}

pub async fn secrets_are_redacted(f: &Fixture) {
    let mut component = f.component(json!({"fail": "hunter\"2"}));
    component.public_values = json!({});
    let error = f
        .try_apply(&component)
        .await
        .expect_err("the template fails");
    let text = format!("{error} {:?}", f.log.take());
    assert!(text.contains("refused"), "{text}");
    assert!(
        !text.contains("hunter") && !text.contains("aHVudGVy"),
        "{text}"
    );
}

pub async fn wrong_digest_is_refused(f: &Fixture) {
    let mut component = f.component(json!({}));
    component.digest = Digest::sha256("another chart");
    assert!(matches!(
        f.try_apply(&component).await,
        Err(Error::Failed(_))
    ));
    assert_eq!(f.backend.observe(&f.release).await, Ok(None));
}

pub async fn terminating_namespace_is_transient(f: &Fixture) {
    let path = format!("/api/v1/namespaces/{}", f.release.namespace);
    let hold = json!({"metadata": {"finalizers": ["kubepkg.dev/conformance"]}});
    f.api.merge(&path, &hold).await.expect("add a finalizer");
    f.api.delete(&path).await.expect("delete the namespace");
    let (dry_run, probe) = (
        format!("{path}/configmaps?dryRun=All"),
        json!({"metadata": {"name": "probe"}}),
    );
    eventually("admission to notice", || async {
        f.api.create(&dry_run, &probe).await.is_err()
    })
    .await;
    let result = f.try_apply(&f.component(json!({}))).await;
    assert!(matches!(result, Err(Error::Unavailable(_))), "{result:?}");
    f.uninstall().await;
}
