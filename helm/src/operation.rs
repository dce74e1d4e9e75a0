//! Helm commands that change a release.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::binary::Helm;

/// Name of the chart archive in the folder of a run.
pub const CHART_FILE: &str = "chart.tgz";
/// Name of the values file in the folder of a run.
pub const VALUES_FILE: &str = "values.yaml";
/// Name of the kubeconfig in the folder of a run.
pub const KUBECONFIG_FILE: &str = "kubeconfig";

/// Records kept for each release. Each contains the chart, so they add up in etcd.
pub const MAX_HISTORY: usize = 3;

/// One run of Helm on a release.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Operation {
    /// What to do.
    pub action: Action,
    /// Whether to wait for all objects, not only for hooks.
    pub wait: bool,
    /// Limit for each of Helm's waits.
    pub timeout: Duration,
}

/// A Helm command.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Action {
    /// Installs a release.
    Install(Deployment),
    /// Repeats an install that failed.
    Reinstall(Deployment),
    /// Upgrades a release.
    Upgrade(Deployment),
    /// Returns to an earlier revision.
    Rollback {
        /// Its number.
        to: u32,
        /// See [`Deployment::server_side`].
        server_side: bool,
    },
    /// Removes a release and its history.
    Uninstall,
}

/// Options of install and upgrade.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Deployment {
    /// Labels of the release record.
    pub labels: BTreeMap<String, String>,
    /// Description of the revision, stored when it succeeds.
    pub description: String,
    /// Whether to apply server-side, overriding other field managers.
    pub server_side: bool,
    /// Whether to take over existing objects.
    pub take_ownership: bool,
    /// Whether to skip the values schema.
    pub skip_schema: bool,
}

impl Operation {
    /// Returns the command. `folder` holds its files, and `cache` may be shared between runs; both
    /// must be absolute.
    pub fn command(
        &self,
        helm: &Helm,
        namespace: &str,
        release: &str,
        folder: &Path,
        cache: &Path,
    ) -> Command {
        let mut command = helm.isolated_command(folder);
        command
            .args(self.arguments(namespace, release))
            .current_dir(folder)
            // A short run wastes CPU on garbage collection. The soft limit bounds the extra memory.
            .envs([("GOGC", "400"), ("GOMEMLIMIT", "96MiB")])
            .env("KUBECACHEDIR", cache);
        command
    }

    fn arguments(&self, namespace: &str, release: &str) -> Vec<String> {
        let history = format!("--history-max={MAX_HISTORY}");
        let chart = Some(format!("./{CHART_FILE}"));
        let (command, flags, operand): (&[&str], _, _) = match &self.action {
            Action::Install(deployment) => (&["install"], deployment.flags(), chart),
            Action::Reinstall(deployment) => (&["install", "--replace"], deployment.flags(), chart),
            // Without --reset-values, empty values would mean "the previous ones".
            Action::Upgrade(deployment) => (
                &["upgrade", "--reset-values", &history],
                deployment.flags(),
                chart,
            ),
            Action::Rollback { to, server_side } => (
                &["rollback", &history],
                apply_flags(*server_side),
                Some(to.to_string()),
            ),
            Action::Uninstall => (&["uninstall", "--ignore-not-found"], Vec::new(), None),
        };
        let common = [
            format!("--kubeconfig={KUBECONFIG_FILE}"),
            format!("--namespace={namespace}"),
            format!("--timeout={}s", self.timeout.as_secs().max(1)),
            format!("--wait={}", if self.wait { "watcher" } else { "hookOnly" }),
            // The default of 5 requests a second slows down large charts.
            "--qps=50".to_owned(),
            "--".to_owned(),
            release.to_owned(),
        ];
        let command = command.iter().map(|&word| word.to_owned());
        command.chain(flags).chain(common).chain(operand).collect()
    }
}

impl Deployment {
    fn flags(&self) -> Vec<String> {
        let mut flags = vec![
            format!("--values={VALUES_FILE}"),
            format!("--description={}", self.description),
            "--skip-crds".to_owned(),
        ];
        flags.extend(
            self.labels
                .iter()
                .map(|(key, value)| format!("--labels={key}={value}")),
        );
        flags.extend(apply_flags(self.server_side));
        flags.extend(self.take_ownership.then(|| "--take-ownership".to_owned()));
        flags.extend(
            self.skip_schema
                .then(|| "--skip-schema-validation".to_owned()),
        );
        flags
    }
}

/// Helm refuses to force conflicts in a client-side apply.
fn apply_flags(server_side: bool) -> Vec<String> {
    vec![
        format!("--server-side={server_side}"),
        format!("--force-conflicts={server_side}"),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(action: Action, release: &str) -> String {
        let operation = Operation {
            action,
            wait: false,
            timeout: Duration::ZERO,
        };
        operation.arguments("apps", release).join(" ")
    }

    #[test]
    fn an_upgrade_resets_values_and_takes_nothing_over() {
        let line = line(Action::Upgrade(Deployment::default()), "web");
        assert!(
            line.starts_with("upgrade --reset-values --history-max=3"),
            "{line}"
        );
        assert!(
            line.contains("--timeout=1s") && !line.contains("ownership"),
            "{line}"
        );
    }

    #[test]
    fn a_release_name_cannot_become_a_flag() {
        assert!(line(Action::Uninstall, "--debug").ends_with(" -- --debug"));
    }
}
