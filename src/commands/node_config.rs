//! `node-config`: settings that make nodes pull from a mirror.

mod advice;

use std::collections::BTreeSet;
use std::fs::File;
use std::path::{Path, PathBuf};

use kubepkg_core::bundle::read::open_head;
use kubepkg_mirror::store::{FileStore, OpenMode};
use kubepkg_mirror::tls::{Own, ca_pem};
use kubepkg_node_config::containerd::Others;
use kubepkg_node_config::files::{Plan, apply};
use kubepkg_node_config::hosts::{hosts_of_head, hosts_of_store};
use kubepkg_node_config::{Hosts, Mirror, OutFile, containerd, pause, talos};

use super::bucket_place;
use super::some_store::SomeStore;
use crate::error::CommandError;
use crate::flags::Force;
use crate::interrupt;
use crate::output;
use crate::printer::Printer;
use crate::units::count;

/// Flags that every kind of settings has.
#[derive(Debug, clap::Args)]
pub struct Common {
    /// Take the registries from this bundle instead of a store
    #[arg(value_name = "BUNDLE", conflicts_with = "store")]
    pub bundle: Option<PathBuf>,
    /// Take the registries from this store
    #[arg(long, value_name = "DIR")]
    pub store: Option<PathBuf>,
    /// Point the nodes at this URL of the mirror
    #[arg(long, value_name = "URL")]
    pub mirror: String,
    /// Make the nodes trust this CA certificate (PEM) [default: the store's self-signed CA]
    #[arg(long, value_name = "FILE")]
    pub ca_file: Option<PathBuf>,
    /// Send pulls from all other registries to the mirror too
    #[arg(long)]
    pub catch_all: bool,
    /// Write into this folder
    #[arg(short, long, value_name = "DIR")]
    pub output: PathBuf,
    /// Overwriting.
    #[command(flatten)]
    pub force: Force,
}

impl Common {
    fn others(&self) -> Others {
        match self.catch_all {
            true => Others::ToTheMirror,
            false => Others::AsTheyAre,
        }
    }
}

/// Flags of `node-config containerd`.
#[derive(Debug, clap::Args)]
#[command(after_help = advice::CONTAINERD_EXAMPLE, after_long_help = advice::containerd_help())]
pub struct Containerd {
    /// Flags shared with the other kinds.
    #[command(flatten)]
    pub common: Common,
    /// Trust the CA certificate that the nodes already have at this path
    #[arg(long, value_name = "PATH")]
    pub node_ca: Option<String>,
    /// Present the client certificate that the nodes have at this path
    #[arg(long, value_name = "PATH", requires = "client_key")]
    pub client_cert: Option<String>,
    /// Use the private key that the nodes have at this path for the client certificate
    #[arg(long, value_name = "PATH", requires = "client_cert")]
    pub client_key: Option<String>,
}

/// Flags of `node-config talos`.
#[derive(Debug, clap::Args)]
#[command(after_help = advice::TALOS_EXAMPLE, after_long_help = advice::talos_help())]
pub struct Talos {
    /// Write patches for this version of talosctl [default: 1.12 or later, also for older nodes]
    #[arg(long, value_name = "VERSION")]
    pub talos_version: Option<talos::Version>,
    /// Flags shared with the other kinds.
    #[command(flatten)]
    pub common: Common,
}

/// What a store or bundle offers to nodes.
struct Content {
    /// "store" or "bundle".
    source: &'static str,
    hosts: Hosts,
    pause_versions: BTreeSet<String>,
}

/// Writes containerd's settings.
pub fn run_containerd(arguments: Containerd, printer: &Printer) -> anyhow::Result<()> {
    let common = &arguments.common;
    let mut mirror = mirror(common, printer)?;
    if let Some(path) = &arguments.node_ca {
        mirror = mirror.with_ca(path)?;
    }
    if let (Some(certificate), Some(key)) = (&arguments.client_cert, &arguments.client_key) {
        mirror = mirror.with_client(certificate, key)?;
    }
    let content = content(common, printer)?;
    let files = containerd::files(&mirror, &content.hosts, common.others())?;
    write(common, &files, printer)?;
    printer.say(&advice::containerd_steps(&common.output));
    advice::report_pause_image(&content, advice::CONTAINERD_PAUSE, printer);
    Ok(())
}

