//! The `path` of an access rule, and what it matches.
//!
//! A carried file has two names: the path that users see (`files.kubepkg.dev/secret/plan.txt`)
//! and the repository that stores it (`files.kubepkg.dev/secret-plan-txt-<hash>`). Both lead to
//! the same bytes, so both get the same decision.

use std::fmt;

use kubepkg_core::error::shown;
use kubepkg_core::file::{self, FileName};
use kubepkg_core::location::upstream_host;
use kubepkg_core::reference::{DOCKER_HUB, canonical_host};

use crate::route::decode;

/// What a request accesses.
#[derive(Debug)]
pub(super) enum Resource<'a> {
    /// An OCI repository, a chart folder or a file of a package repository.
    Path(&'a str),
    /// A carried file.
    File { path: String, repository: String },
    /// The repository of a carried file whose name is unknown: it is absent or has no manifest.
    UnknownFile(&'a str),
}

impl<'a> Resource<'a> {
    pub(super) fn at(path: &'a str) -> Resource<'a> {
        match file::may_store_file_in(path, "") {
            true => Resource::UnknownFile(path),
            false => Resource::Path(path),
        }
    }

    pub(super) fn file(name: &FileName) -> Resource<'a> {
        Resource::File {
            path: name.rule_path(),
            repository: name.mirror_repository(),
        }
    }
}

/// Whether a pattern matches a resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Match {
    No,
    /// The rule may be meant for this resource. It can deny access but cannot grant it.
    Possible,
    Yes,
}

/// A path with wildcards.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Pattern {
    /// `*` matches any one element.
    elements: Vec<String>,
    /// The path ends with `**`.
    recursive: bool,
}

impl Pattern {
    /// Parses `path`, and refuses one that can never match.
    pub(super) fn parse(path: &str) -> Result<Pattern, String> {
        let pattern = Pattern::split(path);
        let Err(mut why) = pattern.validate() else {
            return Ok(pattern);
        };
        if let Some(meant) = without_route(path.trim_start_matches('/'))
            && Pattern::split(&meant).validate().is_ok()
        {
            why = format!("write it {}", shown(&meant));
        }
        Err(format!("\"{}\" matches nothing: {why}", shown(path)))
    }

    fn split(path: &str) -> Pattern {
        let mut elements: Vec<String> = path.split('/').map(str::to_owned).collect();
        let recursive = elements.pop_if(|last| last == "**").is_some();
        Pattern {
            elements,
            recursive,
        }
    }

    fn validate(&self) -> Result<(), String> {
        let Some(first) = self.elements.first() else {
            return Ok(());
        };
        for element in &self.elements {
            validate_element(element, first == file::HOST)?;
        }
        if let Some(host) = canonical_host(first).filter(|host| host != first) {
            return Err(format!("the mirror calls this host {host}"));
        }
        match &self.elements[..] {
            [host, name] if host == DOCKER_HUB && name != "*" && !self.recursive => {
                Err(format!("write it {host}/library/{name}"))
            }
            _ => Ok(()),
        }
    }

    /// What this pattern means if it was copied from a URL of the mirror, where that differs.
    pub(super) fn read_as_url(&self) -> Option<Pattern> {
        let written = self.to_string();
        let path = without_route(&written).or_else(|| decode(&written).map(String::from))?;
        (path != written).then(|| Pattern::split(&path))
    }

    /// What this pattern would be if it was meant for carried files and lacks their host, a final
    /// `**`, or both. The closest comes first.
    pub(super) fn file_corrections(&self) -> Vec<Pattern> {
        let mut exact = self.clone();
        match self.elements.first().map(String::as_str) {
            None | Some("*") => return Vec::new(),
            Some(file::HOST) => {}
            Some(_) => exact.elements.insert(0, file::HOST.to_owned()),
        }
        let folder = Pattern {
            recursive: true,
            ..exact.clone()
        };
        [exact, folder]
            .into_iter()
            .filter(|other| other != self)
            .collect()
    }

    pub(super) fn matches_everything(&self) -> bool {
        self.recursive && self.elements.is_empty()
    }

    /// Whether it matches some carried files and not others.
    pub(super) fn selects_files(&self) -> bool {
        matches!(&self.elements[..], [host, _, ..] if host == file::HOST || host == "*")
    }

    /// Whether it names one archive of a classic chart repository.
    pub(super) fn names_chart_archive(&self) -> bool {
        let is_archive = |name: &String| name.ends_with(".tgz") || name.ends_with(".tgz.prov");
        !self.selects_files() && self.elements.last().is_some_and(is_archive)
    }

