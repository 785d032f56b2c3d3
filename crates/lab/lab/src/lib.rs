//! Runs the tests of a student's own Raft over many schedules, and finds the bugs behind failures.
//!
//! A [`Program`] is the student's folder, built by `raftkit.go`. A [`Schedule`] is one run of one
//! test: it decides all random numbers, the delays of messages and the order of goroutines, so
//! equal schedules give equal runs. [`Search`] chooses the schedules and collects the results.
//! The program `runner` carries out one run after the other, in a worker or in Node.

#![deny(clippy::float_arithmetic)]

mod cause;
mod flood;
mod go_output;
mod holders;
mod length;
mod live;
mod message;
mod module;
#[cfg(target_arch = "wasm32")]
mod open;
mod program;
mod run;
mod saved;
mod schedule;
mod search;
mod stores;
mod verdict;

pub use self::cause::Cause;
pub use self::go_output::{Crash, Waiting};
pub use self::length::Length;
pub use self::live::{
    Begin, COMMAND_MAX, Live, Machine, MessageOrder, Order, RefusedOrder, Stopped,
};
pub use self::message::{FromRunner, Refusal, ToRunner};
pub use self::module::limit_memory;
#[cfg(target_arch = "wasm32")]
pub use self::open::open;
pub use self::program::{Program, SECTION, SourceFile};
pub use self::run::{Observer, RunResult, SLICE_US};
pub use self::saved::{RUN_MAGIC, SavedRun, UnreadableRun};
pub use self::schedule::Schedule;
pub use self::search::{Bug, BugTest, Progress, Search, TestCount};
pub use self::stores::{DiskHistory, DiskRow, LifeChange, Operation, OperationEnd, StoreHistory};
pub use self::verdict::Verdict;
pub use trace::Outcome;
