//! The leader's credentials for installing packages.

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use kube::config::AuthInfo;
use serde_json::{Value as Json, json};
use tempfile::NamedTempFile;
use tokio::sync::watch;

use super::Error;
use crate::backend::rest::{ApiError, Rest, escape};

/// The ServiceAccount, in the operator's namespace, that installs packages.
pub const INSTALLER_ACCOUNT: &str = "kubepkg-installer";

/// A running Helm cannot get a new token, so a token must outlast the longest run.
const TOKEN_SECONDS: u64 = 12 * 60 * 60;

/// Frequent, because a refresh also detects that someone has deleted the token's Secret.
const REFRESH_INTERVAL: Duration = Duration::from_secs(60);

/// Access to the cluster as [`INSTALLER_ACCOUNT`]. It ends when another leader takes over.
#[derive(Clone)]
pub struct Installer {
    client: kube::Client,
    cluster: Json,
    token: watch::Receiver<String>,
}

impl Installer {
    /// Gets a token bound to `secret`. The client rereads it from `file`, as it does in a pod.
    pub(super) async fn new(
        api: Rest,
        mut config: kube::Config,
        namespace: &str,
        secret: &Json,
        file: PathBuf,
    ) -> Result<(Installer, Refresh), Error> {
        config.auth_info = AuthInfo {
            token_file: Some(file.display().to_string()),
            ..AuthInfo::default()
        };
        let (sender, token) = watch::channel(String::new());
        let metadata = &secret["metadata"];
        let bound = json!({"apiVersion": "v1", "kind": "Secret", "name": metadata["name"], "uid": metadata["uid"]});
        let refresh = Refresh {
            api,
            path: format!(
                "/api/v1/namespaces/{}/serviceaccounts/{INSTALLER_ACCOUNT}/token",
                escape(namespace)
            ),
            request: json!({"spec": {"expirationSeconds": TOKEN_SECONDS, "boundObjectRef": bound}}),
            file,
            sender,
        };
        refresh.publish(refresh.request_token().await?)?;
        let installer = Installer {
            cluster: cluster(&config),
            client: super::connect(config)?,
            token,
        };
        Ok((installer, refresh))
    }

    /// A client that always uses a current token.
    pub fn client(&self) -> kube::Client {
        self.client.clone()
    }

    /// The URL of the API server, without a trailing slash.
    pub(crate) fn server(&self) -> &str {
        self.cluster["server"].as_str().unwrap_or_default()
    }

    /// A kubeconfig that contains the current token and refers to no file.
    pub(crate) fn kubeconfig(&self) -> String {
        let config = json!({
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": "default", "cluster": self.cluster}],
            "users": [{"name": "default", "user": {"token": *self.token.borrow()}}],
            "contexts": [{"name": "default", "context": {"cluster": "default", "user": "default"}}],
            "current-context": "default",
        });
        config.to_string()
    }
}

/// Returns the `cluster` entry of a kubeconfig.
fn cluster(config: &kube::Config) -> Json {
    let pem = |der| {
        format!(
            "-----BEGIN CERTIFICATE-----\n{}\n-----END CERTIFICATE-----\n",
            STANDARD.encode(der)
        )
    };
    // Helm refuses a CA together with insecure-skip-tls-verify.
    let roots = config
        .root_cert
        .as_ref()
        .filter(|_| !config.accept_invalid_certs);
    let roots = roots.map(|roots| STANDARD.encode(roots.iter().map(pem).collect::<String>()));
    json!({
        "server": config.cluster_url.to_string().trim_end_matches('/'),
        "certificate-authority-data": roots,
        "insecure-skip-tls-verify": config.accept_invalid_certs,
        "tls-server-name": config.tls_server_name,
        "proxy-url": config.proxy_url.as_ref().map(ToString::to_string),
    })
}

/// Keeps an installer's token current.
pub(super) struct Refresh {
    api: Rest,
    path: String,
    request: Json,
    file: PathBuf,
    sender: watch::Sender<String>,
}

impl Refresh {
    /// Runs until no more tokens can be had.
    pub async fn run(self) -> Error {
        loop {
            tokio::time::sleep(REFRESH_INTERVAL).await;
            match self.request_token().await.map(|token| self.publish(token)) {
                Ok(Ok(())) => {}
                Ok(Err(error)) => return error,
                Err(error) if error.code == Some(404) => {
                    return Error::Lost(format!("the installer's token was revoked: {error}"));
                }
                Err(error) => tracing::warn!(%error, "failed to refresh the token; will retry"),
            }
        }
    }

    async fn request_token(&self) -> Result<String, ApiError> {
        let answer = self.api.create(&self.path, &self.request).await?;
        Ok(answer["status"]["token"]
            .as_str()
            .unwrap_or_default()
            .to_owned())
    }

    fn publish(&self, token: String) -> Result<(), Error> {
        write_private(&self.file, &token).map_err(|error| {
            Error::Local(format!("cannot write {}: {error}", self.file.display()))
        })?;
        self.sender.send_replace(token);
        Ok(())
    }
}

impl Drop for Refresh {
    fn drop(&mut self) {
        // If the file stays, the next leader revokes the token in it.
        let _ = std::fs::remove_file(&self.file);
    }
}

/// Atomically replaces `path` with a file that only its owner can read.
fn write_private(path: &Path, content: &str) -> std::io::Result<()> {
    let mut file = NamedTempFile::new_in(path.parent().unwrap_or(path))?;
    file.write_all(content.as_bytes())?;
    file.persist(path)?;
    Ok(())
}
