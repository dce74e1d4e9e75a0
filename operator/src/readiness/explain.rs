//! Finds the cause behind "0 of 1 pods available" in pods and events.

use serde_json::Value;

use super::{Health, condition, items, rules, text, with_reason};

/// The label selector of a workload's pods, as a query.
pub(super) fn pod_selector(workload: &Value) -> Option<String> {
    if !matches!(text(&workload["apiVersion"]), "apps/v1" | "batch/v1") {
        return None;
    }
    // Unlike `spec.selector`, the template's labels have no expressions, and often omit old pods.
    let labels = workload["spec"]["template"]["metadata"]["labels"].as_object()?;
    let terms: Vec<_> = labels
        .iter()
        .map(|(key, value)| format!("{key}={}", text(value)))
        .collect();
    Some(terms.join(","))
}

/// The newest pod that is neither ready nor being deleted.
pub(super) fn unready_pod(pods: &[Value]) -> Option<&Value> {
    pods.iter()
        .filter(|pod| pod["metadata"]["deletionTimestamp"].is_null())
        .filter(|pod| rules::pod(pod) != Health::Ready)
        .max_by_key(|pod| text(&pod["metadata"]["creationTimestamp"]))
}

/// What the status of `pod` says is wrong. Failed probes and mounts appear only in events.
pub(super) fn pod_problem(pod: &Value) -> Option<String> {
    let scheduled = condition(pod, "PodScheduled");
    if scheduled["status"] == "False" {
        return Some(with_reason("", scheduled));
    }
    ["initContainerStatuses", "containerStatuses"]
        .iter()
        .flat_map(|field| items(&pod["status"][field]))
        .filter(|container| container["ready"] != true)
        .find_map(container_problem)
}

fn container_problem(container: &Value) -> Option<String> {
    let name = format!("container {}", text(&container["name"]));
    // The termination message is left out: it can be the container's log, with secrets.
    let exit = |state: &str| {
        let end = &container[state]["terminated"];
        Some(format!(
            "exit code {} ({})",
            end["exitCode"].as_i64()?,
            text(&end["reason"])
        ))
    };
    let waiting = &container["state"]["waiting"];
    match (text(&waiting["reason"]), exit("lastState")) {
        ("ContainerCreating" | "PodInitializing", _) => None,
        ("CrashLoopBackOff", Some(exit)) => Some(format!("{name}: CrashLoopBackOff after {exit}")),
        ("", _) if container["state"]["terminated"]["exitCode"] == 0 => None,
        ("", _) => Some(format!("{name}: {}", exit("state")?)),
        _ => Some(with_reason(&name, waiting)),
    }
}

/// The newest event that reports a problem. A claim's `FailedBinding` is not a warning.
pub(super) fn last_warning(events: &[Value]) -> Option<String> {
    events
        .iter()
        .filter(|event| event["type"] == "Warning" || event["reason"] == "FailedBinding")
        .max_by_key(|event| text(&event["lastTimestamp"]).max(text(&event["eventTime"])))
        .map(|event| with_reason("", event))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn container_states_are_explained() {
        for (state, want) in [
            (
                json!({"waiting": {"reason": "ImagePullBackOff", "message": "web:2 not found"}}),
                Some("container web: ImagePullBackOff: web:2 not found"),
            ),
            (
                json!({"waiting": {"reason": "CrashLoopBackOff"}}),
                Some("container web: CrashLoopBackOff after exit code 137 (OOMKilled)"),
            ),
            (
                json!({"terminated": {"exitCode": 3, "reason": "Error", "message": "password"}}),
                Some("container web: exit code 3 (Error)"),
            ),
            (json!({"terminated": {"exitCode": 0}}), None),
            (json!({"waiting": {"reason": "ContainerCreating"}}), None),
            (json!({"running": {}}), None),
        ] {
            let pod = json!({"status": {"containerStatuses": [{
                "name": "web",
                "state": state,
                "lastState": {"terminated": {"exitCode": 137, "reason": "OOMKilled"}},
            }]}});
            assert_eq!(pod_problem(&pod).as_deref(), want);
        }
    }

    #[test]
    fn the_newest_unready_pod_and_the_newest_warning_are_chosen() {
        let pods = [
            json!({"metadata": {"creationTimestamp": "2"}}),
            json!({"metadata": {"creationTimestamp": "1"}}),
            json!({"metadata": {"creationTimestamp": "3", "deletionTimestamp": "4"}}),
            json!({"metadata": {"creationTimestamp": "4"}, "status": {"phase": "Succeeded"}}),
        ];
        assert_eq!(unready_pod(&pods), Some(&pods[0]));
        let events = [
            json!({"type": "Warning", "lastTimestamp": "2", "reason": "Unhealthy"}),
            json!({"type": "Warning", "eventTime": "1", "reason": "FailedScheduling"}),
            json!({"type": "Normal", "lastTimestamp": "3", "reason": "Pulled"}),
        ];
        assert_eq!(last_warning(&events).unwrap(), "Unhealthy");
    }
}
