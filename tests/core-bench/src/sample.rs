//! Runs benchmark cases and collects samples.

use anyhow::{Context, Result};
use serde::Serialize;

use crate::cases::{CASES, Case};
use crate::cluster::Cluster;
use crate::core::Core;
use crate::ours::Ours;
use crate::raft_rs::RaftRs;

/// The warm-up runs `1 / WARM_UP_DIVISOR` as many passes as the measurement.
const WARM_UP_DIVISOR: usize = 8;

/// The implementation and setup being measured.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Setup {
    /// `crates/core/raft` as the page runs it.
    Traced,
    /// `crates/core/raft` without facts and prefix hashes.
    Untraced,
    RaftRs,
}

/// The result of measuring one benchmark case once with one implementation.
#[derive(Debug, Clone, Serialize)]
pub struct Sample {
    /// The implementation that was measured.
    pub setup: Setup,
    /// The number of measured operations.
    pub operations: u64,
    /// The elapsed time, excluding setup and warm-up.
    pub seconds: f64,
    /// The number of allocations and reallocations after the warm-up, or `None` without the `count`
    /// feature.
    pub allocations: Option<u64>,
    /// The number of applied commands, counted once per group and including the warm-up passes.
    pub applied: u64,
    /// The hash of the applied commands, in hexadecimal.
    pub hash: String,
}

/// Runs a warm-up round and then `rounds` measured rounds of a case. Each round runs the three
/// setups in the order ABCCBA, so that gradual changes in machine speed affect all equally.
/// `now` returns the time in seconds.
///
/// # Errors
///
/// Returns an error that lists the valid names if the case is unknown.
pub fn run(name: &str, rounds: usize, now: fn() -> f64) -> Result<Vec<Sample>> {
    let case = Case::by_name(name).with_context(|| {
        let names: Vec<&str> = CASES.iter().map(|case| case.name).collect();
        format!("unknown case `{name}`, expected one of: {}", names.join(", "))
    })?;
    let round = [
        Setup::Traced,
        Setup::Untraced,
        Setup::RaftRs,
        Setup::RaftRs,
        Setup::Untraced,
        Setup::Traced,
    ];
    // The first round warms up the caches and gives the JIT time to optimize hot code.
    let order = std::iter::repeat_n(round, rounds + 1).flatten();
    let all = order.map(|setup| match setup {
        Setup::Traced => measure_case::<Ours<true>>(setup, case, now),
        Setup::Untraced => measure_case::<Ours<false>>(setup, case, now),
        Setup::RaftRs => measure_case::<RaftRs>(setup, case, now),
    });
    Ok(all.skip(round.len()).collect())
}

fn measure_case<C: Core>(setup: Setup, case: &'static Case, now: fn() -> f64) -> Sample {
    let mut cluster = Cluster::<C>::new(case);
    for _ in 0..case.passes / WARM_UP_DIVISOR {
        cluster.run_pass();
    }
    let (allocated, started) = (allocation_count(), now());
    for _ in 0..case.passes {
        cluster.run_pass();
    }
    let seconds = now() - started;
    let allocations = allocation_count().zip(allocated).map(|(now, then)| now - then);
    let applied = cluster.finish();
    Sample {
        setup,
        operations: (case.passes * case.operations_per_pass()) as u64,
        seconds,
        allocations,
        applied: applied.count,
        hash: format!("{:016x}", applied.hash),
    }
}

#[cfg(feature = "count")]
fn allocation_count() -> Option<u64> {
    let stats = stats_alloc::INSTRUMENTED_SYSTEM.stats();
    Some((stats.allocations + stats.reallocations) as u64)
}

#[cfg(not(feature = "count"))]
fn allocation_count() -> Option<u64> {
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    fn run_case<C: Core>(case: &'static Case) -> crate::core::Applied {
        let mut cluster = Cluster::<C>::new(case);
        for _ in 0..30 {
            cluster.run_pass();
        }
        cluster.finish()
    }

    #[test]
    fn all_setups_apply_identical_commands() {
        for case in &CASES {
            let ours = run_case::<Ours<true>>(case);
            assert_eq!(ours, run_case::<Ours<false>>(case), "{}", case.name);
            assert_eq!(ours, run_case::<RaftRs>(case), "{}", case.name);
            let proposed = match case.work {
                crate::cases::Work::Propose(batch) => 30 * case.groups * batch,
                crate::cases::Work::Tick => 0,
            };
            assert_eq!(ours.count, proposed as u64, "{}", case.name);
        }
    }

    #[test]
    fn unknown_case_error_lists_valid_names() {
        let error = run("singles4", 1, || 0.0).expect_err("the name should be rejected");
        assert!(error.to_string().contains("singles3, batch3"), "{error}");
    }
}
