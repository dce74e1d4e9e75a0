//! Acquires and renews a Lease. Expiry is measured on the local clock, so clocks may differ.

use std::time::Duration;

use serde_json::{Value as Json, json};
use tokio::time::{Instant, sleep, sleep_until, timeout, timeout_at};

use super::{Error, Options};
use crate::backend::rest::{ApiError, Rest, escape};

/// Time between attempts to acquire the Lease, and after a failed renewal.
const RETRY: Duration = Duration::from_secs(1);

/// How long releasing the Lease may delay a shutdown.
const RELEASE_TIMEOUT: Duration = Duration::from_secs(3);

#[derive(Clone)]
pub(super) struct Lease {
    api: Rest,
    collection: String,
    name: String,
    identity: String,
    duration: Duration,
}

/// A version of the Lease, and when this process wrote or first saw it.
pub(super) struct Term {
    object: Json,
    since: Instant,
}

impl Term {
    /// Whether nobody has held the Lease before.
    pub fn is_first(&self) -> bool {
        self.object["spec"]["leaseTransitions"] == 0
    }
}

impl Lease {
    pub fn new(api: Rest, options: &Options, identity: String) -> Lease {
        Lease {
            api,
            collection: format!(
                "/apis/coordination.k8s.io/v1/namespaces/{}/leases",
                escape(&options.namespace)
            ),
            name: options.lease_name.clone(),
            identity,
            duration: options.lease_duration,
        }
    }

    pub async fn acquire(&self) -> Result<Term, Error> {
        let mut seen = None;
        loop {
            match self.try_acquire(&mut seen).await {
                Ok(Some(term)) => return Ok(term),
                Ok(None) => {}
                Err(error) if error.is_conflict() => {}
                // A failure of the first request more likely means wrong settings.
                Err(error) if error.is_transient() && seen.is_some() => {
                    tracing::warn!(%error, "failed to acquire the Lease; will retry");
                }
                Err(error) => return Err(error.into()),
            }
            sleep(RETRY).await;
        }
    }

    async fn try_acquire(&self, seen: &mut Option<Term>) -> Result<Option<Term>, ApiError> {
        let current = self.api.get(&self.path()).await?;
        let since = Instant::now();
        let Some(mut object) = current else {
            let object = json!({"metadata": {"name": self.name}, "spec": self.spec(0)});
            let object = self.api.create(&self.collection, &object).await?;
            return Ok(Some(Term { object, since }));
        };
        let leader = holder(&object);
        if !leader.is_empty() && leader != self.identity {
            if seen.is_none() {
                tracing::info!(leader, "waiting for the Lease");
            }
            seen.take_if(|seen| seen.object["spec"] != object["spec"]);
            let seen = seen.get_or_insert_with(|| Term {
                object: object.clone(),
                since,
            });
            let seconds = object["spec"]["leaseDurationSeconds"].as_u64();
            if seen.since.elapsed() < seconds.map_or(self.duration, Duration::from_secs) {
                return Ok(None);
            }
        }
        object["spec"] = self.spec(object["spec"]["leaseTransitions"].as_u64().unwrap_or(0) + 1);
        let object = self.api.replace(&self.path(), &object).await?;
        Ok(Some(Term { object, since }))
    }

    /// Renews the Lease until that fails. It gives up a third of the duration before others may
    /// take over.
    pub async fn keep(self, mut term: Term) -> Error {
        let limit = self.duration * 2 / 3;
        loop {
            sleep_until(term.since + self.duration / 3).await;
            term = match timeout_at(term.since + limit, self.renew(term.object)).await {
                Ok(Ok(term)) => term,
                Ok(Err(error)) => return error,
                Err(_) => {
                    return Error::Lost(format!(
                        "could not renew Lease {} for {limit:.0?}",
                        self.name
                    ));
                }
            };
        }
    }

    async fn renew(&self, mut object: Json) -> Result<Term, Error> {
        loop {
            let since = Instant::now();
            object["spec"]["renewTime"] = now().into();
            match self.api.replace(&self.path(), &object).await {
                Ok(object) => return Ok(Term { object, since }),
                Err(error) if error.is_conflict() => match self.confirm().await {
                    Ok(current) => object = current,
                    Err(Error::Api(_)) => sleep(RETRY).await,
                    Err(lost) => return Err(lost),
                },
                Err(error) => {
                    tracing::warn!(%error, "failed to renew the Lease; will retry");
                    sleep(RETRY).await;
                }
            }
        }
    }

    /// Returns the Lease if this process still holds it.
    pub async fn confirm(&self) -> Result<Json, Error> {
        let object = self.api.get(&self.path()).await?;
        object
            .filter(|object| holder(object) == self.identity)
            .ok_or_else(|| Error::Lost(format!("Lease {} was taken over or deleted", self.name)))
    }

    pub async fn release(&self) {
        let release = async {
            let mut object = self.confirm().await.ok()?;
            object["spec"]["holderIdentity"] = Json::Null;
            self.api.replace(&self.path(), &object).await.ok()
        };
        if !matches!(timeout(RELEASE_TIMEOUT, release).await, Ok(Some(_))) {
            tracing::warn!("failed to release the Lease; it will expire");
        }
    }

    fn spec(&self, transitions: u64) -> Json {
        json!({
            "holderIdentity": self.identity,
            "leaseDurationSeconds": self.duration.as_secs_f64().ceil() as u64,
            "leaseTransitions": transitions,
            "acquireTime": now(),
            "renewTime": now(),
        })
    }

    fn path(&self) -> String {
        format!("{}/{}", self.collection, escape(&self.name))
    }
}

fn holder(lease: &Json) -> &str {
    lease["spec"]["holderIdentity"].as_str().unwrap_or_default()
}

/// The API server requires exactly six decimal places.
fn now() -> String {
    format!("{:.6}", jiff::Timestamp::now())
}
