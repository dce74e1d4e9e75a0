//! Decides whether the objects of a component are ready, and says why not.
//!
//! The rules are pure and follow kstatus, like `helm --wait --wait-for-jobs`. Only [`Poller`] reads
//! the cluster. It remembers no verdicts, so waiting survives a restart of the operator.

mod checks;
mod explain;
mod expressions;
mod poller;
mod reader;
mod rules;

use kubepkg_core::error::shown;
use serde_json::Value;

pub use self::checks::{Checks, validate};
pub use self::poller::Poller;
pub use crate::backend::ObjectRef;

/// The state of an object, or of all objects of a component.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Health {
    /// There is nothing to wait for.
    Ready,
    /// It may still become ready; the text says what is missing.
    Progressing(String),
    /// Waiting will not help; the text says what happened.
    Failed(String),
}

/// The group of an `apiVersion`; empty for the core group.
fn group(api_version: &str) -> &str {
    api_version.split_once('/').map_or("", |(group, _)| group)
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// The condition of type `name`, or null.
fn condition<'a>(object: &'a Value, name: &str) -> &'a Value {
    let mut conditions = items(&object["status"]["conditions"]).iter();
    conditions
        .find(|condition| condition["type"] == name)
        .unwrap_or(&Value::Null)
}

/// `summary`, followed by the reason and message of a condition, container state or event.
fn with_reason(summary: &str, source: &Value) -> String {
    let parts = [summary, text(&source["reason"]), text(&source["message"])];
    let parts: Vec<_> = parts
        .into_iter()
        .filter(|part| !part.is_empty())
        .map(shown)
        .collect();
    parts.join(": ")
}
