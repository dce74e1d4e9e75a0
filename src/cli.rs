//! The command line: verbs, flags and what they mean. No file is touched here.

mod dispatch;
mod environment;
mod hints;
mod home;
mod layers;
mod refused;
mod settings_file;

use std::ffi::{OsStr, OsString};
use std::path::Path;

use clap::error::ErrorKind;
use clap::{CommandFactory as _, FromArgMatches as _, Parser, Subcommand};

pub use dispatch::run;
pub use environment::Environment;
use hints::HintFilter;
use refused::Refused;
use settings_file::SettingsFile;

use crate::commands;
use crate::commands::mirror_user::MirrorUserVerb;
use crate::flags::{Format, Logging};

/// Manage Kubernetes packages behind an air gap.
///
/// A signed index lists packages. `bundle create` puts packages and all they need into one file. At
/// the disconnected site, `bundle import` verifies that file with local keys and fills a store, and
/// `mirror serve` serves the store to nodes and Helm.
#[derive(Debug, Parser)]
#[command(
    name = "kubepkg",
    version,
    propagate_version = false,
    after_help = "Set a flag in the environment as KUBEPKG_<FLAG>, for example \
                  KUBEPKG_STORE=/srv/mirror; separate list items with commas. Flags that weaken \
                  a check or overwrite files have no variable. A flag overrides its variable, and \
                  a key flag overrides all key variables. `trust root` takes the content of a \
                  root from flags only.\n\n\
                  Example:\n  kubepkg bundle create web -o site.tar --repo \
                  https://packages.example.com/index.yaml --public-key release.pub"
)]
pub struct Cli {
    /// Logging flags.
    #[command(flatten)]
    pub logging: Logging,
    /// What to do.
    #[command(subcommand)]
    pub verb: Verb,
    /// Fits hints to the flags of this verb.
    #[arg(skip)]
    pub hints: HintFilter,
}

/// The verbs, grouped by what they work on.
#[derive(Debug, Subcommand)]
pub enum Verb {
    /// Create, verify and import bundles, which carry packages over an air gap
    #[command(subcommand)]
    Bundle(BundleVerb),
    /// Run and maintain the registry of a disconnected site
    #[command(subcommand)]
    Mirror(MirrorVerb),
    /// Write settings that make nodes pull from a mirror
    #[command(subcommand)]
    NodeConfig(NodeConfigVerb),
    /// Publish, inspect and configure package repositories
    #[command(subcommand)]
    Repo(RepoVerb),
    /// Manage roots of trust, signatures and trust records
    #[command(subcommand)]
    Trust(TrustVerb),
    /// Find the container images that charts and manifests run
    Images(commands::images::Arguments),
    /// Publish a folder as a package tree in a registry
    Push(commands::push::Arguments),
    /// Find packages by name and description
    Search(commands::search::Arguments),
    /// Show what installing packages would change
    Plan(commands::plan::Arguments),
    /// Run the operator that installs packages in a cluster
    #[cfg(feature = "operator")]
    #[command(subcommand)]
    Operator(commands::operator::OperatorVerb),
    /// Print the CustomResourceDefinitions that the operator needs
    #[cfg(feature = "operator")]
    Crds(commands::operator::crds::Arguments),
    /// Show the version and the formats this kubepkg reads and writes
    Version(commands::version::Arguments),
}

/// Verbs on bundles.
#[derive(Debug, Subcommand)]
pub enum BundleVerb {
    /// Put packages and everything they need into one file
    Create(Box<commands::bundle_create::Arguments>),
    /// List the content of a bundle without verifying it
    Inspect(commands::bundle_inspect::Arguments),
    /// Verify the signatures and all content of a bundle
    Verify(commands::bundle_verify::Arguments),
    /// Verify a bundle and import it into a mirror's store
    Import(Box<commands::bundle_import::Arguments>),
    /// Sign a bundle, including content that belongs to no package
    Sign(commands::bundle_sign::Arguments),
}

