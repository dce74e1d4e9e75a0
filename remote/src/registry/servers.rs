//! Which servers are asked for content, and which one next: mirrors in the order of the settings,
//! the registry itself last.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use kubepkg_core::Reference;

use super::Registry;
use super::endpoint::{Endpoint, Purpose, Routes};
use crate::error::{Fault, RemoteError};

/// How long a mirror that failed is not asked: without that, a dead one would cost every
/// request the time it takes to notice.
const SHUN: Duration = Duration::from_secs(120);

/// Mirrors that failed, and until when they are left alone.
#[derive(Default)]
pub(super) struct Shunned(Mutex<HashMap<String, Instant>>);

impl Shunned {
    fn all(&self) -> MutexGuard<'_, HashMap<String, Instant>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn add(&self, host: &str) {
        if let Some(until) = Instant::now().checked_add(SHUN) {
            self.all().insert(host.to_owned(), until);
        }
    }

    fn contains(&self, host: &str) -> bool {
        let until = self.all().get(host).copied();
        until.is_some_and(|until| until > Instant::now())
    }
}

impl Registry {
    /// The registry of `reference` itself, to write there, and nobody else.
    pub(super) fn server_to_push(&self, reference: &Reference) -> Result<Servers, RemoteError> {
        Ok(Servers {
            at: self.routes().to_push(reference)?,
            further: Vec::new(),
            registry_error: None,
            shunned: Arc::clone(&self.inner.access.shunned),
        })
    }

    pub(super) fn routes(&self) -> Routes<'_> {
        Routes {
            mirror: self.inner.mirror.as_ref(),
            settings: &self.inner.settings,
            plain: self.inner.http.plain(),
        }
    }

    /// The servers to ask about `reference`.
    pub(super) fn servers(
        &self,
        reference: &Reference,
        purpose: Purpose,
    ) -> Result<Servers, RemoteError> {
        let mut all = self.routes().of(reference, purpose)?;
        all.retain(|at| at.primary || !self.inner.access.shunned.contains(&at.host));
        all.reverse();
        // never empty: the registry itself is always there
        let at = all.pop().ok_or_else(|| {
            RemoteError::new(reference.to_string(), Fault::Url("no server".to_owned()))
        })?;
        Ok(Servers {
            at,
            further: all,
            registry_error: None,
            shunned: Arc::clone(&self.inner.access.shunned),
        })
    }

    /// Whether `at` can be reached. One request finds out for all look-ups at that host, which
    /// would otherwise each make their own retries and pauses.
    pub(super) async fn reaches(&self, at: &Endpoint) -> bool {
        let access = &self.inner.access;
        let answered = access.reached(&at.host);
        // before each of those who waited asks anew
        let ask = async || match access.shunned.contains(&at.host) {
            true => Err(()),
            false => self.answers(at).await,
        };
        !access.shunned.contains(&at.host) && answered.get_or_try_init(ask).await.is_ok()
    }

    async fn answers(&self, at: &Endpoint) -> Result<(), ()> {
        let Ok(ask) = at.front().map(|url| at.ask(url)) else {
            return Ok(());
        };
        let mut tries = self.tries(at);
        match self.inner.http.send(&at.host, &ask, &mut tries).await {
            Err(error) if error.fault().is_passing() => {
                tracing::info!(%error, "server is unreachable; asking the others");
                self.inner.access.shunned.add(&at.host);
                Err(())
            }
            Err(_) => Ok(()),
            Ok(answer) => {
                answer.went_well();
                Ok(())
            }
        }
    }
}

/// The servers that are asked one after the other.
pub(super) struct Servers {
    at: Endpoint,
    /// The others, the next one last.
    further: Vec<Endpoint>,
    /// The first refusal of the registry itself. It explains more than the failure of a fallback
    /// `server` that lacks the settings to reach it.
    registry_error: Option<RemoteError>,
    shunned: Arc<Shunned>,
}

impl Servers {
    /// The server that is asked now.
    pub(super) fn at(&self) -> &Endpoint {
        &self.at
    }

    /// Goes on to the next server after `error`; the error itself when this was the last one.
    pub(super) fn next(&mut self, error: RemoteError) -> Result<(), RemoteError> {
        let Some(next) = self.further.pop() else {
            return Err(self.registry_error.take().unwrap_or(error));
        };
        tracing::info!(%error, next = next.host, "asking the next server");
        if error.fault().is_passing() {
            self.shunned.add(&self.at.host);
        }
        if self.at.primary && !matches!(error.fault(), Fault::Tls(_) | Fault::Network(_)) {
            self.registry_error.get_or_insert(error);
        }
        self.at = next;
        Ok(())
    }
}
