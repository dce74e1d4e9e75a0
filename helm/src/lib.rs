//! Runs the Helm binary and reads charts.
//!
//! [`Helm::find`] locates the binary, [`Chart`] holds a chart in memory, and [`Renderer`] runs
//! `helm template` on it with limits on time, memory and output.
//!
//! For a component of a package tree, pass the files of [`compose_chart`] to [`Chart::from_files`].
//!
//! Rendering needs no network. Helm gets a private home and a private copy of the chart, which
//! must contain its dependencies. Schema validation is skipped if it would fetch a schema.
//!
//! For releases in a cluster, [`operation`] builds the commands, and [`record`] and [`manifest`]
//! read what Helm stores.

mod binary;
mod chart;
pub mod documents;
mod error;
pub mod manifest;
pub mod operation;
mod process;
pub mod record;
mod render;

pub use binary::{Helm, MIN_VERSION};
pub use chart::{Chart, MAX_FILE, MAX_FILES, MAX_TREE};
pub use error::Error;
pub use kubepkg_core::tree::{ComposeError, compose_chart};
pub use process::{MAX_MEMORY, MAX_RENDERED, MAX_SECONDS};
pub use render::{Extra, Options, Rendered, Renderer};
