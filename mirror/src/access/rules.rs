//! Who may do what where: the first rule whose path fits a repository decides.

mod missed_files;

use std::collections::{BTreeMap, BTreeSet};

use kubepkg_core::yaml::{YamlError, strict};
use serde::Deserialize;

use super::passwords::check_name;
use super::pattern::{Match, Pattern, Resource};

/// Longest file of rules, in bytes.
pub(super) const MAX_FILE: u64 = 1024 * 1024;

/// Most rules: all of them may be looked at for one request.
const MAX_RULES: usize = 1000;

const API_VERSION: &str = "kubepkg.dev/v1";
const KIND: &str = "MirrorAccess";

/// What somebody wants to do with a repository.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// Read it.
    Pull,
    /// Add to it, and move its tags.
    Push,
    /// Take from it.
    Delete,
}

impl Action {
    /// All of them.
    pub const ALL: [Action; 3] = [Action::Pull, Action::Push, Action::Delete];

    /// As rules call it.
    pub fn as_str(self) -> &'static str {
        match self {
            Action::Pull => "pull",
            Action::Push => "push",
            Action::Delete => "delete",
        }
    }
}

/// Whether somebody may do something, and what says so.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decision {
    /// They may.
    pub allowed: bool,
    /// The rule that says so; `None` where none does.
    pub rule: Option<Ruled>,
}

/// A rule that decides.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ruled {
    /// Where in the file it says who may: `rules[1].push`.
    pub place: String,
    /// Its path.
    pub path: String,
}

/// Everybody, with a login or without.
pub(super) const ANYONE: &str = "anyone";

/// Everybody with a login.
pub(super) const USERS: &str = "users";

/// Who may do something.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Those {
    anyone: bool,
    users: bool,
    named: BTreeSet<String>,
}

impl Those {
    fn include(&self, user: Option<&str>) -> bool {
        match user {
            None => self.anyone,
            Some(user) => self.anyone || self.users || self.named.contains(user),
        }
    }
}

