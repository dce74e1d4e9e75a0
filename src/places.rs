//! The environment and the home directory: the only module that asks for them, besides the
//! flag table.

use std::ffi::OsString;
use std::path::PathBuf;

/// The files with registry credentials, in order of precedence: `$REGISTRY_AUTH_FILE` alone, or
/// else those that Podman, skopeo, Docker and Helm have written.
pub fn registry_configs() -> Vec<PathBuf> {
    if let Some(file) = folder_from("REGISTRY_AUTH_FILE") {
        return vec![file];
    }
    let uid = rustix::process::getuid().as_raw();
    let docker = folder_from("DOCKER_CONFIG").or_else(|| in_home(".docker"));
    let all = [
        Some(runtime_auth_file(folder_from("XDG_RUNTIME_DIR"), uid)),
        config_home().map(|folder| folder.join("containers/auth.json")),
        docker.map(|folder| folder.join("config.json")),
        helm_file("HELM_REGISTRY_CONFIG", "registry/config.json"),
    ];
    all.into_iter()
        .flatten()
        .filter(|file| file.exists())
        .collect()
}

/// Where `podman login` and `skopeo login` write. Cron, CI and sudo have no runtime folder.
fn runtime_auth_file(runtime_folder: Option<PathBuf>, uid: u32) -> PathBuf {
    match runtime_folder {
        Some(folder) => folder.join("containers/auth.json"),
        None => format!("/run/containers/{uid}/auth.json").into(),
    }
}

/// The file that `helm repo add` writes, if it exists.
pub fn helm_config() -> Option<PathBuf> {
    helm_file("HELM_REPOSITORY_CONFIG", "repositories.yaml").filter(|file| file.exists())
}

/// The file that `variable` names, or else `name` in Helm's configuration folder.
fn helm_file(variable: &str, name: &str) -> Option<PathBuf> {
    let folder = folder_from("HELM_CONFIG_HOME").or_else(|| Some(config_home()?.join("helm")));
    folder_from(variable).or_else(|| Some(folder?.join(name)))
}

fn config_home() -> Option<PathBuf> {
    folder_from("XDG_CONFIG_HOME").or_else(|| in_home(".config"))
}

fn in_home(path: &str) -> Option<PathBuf> {
    Some(folder_from("HOME")?.join(path))
}

/// The hosts to reach without a proxy: `$NO_PROXY`, or `$no_proxy` if that is empty.
pub fn no_proxy() -> String {
    let list = variable("NO_PROXY").or_else(|| variable("no_proxy"));
    list.unwrap_or_default().to_string_lossy().into_owned()
}

/// The files in `$KUBECONFIG`. `~/.kube/config` is left out: an operator must not start on
/// whichever cluster its user looked at last.
#[cfg(feature = "operator")]
pub fn kubeconfigs() -> Vec<PathBuf> {
    let list = variable("KUBECONFIG").unwrap_or_default();
    std::env::split_paths(&list)
        .filter(|file| !file.as_os_str().is_empty())
        .collect()
}

/// The folders that programs are looked for in.
pub fn programs() -> Vec<PathBuf> {
    let path = variable("PATH").unwrap_or_default();
    // an empty element is the working directory, where a program is not looked for
    std::env::split_paths(&path)
        .filter(|folder| !folder.as_os_str().is_empty())
        .collect()
}

/// `$XDG_CONFIG_HOME/kubepkg/config.yaml`: the command's own configuration.
pub fn config_file() -> Option<PathBuf> {
    xdg("XDG_CONFIG_HOME", ".config").map(|folder| folder.join("config.yaml"))
}

/// `$XDG_STATE_HOME/kubepkg`: what the command has to remember.
pub fn state_folder() -> Option<PathBuf> {
    xdg("XDG_STATE_HOME", ".local/state")
}

/// `$XDG_CACHE_HOME/kubepkg`: what is safe to delete.
pub fn cache_folder() -> Option<PathBuf> {
    xdg("XDG_CACHE_HOME", ".cache")
}

/// kubepkg's folder in one of the user's base folders. The XDG specification has relative
/// paths in these variables ignored.
fn xdg(variable: &str, below_home: &str) -> Option<PathBuf> {
    let base = folder_from(variable)
        .filter(|folder| folder.is_absolute())
        .or_else(|| in_home(below_home))?;
    Some(base.join("kubepkg"))
}

/// The usual variables that say where buckets are and who asks (`AWS_ACCESS_KEY_ID`, `AWS_REGION`,
/// `AWS_ENDPOINT_URL`, …), by their names.
pub fn s3() -> Vec<(String, String)> {
    std::env::vars_os()
        .filter_map(|(name, value)| Some((name.into_string().ok()?, value.into_string().ok()?)))
        .filter(|(name, value)| name.starts_with("AWS_") && !value.is_empty())
        .collect()
}

/// The value of a variable the user named, or that has no flag; not when it is empty.
pub fn variable(name: &str) -> Option<OsString> {
    // names with '=' or NUL cannot be looked up
    if name.is_empty() || name.contains(['=', '\0']) {
        return None;
    }
    std::env::var_os(name).filter(|value| !value.is_empty())
}

fn folder_from(name: &str) -> Option<PathBuf> {
    variable(name).map(PathBuf::from)
}

/// Replaces a leading `~` by the home folder, unless the path exists as it is written.
pub fn expand_home(path: PathBuf) -> PathBuf {
    match (path.strip_prefix("~"), variable("HOME")) {
        (Ok(rest), Some(home)) if !path.exists() => PathBuf::from(home).join(rest),
        _ => path,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn podman_logins_are_found_with_and_without_a_runtime_folder() {
        for (folder, want) in [
            (Some("/run/user/7"), "/run/user/7/containers/auth.json"),
            (None, "/run/containers/7/auth.json"),
        ] {
            let file = runtime_auth_file(folder.map(PathBuf::from), 7);
            assert_eq!(file.to_str(), Some(want));
        }
    }
}
