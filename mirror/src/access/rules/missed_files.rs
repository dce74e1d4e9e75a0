//! Finds pull rules that look as if they hid a carried file, and do not.

use kubepkg_core::error::shown;

use super::{Action, Rules};
use crate::access::pattern::{Match, Pattern, Resource};

impl Rules {
    /// The corrected paths of the rules that restrict pulls, each with the rule's position.
    pub(in crate::access) fn file_corrections(&self) -> Vec<(usize, Pattern)> {
        let mut corrections = Vec::new();
        for (at, rule) in self.rules.iter().enumerate() {
            if rule.pull.as_ref().is_some_and(|those| !those.anyone) {
                let path = rule.url_path.as_ref().unwrap_or(&rule.path);
                corrections.extend(path.file_corrections().into_iter().map(|path| (at, path)));
            }
        }
        corrections
    }

    /// Returns place and message for each rule that would hide one of `files` if it was corrected.
    pub(in crate::access) fn missed_files(&self, files: &[Resource<'_>]) -> Vec<(String, String)> {
        let mut warnings = Vec::new();
        for (at, corrected) in self.file_corrections() {
            let is_missed = |file: &&Resource<'_>| {
                corrected.matches(file) == Match::Yes && !self.has_rule_for(file)
            };
            if let Some(Resource::File { path, .. }) = files.iter().find(is_missed) {
                let why = format!(
                    "\"{}\" does not hide the carried file {}; to hide it, write {}",
                    shown(&self.rules[at].path.to_string()),
                    shown(path),
                    shown(&corrected.to_string())
                );
                warnings.push((format!("rules[{at}].path"), why));
            }
        }
        warnings.dedup_by(|a, b| a.0 == b.0);
        warnings
    }

    /// Whether `file` is matched by a rule that is narrower than all files.
    fn has_rule_for(&self, file: &Resource<'_>) -> bool {
        self.rules.iter().any(|rule| {
            rule.patterns().any(Pattern::selects_files)
                && rule.matches(Action::Pull, file) != Match::No
        })
    }
}
