//! The Helm backend, the executor and leader election against a real API server.
//!
//! `KUBECONFIG` names an administrator of a disposable cluster, `KUBEPKG` the command, and `helm`
//! is on `PATH`:
//!
//! ```text
//! cargo test -p kubepkg-operator --test conformance -- --ignored
//! ```

#![cfg(test)]

mod charts;
mod crashes;
mod leaders;
mod plain_helm;
mod setup;

use std::panic::AssertUnwindSafe;

use futures_util::{FutureExt as _, StreamExt as _, stream};
use kubepkg_operator::backend::conformance::SCENARIOS;

use crate::setup::Operator;

#[tokio::test]
#[ignore = "needs a cluster"]
async fn the_helm_backend_conforms() {
    let operator = &Operator::start().await;
    let runs = stream::iter(SCENARIOS).map(|(name, scenario)| async move {
        let fixture = operator.fixture().await;
        let result = AssertUnwindSafe(scenario(&fixture)).catch_unwind().await;
        result.is_err().then_some(*name)
    });
    let failed: Vec<&str> = runs
        .buffer_unordered(4)
        .filter_map(std::future::ready)
        .collect()
        .await;
    assert!(failed.is_empty(), "failed scenarios: {failed:?}");
}
