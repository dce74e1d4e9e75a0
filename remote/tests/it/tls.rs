//! TLS: self-signed certificates, private authorities, and registries on loopback.

use std::sync::Arc;

use axum::response::IntoResponse;
use kubepkg_core::descriptor::media_type::OCI_MANIFEST;
use kubepkg_core::error::Classify;
use kubepkg_remote::{Client, Fault, Options, RawManifest, RemoteError};
use rcgen::{
    BasicConstraints, CertificateParams, ExtendedKeyUsagePurpose, IsCa, KeyPair, date_time_ymd,
};
use rustls::ServerConfig;
use rustls::pki_types::PrivateKeyDer;
use tempfile::NamedTempFile;
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::TlsAcceptor;

use crate::server::{Server, manifest, options, serve_manifest, status};
use crate::settings::with;

/// A certificate as `openssl req -x509` makes it.
pub struct SelfSigned {
    pub file: NamedTempFile,
    acceptor: TlsAcceptor,
}

impl SelfSigned {
    pub fn new(change: fn(&mut CertificateParams)) -> SelfSigned {
        let mut params = CertificateParams::new(["127.0.0.1".to_owned()]).unwrap();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        change(&mut params);
        let key = KeyPair::generate().unwrap();
        let certificate = params.self_signed(&key).unwrap();
        let file = NamedTempFile::new().unwrap();
        std::fs::write(&file, certificate.pem()).unwrap();
        let key = PrivateKeyDer::Pkcs8(key.serialize_der().into());
        let config = ServerConfig::builder()
            .with_no_client_auth()
            .with_single_cert(vec![certificate.der().clone()], key);
        let acceptor = Arc::new(config.unwrap()).into();
        SelfSigned { file, acceptor }
    }

    /// Serves `server` over TLS until the test ends, and returns that `host:port`.
    pub async fn serve(&self, server: &Server) -> String {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let host = listener.local_addr().unwrap().to_string();
        let (acceptor, address) = (self.acceptor.clone(), server.address);
        tokio::spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                let handshake = acceptor.accept(client);
                tokio::spawn(async move {
                    let mut client = handshake.await?;
                    let mut server = TcpStream::connect(address).await?;
                    tokio::io::copy_bidirectional(&mut client, &mut server).await
                });
            }
        });
        host
    }

    fn trusted(&self) -> Options {
        Options {
            ca_file: Some(self.file.path().to_owned()),
            ..options().0
        }
    }
}

/// Has the image `a:1`, and hands out tokens.
async fn registry() -> Server {
    Server::start(|seen| match seen.path.as_str() {
        "/v2/a/manifests/1" => serve_manifest(&manifest("x").0, OCI_MANIFEST),
        path if path.starts_with("/token") => r#"{"token":"t"}"#.into_response(),
        _ => status(404),
    })
    .await
}

async fn pull(host: &str, options: Options) -> Result<RawManifest, RemoteError> {
    let image = format!("{host}/a:1").parse().unwrap();
    Client::new(options)?.registry().manifest(&image).await
}

#[tokio::test]
async fn loopback_registries_work_with_and_without_tls() {
    let (server, certificate) = (registry().await, SelfSigned::new(|_| {}));
    for host in [certificate.serve(&server).await, server.host()] {
        let pulled = pull(&host, certificate.trusted()).await.unwrap();
        assert_eq!(pulled.bytes, manifest("x").0);
    }
}

#[tokio::test]
async fn a_self_signed_certificate_must_be_the_trusted_one() {
    let server = registry().await;
    let host = SelfSigned::new(|_| {}).serve(&server).await;
    let other = SelfSigned::new(|_| {});
    for options in [options().0, other.trusted()] {
        let error = pull(&host, options).await.unwrap_err();
        assert!(error.hint().unwrap().contains("--ca-file"), "{error:?}");
    }
    assert!(server.seen().is_empty());
}

#[tokio::test]
async fn a_trusted_certificate_is_still_checked() {
    let server = registry().await;
    for certificate in [
        SelfSigned::new(|p| p.not_after = date_time_ymd(2001, 1, 1)),
        SelfSigned::new(|p| p.not_before = date_time_ymd(3001, 1, 1)),
        SelfSigned::new(|p| p.subject_alt_names.clear()),
        SelfSigned::new(|p| p.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth]),
    ] {
        let host = certificate.serve(&server).await;
        let error = pull(&host, certificate.trusted()).await.unwrap_err();
        assert!(matches!(error.fault(), Fault::Tls(_)), "{error:?}");
    }
}

#[tokio::test]
async fn a_host_entry_for_the_registry_itself_applies_to_everything() {
    let (server, certificate) = (registry().await, SelfSigned::new(|_| {}));
    let host = certificate.serve(&server).await;
    let ca = format!("ca = ['{}']\n", certificate.file.path().display());
    let entry = format!("[host.'https://{host}']\ncapabilities = ['pull', 'resolve']\n");
    for rest in [format!("{entry}{ca}"), format!("{ca}{entry}")] {
        let (options, _folder) = with(&host, &format!("server = 'https://{host}'\n{rest}"));
        let registry = Client::new(options).unwrap().registry();
        let image = format!("{host}/a:1").parse().unwrap();
        let digest = registry.manifest(&image).await.unwrap().digest;
        assert_eq!(registry.referrers(&image, &digest).await.unwrap(), []);
        assert!(registry.published(&image).await.unwrap().is_some());
        let missing = format!("{host}/a:2").parse().unwrap();
        assert!(
            registry
                .manifest(&missing)
                .await
                .unwrap_err()
                .is_not_found()
        );
    }
}

/// A registry that names `host` as its token server and redirects to it.
async fn sending_to(host: &str) -> Server {
    let challenge = format!(
        r#"Bearer realm="https://{host}/token",scope="repository:a:pull repository:b:pull""#
    );
    let target = format!("https://{host}/v2/a/manifests/1");
    Server::start(move |seen| match seen.header("authorization") {
        "Bearer t" => ([("location", target.clone())], status(307)).into_response(),
        _ => ([("www-authenticate", challenge.clone())], status(401)).into_response(),
    })
    .await
}

#[tokio::test]
async fn authorities_go_along_to_token_servers_and_redirects_but_headers_do_not() {
    let (second, certificate) = (registry().await, SelfSigned::new(|_| {}));
    let second_host = certificate.serve(&second).await;
    let first = sending_to(&second_host).await;
    let settings = format!(
        "ca = '{}'\n[header]\nx-key = 'k'",
        certificate.file.path().display()
    );
    for configured in [&first.host(), &second_host] {
        let (options, _folder) = with(configured, &settings);
        pull(&first.host(), options).await.unwrap();
    }
    assert!(
        second
            .seen()
            .iter()
            .all(|seen| seen.header("x-key").is_empty())
    );
    assert_eq!(second.seen()[0].path.matches("scope=").count(), 2);

    let error = pull(&first.host(), options().0).await.unwrap_err();
    assert!(error.to_string().contains(&second_host), "{error}");
}
