//! Selects package repositories: those of `--repo`, or else the configured ones.

use std::collections::BTreeMap;

use clap::Args;
use kubepkg_core::location::{CanonicalUrl, redacted};
use kubepkg_core::trust::{Given, Remembered};

use super::trust::{TRUST, Trust};
use crate::config::Config;
use crate::error::CommandError;
use crate::places::expand_home;
use crate::printer::Printer;

/// Where packages come from, and who is trusted for it.
#[derive(Clone, Debug, Default, Args)]
pub struct Sources {
    /// Use this package repository: the URL or file of its index, or a name from `repo add`
    /// (repeatable; earlier ones have priority) [default: all of `repo list`]
    #[arg(long, value_name = "URL|FILE|NAME")]
    pub repo: Vec<String>,
    /// Whom to trust.
    #[command(flatten)]
    pub trust: Trust,
    /// Replace the keys trusted for the repository so far with those given now
    #[arg(help_heading = TRUST, long)]
    pub change_trust: bool,
}

/// Repositories in their order, and whom to trust for each.
#[derive(Clone, Debug)]
pub struct Chosen {
    /// The URLs of their indexes.
    pub repositories: Vec<CanonicalUrl>,
    /// What `repo add` called them.
    pub names: BTreeMap<CanonicalUrl, String>,
    /// Whom to trust.
    pub given: Given,
}

impl Sources {
    /// The repositories to use.
    ///
    /// # Errors
    /// No repository is given or configured, or no keys are given, configured or recorded.
    pub fn chosen(
        &self,
        remembered: &Remembered,
        printer: &Printer,
    ) -> Result<Chosen, CommandError> {
        let config = Config::of_user_if_any()?;
        let configured = config.as_ref().map_or(&[][..], Config::repositories);
        if self
            .repo
            .iter()
            .any(|repo| has_unused_parts(repo) && repo.contains('#'))
        {
            printer.warn(
                "the part of a --repo URL after '#' is ignored; in a password or query, write %23",
            );
        }
        let repositories: Vec<CanonicalUrl> = if self.repo.is_empty() {
            configured.iter().map(|known| known.url.clone()).collect()
        } else {
            let by_name = |text: &String| configured.iter().find(|known| known.name == *text);
            let url = |text| match by_name(text) {
                Some(known) => Ok(known.url.clone()),
                None => repository_url(text),
            };
            self.repo.iter().map(url).collect::<Result<_, _>>()?
        };
        if repositories.is_empty() {
            return Err(
                CommandError::usage("no repository given to take packages from").hint(
                    "add --repo https://…/index.yaml (or the path of an index file), or make one \
                     known with: kubepkg repo add NAME URL --public-key release.pub",
                ),
            );
        }
        let known = |url: &CanonicalUrl| configured.iter().any(|known| known.url == *url);
        if remembered.memories.is_empty() && !repositories.iter().any(known) {
            self.trust.required()?;
        }
        let mut given = self.trust.given()?;
        if let Some(config) = &config {
            let alone = repositories.len() == 1;
            for entry in config.entries()? {
                let by_flag = given.entries.iter().any(|other| other.url == entry.url)
                    || given.by_url.iter().any(|(url, _)| *url == entry.url)
                    || given.root_by_url.iter().any(|(url, _)| *url == entry.url)
                    || (alone && !(given.keys.is_empty() && given.root_keys.is_empty()));
                if !by_flag {
                    given.entries.push(entry);
                }
            }
        }
        let names = configured.iter();
        Ok(Chosen {
            names: names
                .map(|known| (known.url.clone(), known.name.clone()))
                .collect(),
            repositories,
            given,
        })
    }
}

/// Whether a URL carries a user, a password, a query or a fragment, which its canonical form lacks.
pub fn has_unused_parts(text: &str) -> bool {
    let Some((scheme, rest)) = text.split_once("://") else {
        return false;
    };
    let authority = rest.split(['/', '?', '#']).next().unwrap_or_default();
    scheme != "file" && (authority.contains('@') || rest.contains(['?', '#']))
}

/// A URL or path for messages, without the parts of a URL that may be secret.
pub fn without_secrets(text: &str) -> String {
    match text.contains("://") {
        true => redacted(text),
        false => text.to_owned(),
    }
}

/// Returns the canonical URL for an index URL, an index file, or a folder with `index.yaml`.
pub fn repository_url(text: &str) -> Result<CanonicalUrl, CommandError> {
    let wrong = |error: kubepkg_core::location::UrlError| CommandError::usage(error.to_string());
    if text.contains("://") {
        let url: CanonicalUrl = text.parse().map_err(wrong)?;
        if url.scheme() == "oci" {
            return Err(CommandError::usage(
                "a registry holds charts, not the index of a repository",
            )
            .at(url)
            .hint("give the URL of an index (https://…/index.yaml)"));
        }
        return Ok(url);
    }
    let path = std::fs::canonicalize(expand_home(text.into())).map_err(|error| {
        CommandError::io("there is no such repository", error)
            .at(text)
            .hint("give the URL of an index (https://…/index.yaml) or the path of an index file")
    })?;
    let path = if path.is_dir() {
        path.join("index.yaml")
    } else {
        path
    };
    match path.to_str() {
        Some(path) => format!("file://{path}").parse().map_err(wrong),
        None => Err(CommandError::usage("the path of the index is not UTF-8").at(path.display())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const A: &str = "https://a.example/index.yaml";

    #[test]
    fn what_is_not_used_of_a_url() {
        for text in ["https://u:p@h/i", "https://h/i?token=x", "https://h/i#x"] {
            assert!(has_unused_parts(text), "{text}");
        }
        for text in [A, "https://h/a@b/i", "dir/a@b?c", "file:///a@b#c"] {
            assert!(!has_unused_parts(text), "{text}");
        }
    }

    #[test]
    fn a_repository_may_be_a_file_or_its_folder() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("index.yaml");
        std::fs::write(&file, "").unwrap();
        let by_file = repository_url(file.to_str().unwrap()).unwrap();
        assert_eq!(
            by_file,
            repository_url(folder.path().to_str().unwrap()).unwrap()
        );
        assert_eq!(
            (by_file.scheme(), by_file.file_name()),
            ("file", "index.yaml")
        );
        assert!(repository_url("/no/such/file").is_err());
    }
}
