//! Builds the download client from the operator's flags and its OperatorConfig.

use std::fs;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use k8s_openapi::api::core::v1::Secret;
use kube::Api;
use kubepkg_core::error::shown;
use kubepkg_core::text;
use kubepkg_remote::{Client, Options, Retry};
use serde_json::{Value, json};

use super::ChartError;
use crate::api::OperatorConfigSpec;

const DOCKER_CONFIG: &str = ".dockerconfigjson";

/// Several times the size of a system's whole trust store.
const MAX_CA_FILE: u64 = 4 << 20;

/// Gives up early: the controller shows the failure and retries with its own backoff.
const RETRY: Retry = Retry {
    tries: 3,
    first: Duration::from_millis(250),
    cap: Duration::from_secs(2),
    patience: Duration::from_secs(10),
};

/// How the operator's flags say to reach the mirror, or upstream.
#[derive(Clone, Default)]
pub struct Connection {
    /// Mirror, certificates and credentials.
    pub options: Options,
    /// Hosts to reach without a proxy, in the form of `NO_PROXY`.
    pub no_proxy: String,
}

impl Connection {
    /// The mirror of `config` replaces that of the flags; everything else is added to them.
    /// `logins` holds the Docker config of each of its registry Secrets.
    fn client(&self, config: &OperatorConfigSpec, logins: &[String]) -> Result<Client, ChartError> {
        let mut options = Options {
            retry: RETRY,
            ..self.options.clone()
        };
        if !config.mirror.is_empty() {
            let mirror = config.mirror.parse();
            options.mirror = Some(
                mirror.map_err(|error| ChartError::unavailable("OperatorConfig mirror", &error))?,
            );
        }
        options.plain_http.extend_from_slice(&config.plain_http);

        // The client takes files and reads them at once. Each is paired with its name in messages.
        let mut files = Vec::new();
        let mut file = |origin: String, content: &str| {
            let failed = |error| ChartError::unavailable("cannot write a temporary file", &error);
            let file = tempfile::NamedTempFile::new().map_err(failed)?;
            let path = file.path().to_owned();
            fs::write(&path, content).map_err(failed)?;
            files.push((file, origin));
            Ok::<_, ChartError>(path)
        };
        if !config.ca_bundle.is_empty() {
            let from_flag = options
                .ca_file
                .map(|path| text::read_file(&path, MAX_CA_FILE));
            let from_flag = from_flag
                .transpose()
                .map_err(|error| ChartError::unavailable("cannot read --ca-file", &error))?;
            let bundle = format!("{}\n{}", config.ca_bundle, from_flag.unwrap_or_default());
            options.ca_file = Some(file("OperatorConfig caBundle".to_owned(), &bundle)?);
        }
        for (position, (name, login)) in config.registry_secrets.iter().zip(logins).enumerate() {
            options
                .registry_configs
                .insert(position, file(format!("Secret {name}"), login)?);
        }
        Client::with_no_proxy(options, &self.no_proxy).map_err(|error| {
            let mut message = ChartError::from(error).to_string();
            for (file, origin) in &files {
                message = message.replace(&*file.path().to_string_lossy(), origin);
            }
            ChartError::Unavailable(message)
        })
    }
}

pub(super) struct Connector {
    secrets: Api<Secret>,
    base: Connection,
    config: Mutex<OperatorConfigSpec>,
}

impl Connector {
    pub fn new(client: kube::Client, namespace: &str, base: Connection) -> Connector {
        Connector {
            secrets: Api::namespaced(client, namespace),
            base,
            config: Mutex::default(),
        }
    }

    pub fn set(&self, config: OperatorConfigSpec) {
        *self.config.lock().unwrap_or_else(PoisonError::into_inner) = config;
    }

    /// Returns a new client each time, which sees rotated credentials and has no stale Helm index.
    pub async fn connect(&self) -> Result<Client, ChartError> {
        let config = self
            .config
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .clone();
        let mut logins = Vec::new();
        for name in &config.registry_secrets {
            let what = format!("cannot use Secret {} of the OperatorConfig", shown(name));
            let secret = self
                .secrets
                .get(name)
                .await
                .map_err(|error| ChartError::cluster(&what, &error))?;
            logins.push(docker_config(&secret).ok_or_else(|| {
                ChartError::Unavailable(format!("{what}: it has no {DOCKER_CONFIG} with \"auths\""))
            })?);
        }
        self.base.client(&config, &logins)
    }
}

/// Keeps only `auths`: a Secret must not be able to name a credential helper to run.
fn docker_config(secret: &Secret) -> Option<String> {
    let config: Value =
        serde_json::from_slice(&secret.data.as_ref()?.get(DOCKER_CONFIG)?.0).ok()?;
    Some(json!({"auths": config.get("auths")?}).to_string())
}

#[cfg(test)]
mod tests {
    use k8s_openapi::ByteString;
    use kubepkg_test_support::{Chart, Upstream};

    use super::*;

    #[tokio::test]
    async fn the_configured_mirror_replaces_that_of_the_flags() {
        let (by_flag, configured) = (Upstream::start(), Upstream::start());
        let chart = Chart::new("web", "1.0.0", "web:1");
        configured.put_image("charts.example/web", &["1.0.0"], &chart.image());
        let mut flags = Connection::default();
        flags.options.mirror = Some(by_flag.url("/").parse().unwrap());
        let config = OperatorConfigSpec {
            mirror: configured.url("/"),
            ..Default::default()
        };
        let client = flags.client(&config, &[]).unwrap();
        let repository = "https://charts.example".parse().unwrap();
        let archive = client
            .chart_archive(&repository, "web", "1.0.0", None)
            .await;
        assert_eq!(archive.unwrap(), chart.archive);
        assert!(by_flag.seen().is_empty());
    }

    #[test]
    fn an_unusable_setting_is_named() {
        for (config, want) in [
            (json!({"mirror": "ftp://"}), "OperatorConfig mirror: "),
            (json!({"caBundle": "text"}), "OperatorConfig caBundle: "),
            (json!({"registrySecrets": ["login"]}), "Secret login: "),
        ] {
            let config = serde_json::from_value(config).unwrap();
            let client = Connection::default().client(&config, &[r#"{"auths": 1}"#.to_owned()]);
            let message = client.err().unwrap().to_string();
            assert!(message.starts_with(want), "{message}");
        }
    }

    #[test]
    fn credential_helpers_in_a_secret_are_dropped() {
        let text = ByteString(br#"{"auths": {}, "credsStore": "pass"}"#.to_vec());
        let secret = Secret {
            data: Some([(DOCKER_CONFIG.to_owned(), text)].into()),
            ..Secret::default()
        };
        assert_eq!(docker_config(&secret).unwrap(), r#"{"auths":{}}"#);
    }
}
