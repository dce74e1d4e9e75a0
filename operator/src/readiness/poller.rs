//! Runs the checks of a component against the cluster.

use futures_util::future::try_join_all;
use kube::api::ListParams;
use kubepkg_core::error::shown;
use serde_json::Value;

use super::checks::{Check, Checks};
use super::reader::{ReadError, Reader};
use super::{Health, explain, text};

const PARALLEL_READS: usize = 8;

/// Objects named in one message, which has to fit a condition.
const MAX_NAMED: usize = 2;

/// Reads the readiness of components from the cluster. Clones share discovery results.
#[derive(Clone)]
pub struct Poller {
    reader: Reader,
}

/// A check that does not hold.
struct Finding<'a> {
    check: &'a Check,
    failed: bool,
    reason: String,
    live: Option<Value>,
}

impl Poller {
    /// `client` must be allowed to read everything that packages install, and pods and events.
    pub fn new(client: kube::Client) -> Poller {
        Poller {
            reader: Reader::new(client),
        }
    }

    /// Runs `checks` once. The caller decides how often to poll, and for how long.
    ///
    /// # Errors
    /// The API server does not answer. This says nothing about the component.
    pub async fn check(&self, checks: &Checks) -> Result<Health, String> {
        let mut findings = Vec::new();
        for batch in checks.0.chunks(PARALLEL_READS) {
            let reads: Vec<_> = batch.iter().map(|check| self.run(check)).collect();
            findings.extend(try_join_all(reads).await?.into_iter().flatten());
        }
        findings.sort_by_key(|finding| !finding.failed);
        Ok(match findings.first() {
            None => Health::Ready,
            Some(first) if first.failed => Health::Failed(self.describe(&findings).await),
            Some(_) => Health::Progressing(self.describe(&findings).await),
        })
    }

    async fn run<'a>(&self, check: &'a Check) -> Result<Option<Finding<'a>>, String> {
        let (failed, reason, live) = match self.reader.object(&check.object).await {
            Ok(live) => match check.health(live.as_ref()) {
                Health::Ready => return Ok(None),
                Health::Progressing(reason) => (false, reason, live),
                Health::Failed(reason) => (true, reason, live),
            },
            Err(ReadError::Refused(reason)) => (false, reason, None),
            Err(error) => return Err(error.to_string()),
        };
        Ok(Some(Finding {
            check,
            failed,
            reason,
            live,
        }))
    }

    async fn describe(&self, findings: &[Finding<'_>]) -> String {
        let mut parts = Vec::new();
        for Finding {
            check,
            reason,
            live,
            ..
        } in findings.iter().take(MAX_NAMED)
        {
            let object = &check.object;
            let live = live.as_ref().unwrap_or(&Value::Null);
            let name = shown(&match live["metadata"]["namespace"].as_str() {
                Some(namespace) => format!("{} {namespace}/{}", object.kind, object.name),
                None => format!("{} {}", object.kind, object.name),
            });
            parts.push(match self.cause(live).await {
                Some(cause) if !reason.contains(&cause) => format!("{name}: {reason} ({cause})"),
                _ => format!("{name}: {reason}"),
            });
        }
        if findings.len() > MAX_NAMED {
            parts.push(format!("and {} more", findings.len() - MAX_NAMED));
        }
        parts.join("; ")
    }

    /// Looks for the cause in a workload's pods, or else in the object itself.
    async fn cause(&self, object: &Value) -> Option<String> {
        let namespace = object["metadata"]["namespace"].as_str()?;
        if let Some(selector) = explain::pod_selector(object) {
            let pods = self
                .reader
                .list(namespace, "pods", ListParams::default().labels(&selector))
                .await;
            if let Some(pod) = explain::unready_pod(&pods) {
                let name = text(&pod["metadata"]["name"]);
                return Some(match self.problem(namespace, pod).await {
                    Some(problem) => format!("pod {name}: {problem}"),
                    None => format!("pod {name} is not ready"),
                });
            }
        }
        self.problem(namespace, object).await
    }

    async fn problem(&self, namespace: &str, object: &Value) -> Option<String> {
        if let Some(problem) = explain::pod_problem(object) {
            return Some(problem);
        }
        let selector = format!("involvedObject.uid={}", text(&object["metadata"]["uid"]));
        let filter = ListParams::default().fields(&selector);
        explain::last_warning(&self.reader.list(namespace, "events", filter).await)
    }
}