    pub(super) fn matches(&self, resource: &Resource<'_>) -> Match {
        match resource {
            Resource::Path(path) if self.matches_path(path) => Match::Yes,
            Resource::Path(_) => Match::No,
            Resource::File { path, .. } if self.matches_path(path) => Match::Yes,
            Resource::File { repository, .. } => self.matches_file_repository(repository),
            Resource::UnknownFile(repository) => match self.matches_file_repository(repository) {
                Match::No if self.may_match_file_in(repository) => Match::Possible,
                found => found,
            },
        }
    }

    fn matches_path(&self, path: &str) -> bool {
        let mut rest = path.split('/');
        let next = |want: &String| rest.next().is_some_and(|got| want == "*" || want == got);
        self.elements.iter().all(next) && (self.recursive || rest.next().is_none())
    }

    /// `files.kubepkg.dev/*` matches the repository of every file, but its author may mean only
    /// the files outside folders.
    fn matches_file_repository(&self, repository: &str) -> Match {
        match &self.elements[..] {
            _ if !self.matches_path(repository) => Match::No,
            [_, name] if name == "*" && !self.recursive => Match::Possible,
            _ => Match::Yes,
        }
    }

    fn may_match_file_in(&self, repository: &str) -> bool {
        let elements = self.elements.iter().skip(1).map(String::as_str);
        let literal: Vec<&str> = elements.take_while(|element| *element != "*").collect();
        self.selects_files() && file::may_store_file_in(repository, &literal.join("/"))
    }
}

impl fmt::Display for Pattern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let elements = self.elements.iter().map(String::as_str);
        let elements: Vec<&str> = elements.chain(self.recursive.then_some("**")).collect();
        f.write_str(&elements.join("/"))
    }
}

fn validate_element(element: &str, is_file: bool) -> Result<(), &'static str> {
    let legal = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b"._-".contains(&b);
    match element {
        "*" => Ok(()),
        "" => Err("write it like docker.io/library/busybox or docker.io/**"),
        _ if element.contains('*') => {
            Err("* matches one whole element, and a final ** everything below")
        }
        _ if element.contains(char::REPLACEMENT_CHARACTER) => Err("save the rules as UTF-8"),
        _ if is_file && element.parse::<FileName>().is_err() => {
            Err("file names have no \".\" or \"..\" elements and no control characters")
        }
        _ if is_file || element.bytes().all(legal) => Ok(()),
        _ => Err("names have lower case letters, digits and . _ - (a port is _5000)"),
    }
}

/// Maps a URL path of the mirror, without its leading `/`, to the path that rules use.
fn without_route(path: &str) -> Option<String> {
    let (route, rest) = path.split_once('/')?;
    match route {
        "files" => Some(format!("{}/{rest}", file::HOST)),
        // Without a host, `charts/web` is an ordinary name for a pushed repository.
        "charts" | "repositories" | "v2" => {
            let first = rest.split('/').next()?.parse().ok()?;
            upstream_host(&first).map(|_| rest.to_owned())
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn a_url_path_is_refused_with_the_path_to_write() {
        for (path, meant) in [
            ("/files/secret/**", "files.kubepkg.dev/secret/**"),
            ("files/My Plans/**", "files.kubepkg.dev/My Plans/**"),
            ("/charts/h.example/stable/**", "h.example/stable/**"),
            ("/repositories/h.example/**", "h.example/**"),
        ] {
            let error = Pattern::parse(path).unwrap_err();
            assert!(error.ends_with(&format!("write it {meant}")), "{error}");
        }
    }

    proptest! {
        #[test]
        fn a_rule_for_a_file_still_applies_when_its_name_is_unknown(
            elements in prop::collection::vec(("[aB ü_-]{1,3}|[aB ü_-]{60}", any::<bool>()), 1..4),
            depth in 1_usize..4,
        ) {
            let name: Vec<&str> = elements.iter().map(|(text, _)| &**text).collect();
            let name: FileName = name.join("/").parse().unwrap();
            let rule = elements.iter().take(depth);
            let rule: Vec<&str> = rule.map(|(text, wild)| if *wild { "*" } else { text }).collect();
            let rule = Pattern::parse(&format!("{}/{}/**", file::HOST, rule.join("/"))).unwrap();
            let repository = name.mirror_repository();
            prop_assert_eq!(rule.matches(&Resource::file(&name)), Match::Yes);
            prop_assert_ne!(rule.matches(&Resource::at(&repository)), Match::No);
        }
    }
}
