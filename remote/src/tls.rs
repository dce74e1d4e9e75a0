//! HTTP clients for one set of certificates and headers.

mod certificates;
mod verifier;

use std::collections::HashMap;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::Duration;

use http::HeaderMap;
use reqwest::redirect;

pub(crate) use self::certificates::Certificates;
use crate::error::Fault;
use crate::http::root_cause;

/// Sent with every request.
const USER_AGENT: &str = concat!("kubepkg/", env!("CARGO_PKG_VERSION"));

/// Longest wait for a connection. A host that drops packets is noticed while somebody is
/// still looking.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(15);

/// Longest silence within an answer. There is no limit for a whole download: slow lines are
/// no error, dead ones are.
const IDLE_TIMEOUT: Duration = Duration::from_secs(60);

/// The way to a host: certificates, and headers that go with every request.
pub(crate) struct Line {
    pub(crate) certificates: Certificates,
    pub(crate) headers: HeaderMap,
    /// One for each [`Use`].
    built: [OnceLock<reqwest::Client>; 4],
    /// The results of [`Line::onward`], kept so that their connections are reused.
    onward: Mutex<HashMap<(String, bool), Arc<Line>>>,
}

/// What a client is for.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Use {
    /// It bypasses the proxy.
    pub(crate) direct: bool,
    /// It sends something large. The library counts a silence from the moment a request is
    /// begun, so whoever uploads listens for signs of life himself.
    pub(crate) upload: bool,
}

impl Line {
    pub(crate) fn new(certificates: Certificates, headers: HeaderMap) -> Line {
        Line {
            certificates,
            headers,
            built: Default::default(),
            onward: Mutex::default(),
        }
    }

    /// The line to another `host` that this line's server sent us to. It trusts the authorities
    /// of this line and those configured for that host. Headers and the client certificate stay
    /// behind; only the client certificate of `identity` is shown.
    pub(crate) fn onward(
        &self,
        host: String,
        configured: Option<&Line>,
        identity: Option<&Line>,
    ) -> Arc<Line> {
        let mut lines = self.onward.lock().unwrap_or_else(PoisonError::into_inner);
        let line = lines.entry((host, identity.is_some())).or_insert_with(|| {
            let identity = identity.map(|line| line.certificates.clone());
            let mut certificates = identity.unwrap_or_default();
            for line in configured.into_iter().chain([self]) {
                certificates.add_authorities(&line.certificates);
            }
            Arc::new(Line::new(certificates, HeaderMap::new()))
        });
        Arc::clone(line)
    }

    /// The client for `purpose`, built on first use.
    pub(crate) fn client(&self, purpose: Use) -> Result<&reqwest::Client, Fault> {
        let cell = &self.built[usize::from(purpose.direct) * 2 + usize::from(purpose.upload)];
        if let Some(client) = cell.get() {
            return Ok(client);
        }
        let client = self.build(purpose)?;
        Ok(cell.get_or_init(|| client))
    }

    fn build(&self, purpose: Use) -> Result<reqwest::Client, Fault> {
        let tls = self.certificates.client_config();
        let mut builder = reqwest::Client::builder()
            .tls_backend_preconfigured(tls.map_err(|e| Fault::CaFile(e.to_string()))?)
            .user_agent(USER_AGENT)
            .connect_timeout(CONNECT_TIMEOUT)
            // Signed addresses of blob stores must not travel on to the next host.
            .referer(false)
            .redirect(redirect::Policy::none());
        if !purpose.upload {
            builder = builder.read_timeout(IDLE_TIMEOUT);
        }
        if purpose.direct {
            builder = builder.no_proxy();
        }
        builder.build().map_err(|e| Fault::CaFile(root_cause(&e)))
    }
}
