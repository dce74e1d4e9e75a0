//! Package repositories: fetch an index, judge it, and record what was accepted.
//!
//! [`open`] does all three. Callers that save the trust records themselves use its steps:
//! [`locate`], [`trust_entries`] and [`load_index`]. The rules are in [`kubepkg_core::trust`].

mod error;
mod load;
mod locate;
mod open;
mod roots;

pub use error::RepositoryError;
pub use load::{Accepted, Chain, LoadOptions, Tables, load_index};
pub use locate::{Location, locate, trust_entries};
pub use open::{OpenOptions, Repositories, Repository, open};
