//! Benchmarks our Raft core against raft-rs using `tests/core-bench`.
//!
//! Timings and allocation counts come from separate builds, because counting allocations slows down
//! the implementation that allocates more. Each round runs a case twice with each setup, and yields
//! one ratio for each setup of our core. The result is the median over all rounds.

use anyhow::{Context, Result, ensure};
use serde::Deserialize;

use super::CoreBench;
use super::page::Measurement;
use super::program::{Program, median};
use crate::steps::{StepDisplay, Steps};

/// The setups of our core: with tracing, as the page runs it, and without.
const OURS: [&str; 2] = ["traced", "untraced"];
const RAFT_RS: &str = "raft_rs";
/// A round runs each of the three setups twice.
const SAMPLES_PER_ROUND: usize = 6;

/// Builds the benchmark program with the given Cargo arguments.
type Build = fn(&[&str], &mut Steps) -> Result<Program>;

/// The platforms that the benchmarks run on, in table order.
const PLATFORMS: [(&str, Build); 2] =
    [("native", Program::build_native), ("wasm", Program::build_wasm)];

/// A case of `tests/core-bench`.
#[derive(Clone, Copy)]
struct Case {
    name: &'static str,
    /// What the case counts.
    operation: &'static str,
}

const CASES: [Case; 5] = [
    Case { name: "singles3", operation: "proposal" },
    Case { name: "batch3", operation: "proposal" },
    Case { name: "batch5", operation: "proposal" },
    Case { name: "groups1000", operation: "proposal" },
    // Each tick sends heartbeats to two followers and delivers their responses.
    Case { name: "idle1000", operation: "group tick" },
];

/// One measurement of a benchmark case on one Raft implementation, as printed by the benchmark
/// program.
#[derive(Clone, Debug, Deserialize)]
struct Sample {
    /// One of [`OURS`], or [`RAFT_RS`].
    setup: String,
    operations: u64,
    seconds: f64,
    allocations: Option<u64>,
    applied: u64,
    hash: String,
}

/// Builds and runs the benchmarks and compares the results.
pub(super) fn run(options: &CoreBench, steps: &mut Steps) -> Result<Vec<Measurement>> {
    let mut measurements = Vec::new();
    for (platform, build) in PLATFORMS {
        let timing_program = build(&[], steps)?;
        let timed = steps.run(&format!("Measure speed ({platform})"), |progress| {
            measure_all(&timing_program, options.rounds, progress)
        })?;
        let counting_program = build(&["--features=count"], steps)?;
        // Allocation counts are deterministic, so one round is enough.
        let counted = steps.run(&format!("Count allocations ({platform})"), |progress| {
            measure_all(&counting_program, 1, progress)
        })?;
        for (index, case) in CASES.iter().enumerate() {
            for setup in OURS {
                let row = Row { name: format!("{}.{setup}.{platform}", case.name), setup, case };
                let context = || format!("{} cannot be compared", row.name);
                measurements.push(row.compare_speed(&timed[index]).with_context(context)?);
                measurements.push(row.compare_allocations(&counted[index]).with_context(context)?);
            }
        }
    }
    Ok(measurements)
}

/// Returns the samples of each of [`CASES`].
fn measure_all(program: &Program, rounds: u32, progress: &StepDisplay) -> Result<Vec<Vec<Sample>>> {
    CASES
        .iter()
        .map(|case| {
            progress.set_detail(case.name);
            program.collect_samples(&[case.name, &rounds.to_string()])
        })
        .collect()
}

/// One setup of our core in one case, to be compared with raft-rs.
struct Row<'a> {
    name: String,
    setup: &'a str,
    case: &'a Case,
}

