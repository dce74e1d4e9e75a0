//! Groups of flags that mean the same in every command that has them. Commands import these
//! groups, never the other way round.
//!
//! Each flag names its own help heading: clap applies a group's heading to later flags too.

mod network;
mod output;
mod requests;
mod sources;
mod trust;

pub use network::{Jobs, Network};
pub use output::{ColorChoice, Force, Format, LogFormat, Logging, Reporting};
pub use requests::package_request;
pub use sources::{Sources, has_unused_parts, repository_url, without_secrets};
pub use trust::{AsOf, BundleKeys, Trust, read_trust_file};
