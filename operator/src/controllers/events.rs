//! Events on Packages. They are a convenience: one that cannot be written is dropped.

use jiff::Timestamp;
use kubepkg_core::text::one_line;
use serde_json::json;

use super::Context;
use super::collection::{Collection, builtin};
use crate::api::{Kind, MAX_MESSAGE, Package, PackageStatus, Reason, bounded};
use crate::plan::Report;

/// Where Kubernetes keeps the events of cluster-scoped objects.
const NAMESPACE: &str = "default";

/// Announces a new status if it has a new outcome. Retries that fail again are not news.
pub(super) async fn announce(
    context: &Context,
    package: &Package,
    status: &PackageStatus,
    report: &Report,
) {
    let outcome = |status: &PackageStatus| {
        (
            status.ready().map(|ready| ready.reason.clone()),
            status.current_revision,
        )
    };
    if outcome(&package.status) == outcome(status) {
        return;
    }
    let reason = report.reason;
    tracing::info!(package = package.name(), %reason, detail = one_line(&report.message), "package status changed");
    let repeated = status
        .retry
        .as_ref()
        .is_some_and(|retry| retry.attempts > 1);
    if repeated || matches!(reason, Reason::Progressing | Reason::Uninstalling) {
        return;
    }
    let expected =
        reason.is_ready() || matches!(reason, Reason::Suspended | Reason::RequirementsNotMet);
    emit(
        context,
        package,
        if expected { "Normal" } else { "Warning" },
        &reason.to_string(),
        &report.message,
    )
    .await;
}

pub(super) async fn warn(context: &Context, package: &Package, reason: &str, message: &str) {
    emit(context, package, "Warning", reason, message).await;
}

async fn emit(context: &Context, package: &Package, severity: &str, reason: &str, message: &str) {
    let resource = Kind::Package.resource(&context.settings.api_group);
    let now = Timestamp::now();
    let event = json!({
        "involvedObject": {
            "apiVersion": resource.api_version,
            "kind": resource.kind,
            "name": package.name(),
            "uid": package.metadata.uid,
        },
        "type": severity,
        "reason": reason,
        "message": bounded(&one_line(message), MAX_MESSAGE),
        "source": {"component": "kubepkg"},
        "firstTimestamp": now,
        "lastTimestamp": now,
        "count": 1,
    });
    let name = format!("{}.{:x}", package.name(), now.as_nanosecond());
    let events = Collection::new(&context.client, builtin("", "Event"), Some(NAMESPACE));
    if let Err(error) = events.create(&name, event).await {
        tracing::warn!(package = package.name(), %error, "failed to record an event");
    }
}