impl Row<'_> {
    fn compare_speed(&self, samples: &[Sample]) -> Result<Measurement> {
        ensure_same_work(samples)?;
        let ratios = samples
            .chunks(SAMPLES_PER_ROUND)
            .map(|round| {
                total_seconds(select(round, RAFT_RS)) / total_seconds(select(round, self.setup))
            })
            .collect();
        Ok(Measurement {
            name: self.name.clone(),
            value: median_speed(select(samples, self.setup))?,
            unit: format!("{}s per second", self.case.operation),
            reference: Some(median_speed(select(samples, RAFT_RS))?),
            ratio: Some(median(ratios)?),
        })
    }

    fn compare_allocations(&self, samples: &[Sample]) -> Result<Measurement> {
        ensure_same_work(samples)?;
        let value = allocations_per_operation(select(samples, self.setup))?;
        let reference = allocations_per_operation(select(samples, RAFT_RS))?;
        Ok(Measurement {
            name: format!("{}.allocations", self.name),
            value,
            unit: format!("allocations per {}", self.case.operation),
            reference: Some(reference),
            // With zero allocations the ratio would be infinite, which JSON cannot represent.
            ratio: (value > 0.0).then_some(reference / value),
        })
    }
}

fn select<'a>(samples: &'a [Sample], setup: &'a str) -> impl Iterator<Item = &'a Sample> {
    samples.iter().filter(move |sample| sample.setup == setup)
}

fn total_seconds<'a>(samples: impl Iterator<Item = &'a Sample>) -> f64 {
    samples.map(|sample| sample.seconds).sum()
}

fn median_speed<'a>(samples: impl Iterator<Item = &'a Sample>) -> Result<f64> {
    median(samples.map(|sample| sample.operations as f64 / sample.seconds).collect())
}

fn allocations_per_operation<'a>(mut samples: impl Iterator<Item = &'a Sample>) -> Result<f64> {
    let sample = samples.next().context("there are no samples")?;
    let allocations = sample.allocations.context("no allocations were counted")?;
    Ok(allocations as f64 / sample.operations as f64)
}

/// Checks that both Raft implementations did the same work and applied the same entries.
fn ensure_same_work(samples: &[Sample]) -> Result<()> {
    let first = samples.first().context("there are no samples")?;
    for sample in samples {
        ensure!(
            (sample.applied, &sample.hash) == (first.applied, &first.hash),
            "the applied entries differ: {first:?}, {sample:?}"
        );
        ensure!(
            sample.operations == first.operations && sample.seconds > 0.0,
            "invalid operation count or duration: {first:?}, {sample:?}"
        );
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Builds one round for each `(traced, raft-rs)` pair of durations. Without tracing, our core
    /// takes half as long.
    fn make_samples(times: &[(f64, f64)]) -> Vec<Sample> {
        let sample = |setup: &str, seconds| Sample {
            setup: setup.to_owned(),
            operations: 1_000,
            seconds,
            allocations: Some(if setup == RAFT_RS { 9_000 } else { 2_000 }),
            applied: 1_125,
            hash: "00ff".to_owned(),
        };
        let half_round = |&(ours, theirs): &(f64, f64)| {
            [sample("traced", ours), sample("untraced", ours / 2.0), sample(RAFT_RS, theirs)]
        };
        times.iter().flat_map(|time| [half_round(time), half_round(time)]).flatten().collect()
    }

    fn row(setup: &str) -> Row<'_> {
        Row { name: "a".to_owned(), setup, case: &CASES[0] }
    }

    #[test]
    fn ratio_is_median_of_round_ratios() -> Result<()> {
        let samples = make_samples(&[(1.0, 3.0), (1.0, 30.0), (2.0, 8.0), (1.0, 1.0), (1.0, 5.0)]);
        let traced = row("traced").compare_speed(&samples)?;
        assert_eq!(
            (traced.value, traced.reference, traced.ratio),
            (1_000.0, Some(200.0), Some(4.0))
        );
        assert_eq!(row("untraced").compare_speed(&samples)?.ratio, Some(8.0));
        let allocations = row("traced").compare_allocations(&samples)?;
        assert_eq!((allocations.value, allocations.ratio), (2.0, Some(4.5)));
        Ok(())
    }

    #[test]
    fn rejects_samples_with_different_hashes() {
        let mut samples = make_samples(&[(1.0, 3.0)]);
        samples[2].hash = "00fe".to_owned();
        assert!(row("traced").compare_speed(&samples).is_err());
    }
}
