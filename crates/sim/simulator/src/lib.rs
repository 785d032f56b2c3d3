//! Searches for bugs by running clusters under random faults and checking every run.
//!
//! * [`soak::run`] is the entry point. It runs and checks one seed (`docs/internals/soak.md`).
//! * [`mod@shrink`] reduces a failing run to a few steps.
//! * [`random_config`] and [`random_script`] derive a cluster and its faults from a seed.
//! * [`group`] hosts a *raw group*: Raft peers without the store layer.
//! * [`golden`] defines runs whose hashes must be identical on every platform.
//!
//! This crate uses no clocks, threads or files. The web app uses only its planner and shrinker, to
//! test the code of students.

#![deny(clippy::float_arithmetic)]

mod fault;
pub mod golden;
pub mod group;
mod plan;
mod runs;
pub mod shrink;
pub mod soak;

pub use fault::FaultKind;
pub use plan::{FaultTiming, random_script};
pub use runs::{effective_faults, random_config, run_and_state_hashes, run_hash};
