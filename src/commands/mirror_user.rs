//! `mirror user`: who may log in to a mirror.

mod target;

use std::path::{Path, PathBuf};

use kubepkg_core::text;
use kubepkg_mirror::access::{AccessFiles, Action, Gate, Users, Who};
use kubepkg_mirror::store::FileStore;
use serde_json::json;
use zeroize::Zeroizing;

use self::target::Target;
use super::{bucket_place, store_folder};
use crate::error::CommandError;
use crate::flags::{Format, Reporting};
use crate::printer::{Printer, table};

/// Longest file with a password, in bytes.
const MAX_FILE: u64 = 1024;

/// Those without a login, in place of a user's name, which nobody may have.
const ANYONE: &str = "anyone";

const HINT: &str =
    "`kubepkg mirror user list` names all of them; anyone stands for who shows no login";

/// Where users are kept.
#[derive(Clone, Debug, clap::Args)]
pub struct Where {
    /// Use the file `users` in this store's folder
    #[arg(long, value_name = "DIR", required_unless_present = "htpasswd")]
    pub store: Option<PathBuf>,
    /// Use this file instead, as `mirror serve --htpasswd` does
    #[arg(long, value_name = "FILE")]
    pub htpasswd: Option<PathBuf>,
}

/// Flags of `mirror user add`.
#[derive(Debug, clap::Args)]
#[command(
    after_help = "Example:\n  kubepkg mirror user add alice --store /srv/mirror",
    after_long_help = "Asks for a password and stores its bcrypt hash in htpasswd format. For an \
                       existing user, changes the password. A running mirror picks it up within \
                       seconds. Users may push and everyone may read, unless rules say otherwise \
                       (mirror serve --access).\n\n\
                       Example:\n  kubepkg mirror user add robot --store /srv/mirror \
                       --password-file robot.txt"
)]
pub struct Add {
    /// The user's name
    #[arg(value_name = "NAME")]
    pub name: String,
    /// Where.
    #[command(flatten)]
    pub place: Where,
    /// Read the password from this file, or from standard input with -, and do not ask
    #[arg(long, value_name = "FILE")]
    pub password_file: Option<PathBuf>,
}

/// Flags of `mirror user rm`.
#[derive(Debug, clap::Args)]
#[command(
    after_help = "Example:\n  kubepkg mirror user rm alice --store /srv/mirror",
    after_long_help = "Removes the user. Within seconds a running mirror refuses the user's \
                       password and tokens. Content that the user pushed stays.\n\n\
                       Example:\n  kubepkg mirror user rm alice --store /srv/mirror"
)]
pub struct Remove {
    /// The user's name
    #[arg(value_name = "NAME")]
    pub name: String,
    /// Where.
    #[command(flatten)]
    pub place: Where,
}

/// Flags of `mirror user list`.
#[derive(Debug, clap::Args)]
#[command(after_help = "Example:\n  kubepkg mirror user list --store /srv/mirror")]
pub struct List {
    /// Where.
    #[command(flatten)]
    pub place: Where,
}

/// Flags of `mirror user may`.
#[derive(Debug, clap::Args)]
#[command(
    after_help = "Example:\n  kubepkg mirror user may alice team/app --store /srv/mirror --access \
                  access.yaml",
    after_long_help = "Shows whether the user may pull, push and delete, and which rule decides. \
                       The name `anyone` stands for clients without a login. The repository or \
                       file need not exist. Changes nothing.\n\n\
                       Example:\n  kubepkg mirror user may anyone docker.io/library/busybox \
                       --store /srv/mirror"
)]
pub struct May {
    /// The user's name, or anyone for those without a login
    #[arg(value_name = "NAME")]
    pub name: String,
    /// The repository as HOST/PATH, or a carried file as files.kubepkg.dev/NAME
    #[arg(value_name = "REPOSITORY", value_parser = Target::parse)]
    pub repository: Target,
    /// Where.
    #[command(flatten)]
    pub place: Where,
    /// Apply these rules, as `mirror serve --access` does
    #[arg(long, value_name = "FILE")]
    pub access: Option<PathBuf>,
    /// Assume that the mirror runs with --anonymous-push
    #[arg(long)]
    pub anonymous_push: bool,
    /// The output format.
    #[command(flatten)]
    pub reporting: Reporting,
}

impl Where {
    fn users(&self) -> anyhow::Result<(Users, PathBuf)> {
        let file = match (&self.htpasswd, &self.store) {
            (Some(file), _) => file.clone(),
            (None, Some(store)) => {
                bucket_place::refuse(
                    store,
                    "mirror user",
                    "each mirror on a bucket has its own users: give --store the folder of \
                     `kubepkg mirror serve --local`",
                )?;
                store_folder::must_exist(store)?;
                FileStore::users_file(store)
            }
            (None, None) => {
                return Err(CommandError::usage("no store is named")
                    .hint("add --store /srv/mirror")
                    .into());
            }
        };
        Ok((Users::at(file.clone()), file))
    }
}

/// Verbs on the users of a mirror.
#[derive(Debug, clap::Subcommand)]
pub enum MirrorUserVerb {
    /// Add a user, or change a user's password
    Add(Add),
    /// Remove a user from a mirror
    Rm(Remove),
    /// List the users of a mirror
    List(List),
    /// Show a user's permissions for a repository, and the rule that applies
    May(May),
}

