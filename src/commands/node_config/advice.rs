//! What the user must do after `node-config`: the same steps in `--help` and after a run.

use std::path::Path;

use kubepkg_core::reference::PAUSE_REPOSITORY;
use kubepkg_core::text::one_line;
use kubepkg_node_config::talos::{self, Version};

use super::Content;
use crate::printer::Printer;

pub(super) const CONTAINERD_EXAMPLE: &str = "Example:
  kubepkg node-config containerd --store /srv/mirror --mirror http://10.0.0.5:5000 -o certs.d/";

pub(super) const TALOS_EXAMPLE: &str = "Example:
  kubepkg node-config talos --store /srv/mirror --mirror http://10.0.0.5:5000 -o talos/";

/// Commands that print the pause image of a node.
pub(super) const CONTAINERD_PAUSE: &str = "containerd config dump | grep pause:";
pub(super) const TALOS_PAUSE: &str = "talosctl image k8s-bundle | grep pause:";

const COMMON_HELP: &str = "\
For these registries, a pull of an image that the mirror lacks fails; nodes do not fall back to the \
internet. Every pod also needs the pause image, so the command warns when it is missing.

A second run changes nothing. Replacing a file that has other content needs --force.";

/// The default `config_path` is empty before containerd 2.2. From 2.2 it lists two folders, which
/// CRI pulls take for one name. Either way the files are ignored without a warning.
const CONFIG_PATH: &str = r#"containerd ignores these files by default. Set config_path to that one folder in
/etc/containerd/config.toml, then restart containerd:
  # if config.toml has version = 2 (containerd 1.x)
  [plugins."io.containerd.grpc.v1.cri".registry]
    config_path = "/etc/containerd/certs.d"
  # if config.toml has version = 3 or later (containerd 2.x)
  [plugins."io.containerd.cri.v1.images".registry]
    config_path = "/etc/containerd/certs.d""#;

pub(super) fn containerd_help() -> String {
    let steps = containerd_steps(Path::new("DIR"));
    format!(
        "Writes DIR/<registry>/hosts.toml for every registry that has images in the store or \
         bundle, and leaves other files alone. {COMMON_HELP}\n\n{steps}\n\n{CONTAINERD_EXAMPLE}"
    )
}

pub(super) fn talos_help() -> String {
    let steps = talos_steps(Path::new("DIR"), Version::default());
    // Help is wrapped, and half of this command would delete mirrors without setting them.
    let steps = steps.replace(" --patch", " \\\n    --patch");
    format!(
        "Writes three machine configuration patches that replace the mirrors of every registry \
         that has images in the store or bundle. {COMMON_HELP}\n\n{steps}\n\n{TALOS_EXAMPLE}"
    )
}

pub(super) fn containerd_steps(folder: &Path) -> String {
    let folder = one_line(&folder.to_string_lossy());
    format!("Copy the contents of {folder} to /etc/containerd/certs.d on each node.\n{CONFIG_PATH}")
}

pub(super) fn talos_steps(folder: &Path, version: Version) -> String {
    let command = one_line(&talos::command(folder));
    let limit = match version {
        Version::Before1_12 => "For Talos 1.12 or later, write them without --talos-version.",
        _ => "For a talosctl older than 1.12, write them with --talos-version.",
    };
    format!(
        "Apply all three patches in one call; the last one alone would append to existing \
         mirrors:\n  {command}\n{limit}"
    )
}

/// Names the versions of the pause image, or warns that there is none. `check` prints a node's.
pub(super) fn report_pause_image(content: &Content, check: &str, printer: &Printer) {
    let source = content.source;
    if content.pause_versions.is_empty() {
        return printer.warn(&format!(
            "the {source} has no version of {PAUSE_REPOSITORY}; a node without its pause image \
             starts no pod. Find the tag with `{check}`, carry it with `kubepkg bundle create \
             --image {PAUSE_REPOSITORY}:TAG -o pause.tar`, import that, and run node-config \
             again for the store"
        ));
    }
    let versions: Vec<&str> = content.pause_versions.iter().map(String::as_str).collect();
    printer.say(&format!(
        "The {source} has {PAUSE_REPOSITORY} {}. Check that the nodes use the same tag: {check}",
        versions.join(", ")
    ));
}
