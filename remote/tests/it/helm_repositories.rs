//! Helm repositories as people have them: signed URLs, stored settings, archives in registries.

use axum::response::IntoResponse;
use kubepkg_core::descriptor::media_type::OCI_MANIFEST;
use kubepkg_core::{Descriptor, Digest};
use kubepkg_remote::{ChartFetched, Client, Provenance, RemoteError};
use serde_json::json;

use crate::server::{Server, client, options, status};
use crate::tls::SelfSigned;

fn index(address: &str) -> String {
    format!("entries:\n  web:\n  - {{version: 1.0.0, urls: ['{address}']}}\n")
}

/// A client whose `repositories.yaml` has one entry with these members.
fn client_with(members: &str) -> Client {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, format!("repositories: [{{{members}}}]")).unwrap();
    let (mut options, _) = options();
    options.helm_configs = vec![file.path().to_owned()];
    Client::new(options).unwrap()
}

async fn fetch(client: &Client, url: &str) -> Result<ChartFetched, RemoteError> {
    client.chart(&url.parse().unwrap(), "web", "1.0.0").await
}

async fn assert_chart_with_provenance(client: &Client, url: &str) -> ChartFetched {
    let chart = fetch(client, url).await.unwrap();
    assert_eq!(chart.archive, "archive");
    let provenance = client.provenance(&chart).await.unwrap();
    assert!(matches!(provenance, Provenance::File { bytes, .. } if bytes == "signed"));
    chart
}

/// A repository at `/a` for the user `u:p`, whose index names `address`.
async fn with_password(address: String) -> Server {
    Server::start(move |seen| match seen.path.as_str() {
        _ if seen.header("authorization") != "Basic dTpw" => status(401),
        "/a/index.yaml" => index(&address).into_response(),
        "/files/web.tgz" => "archive".into_response(),
        "/files/web.tgz.prov" => "signed".into_response(),
        _ => status(404),
    })
    .await
}

#[tokio::test]
async fn password_and_authority_apply_to_every_path_of_the_host() {
    let server = with_password("/files/web.tgz".to_owned()).await;
    let certificate = SelfSigned::new(|_| {});
    let url = format!("https://{}/a", certificate.serve(&server).await);
    let ca = certificate.file.path().display();
    let stored = client_with(&format!(
        "url: '{url}/', username: u, password: p, caFile: '{ca}'"
    ));
    assert_chart_with_provenance(&stored, &url).await;
    assert_chart_with_provenance(&client(), &format!("http://u:p@{}/a", server.host())).await;
}

#[tokio::test]
async fn another_host_gets_the_password_only_with_pass_credentials() {
    let other = with_password(String::new()).await;
    let server = with_password(other.url("/files/web.tgz")).await;
    let url = server.url("/a");
    for pass in [false, true] {
        let entry = format!("url: '{url}', username: u, password: p, pass_credentials_all: {pass}");
        assert_eq!(fetch(&client_with(&entry), &url).await.is_ok(), pass);
    }
}

#[tokio::test]
async fn a_query_is_sent_and_never_printed() {
    let server = Server::start(|seen| match seen.path.as_str() {
        "/a/index.yaml?sig=hush%2B1" => index("web.tgz").into_response(),
        "/a/web.tgz?sig=hush%2B1" => "archive".into_response(),
        "/a/web.tgz.prov?sig=hush%2B1" => "signed".into_response(),
        path => (status(403).status(), format!("denied: {path}, hush+2")).into_response(),
    })
    .await;
    let (client, url) = (client(), server.url("/a/?sig=hush%2B1"));
    let chart = assert_chart_with_provenance(&client, &url).await;
    let error = fetch(&client, &server.url("/a/?sig=hush%2B2"))
        .await
        .unwrap_err();
    let printed = format!("{chart:?} {error:?}");
    assert!(
        printed.contains("denied") && !printed.contains("hush"),
        "{printed}"
    );

    assert_chart_with_provenance(&client_with(&format!("url: '{url}'")), &server.url("/a")).await;
}

#[tokio::test]
async fn an_index_may_name_a_chart_in_a_registry() {
    let blob = |kind: &str, text: &str| {
        let kind = format!("application/vnd.cncf.helm.{kind}");
        Descriptor::new(kind, Digest::sha256(text), text.len() as u64)
    };
    let manifest = json!({
        "schemaVersion": 2,
        "mediaType": OCI_MANIFEST,
        "config": blob("config.v1+json", "{}"),
        "layers": [
            blob("chart.content.v1.tar+gzip", "archive"),
            blob("chart.provenance.v1.prov", "signed"),
        ],
    });
    let mut files = vec![(
        "/v2/web/manifests/1.0.0".to_owned(),
        manifest.to_string().into(),
    )];
    for text in ["{}", "archive", "signed"] {
        files.push((
            format!("/v2/web/blobs/{}", Digest::sha256(text)),
            text.into(),
        ));
    }
    let registry = Server::files(files).await;
    let index = index(&format!("oci://{}/web:1.0.0", registry.host()));
    let server = Server::files(vec![("/index.yaml".to_owned(), index.into())]).await;
    let chart = assert_chart_with_provenance(&client(), &server.url("")).await;
    assert!(chart.oci.is_none());
}
