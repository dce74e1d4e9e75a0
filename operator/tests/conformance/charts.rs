//! Charts in ConfigMaps, and the mirror's login from a Secret.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::OwnerReference;
use kubepkg_core::api::{Component, Variant};
use kubepkg_operator::api::OperatorConfigSpec;
use kubepkg_operator::charts::{Archive, Charts, Connection};
use kubepkg_test_support::upstream::Login;
use kubepkg_test_support::{Chart, Upstream, noise};
use serde_json::json;
use tempfile::TempDir;

use crate::setup::{config, request};

/// Returns the path of a new namespace too.
async fn start() -> (Charts, String, TempDir) {
    let namespace = owner().await.name;
    let cache = tempfile::tempdir().unwrap();
    let client = config().await.try_into().unwrap();
    let charts = Charts::new(client, &namespace, cache.path(), Connection::default()).unwrap();
    (charts, format!("/api/v1/namespaces/{namespace}"), cache)
}

/// Creates a namespace, which is cluster-scoped like a revision.
async fn owner() -> OwnerReference {
    let body = json!({"metadata": {"generateName": "charts-"}});
    let metadata = &request("POST", "/api/v1/namespaces", body).await["metadata"];
    OwnerReference {
        api_version: "v1".into(),
        kind: "Namespace".into(),
        name: metadata["name"].as_str().unwrap().into(),
        uid: metadata["uid"].as_str().unwrap().into(),
        ..OwnerReference::default()
    }
}

#[tokio::test]
#[ignore = "needs a cluster"]
async fn a_large_chart_is_split_shared_and_repaired() {
    let (charts, namespace, _cache) = start().await;
    let archive = Archive::new(noise(1, 1100 << 10).into());
    let (a, b) = (owner().await, owner().await);
    tokio::try_join!(charts.store(&archive, &a), charts.store(&archive, &b)).unwrap();

    let maps = format!("{namespace}/configmaps");
    let last = format!("{maps}/kubepkg-chart-{}-1", archive.digest.hex());
    let mut part = request("GET", &last, json!({})).await;
    request("DELETE", &last, json!({})).await;
    assert!(charts.load(&archive.digest).await.unwrap().is_none());
    part["binaryData"]["chart.tgz"] = "AAAA".into();
    part["metadata"]["resourceVersion"].take();
    request("POST", &maps, part).await;
    assert!(charts.load(&archive.digest).await.unwrap().is_none());

    charts.store(&archive, &a).await.unwrap();
    assert!(charts.load(&archive.digest).await.unwrap() == Some(archive));
    let part = request("GET", &last, json!({})).await;
    assert_eq!(
        part["metadata"]["ownerReferences"]
            .as_array()
            .unwrap()
            .len(),
        2
    );
}

#[tokio::test]
#[ignore = "needs a cluster"]
async fn a_registry_secret_is_read_for_each_download() {
    let (charts, namespace, _cache) = start().await;
    let mirror = Upstream::start();
    let chart = Chart::new("web", "1.0.0", "web:1");
    mirror.put_image("charts.example/web", &["1.0.0"], &chart.image());
    mirror.require(Login::Basic(BASE64_STANDARD.encode("site:new")));
    let settings = OperatorConfigSpec {
        mirror: mirror.url("/"),
        registry_secrets: vec!["login".into()],
        ..Default::default()
    };
    let error = charts.configure(&settings).await.unwrap_err();
    assert!(error.to_string().contains("Secret login"), "{error}");

    let source = json!({"repository": "https://charts.example", "name": "web", "version": "1.0.0"});
    let component: Component = serde_json::from_value(json!({"chart": source})).unwrap();
    for (method, path, password) in [("POST", "secrets", "old"), ("PUT", "secrets/login", "new")] {
        let login = json!({"auths": {mirror.host(): {"username": "site", "password": password}}});
        let secret = json!({
            "metadata": {"name": "login"},
            "stringData": {".dockerconfigjson": login.to_string()},
        });
        request(method, &format!("{namespace}/{path}"), secret).await;
        let fetched = charts.fetch(None, &Variant::default(), &component).await;
        assert_eq!(fetched.is_ok(), password == "new", "{fetched:?}");
    }
}
