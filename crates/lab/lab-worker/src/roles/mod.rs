//! The web workers of *Run your own Raft* and of the log checker.

#![allow(
    clippy::float_arithmetic,
    reason = "browsers report times and file sizes as floats"
)]

mod pool;
mod reader;
mod runner;
mod trace;

/// Runs the role selected by the worker's name.
pub fn start() {
    match port::role().as_str() {
        "runner" => runner::run(),
        "trace" => trace::run(),
        "reader" => reader::run(),
        role => port::fail(&format!("unknown role {role:?}")),
    }
}
