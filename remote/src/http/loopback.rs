//! Finds out whether a registry on loopback uses TLS. A reference names no scheme, and both
//! kinds are common there: plain test registries, and forwarded ports of real ones.
//!
//! With a certificate configured, TLS is tried first; otherwise plain HTTP. A certificate that
//! fails verification is an error and never leads to plain HTTP.

use std::collections::HashMap;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use http::StatusCode;
use url::Url;

use super::{Answer, Ask, Failed, Http, chain};
use crate::address::host_of;
use crate::error::Fault;
use crate::tls::{Line, Use};

/// Some plain servers wait forever for a TLS handshake to end like an HTTP request.
const PROBE_TIMEOUT: Duration = Duration::from_secs(5);

/// For each `host[:port]` that has answered, whether it uses TLS.
#[derive(Default)]
pub(super) struct Detected(Mutex<HashMap<String, bool>>);

impl Detected {
    fn get(&self, host: &str) -> Option<bool> {
        let hosts = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        hosts.get(host).copied()
    }

    fn set(&self, host: String, tls: bool) {
        let mut hosts = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        hosts.insert(host, tls);
    }
}

impl Http {
    /// Sends the plain HTTP request `ask` as it is, or over TLS if its server uses that.
    pub(super) async fn follow_detecting_tls(&self, ask: &Ask) -> Result<Answer, Failed> {
        let host = host_of(&ask.url);
        let known = self.detected.get(&host);
        let mut secure = ask.clone();
        if known == Some(false) || secure.url.set_scheme("https").is_err() {
            return self.follow(ask).await;
        }
        let line = self.line(ask);
        let tls = known == Some(true)
            || (!line.certificates.is_empty() && uses_tls(&line, &secure.url).await);
        if !tls {
            let plain = self.follow(ask).await;
            // TLS servers answer plain HTTP with status 400, or close the connection.
            let rejected = match &plain {
                Ok(answer) => answer.response.status() == StatusCode::BAD_REQUEST,
                Err(failed) => matches!(&failed.fault, Fault::Network(e) if !e.is_timeout()),
            };
            if plain.is_ok() && !rejected {
                self.detected.set(host, false);
                return plain;
            }
            if !rejected || !uses_tls(&line, &secure.url).await {
                return plain;
            }
        }
        self.detected.set(host, true);
        self.follow(&secure).await
    }
}

/// Whether the server of `url` takes part in a TLS handshake, successful or not.
async fn uses_tls(line: &Line, url: &Url) -> bool {
    let purpose = Use {
        direct: true,
        upload: false,
    };
    let (Ok(client), Ok(url)) = (line.client(purpose), url.join("/v2/")) else {
        return false;
    };
    let Err(error) = client.head(url).timeout(PROBE_TIMEOUT).send().await else {
        return true;
    };
    match chain(&error).find_map(|cause| cause.downcast_ref::<rustls::Error>()) {
        Some(rustls::Error::InvalidMessage(_)) => false,
        Some(_) => true,
        None => !error.is_connect() && !error.is_timeout(),
    }
}
