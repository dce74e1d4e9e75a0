//! When an object of each kind is ready.

use serde_json::Value;

use super::Health::{self, Failed, Progressing, Ready};
use super::{condition, group, items, text, with_reason};

/// Judges one object.
pub(super) type Rule = fn(&Value) -> Health;

/// Returns the rule for a kind, or `None` if its objects are ready once they are applied.
///
/// With `to_completion`, one-off Pods and suspended Jobs must finish too. With `legacy`, kinds
/// without a rule of their own are ignored, as Helm 3 ignores them.
pub(super) fn for_kind(
    api_version: &str,
    kind: &str,
    to_completion: bool,
    legacy: bool,
) -> Option<Rule> {
    Some(match (group(api_version), kind) {
        ("apps", "Deployment") => deployment,
        ("apps", "StatefulSet") => stateful_set,
        ("apps", "DaemonSet") => daemon_set,
        ("apps", "ReplicaSet") | ("", "ReplicationController") => replica_set,
        ("batch", "Job") if to_completion => completed_job,
        ("batch", "Job") => job,
        ("", "Pod") if to_completion => completed_pod,
        ("", "Pod") => pod,
        ("", "PersistentVolumeClaim") => volume_claim,
        ("apiextensions.k8s.io", "CustomResourceDefinition") => definition,
        // Services too: many clusters never give a LoadBalancer an address.
        ("" | "autoscaling" | "batch" | "policy", _)
        | ("admissionregistration.k8s.io" | "networking.k8s.io", _)
        | ("rbac.authorization.k8s.io" | "scheduling.k8s.io" | "storage.k8s.io", _) => return None,
        _ if legacy => return None,
        _ => by_conditions,
    })
}

const NOT_OBSERVED: &str = "its controller has not seen the latest change";

/// Why the status of `object` cannot be judged yet, whatever its kind.
pub(super) fn unsettled(object: &Value) -> Option<Health> {
    if !object["metadata"]["deletionTimestamp"].is_null() {
        return Some(Progressing("it is being deleted".to_owned()));
    }
    is_stale(object, &object["status"]).then(|| Progressing(NOT_OBSERVED.to_owned()))
}

/// Whether a status or condition describes an earlier generation of `object`.
fn is_stale(object: &Value, report: &Value) -> bool {
    let observed = report["observedGeneration"].as_i64();
    observed.is_some() && observed < object["metadata"]["generation"].as_i64()
}

/// Ready if the condition `name` has the status `wanted`.
pub(super) fn has_condition(object: &Value, name: &str, wanted: &str) -> Health {
    let found = condition(object, name);
    match text(&found["status"]) {
        "" => Progressing(format!("it has no condition {name} yet")),
        _ if is_stale(object, found) => Progressing(NOT_OBSERVED.to_owned()),
        status if status.eq_ignore_ascii_case(wanted) => Ready,
        status => Progressing(with_reason(&format!("{name} is {status}"), found)),
    }
}

fn if_true<'a>(object: &'a Value, name: &str) -> Option<&'a Value> {
    Some(condition(object, name))
        .filter(|found| found["status"] == "True" && !is_stale(object, found))
}

fn by_conditions(object: &Value) -> Health {
    if let Some(stalled) = if_true(object, "Stalled") {
        Failed(with_reason("stalled", stalled))
    } else if let Some(reconciling) = if_true(object, "Reconciling") {
        Progressing(with_reason("reconciling", reconciling))
    } else if condition(object, "Ready").is_null() {
        Ready
    } else {
        has_condition(object, "Ready", "True")
    }
}

fn count(object: &Value, field: &str) -> i64 {
    object["status"][field].as_i64().unwrap_or(0)
}

fn replicas(object: &Value) -> i64 {
    object["spec"]["replicas"].as_i64().unwrap_or(1)
}