/// Writes the patches for Talos.
pub fn run_talos(arguments: Talos, printer: &Printer) -> anyhow::Result<()> {
    let common = &arguments.common;
    let version = arguments.talos_version.unwrap_or_default();
    let mirror = mirror(common, printer)?;
    let content = content(common, printer)?;
    let files = talos::patches(&mirror, &content.hosts, common.others(), version)?;
    write(common, &files, printer)?;
    printer.say(&advice::talos_steps(&common.output, version));
    advice::report_pause_image(&content, advice::TALOS_PAUSE, printer);
    Ok(())
}

/// The mirror, with the CA that goes with the settings.
fn mirror(arguments: &Common, printer: &Printer) -> anyhow::Result<Mirror> {
    let mirror = Mirror::new(&arguments.mirror)?;
    if let Some(file) = &arguments.ca_file {
        return Ok(mirror.carry_ca(&ca_pem(file)?)?);
    }
    let own = arguments
        .store
        .as_ref()
        .filter(|_| arguments.bundle.is_none());
    let own = own.map(|store| Own::ca_file(&FileStore::tls_folder(store)));
    match own {
        Some(file) if mirror.has_tls() && output::exists(&file)? => {
            printer.say(&format!("nodes get the CA in {}", file.display()));
            Ok(mirror.carry_ca(&ca_pem(&file)?)?)
        }
        _ => Ok(mirror),
    }
}

fn content(arguments: &Common, printer: &Printer) -> anyhow::Result<Content> {
    let content = match (&arguments.bundle, &arguments.store) {
        // the variable KUBEPKG_STORE may be set beside a bundle that was named
        (Some(bundle), _) => bundle_content(bundle)?,
        (None, Some(store)) => {
            let again = "nothing was written; run the same command again";
            if bucket_place::parse(store)?.is_none() && !output::exists(store)? {
                let missing = std::io::ErrorKind::NotFound.into();
                return Err(CommandError::io("there is no store here", missing)
                    .at(store.display())
                    .hint("bundle import makes one; or name a bundle in place of a store")
                    .into());
            }
            interrupt::run(printer, again, async {
                let store = SomeStore::open(store, OpenMode::ReadOnly).await?;
                let names = store.names().await?;
                Ok(Content {
                    source: "store",
                    hosts: hosts_of_store(&names, |_| true),
                    pause_versions: pause::versions_in_store(&names),
                })
            })?
        }
        (None, None) => {
            return Err(
                CommandError::usage("no store or bundle to take the registries from")
                    .hint("add --store /srv/mirror, or name a bundle file")
                    .into(),
            );
        }
    };
    for name in &content.hosts.left_out {
        printer.warn(&format!(
            "no settings for {name}: it is not a registry's host name"
        ));
    }
    Ok(content)
}

fn bundle_content(file: &Path) -> anyhow::Result<Content> {
    let opened = File::open(file)
        .map_err(|error| CommandError::io("cannot read the bundle", error).at(file.display()))?;
    let head = open_head(opened).map_err(|error| error.in_file(file))?;
    Ok(Content {
        source: "bundle",
        hosts: hosts_of_head(&head.head),
        pause_versions: pause::versions_in_bundle(&head.head),
    })
}

fn write(arguments: &Common, files: &[OutFile], printer: &Printer) -> anyhow::Result<()> {
    let Plan { write, same, .. } = apply(&arguments.output, files, arguments.force.force)?;
    for file in &write {
        printer.say(&format!(
            "wrote {}",
            arguments.output.join(&file.path).display()
        ));
    }
    if !same.is_empty() {
        let unchanged = count(same.len(), "file is", "files are");
        printer.say(&format!("{unchanged} there already and right"));
    }
    Ok(())
}
