//! Generates fault schedules from seeds, and shrinks the schedules that fail.
//!
//! A schedule names only stores and links, so it can be applied to any implementation of Raft.

#![deny(clippy::float_arithmetic)]

mod kind;
mod plan;
pub mod shrink;

pub use kind::FaultKind;
pub use plan::{FaultTiming, max_lost_stores, random_script};
