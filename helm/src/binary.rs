//! Finds the Helm binary and checks its version.

use std::path::{Path, PathBuf};
use std::process::Command;

use kubepkg_core::version::Version;

use crate::error::Error;
use crate::process::{self, Output};

/// The oldest supported Helm. Rendering must match what Helm 4 installs.
pub const MIN_VERSION: &str = "4.0.0";

/// A Helm binary of a supported version.
#[derive(Clone, Debug)]
pub struct Helm {
    program: PathBuf,
    /// Its version, e.g. `v4.3.1`.
    pub version: String,
}

impl Helm {
    /// Finds Helm: the `given` program, else the first `helm` in `folders` (those of PATH).
    ///
    /// # Errors
    /// No binary is found, it fails to run, or it is older than [`MIN_VERSION`].
    pub fn find(given: Option<&Path>, folders: &[PathBuf]) -> Result<Helm, Error> {
        let candidates: Vec<PathBuf> = match given {
            Some(program) => vec![program.to_owned()],
            None => folders.iter().map(|folder| folder.join("helm")).collect(),
        };
        let Some(program) = candidates.iter().find(|path| is_program(path)) else {
            return Err(Error::NoHelm { looked: candidates });
        };
        let version = version_of(program)?;
        Ok(Helm {
            program: program.clone(),
            version,
        })
    }

    /// The path of the binary.
    pub fn program(&self) -> &Path {
        &self.program
    }

    /// Returns a command that is isolated from the user's environment.
    pub(crate) fn isolated_command(&self, home: &Path) -> Command {
        // The command may run in another folder.
        let program = std::path::absolute(&self.program);
        let mut command = without_environment(program.as_ref().unwrap_or(&self.program));
        command
            .env("HOME", home)
            .env("HELM_CACHE_HOME", home.join("cache"))
            .env("HELM_CONFIG_HOME", home.join("config"))
            .env("HELM_DATA_HOME", home.join("data"))
            .env("KUBECONFIG", home.join("none"))
            .env("TMPDIR", home);
        command
    }

    /// Returns an isolated command without network access.
    pub(crate) fn command(&self, home: &Path) -> Command {
        let mut command = self.isolated_command(home);
        // Helm should make no requests. If it does, they fail at an unused port.
        for name in ["HTTP_PROXY", "HTTPS_PROXY", "http_proxy", "https_proxy"] {
            command.env(name, "http://127.0.0.1:9");
        }
        command
    }
}

fn without_environment(program: &Path) -> Command {
    let mut command = Command::new(program);
    command.env_clear();
    command
}

fn is_program(path: &Path) -> bool {
    use std::os::unix::fs::PermissionsExt as _;
    path.metadata()
        .is_ok_and(|file| file.is_file() && file.permissions().mode() & 0o111 != 0)
}

/// Returns the version of `program` if it is a supported Helm.
fn version_of(program: &Path) -> Result<String, Error> {
    let invalid = |why: String| Error::Helm {
        program: program.to_owned(),
        why,
    };
    let mut command = without_environment(program);
    command.args(["version", "--template", "{{.Version}}"]);
    let reported = match process::run(command) {
        Ok(Output { status, stdout, .. }) if status.success() => stdout,
        Ok(Output { stderr, .. }) => {
            return Err(invalid(format!(
                "it does not say its version: {}",
                process::message(&stderr)
            )));
        }
        Err(failure) => return Err(invalid(format!("it does not say its version: {failure}"))),
    };
    let reported = reported.trim();
    let version = Version::parse(reported.trim_start_matches('v'));
    let oldest = Version::parse(MIN_VERSION);
    match (version, oldest) {
        (Ok(version), Ok(oldest)) if version >= oldest => Ok(reported.to_owned()),
        (Ok(_), _) => Err(invalid(format!(
            "it is {reported}, and {MIN_VERSION} or newer is needed"
        ))),
        (Err(_), _) => Err(invalid(format!(
            "it is no Helm: asked for its version it said \"{}\"",
            kubepkg_core::error::shown(reported)
        ))),
    }
}