/// What somebody may do without a login where no rule says otherwise.
#[derive(Clone, Copy, Debug, Default, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "lowercase")]
enum Anonymous {
    /// Read.
    #[default]
    Pull,
    /// Nothing.
    None,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct File {
    api_version: String,
    kind: String,
    #[serde(default)]
    anonymous: Anonymous,
    #[serde(default)]
    groups: BTreeMap<String, Vec<String>>,
    #[serde(default)]
    rules: Vec<FileRule>,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct FileRule {
    path: String,
    pull: Option<Vec<String>>,
    push: Option<Vec<String>>,
    delete: Option<Vec<String>>,
}

/// The rules.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Rules {
    anonymous: Anonymous,
    rules: Vec<Rule>,
    /// The groups.
    groups: BTreeSet<String>,
    /// Who is named as a user, and where first.
    named: BTreeMap<String, String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Rule {
    path: Pattern,
    /// What `path` means if it was copied from a URL, as in `files/secret/**`.
    url_path: Option<Pattern>,
    pull: Option<Those>,
    push: Option<Those>,
    delete: Option<Those>,
}

/// Why rules do not count.
#[derive(Debug)]
pub enum RulesError {
    /// They do not read.
    Yaml(YamlError),
    /// They read, and mean nothing: where, and why.
    Meaning(String, String),
}

impl Rules {
    /// Reads rules. Whom they name need not be a user: [`Rules::doubts`] says who is none.
    pub fn parse(text: &str) -> Result<Rules, RulesError> {
        let file: File = strict::settings(text).map_err(RulesError::Yaml)?;
        let wrong = |place: &str, why: String| RulesError::Meaning(place.to_owned(), why);
        if file.api_version != API_VERSION || file.kind != KIND {
            let why = format!("begin it with apiVersion: {API_VERSION} and kind: {KIND}");
            return Err(wrong("apiVersion, kind", why));
        }
        if file.rules.len() > MAX_RULES {
            let why = format!("there are more than {MAX_RULES} rules");
            return Err(wrong("rules", why));
        }
        let mut named = BTreeMap::new();
        for (name, members) in &file.groups {
            let place = format!("groups.{name}");
            if [ANYONE, USERS].contains(&name.as_str()) {
                return Err(wrong(
                    &place,
                    format!("\"{name}\" has a meaning of its own"),
                ));
            }
            check_name(name).map_err(|why| wrong(&place, why))?;
            for member in members {
                check_name(member).map_err(|why| wrong(&place, why))?;
                if file.groups.contains_key(member) {
                    let why = format!("\"{member}\" is a group, and groups hold users");
                    return Err(wrong(&place, why));
                }
                named.entry(member.clone()).or_insert(place.clone());
            }
        }
        let mut those = |place: String, names: Option<Vec<String>>| {
            let Some(names) = names else {
                return Ok(None);
            };
            let mut those = Those::default();
            for name in names {
                match name.as_str() {
                    ANYONE => those.anyone = true,
                    USERS => those.users = true,
                    _ => match file.groups.get(&name) {
                        Some(members) => those.named.extend(members.iter().cloned()),
                        None => {
                            check_name(&name).map_err(|why| wrong(&place, why))?;
                            named.entry(name.clone()).or_insert(place.clone());
                            those.named.insert(name);
                        }
                    },
                }
            }
            Ok(Some(those))
        };
        let mut rules = Vec::with_capacity(file.rules.len());
        for (at, rule) in file.rules.into_iter().enumerate() {
            let place = |member: &str| format!("rules[{at}].{member}");
            let path = Pattern::parse(&rule.path).map_err(|why| wrong(&place("path"), why))?;
            rules.push(Rule {
                url_path: rule.pull.as_ref().and_then(|_| path.read_as_url()),
                path,
                pull: those(place("pull"), rule.pull)?,
                push: those(place("push"), rule.push)?,
                delete: those(place("delete"), rule.delete)?,
            });
        }
        Ok(Rules {
            anonymous: file.anonymous,
            rules,
            groups: file.groups.into_keys().collect(),
            named,
        })
    }

    /// What is odd about these rules where the users are these, and where. Nobody may do
    /// anything by it: whoever is no user cannot log in, and a name that is a group's and a
    /// user's means the group.
    pub fn doubts(&self, is_user: &dyn Fn(&str) -> bool) -> Vec<(String, String)> {
        let strangers = self.named.iter().filter(|(name, _)| !is_user(name));
        let strangers = strangers.map(|(name, place)| {
            let why = format!(
                "\"{name}\" is neither a user nor a group, nor \"{ANYONE}\" or \"{USERS}\"; make the \
                 user (kubepkg mirror user add), or take the name out of the rules"
            );
            (place.clone(), why)
        });
        let twice = self.groups.iter().filter(|name| is_user(name));
        let twice = twice.map(|name| {
            let why = format!("\"{name}\" is a user too; give the group another name");
            (format!("groups.{name}"), why)
        });
        let mut doubts: Vec<(String, String)> = strangers.chain(twice).collect();
        doubts.sort_unstable();
        doubts
    }

    /// Whether `user` (`None`: without a login) may do this with `repository`. `open`: where no
    /// rule says otherwise everybody may write.
    pub fn allow(&self, user: Option<&str>, action: Action, repository: &str, open: bool) -> bool {
        self.evaluate(user, action, &Resource::at(repository), open)
            .0
    }

    /// The same, and which rule says so.
    pub fn decide(
        &self,
        user: Option<&str>,
        action: Action,
        repository: &str,
        open: bool,
    ) -> Decision {
        self.explain(user, action, &Resource::at(repository), open)
    }

    /// Decides about `resource` and names the deciding rule.
    pub(super) fn explain(
        &self,
        user: Option<&str>,
        action: Action,
        resource: &Resource<'_>,
        open: bool,
    ) -> Decision {
        let (allowed, at) = self.evaluate(user, action, resource, open);
        let rule = at.and_then(|at| {
            let (member, _) = self.rules[at].member(action)?;
            Some(Ruled {
                place: format!("rules[{at}].{}", member.as_str()),
                path: self.rules[at].path.to_string(),
            })
        });
        Decision { allowed, rule }
    }

    /// Returns whether the action is allowed, and the position of the rule that decides.
    pub(super) fn evaluate(
        &self,
        user: Option<&str>,
        action: Action,
        resource: &Resource<'_>,
        open: bool,
    ) -> (bool, Option<usize>) {
        let default = match action {
            Action::Pull => user.is_some() || self.anonymous == Anonymous::Pull,
            Action::Push | Action::Delete => user.is_some() || open,
        };
        for (at, rule) in self.rules.iter().enumerate() {
            let allowed = || {
                rule.member(action)
                    .map_or(default, |(_, those)| those.include(user))
            };
            match rule.matches(action, resource) {
                Match::Yes => return (allowed(), Some(at)),
                Match::Possible if !allowed() => return (false, Some(at)),
                Match::Possible | Match::No => {}
            }
        }
        (default, None)
    }

    /// Whether any rule tells carried files apart.
    pub(super) fn select_files(&self) -> bool {
        self.rules
            .iter()
            .flat_map(Rule::patterns)
            .any(Pattern::selects_files)
    }

    /// Whether any rule may match `resource` without being certain to.
    pub(super) fn may_match(&self, resource: &Resource<'_>) -> bool {
        let mut patterns = self.rules.iter().flat_map(Rule::patterns);
        patterns.any(|pattern| pattern.matches(resource) == Match::Possible)
    }

    /// Returns place and message for each rule that protects less than it appears to.
    pub(super) fn ineffective(&self) -> impl Iterator<Item = (String, String)> {
        let why = "a rule for one chart archive does not hide the same chart in the OCI registry; \
                   name the chart without version, like charts.example.com/stable/web";
        self.rules
            .iter()
            .enumerate()
            .filter(|(_, rule)| rule.patterns().all(Pattern::names_chart_archive))
            .map(|(at, _)| (format!("rules[{at}].path"), why.to_owned()))
    }

    /// Whether anybody at all may write anywhere. `logins`: there are users; `open`: where no
    /// rule says otherwise everybody may write.
    pub fn let_write(&self, logins: bool, open: bool) -> bool {
        let lets = |those: Option<&Those>| match those {
            Some(those) => those.anyone || logins && (those.users || !those.named.is_empty()),
            None => logins || open,
        };
        for rule in &self.rules {
            let delete = rule.delete.as_ref().or(rule.push.as_ref());
            if lets(rule.push.as_ref()) || lets(delete) {
                return true;
            }
            if rule.path.matches_everything() {
                // no other one is ever asked
                return false;
            }
        }
        logins || open
    }

    /// Whether everybody may read everything.
    pub fn are_open(&self) -> bool {
        let anyone = |rule: &Rule| rule.pull.as_ref().is_none_or(|those| those.anyone);
        self.anonymous == Anonymous::Pull && self.rules.iter().all(anyone)
    }
}

impl Rule {
    fn patterns(&self) -> impl Iterator<Item = &Pattern> {
        std::iter::once(&self.path).chain(&self.url_path)
    }

    fn matches(&self, action: Action, resource: &Resource<'_>) -> Match {
        match (self.path.matches(resource), action, &self.url_path) {
            (Match::No, Action::Pull, Some(path)) if path.matches(resource) != Match::No => {
                Match::Possible
            }
            (found, ..) => found,
        }
    }

    /// The member that says who may do `action`; `delete` defaults to `push`.
    fn member(&self, action: Action) -> Option<(Action, &Those)> {
        let those = match action {
            Action::Pull => &self.pull,
            Action::Push => &self.push,
            Action::Delete if self.delete.is_none() => return self.member(Action::Push),
            Action::Delete => &self.delete,
        };
        Some((action, those.as_ref()?))
    }
}

#[cfg(test)]
mod tests;
