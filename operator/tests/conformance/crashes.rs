//! Helm or the executor is killed in the middle of a run.

use kubepkg_operator::backend::conformance::{Fixture, blocking_hook, eventually};
use kubepkg_operator::backend::{BackendRevision, ReleaseState, Result};
use rustix::process::{Signal, kill_process};
use serde_json::json;
use tokio::task::JoinHandle;

use crate::setup::{Operator, is_running};

/// Starts an apply and returns when Helm is stuck in a hook.
pub async fn blocked_apply(f: &Fixture) -> JoinHandle<Result<BackendRevision>> {
    let component = f.component(json!({"objects": [blocking_hook("pre-install,pre-upgrade")]}));
    let (backend, log) = (f.backend.clone(), f.log.clone());
    let call = tokio::spawn(async move { backend.apply(&component, &log).await });
    eventually("the hook", || f.hook_is_running()).await;
    call
}

#[tokio::test]
#[ignore = "needs a cluster"]
async fn a_killed_install_or_upgrade_can_be_repeated() {
    let operator = Operator::start().await;
    let f = operator.fixture().await;
    for revision in [2, 4] {
        let call = blocked_apply(&f).await;
        kill_process(operator.helm(), Signal::KILL).unwrap();
        assert!(call.await.unwrap().unwrap_err().is_transient());
        assert!(!f.hook_is_running().await);
        assert_eq!(f.apply(json!({})).await, revision);
    }
}

#[tokio::test]
#[ignore = "needs a cluster"]
async fn a_killed_rollback_is_settled() {
    let operator = Operator::start().await;
    let f = operator.fixture().await;
    let values = json!({"objects": [blocking_hook("pre-rollback")]});
    let to = f.apply(values.clone()).await;
    f.apply(json!({})).await;
    let component = f.component(values);
    let (result, ()) = tokio::join!(f.backend.restore(&component, Some(to), &f.log), async {
        eventually("the hook", || f.hook_is_running()).await;
        kill_process(operator.helm(), Signal::KILL).unwrap();
    });
    assert!(result.unwrap_err().is_transient());
    assert_eq!(f.observe().await.state, ReleaseState::Failed);
    assert!(!f.hook_is_running().await);
    f.apply(json!({})).await;
}

#[tokio::test]
#[ignore = "needs a cluster"]
async fn a_restarted_executor_first_stops_the_old_helm() {
    let mut operator = Operator::start().await;
    let f = operator.fixture().await;
    let call = blocked_apply(&f).await;
    let helm = operator.helm();
    assert!(is_running(helm));
    operator.kill_and_restart_executor().await;
    assert!(!is_running(helm));
    assert!(call.await.unwrap().unwrap_err().is_transient());
    f.apply(json!({})).await;
    assert!(!f.hook_is_running().await);
}

#[tokio::test]
#[ignore = "needs a cluster"]
async fn a_release_stays_locked_until_a_helm_that_ignores_term_is_gone() {
    let operator = Operator::start().await;
    let f = operator.fixture().await;
    let call = blocked_apply(&f).await;
    let helm = operator.helm();
    kill_process(helm, Signal::STOP).unwrap();
    call.abort();
    f.backend.settle(&f.release).await.unwrap();
    assert!(!is_running(helm));
    assert_eq!(f.observe().await.state, ReleaseState::Failed);
}
