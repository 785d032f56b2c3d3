//! The web workers of *Run your own Raft*.

#![allow(clippy::float_arithmetic, reason = "browsers report times and file sizes as floats")]

mod kit;
mod machine;
mod pool;
mod runner;
mod search;

/// Starts the kind of worker that the web worker's name specifies.
pub fn start() {
    match port::worker_role().as_str() {
        "runner" => runner::run(),
        "search" => search::run(),
        role => port::report_failure(&format!("unknown role {role:?}")),
    }
}