/// Verbs on mirrors.
#[derive(Debug, Subcommand)]
pub enum MirrorVerb {
    /// Serve a store as an OCI registry and chart repository
    Serve(Box<commands::mirror_serve::Arguments>),
    /// List the repositories in a store with their sizes
    List(commands::mirror_list::Arguments),
    /// Show the details of an image, or totals for the store
    Stat(commands::mirror_stat::Arguments),
    /// Copy an image within a store, or a store into a bucket
    Copy(commands::mirror_copy::Arguments),
    /// Add a tag to an image in a store
    Tag(commands::mirror_tag::Arguments),
    /// Remove a tag or an image from a store
    Rm(commands::mirror_rm::Arguments),
    /// Remove content that only old imports need
    Prune(commands::mirror_prune::Arguments),
    /// Check a store for damage, and optionally repair it
    Check(commands::mirror_check::Arguments),
    /// Delete unreferenced content to free space
    Gc(commands::mirror_gc::Arguments),
    /// List the missing images that clients requested
    Wanted(commands::mirror_wanted::Arguments),
    /// Back up a store, even while it is served
    Backup(commands::mirror_backup::Arguments),
    /// Manage the users of a mirror
    #[command(subcommand)]
    User(MirrorUserVerb),
}

/// Kinds of node settings.
#[derive(Debug, Subcommand)]
pub enum NodeConfigVerb {
    /// Write containerd's certs.d folder: one hosts.toml for each registry
    Containerd(commands::node_config::Containerd),
    /// Write a Talos machine configuration patch with registry mirrors
    Talos(commands::node_config::Talos),
}

/// Verbs on repositories.
#[derive(Debug, Subcommand)]
pub enum RepoVerb {
    /// Make a key pair for signing indexes
    Keygen(commands::repo_keygen::Arguments),
    /// Make a signed index of the package files in a folder
    Index(commands::repo_index::Arguments),
    /// Mark a published version as withdrawn
    Withdraw(commands::repo_withdraw::Arguments),
    /// Show the packages, signers and expiry of an index
    Show(commands::repo_show::Show),
    /// Check that an index would be accepted
    Verify(commands::repo_show::Verify),
    /// Add a package repository to your configuration
    Add(commands::repo_config::Add),
    /// List the configured package repositories
    List(commands::repo_config::List),
    /// Remove a package repository from your configuration
    Remove(commands::repo_config::Remove),
}

/// Verbs on trust.
#[derive(Debug, Subcommand)]
pub enum TrustVerb {
    /// Create or update a root of trust
    #[command(subcommand)]
    Root(TrustRootVerb),
    /// Sign a root, an index, or versions of packages
    Sign(commands::trust_sign::Arguments),
    /// Show a root of trust, a trust file or the trust records
    Show(commands::trust_show::Arguments),
    /// Reset the trust record of a package repository
    Reset(commands::trust_reset::Arguments),
}

/// Verbs on roots of trust.
#[derive(Debug, Subcommand)]
pub enum TrustRootVerb {
    /// Make the first version of a root of trust
    New(commands::trust_root::New),
    /// Make the next version of a root of trust
    Next(commands::trust_root::Next),
}

impl Verb {
    /// Whether the user wants JSON, errors included.
    pub fn wants_json(&self) -> bool {
        let reporting = match self {
            Verb::Version(arguments) => &arguments.reporting,
            Verb::Bundle(BundleVerb::Inspect(arguments)) => &arguments.reporting,
            Verb::Bundle(BundleVerb::Verify(arguments)) => &arguments.reporting,
            Verb::Bundle(BundleVerb::Import(arguments)) => &arguments.reporting,
            Verb::Repo(RepoVerb::List(arguments)) => &arguments.reporting,
            Verb::Repo(RepoVerb::Show(arguments)) => &arguments.reporting,
            Verb::Repo(RepoVerb::Verify(arguments)) => &arguments.reporting,
            Verb::Push(arguments) => &arguments.reporting,
            Verb::Search(arguments) => &arguments.reporting,
            Verb::Plan(arguments) => &arguments.reporting,
            Verb::Trust(TrustVerb::Show(arguments)) => &arguments.reporting,
            Verb::Mirror(MirrorVerb::List(arguments)) => &arguments.reporting,
            Verb::Mirror(MirrorVerb::Stat(arguments)) => &arguments.reporting,
            Verb::Mirror(MirrorVerb::Check(arguments)) => &arguments.reporting,
            Verb::Mirror(MirrorVerb::Wanted(arguments)) => &arguments.reporting,
            Verb::Mirror(MirrorVerb::Gc(arguments)) => &arguments.reporting,
            Verb::Mirror(MirrorVerb::Prune(arguments)) => &arguments.reporting,
            Verb::Mirror(MirrorVerb::Backup(arguments)) => &arguments.reporting,
            Verb::Mirror(MirrorVerb::User(MirrorUserVerb::May(arguments))) => &arguments.reporting,
            #[cfg(feature = "operator")]
            Verb::Operator(_) | Verb::Crds(_) => return false,
            Verb::Images(arguments) => {
                return arguments.output == commands::images::Form::Json;
            }
            Verb::Bundle(BundleVerb::Create(_) | BundleVerb::Sign(_))
            | Verb::Mirror(_)
            | Verb::NodeConfig(_)
            | Verb::Repo(_)
            | Verb::Trust(_) => return false,
        };
        reporting.output == Format::Json
    }

