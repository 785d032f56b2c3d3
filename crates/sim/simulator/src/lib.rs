//! Searches for bugs by running clusters under random faults and checking every run.
//!
//! * [`soak::run`] is the entry point. It runs and checks one seed (`docs/internals/soak.md`).
//! * [`mod@shrink`] reduces a failing run to a few steps.
//! * [`random_config`] and [`random_script`] derive a cluster and its faults from a seed.
//! * [`group`] hosts a *raw group*: Raft peers without the store layer.
//! * [`check_frame_data`] compares the data in a frame with the stores and their disks.
//! * [`golden`] defines runs whose hashes must be identical on every platform.
//!
//! This crate uses no clocks, threads or files.

#![deny(clippy::float_arithmetic)]

mod frame_data;
pub mod golden;
pub mod group;
mod request_oracle;
mod runs;
pub mod soak;

pub use faults::{FaultKind, FaultTiming, random_script, shrink};
pub use frame_data::check_frame_data;
pub use request_oracle::{RequestOracle, WrongResult};
pub use runs::{effective_faults, random_config, run_hash};
