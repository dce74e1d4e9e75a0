//! Plans a prune against a store and commits it.

use kubepkg_core::store::{Batch, Body, Cause, Committed};
use kubepkg_core::time::Time;

use super::beside::Beside;
use super::roots::Roots;
use super::{PruneRequest, Pruning, plan};
use crate::bucket::BucketStore;
use crate::manage::change::ATTEMPTS;
use crate::manage::{Closure, ManageError, Managed};
use crate::source::Age;
use crate::store::FileStore;

impl PruneRequest {
    /// Plans the prune without changing the store.
    pub async fn plan<S: Managed>(&self, store: &S) -> Result<Pruning, ManageError> {
        for _ in 0..ATTEMPTS {
            let expected = store.sequence().await?;
            if let Some(pruning) = planned(store, expected, self).await? {
                return Ok(pruning);
            }
        }
        Err(ManageError::Busy)
    }

    /// Prunes a store in a folder, also on a full disk. Returns the number of the commit, or
    /// `None` if there was nothing to remove.
    pub async fn run(&self, store: &FileStore) -> Result<(Option<u64>, Pruning), ManageError> {
        let _room = store.reserve_where_full().await?;
        match attempt(store, self).await {
            // a quota does not show in the free space
            Err(ManageError::Store(error)) if error.is_no_room() => {
                let _room = store.reserve().await?;
                attempt(store, self).await
            }
            done => done,
        }
    }

    /// [`Self::run`] for a store in a bucket.
    pub async fn run_in_bucket(
        &self,
        store: &BucketStore,
    ) -> Result<(Option<u64>, Pruning), ManageError> {
        attempt(store, self).await
    }
}

/// [`PruneRequest::plan`], keeping the newest `imports` imports.
pub async fn prune_plan<S: Managed>(store: &S, imports: usize) -> Result<Pruning, ManageError> {
    let request = PruneRequest::default().keep_imports(imports);
    request.plan(store).await
}

/// [`PruneRequest::run`], keeping the newest `imports` imports.
pub async fn prune(
    store: &FileStore,
    imports: usize,
) -> Result<(Option<u64>, Pruning), ManageError> {
    let request = PruneRequest::default().keep_imports(imports);
    request.run(store).await
}

/// [`PruneRequest::run_in_bucket`], keeping the newest `imports` imports.
pub async fn prune_in_bucket(
    store: &BucketStore,
    imports: usize,
) -> Result<(Option<u64>, Pruning), ManageError> {
    let request = PruneRequest::default().keep_imports(imports);
    request.run_in_bucket(store).await
}

async fn attempt<S: Beside>(
    store: &S,
    request: &PruneRequest,
) -> Result<(Option<u64>, Pruning), ManageError> {
    let _lease = store.lease().await?;
    for _ in 0..ATTEMPTS {
        // read before everything that is decided: a change in between makes the commit conflict
        let expected = store.sequence().await?;
        let Some(pruning) = planned(store, expected, request).await? else {
            continue;
        };
        if pruning.is_empty() {
            return Ok((None, pruning));
        }
        let mut staged = Vec::new();
        for (digest, bytes) in &pruning.files {
            let body = Body::Bytes(bytes.clone());
            staged.push(store.stage(*digest, bytes.len() as u64, body).await?);
        }
        store.publish(staged).await?;
        let batch = Batch {
            at: Time::now(),
            cause: Cause::Prune,
            changes: pruning.changes.clone(),
        };
        let committed = store.commit_prune(expected, batch).await?;
        if let Committed::Done(number) = committed {
            return Ok((Some(number), pruning));
        }
    }
    Err(ManageError::Busy)
}

/// The plan as of commit `expected`. `None` if there is a newer commit.
async fn planned<S: Managed>(
    store: &S,
    expected: u64,
    request: &PruneRequest,
) -> Result<Option<Pruning>, ManageError> {
    let names = store.names(Age::Now).await?;
    if names.sequence != expected {
        return Ok(None);
    }
    let roots = Roots::read(store, &names, request).await?;
    Ok(Some(plan::plan(&mut Closure::new(store), &names, &roots)?))
}