/// Ready once each `(status field, minimum, adjective)` is reached and no extra pod is left.
fn rollout(object: &Value, counts: &[(&str, i64, &str)]) -> Health {
    if object["status"]["observedGeneration"].is_null() {
        return Progressing(NOT_OBSERVED.to_owned());
    }
    for &(field, wanted, adjective) in counts {
        let actual = count(object, field);
        if actual < wanted {
            let summary = format!("{actual} of {wanted} pods {adjective}");
            return Progressing(with_reason(&summary, condition(object, "ReplicaFailure")));
        }
    }
    match count(object, "replicas") > replicas(object) {
        true => Progressing("old pods are not replaced yet".to_owned()),
        false => Ready,
    }
}

fn deployment(object: &Value) -> Health {
    if object["spec"]["paused"] == true {
        return Ready;
    }
    let wanted = replicas(object);
    let counts = [
        ("updatedReplicas", wanted, "updated"),
        ("availableReplicas", wanted, "available"),
    ];
    match rollout(object, &counts) {
        Progressing(why) if missed_deadline(object) => {
            Failed(format!("ProgressDeadlineExceeded: {why}"))
        }
        health => health,
    }
}

/// The condition outlives a rollback for a moment, so it counts only if it is newer than the spec.
fn missed_deadline(deployment: &Value) -> bool {
    let progressing = condition(deployment, "Progressing");
    progressing["reason"] == "ProgressDeadlineExceeded"
        && items(&deployment["metadata"]["managedFields"])
            .iter()
            .filter(|write| write["subresource"] != "status")
            .all(|write| text(&write["time"]) < text(&progressing["lastUpdateTime"]))
}

fn stateful_set(object: &Value) -> Health {
    let strategy = &object["spec"]["updateStrategy"];
    // Such pods often need a manual step, such as unsealing Vault.
    if strategy["type"] == "OnDelete" {
        return Ready;
    }
    let wanted = replicas(object);
    let held_back = strategy["rollingUpdate"]["partition"].as_i64().unwrap_or(0);
    rollout(
        object,
        &[
            ("readyReplicas", wanted, "ready"),
            ("updatedReplicas", wanted - held_back, "updated"),
        ],
    )
}

fn daemon_set(object: &Value) -> Health {
    let wanted = count(object, "desiredNumberScheduled");
    let on_delete = object["spec"]["updateStrategy"]["type"] == "OnDelete";
    let updated = if on_delete { 0 } else { wanted };
    rollout(
        object,
        &[
            ("updatedNumberScheduled", updated, "updated"),
            ("numberAvailable", wanted, "available"),
        ],
    )
}

fn replica_set(object: &Value) -> Health {
    rollout(
        object,
        &[("availableReplicas", replicas(object), "available")],
    )
}

fn completed_job(object: &Value) -> Health {
    match (if_true(object, "Failed"), if_true(object, "Complete")) {
        (Some(failure), _) => Failed(with_reason("failed", failure)),
        (None, Some(_)) => Ready,
        (None, None) => Progressing("it has not completed".to_owned()),
    }
}

fn job(object: &Value) -> Health {
    match completed_job(object) {
        Progressing(_) if object["spec"]["suspend"] == true => Ready,
        Failed(why) => Failed(format!(
            "{why}; delete the Job so that a retry runs it again"
        )),
        health => health,
    }
}

pub(super) fn pod(object: &Value) -> Health {
    match text(&object["status"]["phase"]) {
        "Succeeded" => Ready,
        "Failed" => Failed(with_reason("failed", &object["status"])),
        _ if condition(object, "Ready")["status"] == "True" => Ready,
        _ => Progressing("it is not ready".to_owned()),
    }
}

fn completed_pod(object: &Value) -> Health {
    let ends = object["spec"]["restartPolicy"] != "Always";
    match pod(object) {
        Ready if ends && object["status"]["phase"] != "Succeeded" => {
            Progressing("it has not completed".to_owned())
        }
        health => health,
    }
}

fn volume_claim(object: &Value) -> Health {
    match text(&object["status"]["phase"]) {
        "Bound" => Ready,
        _ => Progressing("it is not bound to a volume".to_owned()),
    }
}

fn definition(object: &Value) -> Health {
    let names = condition(object, "NamesAccepted");
    if names["status"] == "False" {
        Failed(with_reason("its names are taken", names))
    } else if condition(object, "Established")["status"] == "True" {
        Ready
    } else {
        Progressing("it is not established".to_owned())
    }
}
