//! Storage for trust records, and the loop that updates them.
//!
//! No lock is held while an index is fetched. If another writer changes a record in that time,
//! the index is judged again, so an older index can never replace a newer one.

use super::Remembered;
use crate::error::{Classify, Kind};

/// Every conflict means that another writer succeeded, so a few attempts are enough.
const MAX_ATTEMPTS: u32 = 8;

/// Holds the trust records of a user, a mirror or a cluster.
pub trait TrustStore: Sync {
    /// Why the records cannot be read or written.
    type Error;

    /// Reads the records. A damaged record is an error; it never counts as absent.
    fn load(&self) -> impl Future<Output = Result<Remembered, Self::Error>> + Send;

    /// Atomically stores the records that differ between `before` and `after`.
    ///
    /// Returns `false` and stores nothing on a conflict with another writer; see
    /// [`Remembered::merge`].
    fn save(
        &self,
        before: &Remembered,
        after: &Remembered,
    ) -> impl Future<Output = Result<bool, Self::Error>> + Send;
}

/// Loads the records, passes them to `judge`, and saves the records that it returns.
/// Starts over on a conflict, so `judge` may run more than once.
///
/// # Errors
/// Those of `store` and `judge`, or [`TooManyConflicts`].
pub async fn update_records<S, T, E, F>(
    store: &S,
    mut judge: impl FnMut(Remembered) -> F,
) -> Result<T, E>
where
    S: TrustStore,
    E: From<S::Error> + From<TooManyConflicts>,
    F: Future<Output = Result<(T, Remembered), E>>,
{
    for _ in 0..MAX_ATTEMPTS {
        let before = store.load().await?;
        let (result, after) = judge(before.clone()).await?;
        if after == before || store.save(&before, &after).await? {
            return Ok(result);
        }
    }
    Err(TooManyConflicts.into())
}

/// Other writers changed the trust records during every attempt.
#[derive(Debug, thiserror::Error)]
#[error("other runs keep changing what is remembered of these repositories")]
pub struct TooManyConflicts;

impl Classify for TooManyConflicts {
    fn kind(&self) -> Kind {
        Kind::Failed
    }

    fn hint(&self) -> Option<String> {
        Some("run the same command again".to_owned())
    }
}
