//! OperatorConfig: connection settings that can change without a restart.

use serde::{Deserialize, Serialize};

use super::is_default;

/// The name of the only OperatorConfig.
pub const CONFIG_NAME: &str = "default";

/// Connection settings, applied on top of the operator's flags.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct OperatorConfigSpec {
    /// The mirror that all charts are fetched from.
    #[serde(skip_serializing_if = "is_default")]
    pub mirror: String,
    /// Additional CA certificates, as PEM.
    #[serde(skip_serializing_if = "is_default")]
    pub ca_bundle: String,
    /// Hosts that are reached without TLS.
    #[serde(rename = "plainHTTP", skip_serializing_if = "is_default")]
    pub plain_http: Vec<String>,
    /// Secrets of type `kubernetes.io/dockerconfigjson` in the operator's namespace.
    #[serde(skip_serializing_if = "is_default")]
    pub registry_secrets: Vec<String>,
}
