//! Simulation runs that check determinism: their hashes must match between native and WebAssembly
//! builds. Seeds are derived from the Git commit, so each commit tries new ones reproducibly.

use std::fmt::Write as _;

pub const SEED_COUNT: u64 = 21;
/// Duration of a single-region run.
pub const VIRTUAL_SECONDS: u64 = 20;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Run {
    pub seed: u64,
    /// The hash of all events in the run.
    pub run: u64,
    /// The hash of the final state.
    pub state: u64,
}

impl Run {
    /// Runs one seed. Every third seed uses a multi-region cluster with all soak faults.
    #[must_use]
    pub fn from_seed(seed: u64) -> Self {
        let (run, state) = if seed.is_multiple_of(3) {
            crate::soak::run_and_state_hashes(seed)
        } else {
            crate::run_and_state_hashes(seed, VIRTUAL_SECONDS)
        };
        Self { seed, run, state }
    }
}

/// Runs `SEED_COUNT` consecutive seeds, starting at `first`.
#[must_use]
pub fn run_seeds(first: u64) -> Vec<Run> {
    (0..SEED_COUNT).map(|nth| Run::from_seed(first.wrapping_add(nth))).collect()
}

/// Formats the runs, one per line.
#[must_use]
pub fn format_runs(runs: &[Run]) -> String {
    let mut text = String::new();
    for Run { seed, run, state } in runs {
        writeln!(text, "{seed} {run:016x} {state:016x}").expect("writing to a String cannot fail");
    }
    text
}

/// Parses the output of [`format_runs`]. Returns `None` if any line is invalid.
#[must_use]
pub fn parse(text: &str) -> Option<Vec<Run>> {
    text.lines().map(parse_line).collect()
}

fn parse_line(line: &str) -> Option<Run> {
    let mut fields = line.split(' ');
    let seed = fields.next()?.parse().ok()?;
    let run = u64::from_str_radix(fields.next()?, 16).ok()?;
    let state = u64::from_str_radix(fields.next()?, 16).ok()?;
    Some(Run { seed, run, state })
}
