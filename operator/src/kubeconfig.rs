//! Loads the address of the cluster and the operator's credentials.

use std::path::PathBuf;

use kube::Config;
use kube::config::{KubeConfigOptions, Kubeconfig, KubeconfigError};

/// Uses the current context of the merged `files`, or the pod's service account if there are none.
///
/// # Errors
/// A file is unusable, or this process does not run in a pod.
pub async fn load(files: &[PathBuf]) -> Result<Config, String> {
    if files.is_empty() {
        return Config::incluster()
            .map_err(|error| format!("cannot use the service account of a pod: {error}"));
    }
    let mut merged = Kubeconfig::default();
    for file in files {
        let next = Kubeconfig::read_from(file).and_then(|next| merged.merge(next));
        merged = next.map_err(|error| match error {
            KubeconfigError::ReadConfig(cause, _) => {
                format!("cannot read {}: {cause}", file.display())
            }
            // The parser's message quotes lines of the file, which may hold a token.
            _ => format!("{} is not a valid kubeconfig", file.display()),
        })?;
    }
    Config::from_custom_kubeconfig(merged, &KubeConfigOptions::default())
        .await
        .map_err(|error| format!("cannot use the kubeconfig: {error}"))
}
