//! The operator: keeps every `Package` of a cluster in the state its owner asked for.
//!
//! [`run`] watches the cluster and starts one worker per package. A worker takes a snapshot
//! (`world`), asks a pure state machine for the next step (`plan`), performs it (`controllers`)
//! and starts over. Helm runs in another process, the [`executor`].

pub mod api;
pub mod backend;
pub mod charts;
mod controllers;
pub mod crds;
pub mod executor;
pub mod kubeconfig;
pub mod leader;
mod plan;
pub mod readiness;
mod world;

pub use controllers::{Error, Settings, run};
