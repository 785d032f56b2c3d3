//! Generates fault schedules from seeds, and shrinks the schedules that fail.
//!
//! The simulator applies them to our stores, and *Run your own Raft* to a student's servers.

#![deny(clippy::float_arithmetic)]

mod kind;
mod plan;
pub mod shrink;

pub use kind::FaultKind;
pub use plan::{FaultTiming, max_lost_stores, random_script};
