//! One leader follows another.

use rustix::process::{Signal, kill_process};
use serde_json::json;

use crate::crashes::blocked_apply;
use crate::setup::{Operator, acquire, is_running, list_namespaces, request};

/// Shortens the Lease, so that its holder looks paused: it does not renew in time and works on.
async fn expire_lease(operator: &Operator) {
    let (namespace, name) = (&operator.options.namespace, &operator.options.lease_name);
    let path = format!("/apis/coordination.k8s.io/v1/namespaces/{namespace}/leases/{name}");
    request("PATCH", &path, json!({"spec": {"leaseDurationSeconds": 1}})).await;
}

#[tokio::test]
#[ignore = "needs a cluster"]
async fn a_new_leader_starts_only_when_the_old_token_is_refused() {
    let old = Operator::start().await;
    let mut f = old.fixture().await;
    let call = blocked_apply(&f).await;
    let helm = old.helm();
    expire_lease(&old).await;

    let new = Operator::join(old.options.clone()).await;
    let result = list_namespaces(&old.leader).await;
    assert!(
        matches!(&result, Err(kube::Error::Api(status)) if status.code == 401),
        "{result:?}"
    );
    f.backend = new.backend();
    f.apply(json!({"data": {"leader": "new"}})).await;
    let applied = f.observe().await;

    // The old Helm may still wait for its hook. When stopped, it tries to write its record.
    if is_running(helm) {
        let _ = kill_process(helm, Signal::TERM);
    }
    call.await.unwrap().unwrap_err();
    assert_eq!(f.observe().await, applied);
    assert_eq!(f.config_map("main").await, Some(json!({"leader": "new"})));
}

#[tokio::test]
#[ignore = "needs a cluster"]
async fn a_new_leader_cancels_old_runs_in_its_own_executor() {
    let mut operator = Operator::start().await;
    let mut f = operator.fixture().await;
    let call = blocked_apply(&f).await;
    let helm = operator.helm();
    expire_lease(&operator).await;

    operator.leader = acquire(&operator.options, &operator.executor).await;
    assert!(call.await.unwrap().unwrap_err().is_transient());
    assert!(!is_running(helm));
    f.backend = operator.backend();
    f.apply(json!({})).await;
}

#[tokio::test]
#[ignore = "needs a cluster"]
async fn a_restarted_operator_resumes_its_lease() {
    let operator = Operator::start().await;
    drop(operator.leader);
    let leader = acquire(&operator.options, &operator.executor).await;
    list_namespaces(&leader).await.unwrap();
}
