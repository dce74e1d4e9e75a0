//! Flags for connections to registries and other servers.

use std::path::PathBuf;

use clap::Args;
use kubepkg_core::location::CanonicalUrl;
use kubepkg_remote::{Client, JOBS, Options, PER_HOST, PerHost};

use crate::error::CommandError;

const NETWORK: &str = "Network";

/// Connection and credential settings.
#[derive(Clone, Debug, Args)]
pub struct Network {
    /// Use plain HTTP for this host[:port]; loopback addresses need no flag (repeatable)
    #[arg(help_heading = NETWORK, long, value_name = "HOST")]
    pub plain_http: Vec<String>,
    /// Also trust the authorities or self-signed certificates in this PEM file
    #[arg(help_heading = NETWORK, long, value_name = "FILE")]
    pub ca_file: Option<PathBuf>,
    /// Send this client certificate (PEM) to servers that ask for one
    #[arg(help_heading = NETWORK, long, value_name = "FILE")]
    pub cert: Option<PathBuf>,
    /// Read the key of --cert from this file [default: the file of --cert]
    #[arg(help_heading = NETWORK, long, value_name = "FILE", requires = "cert")]
    pub cert_key: Option<PathBuf>,
    /// Read credentials from this config.json (Docker) or auth.json (Podman, skopeo)
    /// [default: $REGISTRY_AUTH_FILE, else the logins of Podman, skopeo, Docker and Helm]
    #[arg(help_heading = NETWORK, long, value_name = "FILE")]
    pub registry_config: Option<PathBuf>,
    /// Read containerd's settings for each host: DIR/HOST/hosts.toml, as in
    /// /etc/containerd/certs.d (mirrors, certificates, headers)
    #[arg(help_heading = NETWORK, long, value_name = "DIR")]
    pub hosts_dir: Option<PathBuf>,
}

impl Network {
    /// Builds a client with these settings, which uses `mirror` if one is given.
    pub fn client(&self, mirror: Option<&str>, jobs: &Jobs) -> anyhow::Result<Client> {
        let options = Options {
            jobs: usize::from(jobs.jobs),
            per_host: match jobs.per_host.map(usize::from) {
                Some(count) => PerHost {
                    first: count,
                    most: count,
                },
                None => PER_HOST,
            },
            ..self.options(mirror)?
        };
        Ok(Client::with_no_proxy(options, &crate::places::no_proxy())?)
    }

    /// The options of such a client, with default limits.
    pub fn options(&self, mirror: Option<&str>) -> anyhow::Result<Options> {
        let mirror = mirror
            .map(|text| text.parse::<CanonicalUrl>())
            .transpose()
            .map_err(|error| CommandError::usage(error.to_string()).at("--mirror"))?;
        let certificate = self.cert.clone().map(|cert| (cert, self.cert_key.clone()));
        Ok(Options {
            plain_http: self.plain_http.clone(),
            mirror,
            registry_configs: match &self.registry_config {
                Some(file) => vec![file.clone()],
                None => crate::places::registry_configs(),
            },
            helm_configs: crate::places::helm_config().into_iter().collect(),
            ca_file: self.ca_file.clone(),
            client_certificate: certificate,
            hosts_dir: self.hosts_dir.clone(),
            ..Options::default()
        })
    }
}

/// Concurrency limits.
#[derive(Clone, Copy, Debug, Args)]
pub struct Jobs {
    /// Run this many transfers at the same time
    #[arg(help_heading = NETWORK, long, value_name = "N", default_value_t = JOBS, value_parser = clap::value_parser!(u16).range(1..=256))]
    pub jobs: u16,
    /// Send this many requests to one host at the same time; by default 6, rising to 48 while
    /// the host keeps up
    #[arg(help_heading = NETWORK, long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=64))]
    pub per_host: Option<u16>,
}
