//! Requests to the API server in plain JSON, each with a time limit.

use std::time::Duration;

use http::Method;
use http::header::{ACCEPT, CONTENT_TYPE};
use serde_json::{Value as Json, json};

use super::ObjectRef;

const TIMEOUT: Duration = Duration::from_secs(60);
const JSON: &str = "application/json";
const METADATA: &str =
    "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1,application/json";
const DISCOVERY: &str = "application/json;as=APIGroupDiscoveryList;g=apidiscovery.k8s.io;v=v2,\
    application/json;as=APIGroupDiscoveryList;g=apidiscovery.k8s.io;v=v2beta1";

/// A failed request.
#[derive(Debug, thiserror::Error)]
#[error("{message}")]
pub(crate) struct ApiError {
    /// The HTTP status, if the server answered.
    pub code: Option<u16>,
    message: String,
}

impl ApiError {
    pub fn is_conflict(&self) -> bool {
        self.code == Some(409)
    }

    /// Includes 403, which a starting API server answers until it has loaded the RBAC rules.
    pub fn is_transient(&self) -> bool {
        matches!(self.code, None | Some(401 | 403 | 408 | 409 | 429 | 500..))
    }
}

impl From<ApiError> for super::Error {
    fn from(error: ApiError) -> Self {
        match error.is_transient() {
            true => Self::Unavailable(error.message),
            false => Self::Failed(error.message),
        }
    }
}

type Result<T> = std::result::Result<T, ApiError>;

/// Where the API server serves an object.
pub(crate) struct Location {
    pub path: String,
    pub namespaced: bool,
}

#[derive(Clone)]
pub(crate) struct Rest(pub kube::Client);

impl Rest {
    pub async fn get(&self, path: &str) -> Result<Option<Json>> {
        optional(self.send(Method::GET, path, JSON, None).await)
    }

    /// Gets an object without its content.
    pub async fn get_metadata(&self, path: &str) -> Result<Option<Json>> {
        optional(self.send(Method::GET, path, METADATA, None).await)
    }

    pub async fn list(&self, path: &str) -> Result<Vec<Json>> {
        let mut list = self.send(Method::GET, path, JSON, None).await?;
        let items = list.get_mut("items").and_then(Json::as_array_mut);
        Ok(items.map(std::mem::take).unwrap_or_default())
    }

    pub async fn create(&self, collection: &str, object: &Json) -> Result<Json> {
        self.send(Method::POST, collection, JSON, Some((JSON, object)))
            .await
    }

    pub async fn replace(&self, path: &str, object: &Json) -> Result<Json> {
        self.send(Method::PUT, path, JSON, Some((JSON, object)))
            .await
    }

    /// Sends a merge patch and returns the object without its content.
    pub async fn merge(&self, path: &str, patch: &Json) -> Result<Json> {
        let path = format!("{path}?fieldManager=kubepkg");
        let body = ("application/merge-patch+json", patch);
        self.send(Method::PATCH, &path, METADATA, Some(body)).await
    }

    /// Applies an object server-side, overriding other field managers.
    pub async fn apply(&self, path: &str, object: &Json) -> Result<()> {
        let path = format!("{path}?fieldManager=kubepkg&force=true");
        let body = ("application/apply-patch+yaml", object);
        self.send(Method::PATCH, &path, METADATA, Some(body))
            .await
            .map(drop)
    }

    /// Deletes an object, if it exists, and its dependents.
    pub async fn delete(&self, path: &str) -> Result<()> {
        self.delete_unchanged(path, None).await
    }

    /// Like [`Rest::delete`], but fails with a conflict if the object has another version.
    pub async fn delete_unchanged(&self, path: &str, resource_version: Option<&str>) -> Result<()> {
        let options = json!({
            "propagationPolicy": "Background",
            "preconditions": {"resourceVersion": resource_version},
        });
        optional(
            self.send(Method::DELETE, path, JSON, Some((JSON, &options)))
                .await,
        )
        .map(drop)
    }

    /// Returns all API groups with their versions and resources.
    pub async fn discover(&self) -> Result<Json> {
        self.send(Method::GET, "/apis", DISCOVERY, None).await
    }

    /// Returns `None` if the cluster does not serve the object's kind.
    pub async fn locate(&self, object: &ObjectRef) -> Result<Option<Location>> {
        let root = match object.api_version.split_once('/') {
            Some((group, version)) => format!("/apis/{}/{}", escape(group), escape(version)),
            None => format!("/api/{}", escape(&object.api_version)),
        };
        let served = self.get(&root).await?.unwrap_or_default();
        let mut resources = served["resources"].as_array().into_iter().flatten();
        Ok(resources.find_map(|resource| {
            let plural = resource["name"]
                .as_str()
                .filter(|name| !name.contains('/'))?;
            let namespaced = resource["namespaced"] == true;
            let collection = match namespaced {
                true => format!("{root}/namespaces/{}/{plural}", escape(&object.namespace)),
                false => format!("{root}/{plural}"),
            };
            // Without a name, the path would address the whole collection.
            (resource["kind"] == object.kind && !object.name.is_empty()).then(|| Location {
                path: format!("{collection}/{}", escape(&object.name)),
                namespaced,
            })
        }))
    }

    async fn send(
        &self,
        method: Method,
        path: &str,
        accept: &str,
        body: Option<(&str, &Json)>,
    ) -> Result<Json> {
        let resource = path.split('?').next().unwrap_or(path);
        let failed = |code, cause: &dyn std::fmt::Display| ApiError {
            code,
            message: format!("{method} {resource} failed: {cause}"),
        };
        let request = http::Request::builder()
            .method(&method)
            .uri(path)
            .header(ACCEPT, accept);
        let request = match body {
            Some((media_type, body)) => request
                .header(CONTENT_TYPE, media_type)
                .body(body.to_string().into_bytes()),
            None => request.body(Vec::new()),
        };
        let request = request.map_err(|error| failed(Some(400), &error))?;
        // `Client::request` would log a body that it cannot parse, even that of a Secret.
        match tokio::time::timeout(TIMEOUT, self.0.request_text(request)).await {
            Ok(Ok(text)) => text.parse::<Json>().map_err(|error| failed(None, &error)),
            Ok(Err(kube::Error::Api(status))) => Err(failed(Some(status.code), &status.message)),
            Ok(Err(error)) => Err(failed(None, &root_cause(&error))),
            Err(_) => Err(failed(None, &"the API server did not answer in time")),
        }
    }
}

fn root_cause(error: &dyn std::error::Error) -> String {
    error.source().map_or_else(|| error.to_string(), root_cause)
}

fn optional(result: Result<Json>) -> Result<Option<Json>> {
    match result {
        Err(error) if error.code == Some(404) => Ok(None),
        result => result.map(Some),
    }
}

/// Percent-encodes a path segment or a query value.
pub(crate) fn escape(text: &str) -> String {
    let escape = |byte: u8| match byte.is_ascii_alphanumeric() || b"-._".contains(&byte) {
        true => char::from(byte).to_string(),
        false => format!("%{byte:02X}"),
    };
    text.bytes().map(escape).collect()
}
