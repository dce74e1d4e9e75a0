//! Keeps hints to what the running command can do.
//!
//! Several commands share the errors of one library, but not all of them have the flags that
//! these errors suggest.

use std::collections::BTreeSet;

use clap::{ArgMatches, Command};
use kubepkg_core::trust::TrustError;

/// Separates the suggestions of a hint.
const SEPARATOR: &str = "; ";

/// Other programs whose flags a hint may name.
const PROGRAMS: [&str; 6] = ["helm", "docker", "skopeo", "ctr", "talosctl", "kubectl"];

/// Removes suggestions that the running command would refuse.
#[derive(Debug, Default)]
pub struct HintFilter {
    /// Flags that only other commands have.
    missing_flags: BTreeSet<String>,
    /// How a hint names other commands: `bundle create`, `kubepkg plan`.
    other_commands: Vec<String>,
    /// Whether the command was given `--mirror`.
    uses_mirror: bool,
}

impl HintFilter {
    /// The filter for the command that `matches` selects under `root`.
    pub fn new(root: &Command, matches: &ArgMatches) -> HintFilter {
        let mut filter = HintFilter::default();
        filter.collect(root);
        let mut level = Some((root, matches));
        while let Some((command, matches)) = level {
            for flag in flags(command) {
                filter.missing_flags.remove(&flag);
            }
            filter.uses_mirror |= matches.ids().any(|id| id == "mirror");
            level = matches
                .subcommand()
                .and_then(|(name, matches)| Some((command.find_subcommand(name)?, matches)));
        }
        let programs = PROGRAMS.iter().map(|program| format!("{program} "));
        filter.other_commands.extend(programs);
        filter
    }

    fn collect(&mut self, command: &Command) {
        self.missing_flags.extend(flags(command));
        for child in command.get_subcommands() {
            let name = format!("{} {}", command.get_name(), child.get_name());
            self.other_commands.push(name);
            self.collect(child);
        }
    }

    /// Returns the suggestions of `hint` that can be followed, if there are any.
    pub fn apply(&self, hint: &str) -> Option<String> {
        let suggestions = hint.split(SEPARATOR);
        let usable: Vec<&str> = suggestions.filter(|text| self.is_usable(text)).collect();
        (!usable.is_empty()).then(|| usable.join(SEPARATOR))
    }

    /// Returns a better hint for a missing root if the index may have come from a mirror.
    pub fn mirror_hint(&self, error: &anyhow::Error) -> Option<String> {
        let refusal = error
            .chain()
            .find_map(|cause| cause.downcast_ref::<Box<TrustError>>())?;
        let hint = "a mirror serves a root of trust only if its import verified that root; on the \
                    mirror, run: kubepkg bundle import FILE --root-key root.pub --change-trust";
        (self.uses_mirror && matches!(**refusal, TrustError::NoRoot { .. }))
            .then(|| hint.to_owned())
    }

    fn is_usable(&self, suggestion: &str) -> bool {
        let mut words = suggestion.split(|c: char| !c.is_alphanumeric() && c != '-');
        !words.any(|word| self.missing_flags.contains(word))
            || self
                .other_commands
                .iter()
                .any(|name| suggestion.contains(name))
    }
}

fn flags(command: &Command) -> impl Iterator<Item = String> {
    let names = command.get_arguments().filter_map(|arg| arg.get_long());
    names.map(|name| format!("--{name}"))
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;
    use kubepkg_core::bundle::verify::PlacementError;
    use kubepkg_core::error::Classify as _;
    use kubepkg_core::location::CanonicalUrl;
    use kubepkg_importer::{Want, WantError};

    use super::*;
    use crate::cli::Cli;

    #[test]
    fn a_flag_of_another_command_is_only_suggested_with_that_command() {
        let matches = Cli::command().get_matches_from(["kubepkg", "search", "web"]);
        let filter = HintFilter::new(&Cli::command(), &matches);
        for hint in [
            "add --ca-file; --verbose shows more",
            "run `bundle create --platform linux/amd64`",
            "try helm template --set a=b",
        ] {
            assert_eq!(filter.apply(hint).as_deref(), Some(hint));
        }
        let mixed = filter.apply("check the URL; use --platform=linux/amd64; add --ca-file");
        assert_eq!(mixed.as_deref(), Some("check the URL; add --ca-file"));
        assert_eq!(filter.apply("use --store"), None);
    }

    #[test]
    fn hints_for_a_refused_bundle_name_the_command_that_has_their_flag() {
        let url: CanonicalUrl = "https://example.com/index.yaml".parse().unwrap();
        let hint = |want| {
            WantError {
                problems: vec![want],
            }
            .hint()
        };
        let platform = Want::Platform {
            url: url.clone(),
            what: "web:1".into(),
            left_out: "linux/arm64".into(),
            wanted: "linux/arm64".into(),
        };
        let location = Want::Location {
            url,
            package: "web".parse().unwrap(),
            what: "web:1".into(),
        };
        let tag = PlacementError::Tag {
            repository: "example.com/web".parse().unwrap(),
            tag: "1".parse().unwrap(),
            first: "web".into(),
            second: "db".into(),
        };
        let matches = Cli::command().get_matches_from(["kubepkg", "bundle", "verify", "site.tar"]);
        let filter = HintFilter::new(&Cli::command(), &matches);
        for hint in [hint(platform), hint(location), tag.hint()] {
            assert_eq!(filter.apply(hint.as_ref().unwrap()), hint);
        }
    }
}
