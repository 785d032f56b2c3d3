//! `cargo xtask bench`: measures performance, prints a table, and saves it in `target/bench/`.

mod core;
mod page;
mod program;

use anyhow::Result;
use clap::{Args, Subcommand};

use crate::steps::Steps;

#[derive(Debug, Subcommand)]
pub(crate) enum Bench {
    /// Compare the Raft core with raft-rs.
    Core(CoreBench),
    /// Measure the page's load time, latency and resource usage.
    Page(page::PageBench),
}

/// Options of `bench core`.
#[derive(Debug, Args)]
pub(crate) struct CoreBench {
    /// The number of rounds per benchmark case. The median is reported.
    #[arg(long, default_value_t = 7, value_parser = clap::value_parser!(u32).range(5..))]
    rounds: u32,
}

/// Runs the benchmarks, then prints and saves the results.
pub(crate) fn run(options: &Bench, steps: &mut Steps) -> Result<()> {
    match options {
        Bench::Core(options) => page::save_and_print("core", &core::run(options, steps)?),
        Bench::Page(options) => page::run(options, steps),
    }
}
