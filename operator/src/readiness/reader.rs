//! Reads objects of any kind as JSON.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use http::StatusCode;
use kube::api::ListParams;
use kubepkg_core::error::shown;
use serde_json::Value;

use super::{ObjectRef, group, items, text};

/// A hanging connection must not hold a poll past its deadline for long.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(15);

const READYZ: &str = "/readyz";

/// Enough pods or events to find a cause among them.
const LIST_LIMIT: u32 = 100;

#[derive(Debug, thiserror::Error)]
pub(super) enum ReadError {
    #[error("the API server does not answer: {0}")]
    Unreachable(String),
    #[error("{0}")]
    Refused(String),
}

#[derive(Clone)]
struct Resource {
    plural: String,
    namespaced: bool,
}

/// Discovered resources by `apiVersion` and kind.
type Resources = HashMap<(String, String), Resource>;

#[derive(Clone)]
pub(super) struct Reader {
    client: kube::Client,
    resources: Arc<Mutex<Resources>>,
}

impl Reader {
    pub fn new(client: kube::Client) -> Reader {
        Reader {
            client,
            resources: Arc::default(),
        }
    }

    pub async fn object(&self, object: &ObjectRef) -> Result<Option<Value>, ReadError> {
        let ObjectRef {
            api_version,
            kind,
            namespace,
            name,
        } = object;
        let base = match group(api_version) {
            "" => format!("/api/{api_version}"),
            _ => format!("/apis/{api_version}"),
        };
        let key = (api_version.clone(), kind.clone());
        let known = self.resources().get(&key).cloned();
        let resource = match known {
            Some(resource) => resource,
            None => self.discover(&base, kind).await?.ok_or_else(|| {
                ReadError::Refused(format!(
                    "the cluster does not serve this kind in {api_version}"
                ))
            })?,
        };
        let path = match resource.namespaced {
            true => format!("{base}/namespaces/{namespace}/{}/{name}", resource.plural),
            false => format!("{base}/{}/{name}", resource.plural),
        };
        let live = self.get(&path).await?;
        match live {
            Some(_) => self.resources().insert(key, resource),
            // Its CRD may have been replaced by one with another plural or scope.
            None => self.resources().remove(&key),
        };
        Ok(live)
    }

    /// Lists a core resource. A failure gives an empty list, since it only shortens a message.
    pub async fn list(&self, namespace: &str, plural: &str, filter: ListParams) -> Vec<Value> {
        let collection =
            kube::core::Request::new(format!("/api/v1/namespaces/{namespace}/{plural}"));
        if let Ok(request) = collection.list(&filter.limit(LIST_LIMIT))
            && let Ok(Some(list)) = self.get(&request.uri().to_string()).await
        {
            return items(&list["items"]).to_vec();
        }
        Vec::new()
    }

    fn resources(&self) -> MutexGuard<'_, Resources> {
        self.resources
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }

    async fn discover(&self, base: &str, kind: &str) -> Result<Option<Resource>, ReadError> {
        let list = self.get(base).await?.unwrap_or_default();
        let found = items(&list["resources"])
            .iter()
            .find(|entry| entry["kind"] == kind && !text(&entry["name"]).contains('/'));
        Ok(found.map(|entry| Resource {
            plural: text(&entry["name"]).to_owned(),
            namespaced: entry["namespaced"] == true,
        }))
    }

    /// The status code does not say who is at fault: a starting API server answers 403 or 503, and
    /// a package's broken conversion webhook causes a 500 or a timeout. `/readyz` tells them apart.
    async fn get(&self, path: &str) -> Result<Option<Value>, ReadError> {
        if let Ok(found) = self.get_once(path).await {
            return Ok(found);
        }
        self.get_once(READYZ)
            .await
            .map_err(ReadError::Unreachable)?;
        // The server may have become ready only just now.
        self.get_once(path).await.map_err(ReadError::Refused)
    }

    async fn get_once(&self, path: &str) -> Result<Option<Value>, String> {
        let request = http::Request::get(path)
            .body(Vec::new().into())
            .map_err(|error| error.to_string())?;
        let exchange = async {
            let response = self.client.send(request).await?;
            kube::Result::<_>::Ok((
                response.status(),
                response.into_body().collect_bytes().await?,
            ))
        };
        let (status, body) = tokio::time::timeout(REQUEST_TIMEOUT, exchange)
            .await
            .map_err(|_| "the request timed out".to_owned())?
            .map_err(|error| shown(&error.to_string()))?;
        let body: Value = serde_json::from_slice(&body).unwrap_or_default();
        match status {
            StatusCode::OK if body.is_object() || path == READYZ => Ok(Some(body)),
            StatusCode::NOT_FOUND => Ok(None),
            _ => Err(shown(&format!("{status} {}", text(&body["message"])))),
        }
    }
}

#[cfg(test)]
mod tests {
    use kubepkg_test_support::{Fault, Upstream};

    use super::*;

    #[tokio::test]
    async fn a_failed_read_counts_only_while_the_api_server_is_ready() {
        let server = Upstream::start();
        server.put_file(READYZ, "ok");
        server.put_file("/object", "{}");
        server.fault(READYZ, Fault::Status(500), 1);
        server.fault("/object", Fault::Status(403), 4);
        let config = kube::Config::new(server.url("/").parse().unwrap());
        let reader = Reader::new(config.try_into().unwrap());
        let read = || reader.get("/object");
        assert!(matches!(read().await, Err(ReadError::Unreachable(_))));
        assert!(matches!(read().await, Err(ReadError::Refused(_))));
        assert!(matches!(read().await, Ok(Some(_))));
    }
}