    /// The store that is worked on, where it is the mirror's.
    pub fn store(&self) -> Option<&Path> {
        let verb = match self {
            Verb::Mirror(verb) => verb,
            Verb::Bundle(BundleVerb::Import(arguments)) => return Some(&arguments.store),
            Verb::Trust(TrustVerb::Show(arguments)) => return arguments.store.as_deref(),
            Verb::Trust(TrustVerb::Reset(arguments)) => return arguments.store.as_deref(),
            _ => return None,
        };
        Some(match verb {
            MirrorVerb::Serve(arguments) => &arguments.store,
            MirrorVerb::List(arguments) => &arguments.store,
            MirrorVerb::Stat(arguments) => &arguments.store,
            MirrorVerb::Copy(arguments) => arguments.store.as_deref()?,
            MirrorVerb::Tag(arguments) => &arguments.store,
            MirrorVerb::Rm(arguments) => &arguments.store,
            MirrorVerb::Prune(arguments) => &arguments.store,
            MirrorVerb::Check(arguments) => &arguments.store,
            MirrorVerb::Gc(arguments) => &arguments.store,
            MirrorVerb::Wanted(arguments) => &arguments.store,
            MirrorVerb::Backup(arguments) => &arguments.store,
            MirrorVerb::User(_) => return None,
        })
    }
}

impl Cli {
    /// The verbosity of the log. The operator has no other output, so it needs no `-v`.
    pub fn verbosity(&self) -> u8 {
        match self.verb {
            #[cfg(feature = "operator")]
            Verb::Operator(_) => self.logging.verbose.max(1),
            _ => self.logging.verbose,
        }
    }

    /// Reads a command line; the environment fills in flags that are not given.
    pub fn read(arguments: &[OsString], environment: &Environment) -> Result<Cli, Refused> {
        let root = home::expand_paths(Cli::command());
        let mut command = environment.apply(root.clone()).color(color_of(arguments));
        let refused = |error| Refused::new(error, arguments, environment.variables_set());
        if arguments.iter().any(|text| is_secret(text)) || environment.any(is_secret) {
            // no part of it may come into a message, so nothing more is looked at
            let text = "a private key is given in place of the name of a file or variable; \
                        treat that key as known to others if somebody could see this call";
            return Err(refused(command.error(ErrorKind::InvalidValue, text)));
        }
        let file = match SettingsFile::of_call(command.clone(), arguments) {
            Ok(file) => file,
            Err(error) => {
                let mut refused = refused(command.error(ErrorKind::InvalidValue, "settings"));
                refused.settings = Some(Box::new(error));
                return Err(refused);
            }
        };
        let below = |environment: &Environment, file: Option<&SettingsFile>| {
            let whole = match file {
                Some(file) => file.apply(root.clone()),
                None => root.clone(),
            };
            environment.apply(whole).color(color_of(arguments))
        };
        if file.is_some() {
            command = below(environment, file.as_ref());
        }
        let mut matches = command.try_get_matches_from(arguments).map_err(refused)?;
        let by_flags = layers::overruled(|flag| layers::on_the_command_line(&matches, flag));
        let variables = environment.without(&by_flags);
        let mut by_both = layers::overruled(|flag| variables.has(flag));
        by_both.extend(&by_flags);
        if !by_both.is_empty() {
            let file = file.map(|file| file.without(&by_both));
            let command = below(&variables, file.as_ref());
            matches = command.try_get_matches_from(arguments).map_err(refused)?;
        }
        Ok(Cli {
            hints: HintFilter::new(&root, &matches),
            ..Cli::from_arg_matches(&matches).map_err(refused)?
        })
    }
}

/// Whether this is the text of a private key.
fn is_secret(text: &OsStr) -> bool {
    text.to_string_lossy().contains("PRIVATE KEY-----")
}

