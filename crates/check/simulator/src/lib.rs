//! Searches for bugs: runs clusters and raw Raft groups with random faults, and checks them.
//!
//! * [`random_config`] and [`draw_plan`] make a run from a seed. [`run_hash`] is its hash.
//! * [`group`] is a *raw group*: Raft peers alone, without the store layer and its regions.
//! * [`soak`] runs many seeds and counts rare events.
//! * [`golden`] and [`fresh`] are runs that are the same on every platform.
//!
//! This crate has no clocks, threads or files. The web app does not use it.

#![deny(clippy::float_arithmetic)]

mod fault;
pub mod fresh;
pub mod golden;
pub mod group;
mod plan;
mod runs;
pub mod soak;

pub use fault::FaultKind;
pub use plan::{FaultTiming, draw_plan};
pub use runs::{effective_faults, end_hashes, random_config, run, run_hash};
