//! The namespaces of releases. The operator creates them and never deletes them.

use serde_json::json;

use super::collection::{Collection, builtin};
use super::{Context, Error};
use crate::api::keys;

const POD_SECURITY: &str = "pod-security.kubernetes.io/enforce";
const PRIVILEGED: &str = "privileged";

/// Creates the namespace if it is missing, and admits privileged pods to it if asked.
pub(super) async fn ensure(context: &Context, name: &str, privileged: bool) -> Result<(), Error> {
    let namespaces = Collection::new(&context.installer, builtin("", "Namespace"), None);
    let labels = &context.settings.namespace_labels;
    let namespace = match namespaces.get(name).await? {
        Some(namespace) => namespace,
        None => {
            let metadata =
                json!({"labels": labels, "annotations": {keys::RESOURCE_POLICY: keys::KEEP}});
            match namespaces.create(name, json!({"metadata": metadata})).await {
                Err(error) if error.is_conflict() => namespaces.get(name).await?.ok_or(error)?,
                created => created?,
            }
        }
    };
    // A package may raise the platform's default, but not a level set for this one namespace.
    let level = namespace["metadata"]["labels"][POD_SECURITY].as_str();
    let is_default = level.is_none() || level == labels.get(POD_SECURITY).map(String::as_str);
    if privileged && is_default {
        namespaces
            .patch_metadata(name, json!({"labels": {POD_SECURITY: PRIVILEGED}}))
            .await?;
    }
    Ok(())
}
