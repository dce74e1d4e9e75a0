//! Requests for objects by kind and name.

use kube::core::{ApiResource, DynamicObject, GroupVersionKind, Resource};
use serde_json::{Value, json};

use super::Error;
use crate::backend::rest::{Rest, escape};

/// A built-in kind of version `v1`.
pub(super) fn builtin(group: &str, kind: &str) -> ApiResource {
    ApiResource::from_gvk(&GroupVersionKind::gvk(group, "v1", kind))
}

pub(super) fn crd_resource() -> ApiResource {
    builtin("apiextensions.k8s.io", "CustomResourceDefinition")
}

/// The objects of one kind, in one namespace or cluster-scoped.
pub(super) struct Collection {
    api: Rest,
    resource: ApiResource,
    path: String,
}

impl Collection {
    pub fn new(
        client: &kube::Client,
        resource: ApiResource,
        namespace: Option<&str>,
    ) -> Collection {
        let path = DynamicObject::url_path(&resource, namespace.map(escape).as_deref());
        Collection {
            api: Rest(client.clone()),
            resource,
            path,
        }
    }

    pub async fn is_served(&self) -> Result<bool, Error> {
        Ok(self
            .api
            .get(&format!("{}?limit=1", self.path))
            .await?
            .is_some())
    }

    pub async fn get(&self, name: &str) -> Result<Option<Value>, Error> {
        Ok(self.api.get(&self.path_of(name)).await?)
    }

    pub async fn create(&self, name: &str, object: Value) -> Result<Value, Error> {
        Ok(self
            .api
            .create(&self.path, &self.complete(name, object))
            .await?)
    }

    /// Creates or overwrites an object.
    pub async fn apply(&self, name: &str, object: Value) -> Result<(), Error> {
        Ok(self
            .api
            .apply(&self.path_of(name), &self.complete(name, object))
            .await?)
    }

    /// Merges `metadata` into an object. A `resourceVersion` in it is a precondition.
    pub async fn patch_metadata(&self, name: &str, metadata: Value) -> Result<(), Error> {
        self.api
            .merge(&self.path_of(name), &json!({"metadata": metadata}))
            .await?;
        Ok(())
    }

    /// Replaces the status of an object that still has this resource version.
    pub async fn set_status(
        &self,
        name: &str,
        version: Option<&str>,
        status: Value,
    ) -> Result<(), Error> {
        let object = json!({"metadata": {"resourceVersion": version}, "status": status});
        let path = format!("{}/status", self.path_of(name));
        self.api
            .replace(&path, &self.complete(name, object))
            .await?;
        Ok(())
    }

    /// Deletes an object that still has this resource version.
    pub async fn delete(&self, name: &str, version: Option<&str>) -> Result<(), Error> {
        Ok(self
            .api
            .delete_unchanged(&self.path_of(name), version)
            .await?)
    }

    fn path_of(&self, name: &str) -> String {
        format!("{}/{}", self.path, escape(name))
    }

    fn complete(&self, name: &str, mut object: Value) -> Value {
        object["apiVersion"] = self.resource.api_version.as_str().into();
        object["kind"] = self.resource.kind.as_str().into();
        object["metadata"]["name"] = name.into();
        object
    }
}