/// `--color` of a command line that is not parsed yet.
fn color_of(arguments: &[OsString]) -> clap::ColorChoice {
    let text = |at: usize| arguments.get(at).and_then(|a| a.to_str());
    let given = (0..arguments.len()).find_map(|at| match text(at) {
        Some("--color") => text(at + 1),
        Some(argument) => argument.strip_prefix("--color="),
        None => None,
    });
    match given {
        Some("always") => clap::ColorChoice::Always,
        Some("never") => clap::ColorChoice::Never,
        _ => clap::ColorChoice::Auto,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(line: &str) -> Vec<OsString> {
        line.split_whitespace().map(OsString::from).collect()
    }

    fn read(line: &str, variables: &[(&str, &str)]) -> Result<Cli, Refused> {
        Cli::read(&words(line), &Environment::of(variables))
    }

    #[test]
    fn the_tree_is_sound() {
        Cli::command().debug_assert();
        // and also with every variable set
        let all: Vec<(&str, &str)> = environment::VARIABLES
            .iter()
            .map(|v| (v.name, v.example))
            .collect();
        Environment::of(&all).apply(Cli::command()).debug_assert();
    }

    #[test]
    fn a_variable_stands_in_for_a_flag_and_the_flag_wins() {
        let cli = read("kubepkg repo keygen x", &[("KUBEPKG_QUIET", "true")]).unwrap();
        assert!(cli.logging.quiet);
        let line = "kubepkg bundle create web -o x.tar";
        let variables = [("KUBEPKG_REPO", "https://a.example/i,https://b.example/i")];
        let repos = |line: &str| match read(line, &variables).unwrap().verb {
            Verb::Bundle(BundleVerb::Create(arguments)) => arguments.sources.repo,
            other => panic!("{other:?}"),
        };
        assert_eq!(repos(line), ["https://a.example/i", "https://b.example/i"]);
        assert_eq!(repos(&format!("{line} --repo c.yaml")), ["c.yaml"]);
    }

    #[test]
    fn a_private_key_in_a_call_is_not_repeated() {
        let pem = "-----BEGIN PRIVATE KEY-----\nc2VjcmV0\n-----END PRIVATE KEY-----\n";
        for flag in ["--key-env", "--key", "--other"] {
            let mut call = words("kubepkg trust sign root.yaml");
            call.extend([OsString::from(flag), OsString::from(pem)]);
            let refused = Cli::read(&call, &Environment::of(&[])).unwrap_err();
            let text = refused.error.render().to_string();
            assert!(text.contains("a private key is given"), "{text}");
            assert!(!text.contains("c2VjcmV0"), "{text}");
        }
        let variables = [("KUBEPKG_SIGN_KEY", pem)];
        let refused = read("kubepkg repo keygen x", &variables).unwrap_err();
        assert!(!refused.error.render().to_string().contains("c2VjcmV0"));
    }

    #[test]
    fn a_flag_that_names_keys_comes_before_all_variables_that_do() {
        let variables = [
            ("KUBEPKG_PUBLIC_KEY", "a.pub"),
            ("KUBEPKG_TRUST", "trust.yaml"),
            ("KUBEPKG_MAX_AGE", "30d"),
        ];
        let trust = |line: &str| match read(line, &variables).unwrap().verb {
            Verb::Bundle(BundleVerb::Verify(arguments)) => arguments.trust,
            other => panic!("{other:?}"),
        };
        let by_flag = trust("kubepkg bundle verify x.tar --root-key r.pub");
        assert!(by_flag.public_key.is_empty() && by_flag.trust_file.is_none());
        assert_eq!(
            (by_flag.root_key.len(), by_flag.max_age.is_some()),
            (1, true)
        );
        assert_eq!(trust("kubepkg bundle verify x.tar").public_key.len(), 1);
        // a variable for a flag that this verb refuses is not for it
        let line = "kubepkg repo add main https://a.example/i --root-key r.pub";
        let Verb::Repo(RepoVerb::Add(add)) = read(line, &variables).unwrap().verb else {
            panic!("another verb");
        };
        assert_eq!(add.trust.max_age, None);
    }

    #[test]
    fn no_variable_weakens_a_check() {
        let cli = read(
            "kubepkg bundle verify x.tar",
            &[
                ("KUBEPKG_ALLOW_UNSIGNED", "true"),
                ("KUBEPKG_OUTPUT", "json"),
            ],
        )
        .unwrap();
        let Verb::Bundle(BundleVerb::Verify(arguments)) = cli.verb else {
            panic!("another verb");
        };
        assert!(!arguments.trust.allow_unsigned);
        assert_eq!(arguments.reporting.output, Format::Table);
    }

    #[test]
    fn a_bad_value_in_a_variable_is_traced_to_it() {
        let refused = read(
            "kubepkg bundle create web -o x.tar",
            &[("KUBEPKG_JOBS", "many")],
        )
        .unwrap_err();
        assert!(refused.hint().unwrap().contains("KUBEPKG_JOBS"));
    }
}
