//! `operator run`: turns flags into the operator's settings and runs it.

use std::path::PathBuf;
use std::time::Duration;

use kubepkg_core::api::GROUP;
use kubepkg_helm::Helm;
use kubepkg_operator::charts::Connection;
use kubepkg_operator::{Settings, kubeconfig};

use super::child::{ChildExecutor, LogFlags};
use super::names;
use crate::error::CommandError;
use crate::flags::Network;
use crate::printer::Printer;
use crate::units::parse_duration;
use crate::{interrupt, places};

/// Flags of `operator run`.
#[derive(Debug, clap::Args)]
#[command(
    after_help = "Example:\n  kubepkg operator run --kubeconfig operator.kubeconfig \
                        --mirror https://mirror.example.com"
)]
pub struct Arguments {
    /// Manage the cluster of this file's current context [default: $KUBECONFIG, else the
    /// cluster of this pod]
    #[arg(long, value_name = "FILE")]
    kubeconfig: Option<PathBuf>,
    /// Keep the Lease, charts and values in this namespace
    #[arg(long, value_name = "NAME", default_value = "kubepkg-system", value_parser = names::namespace)]
    namespace: String,
    /// Watch the resources of this API group
    #[arg(long, value_name = "GROUP", default_value = GROUP, value_parser = names::api_group)]
    api_group: String,
    /// Fetch every chart from this registry, and none from upstream
    #[arg(long, value_name = "URL")]
    mirror: Option<String>,
    /// Use the executor on this Unix socket [default: start one as a child process]
    #[arg(long, value_name = "PATH")]
    socket: Option<PathBuf>,
    /// Run this Helm 4 binary in the child process [default: helm in PATH]
    #[arg(long, value_name = "FILE", conflicts_with = "socket")]
    helm: Option<PathBuf>,
    /// Pass the values.yaml of this Secret to every component
    #[arg(long, value_name = "NAMESPACE/NAME", value_parser = names::namespaced_name)]
    values_secret: Option<(String, String)>,
    /// Put this label on the namespaces of packages (repeatable)
    #[arg(long, value_name = "KEY=VALUE", value_parser = names::label)]
    namespace_label: Vec<(String, String)>,
    /// Wait this long before retrying a failed revision; the wait doubles with each failure
    #[arg(long, value_name = "DURATION", default_value = "30s", value_parser = parse_duration)]
    retry_backoff: Duration,
    /// Wait at most this long between retries
    #[arg(long, value_name = "DURATION", default_value = "10m", value_parser = parse_duration)]
    retry_backoff_max: Duration,
    /// Let another operator take over after this long without a renewal of the Lease
    #[arg(long, value_name = "DURATION", default_value = "15s", value_parser = parse_duration)]
    lease_duration: Duration,
    /// Cache charts in this folder [default: $XDG_CACHE_HOME/kubepkg]
    #[arg(long, value_name = "DIR")]
    cache_dir: Option<PathBuf>,
    #[command(flatten)]
    network: Network,
    #[command(flatten)]
    log: LogFlags,
}

pub fn run(arguments: &Arguments, printer: &Printer) -> anyhow::Result<()> {
    interrupt::serve(printer, async |interrupt| {
        let mut settings = arguments.settings().await?;
        if arguments.socket.is_some() {
            return Ok(kubepkg_operator::run(settings, interrupt.requested()).await?);
        }
        let helm = Helm::find(arguments.helm.as_deref(), &places::programs())?;
        let mut child = ChildExecutor::start(&helm, &arguments.log)
            .map_err(|error| CommandError::io("cannot start the executor", error))?;
        settings.socket.clone_from(&child.socket);
        let result = tokio::select! {
            biased;
            result = kubepkg_operator::run(settings, interrupt.requested()) => result.map_err(Into::into),
            error = child.failure() => Err(error.into()),
        };
        child.stop().await;
        result
    })
}

impl Arguments {
    async fn settings(&self) -> anyhow::Result<Settings> {
        if self.retry_backoff > self.retry_backoff_max {
            return Err(
                CommandError::usage("--retry-backoff is longer than --retry-backoff-max").into(),
            );
        }
        let options = self.network.options(self.mirror.as_deref())?;
        // Reports an unusable flag or file now instead of at the first download.
        kubepkg_remote::Client::new(options.clone())?;
        let cache_dir = self
            .cache_dir
            .clone()
            .or_else(places::cache_folder)
            .ok_or_else(|| {
                CommandError::usage("there is no home folder for the cache")
                    .hint("name a folder with --cache-dir")
            })?;
        let files = match &self.kubeconfig {
            Some(file) => vec![file.clone()],
            None => places::kubeconfigs(),
        };
        let kube = kubeconfig::load(&files).await.map_err(|message| {
            CommandError::failed(message).hint("name the cluster with --kubeconfig FILE")
        })?;
        Ok(Settings {
            kube,
            socket: self.socket.clone().unwrap_or_default(),
            namespace: self.namespace.clone(),
            api_group: self.api_group.clone(),
            cache_dir,
            connection: Connection {
                options,
                no_proxy: places::no_proxy(),
            },
            values_secret: self.values_secret.clone(),
            namespace_labels: self.namespace_label.iter().cloned().collect(),
            retry_backoff: self.retry_backoff,
            retry_backoff_max: self.retry_backoff_max,
            lease_duration: self.lease_duration,
        })
    }
}
