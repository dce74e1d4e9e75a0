//! Gathers the failures of a run, so that one error names everything that cannot be bundled.

use std::collections::HashMap;
use std::error::Error;
use std::fmt;
use std::sync::{Mutex, PoisonError};

use kubepkg_core::error::{Classify as _, Kind};
use kubepkg_core::text::one_line;
use kubepkg_remote::Fault;
use tokio::sync::watch;

use crate::CreateError;

/// A server counts as down after this many items failed with a server error. Every item is
/// retried with growing pauses, so trying a whole list would take hours.
const MAX_STRIKES: u32 = 3;

/// Most different hints in one error.
const MAX_HINTS: usize = 3;

/// One item that cannot be bundled.
#[derive(Debug)]
#[non_exhaustive]
pub struct Failure {
    /// The image, chart, tree, file or package.
    pub item: String,
    /// The cause; `None` if the item was skipped because its server is down.
    pub error: Option<CreateError>,
}

/// Several items that cannot be bundled, sorted by name.
#[derive(Debug)]
pub struct Unavailable(Vec<Failure>);

/// The failures so far.
#[derive(Default)]
pub struct Failures {
    list: Mutex<Vec<Failure>>,
    strikes: watch::Sender<HashMap<String, u32>>,
}

impl Failures {
    /// Runs `lookup` and records its failure. Skips or cancels it once `server` is down.
    pub async fn attempt<T>(
        &self,
        server: &str,
        item: impl fmt::Display,
        lookup: impl Future<Output = Result<T, CreateError>>,
    ) -> Option<T> {
        let mut watcher = self.strikes.subscribe();
        let is_down = |all: &HashMap<String, u32>| all.get(server) >= Some(&MAX_STRIKES);
        let error = tokio::select! {
            biased;
            _ = watcher.wait_for(is_down) => None,
            result = lookup => match result {
                Ok(value) => return Some(value),
                Err(error) => Some(error),
            },
        };
        if let Some(new @ 1..) = error.as_ref().map(strikes) {
            self.strikes
                .send_modify(|all| *all.entry(server.to_owned()).or_default() += new);
        }
        self.push(item.to_string(), error);
        None
    }

    /// Records that `item` failed.
    pub fn add(&self, item: impl fmt::Display, error: CreateError) {
        self.push(item.to_string(), Some(error));
    }

    fn push(&self, item: String, error: Option<CreateError>) {
        let mut list = self.list.lock().unwrap_or_else(PoisonError::into_inner);
        list.push(Failure { item, error });
    }

    /// Fails if any item did. The error of a single item is returned as it is.
    pub fn into_result(self) -> Result<(), CreateError> {
        let mut list = self
            .list
            .into_inner()
            .unwrap_or_else(PoisonError::into_inner);
        list.sort_by(|a, b| a.item.cmp(&b.item));
        list.dedup_by(|later, first| later.item == first.item && first.error.is_some());
        if list.len() > 1 {
            return Err(CreateError::Unavailable(Unavailable(list)));
        }
        list.pop().and_then(|only| only.error).map_or(Ok(()), Err)
    }
}

/// How strongly `error` suggests that the server fails for other items too.
fn strikes(error: &CreateError) -> u32 {
    match error {
        CreateError::Referrers { source, .. } => strikes(source),
        CreateError::Remote(error) => match error.fault() {
            Fault::Status { status: 500.., .. } | Fault::Cut { .. } => 1,
            Fault::Status { .. } | Fault::Denied { .. } => 0,
            _ if error.kind() == Kind::Remote => MAX_STRIKES,
            _ => 0,
        },
        _ => 0,
    }
}

impl Unavailable {
    /// Every item with its cause.
    pub fn failures(&self) -> &[Failure] {
        &self.0
    }

    pub(crate) fn errors(&self) -> impl Iterator<Item = &CreateError> {
        self.0.iter().filter_map(|failure| failure.error.as_ref())
    }

    /// The most serious kind. It is `Remote` only if all failures are.
    pub(crate) fn kind(&self) -> Kind {
        [Kind::Refused, Kind::Usage, Kind::Failed, Kind::NotFound]
            .into_iter()
            .find(|kind| self.errors().any(|error| error.kind() == *kind))
            .unwrap_or(Kind::Remote)
    }

    pub(crate) fn hint(&self) -> Option<String> {
        let mut hints = Vec::new();
        for hint in self.errors().filter_map(CreateError::hint) {
            if hints.len() < MAX_HINTS && !hints.contains(&hint) {
                hints.push(hint);
            }
        }
        (!hints.is_empty()).then(|| hints.join("\n"))
    }
}

impl fmt::Display for Unavailable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} items cannot be bundled:", self.0.len())?;
        self.0
            .iter()
            .try_for_each(|failure| write!(f, "\n{failure}"))
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.error {
            Some(error) => f.write_str(&describe(&self.item, error)),
            None => write!(
                f,
                "{}: skipped, because its server failed",
                one_line(&self.item)
            ),
        }
    }
}

/// Returns one line with `item`, `error` and its root cause, each named once.
pub fn describe(item: &str, error: &CreateError) -> String {
    let mut line = error.to_string();
    if !line.contains(item) {
        line = format!("{item}: {line}");
    }
    let root = std::iter::successors(error.source(), |&cause| cause.source()).last();
    if let Some(root) = root
        .map(ToString::to_string)
        .filter(|root| !line.contains(root))
    {
        line = format!("{line}: {root}");
    }
    one_line(&line)
}
