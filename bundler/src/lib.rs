//! Plans, fetches and writes one bundle file.
//!
//! The steps: verify the repositories, choose the packages, fetch every manifest and chart, plan
//! the file, then download all other blobs in parallel to their final offsets. The file gets the
//! output's name only when it is complete. A run that stops early leaves a partial file, and the
//! next run resumes from it.

mod assemble;
mod choose;
mod collect;
mod content;
mod create;
mod discover;
mod error;
mod failures;
mod fill;
mod images;
mod output;
mod place;
pub mod repositories;
mod resume;
mod tags;
mod unpackaged;
mod warnings;

pub use choose::Chosen;
pub use create::{Created, Options, create, create_with_finder};
pub use discover::{ChartContent, FindError, FoundImages, ImageFinder, Release};
pub use error::CreateError;
pub use failures::{Failure, Unavailable};
pub use output::partial_path;
pub use unpackaged::{Chart, LooseFile, Unpackaged};

/// Runs `work` on a thread that may block, and passes its panic on.
async fn blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> T {
    match tokio::task::spawn_blocking(work).await {
        Ok(result) => result,
        Err(error) => std::panic::resume_unwind(error.into_panic()),
    }
}
