//! `cargo xtask bench`: benchmarks our Raft core against raft-rs, prints a table and saves the
//! results to `target/bench/core.json`.

mod core;
mod program;

use anyhow::Result;
use clap::Args;

use crate::figures;
use crate::steps::Steps;

/// Options of `bench`.
#[derive(Debug, Args)]
pub(crate) struct Bench {
    /// The number of rounds per benchmark case. The median is reported.
    #[arg(long, default_value_t = 7, value_parser = clap::value_parser!(u32).range(5..))]
    rounds: u32,
}

/// Runs the benchmarks, then prints and saves the results.
pub(crate) fn run(options: &Bench, steps: &mut Steps) -> Result<()> {
    figures::save_and_print("core", &core::run(options, steps)?)
}
