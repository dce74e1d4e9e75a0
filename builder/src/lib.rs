//! Builds, signs and publishes indexes and package trees.
//!
//! To make an index, read the PackageSources ([`sources`]), pin their [`charts`], lock the output
//! folder ([`files`]), and write the index with its signatures ([`index_files`]).
//! [`root_files`] maintains the root of trust beside it. [`push`] publishes a package tree.

pub mod charts;
pub mod files;
pub mod index_files;
pub mod push;
pub mod root_files;
pub mod sources;
