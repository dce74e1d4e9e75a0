//! Authorizes carried files by their names, also when a request names their repository.
//!
//! Only the manifest holds a file's name. The repository's name contains a hash of it, so a name
//! that was read once stays valid and a push cannot replace it. Until it is read, every rule that
//! could match the file must allow the request.

use std::collections::HashMap;
use std::sync::atomic::Ordering;
use std::sync::{Arc, PoisonError, RwLock};

use futures_util::{StreamExt as _, stream};
use kubepkg_core::file::{self, FileName};
use kubepkg_core::name::RepositoryName;
use kubepkg_core::store::Names;

use super::pattern::{Match, Resource};
use super::{AccessError, Action, Decision, Gate, Who};
use crate::http::read_file_name;
use crate::source::Source;

/// Manifests read at once.
const CONCURRENT_READS: usize = 16;

/// Manifests tried in one repository. Every version of a file has its name; the limit bounds the
/// work that pushed manifests can cause.
const MAX_MANIFESTS: usize = 4;

/// The names of carried files, by repository.
#[derive(Debug, Default)]
pub(super) struct FileNames(RwLock<HashMap<String, FileName>>);

impl FileNames {
    /// Returns what `path` stands for.
    pub(super) fn resolve<'p>(&self, path: &'p str) -> Resource<'p> {
        match Resource::at(path) {
            unknown @ Resource::UnknownFile(_) => {
                let known = self.0.read().unwrap_or_else(PoisonError::into_inner);
                known.get(path).map_or(unknown, Resource::file)
            }
            resource => resource,
        }
    }

    fn insert(&self, name: FileName) {
        let mut known = self.0.write().unwrap_or_else(PoisonError::into_inner);
        known.insert(name.mirror_repository(), name);
    }
}

impl Gate {
    /// Decides whether `who` may do `action` with a carried file.
    pub fn decide_file(&self, who: &Who, action: Action, name: &FileName) -> Decision {
        let rules = &self.settings().rules;
        rules.explain(who.user(), action, &Resource::file(name), self.open)
    }

    /// Whether any rule tells carried files apart.
    pub(crate) fn has_file_rules(&self) -> bool {
        self.known.file_rules.load(Ordering::Acquire)
    }

    /// Whether a decision about `repository` depends on a file name that is not loaded yet.
    pub fn needs_file_name(&self, repository: &RepositoryName) -> bool {
        let resource = self.file_names.resolve(repository.as_str());
        matches!(resource, Resource::UnknownFile(_)) && self.settings().rules.may_match(&resource)
    }

    /// Warnings about pull rules that seem meant for a file in the store but do not match it.
    pub async fn missed_files(&self, source: &Arc<dyn Source>, names: &Names) -> Vec<AccessError> {
        let Some(path) = &self.files.rules else {
            return Vec::new();
        };
        let settings = self.settings();
        let corrections = settings.rules.file_corrections();
        let may_be_meant = |repository: &&RepositoryName| {
            let resource = Resource::at(repository.as_str());
            matches!(resource, Resource::UnknownFile(_))
                && corrections
                    .iter()
                    .any(|(_, path)| path.matches(&resource) != Match::No)
        };
        let meant: Vec<_> = names
            .repositories
            .keys()
            .filter(may_be_meant)
            .cloned()
            .collect();
        self.load_file_names(source, names, meant.clone()).await;
        let files: Vec<_> = meant
            .iter()
            .map(|name| self.file_names.resolve(name.as_str()))
            .collect();
        let missed = settings.rules.missed_files(&files).into_iter();
        missed
            .map(|(place, why)| AccessError::Meaning {
                path: path.clone(),
                place,
                why,
            })
            .collect()
    }

    /// Loads the names of the files in `repositories`. A name that cannot be read stays unknown.
    pub async fn load_file_names(
        &self,
        source: &Arc<dyn Source>,
        names: &Names,
        repositories: Vec<RepositoryName>,
    ) {
        let load = |repository: RepositoryName| async move {
            if let Some(name) = read_name(source, names, &repository).await {
                self.file_names.insert(name);
            }
        };
        stream::iter(repositories)
            .for_each_concurrent(CONCURRENT_READS, load)
            .await;
    }
}

async fn read_name(
    source: &Arc<dyn Source>,
    names: &Names,
    repository: &RepositoryName,
) -> Option<FileName> {
    let manifests: Vec<_> = names
        .repositories
        .get(repository)?
        .manifests
        .iter()
        .filter(|(_, entry)| entry.artifact_type.as_deref() == Some(file::ARTIFACT_TYPE))
        .take(MAX_MANIFESTS)
        .collect();
    for (digest, entry) in manifests {
        if let Some(name) = read_file_name(source, *digest, entry.size).await
            && name.mirror_repository() == repository.as_str()
        {
            return Some(name);
        }
    }
    None
}
