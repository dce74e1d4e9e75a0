//! Revokes the tokens of earlier leaders.
//!
//! Each leader binds its tokens to an empty Secret. Deleting the Secret invalidates them.

use std::time::Duration;

use serde_json::{Value as Json, json};

use super::lease::Lease;
use super::{Error, Options};
use crate::backend::rest::{Rest, escape};

/// The API server caches a successful authentication for 10 seconds.
const REVOCATION_DELAY: Duration = Duration::from_secs(11);

/// Names the executor that receives the tokens bound to a Secret.
const EXECUTOR_ANNOTATION: &str = "kubepkg.dev/executor";

/// Deletes the Secrets of earlier leaders, waits for that to take effect, and returns a new one.
pub(super) async fn replace(
    api: &Rest,
    options: &Options,
    lease: &Lease,
    executor_id: &str,
    is_first: bool,
) -> Result<Json, Error> {
    let secrets = format!("/api/v1/namespaces/{}/secrets", escape(&options.namespace));
    let secret_type = format!("{}/fence", options.lease_name);
    let earlier = api
        .list(&format!(
            "{secrets}?fieldSelector=type%3D{}",
            escape(&secret_type)
        ))
        .await?;
    // After a pause of this process, the list could contain a later leader's Secret.
    lease.confirm().await?;
    for secret in &earlier {
        if let Some(name) = secret["metadata"]["name"].as_str() {
            api.delete(&format!("{secrets}/{name}")).await?;
        }
    }
    if must_wait(&earlier, executor_id, is_first) {
        tracing::info!("waiting for the previous leader's token to become invalid");
        tokio::time::sleep(REVOCATION_DELAY).await;
    }
    let secret = json!({
        "metadata": {"generateName": "kubepkg-fence-", "annotations": {EXECUTOR_ANNOTATION: executor_id}},
        "type": secret_type,
    });
    let secret = api.create(&secrets, &secret).await?;
    // The Secret exists while the Lease is still held, so every later leader will find it.
    lease.confirm().await?;
    Ok(secret)
}

/// Whether a Helm in another executor may still have a working token. Runs in the same executor
/// need no fence, because it locks each release.
fn must_wait(earlier: &[Json], executor_id: &str, is_first: bool) -> bool {
    match earlier {
        // A leader without a Secret may have died during its own wait.
        [] => !is_first,
        _ => earlier
            .iter()
            .any(|secret| secret["metadata"]["annotations"][EXECUTOR_ANNOTATION] != executor_id),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_wait_is_skipped_only_if_no_other_executor_can_have_a_token() {
        let secret = |id| json!({"metadata": {"annotations": {EXECUTOR_ANNOTATION: id}}});
        assert!(!must_wait(&[], "a", true));
        assert!(!must_wait(&[secret("a")], "a", false));
        assert!(must_wait(&[], "a", false));
        assert!(must_wait(&[secret("a"), secret("b")], "a", false));
        assert!(
            must_wait(&[secret("b")], "a", true),
            "the Lease was deleted"
        );
    }
}