/// Runs the subcommand.
pub fn run(verb: MirrorUserVerb, printer: &Printer) -> anyhow::Result<()> {
    match verb {
        MirrorUserVerb::Add(arguments) => add(&arguments, printer),
        MirrorUserVerb::Rm(arguments) => remove(&arguments, printer),
        MirrorUserVerb::List(arguments) => {
            let (users, file) = arguments.place.users()?;
            let names = users.list()?;
            if names.is_empty() {
                printer.say(&format!("there are no users in {}", file.display()));
                return Ok(());
            }
            printer.answer(&names.join("\n"))
        }
        MirrorUserVerb::May(arguments) => may(&arguments, printer),
    }
}

fn add(arguments: &Add, printer: &Printer) -> anyhow::Result<()> {
    let (users, file) = arguments.place.users()?;
    let password = match &arguments.password_file {
        Some(path) => from_file(path)?,
        None => ask(&arguments.name)?,
    };
    let name = kubepkg_core::error::shown(&arguments.name);
    let file = file.display();
    match users.set(&arguments.name, &password)? {
        true => printer.say(&format!("{name} has another password now ({file})")),
        false => printer.say(&format!("{name} may log in now ({file})")),
    }
    if password.trim() != password.as_str() {
        printer.warn("the password begins or ends with a space, which is part of it");
    }
    Ok(())
}

fn remove(arguments: &Remove, printer: &Printer) -> anyhow::Result<()> {
    let (users, file) = arguments.place.users()?;
    let name = kubepkg_core::error::shown(&arguments.name);
    if !users.remove(&arguments.name)? {
        return Err(
            CommandError::not_found(format!("there is no user \"{name}\""))
                .at(file.display())
                .into(),
        );
    }
    printer.say(&format!("{name} may not log in any more"));
    Ok(())
}

fn may(arguments: &May, printer: &Printer) -> anyhow::Result<()> {
    let (_, file) = arguments.place.users()?;
    let named = arguments.place.htpasswd.is_some();
    let files = AccessFiles {
        passwords: named.then(|| file.clone()),
        users: (!named).then(|| file.clone()),
        rules: arguments.access.clone(),
        ..AccessFiles::default()
    };
    let gate = Gate::open(files, arguments.anonymous_push, 0)?;
    let name = kubepkg_core::error::shown(&arguments.name);
    let who = match arguments.name.as_str() {
        ANYONE => Who::Nobody,
        user if gate.users().iter().any(|known| known == user) => Who::User(user.into()),
        _ => {
            let absent = CommandError::not_found(format!("there is no user \"{name}\""));
            return Err(absent.at(file.display()).hint(HINT).into());
        }
    };
    let target = &arguments.repository;
    if let Some(store) = &arguments.place.store {
        target.load_file_name(&gate, store, printer)?;
    }
    let repository = target.to_string();
    let decisions = Action::ALL.map(|action| (action.as_str(), target.decide(&gate, &who, action)));
    match arguments.reporting.output {
        Format::Json => {
            let actions = decisions.map(|(action, decision)| {
                let rule = decision.rule.as_ref();
                json!({
                    "action": action,
                    "allowed": decision.allowed,
                    "rule": rule.map(|rule| &rule.place),
                    "path": rule.map(|rule| &rule.path),
                })
            });
            printer.answer_json(&json!({
                "user": who.user(),
                "repository": repository,
                "actions": actions,
            }))
        }
        Format::Table => {
            let rows = decisions.map(|(action, decision)| {
                let may = if decision.allowed { "yes" } else { "no" };
                let by = match decision.rule {
                    Some(rule) => format!("{} ({})", rule.place, rule.path),
                    None => "no rule".to_owned(),
                };
                vec![action.to_owned(), may.to_owned(), by]
            });
            printer.say(&format!("{name} and {repository}:"));
            printer.answer(&table(&["ACTION", "MAY", "BY"], &rows))
        }
    }
}

/// Blank lines and the line end are not part of the password. Spaces on its line are.
fn from_file(path: &Path) -> Result<Zeroizing<String>, CommandError> {
    let failed = |error| CommandError::io("cannot read the password", error).at(path.display());
    let read = match path.as_os_str() == "-" {
        true => text::read(std::io::stdin(), MAX_FILE),
        false => text::read_file(path, MAX_FILE),
    };
    let text = Zeroizing::new(read.map_err(failed)?);
    let lines: Vec<&str> = text
        .lines()
        .filter(|line| !line.trim().is_empty())
        .collect();
    Ok(Zeroizing::new(lines.join("\n")))
}

fn ask(name: &str) -> Result<Zeroizing<String>, CommandError> {
    let name = kubepkg_core::error::shown(name);
    let prompt = |prompt: String| {
        rpassword::prompt_password(prompt)
            .map(Zeroizing::new)
            .map_err(|error| {
                CommandError::usage("a password is needed, and there is no terminal to ask on")
                    .because(error)
                    .hint(
                        "name a file that holds it: --password-file FILE, or - for standard input",
                    )
            })
    };
    let first = prompt(format!("password for {name}: "))?;
    match *first == *prompt("the same password again: ".to_owned())? {
        true => Ok(first),
        false => Err(CommandError::usage("the two passwords differ").hint("run it again")),
    }
}
