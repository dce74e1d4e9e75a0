//! The "Node settings" section: the mirror's CA, and the steps for containerd and Talos.

use kubepkg_core::name::RepositoryName;
use kubepkg_core::reference::PAUSE_REPOSITORY;
use maud::{Markup, html};

use super::Shown;
use crate::http::page::command::{Address, CA_FILE};

const CERTS_D: &str = "/etc/containerd/certs.d";

/// The plugin that has `config_path`, by the version of `config.toml`.
const PLUGINS: [(&str, &str); 2] = [
    ("version 2 (containerd 1.x)", "io.containerd.grpc.v1.cri"),
    (
        "version 3 or later (containerd 2.x)",
        "io.containerd.cri.v1.images",
    ),
];

pub(super) fn section(shown: &Shown<'_>) -> Markup {
    let address = &shown.address;
    html! {
        @if shown.settings {
            section aria-labelledby="nodes" {
                h2 id="nodes" { "Node settings" }
                p {
                    "With these settings, nodes pull from this mirror and image names stay the \
                    same. The settings point at " span.name { (address.host()) } ", so open this \
                    page at the address that the nodes use."
                }
                @if let Some(fingerprint) = address.ca() { (ca(address, fingerprint)) }
                (containerd(address))
                (talos(address))
                (pause_image(shown))
            }
        }
    }
}

fn containerd(address: &Address) -> Markup {
    html! {
        h3 { "containerd" }
        p { "Run on each node:" }
        pre.copy {
            code {
                "mkdir -p " (CERTS_D) " && "
                (address.curl("", "/node-config/containerd")) " | tar -x -C " (CERTS_D)
            }
        }
        p {
            "containerd ignores these files by default. Set " code { "config_path" } " in "
            code { "/etc/containerd/config.toml" } ", then restart containerd."
        }
        @for (version, plugin) in PLUGINS {
            p { "For a file of " (version) ":" }
            pre.copy {
                code { "[plugins.\"" (plugin) "\".registry]\n  config_path = \"" (CERTS_D) "\"" }
            }
        }
    }
}

fn talos(address: &Address) -> Markup {
    html! {
        h3 { "Talos" }
        p {
            "Apply all three patches in one call, so that they replace existing mirrors. For a \
            talosctl older than 1.12, add " code { "?talos-version=1.11" } " to the URL."
        }
        pre.copy {
            code {
                (address.curl("", "/node-config/talos.tar")) " | tar -x\n"
                "talosctl patch machineconfig --nodes NODES --patch @1-prepare.yaml \
                --patch @2-clear.yaml --patch @registry-mirrors.yaml"
            }
        }
        p { "For " code { "talosctl gen config --config-patch" } ", the last patch is enough:" }
        pre.copy { code { (address.curl(" -o registry-mirrors.yaml", "/node-config/talos")) } }
    }
}

/// A repository that the reader may not pull counts as missing, so that it stays hidden.
fn pause_image(shown: &Shown<'_>) -> Markup {
    let available = PAUSE_REPOSITORY
        .parse::<RepositoryName>()
        .is_ok_and(|name| {
            shown.reader.reads(&name)
                && (shown.seen.names.repositories.get(&name))
                    .is_some_and(|pause| !pause.tags.is_empty())
        });
    html! {
        h3 { "Pause image" }
        p {
            @if !available {
                strong { "This mirror does not offer " (PAUSE_REPOSITORY) ". " }
            }
            "A node without its pause image starts no pod. "
            code { "containerd config dump | grep pause:" } " shows the tag that a node needs. \
            If it is missing here, carry it with "
            code { "kubepkg bundle create --image " (PAUSE_REPOSITORY) ":TAG -o pause.tar" }
            ", import that, and fetch the settings again."
        }
    }
}

/// The page arrives over the same unverified connection as the CA, so the reader must compare the
/// fingerprint with one from the mirror's host.
fn ca(address: &Address, fingerprint: &str) -> Markup {
    html! {
        h3 { "The CA of this mirror" }
        p {
            "Clients do not trust this CA by default. The node settings include it. For the \
            commands on this page, download it once as " code { (CA_FILE) } ":"
        }
        pre.copy { code { (address.bring_ca()) } }
        p {
            "Compare its SHA-256 with the one in the mirror's log, or run "
            code { "kubepkg mirror serve --check" } " on the mirror's host. It should be "
            span.key { (fingerprint) } ". Docker reads the CA from its own folder:"
        }
        pre.copy { code { (address.docker_ca()) } }
    }
}
