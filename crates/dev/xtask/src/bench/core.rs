//! Benchmarks our Raft core against raft-rs using `tests/core-bench`.
//!
//! Timings and allocation counts come from separate builds, because counting allocations slows down
//! the implementation that allocates more. Each round runs a case four times (ours, reference,
//! reference, ours) and yields one ratio. The result is the median over all rounds.
//!
//! The reference is raft-rs, used as its documentation recommends. The `instrumentation` row
//! instead measures the overhead of instrumentation in our core. It compares plain peers with
//! instrumented peers that have no injected bugs and record no events.

use anyhow::{Context, Result, ensure};
use serde::Deserialize;

use super::Bench;
use super::program::{Program, median};
use crate::figures::Figure;
use crate::steps::Steps;
use crate::system_packages::{self, SystemPackage};

/// The Protocol Buffers compiler, required to build raft-rs.
const PROTOC: SystemPackage =
    SystemPackage { programs: &["protoc"], packages: &["protobuf-compiler"] };

/// Builds the benchmark program with the given Cargo arguments.
type Build = fn(&[&str], &mut Steps) -> Result<Program>;

/// The platforms that the benchmarks run on, in table order.
const PLATFORMS: [(&str, Build); 2] =
    [("native", Program::build_native), ("wasm", Program::build_wasm)];

/// The table rows as `(name, case, reference, operation)`.
const BENCHMARK_ROWS: [(&str, &str, &str, &str); 6] = [
    ("singles3", "singles3", "raft_rs", "proposal"),
    ("batch3", "batch3", "raft_rs", "proposal"),
    ("batch5", "batch5", "raft_rs", "proposal"),
    ("groups1000", "groups1000", "raft_rs", "proposal"),
    // Each tick sends heartbeats to two followers and delivers their responses.
    ("idle1000", "idle1000", "raft_rs", "group tick"),
    ("instrumentation", "singles3", "instrumented", "proposal"),
];

/// One measurement of a benchmark case on one Raft implementation, as printed by the benchmark
/// program.
#[derive(Clone, Debug, Deserialize)]
struct Sample {
    /// The Raft implementation that was measured: `ours`, or the name of the reference.
    #[serde(rename = "who")]
    core: String,
    operations: u64,
    seconds: f64,
    allocations: Option<u64>,
    applied: u64,
    hash: String,
}

/// Builds and runs the benchmarks and compares the results.
pub(super) fn run(options: &Bench, steps: &mut Steps) -> Result<Vec<Figure>> {
    system_packages::prepare(&[PROTOC], steps)?;
    let mut figures = Vec::new();
    for (platform, build) in PLATFORMS {
        let measure = |cargo_args: &[&str], rounds: u32, steps: &mut Steps| {
            let program = build(cargo_args, steps)?;
            steps.run(platform, |progress| {
                let samples = BENCHMARK_ROWS.iter().map(|(name, case, reference, _)| {
                    progress.set_detail(name);
                    program.collect_samples::<Sample>(&[case, reference, &rounds.to_string()])
                });
                samples.collect::<Result<Vec<_>>>()
            })
        };
        let timed = measure(&[], options.rounds, steps)?;
        // Allocation counts are deterministic, so one round is enough.
        let counted = measure(&["--features=count"], 1, steps)?;
        for (((name, .., operation), timed), counted) in
            BENCHMARK_ROWS.iter().zip(&timed).zip(&counted)
        {
            let name = format!("{name}.{platform}");
            let comparisons = [
                compare_speed(&name, operation, timed),
                compare_allocations(&name, operation, counted),
            ];
            for figure in comparisons {
                figures.push(figure.with_context(|| format!("{name} cannot be compared"))?);
            }
        }
    }
    Ok(figures)
}

fn compare_speed(name: &str, operation: &str, samples: &[Sample]) -> Result<Figure> {
    ensure_same_work(samples)?;
    let speed = |ours: bool| {
        let speeds = filter_by_implementation(samples, ours)
            .map(|sample| sample.operations as f64 / sample.seconds);
        median(speeds.collect())
    };
    let seconds = |round: &[Sample], ours: bool| -> f64 {
        let seconds = filter_by_implementation(round, ours).map(|sample| sample.seconds);
        seconds.sum()
    };
    let rounds = samples.chunks(4);
    let ratios = rounds.map(|round| seconds(round, false) / seconds(round, true));
    Ok(Figure {
        name: name.to_owned(),
        value: speed(true)?,
        unit: format!("{operation}s per second"),
        reference: Some(speed(false)?),
        ratio: Some(median(ratios.collect())?),
    })
}

fn compare_allocations(name: &str, operation: &str, samples: &[Sample]) -> Result<Figure> {
    ensure_same_work(samples)?;
    let allocations = |ours: bool| {
        let sample = filter_by_implementation(samples, ours).next();
        let counted = sample.and_then(|sample| Some((sample.allocations?, sample.operations)));
        let (allocations, operations) = counted.context("no allocations were counted")?;
        anyhow::Ok(allocations as f64 / operations as f64)
    };
    let (ours, theirs) = (allocations(true)?, allocations(false)?);
    Ok(Figure {
        name: format!("{name}.allocations"),
        value: ours,
        unit: format!("allocations per {operation}"),
        reference: Some(theirs),
        // With zero allocations the ratio would be infinite, which JSON cannot represent.
        ratio: (ours > 0.0).then_some(theirs / ours),
    })
}

fn filter_by_implementation(samples: &[Sample], ours: bool) -> impl Iterator<Item = &Sample> {
    let is_wanted = move |sample: &&Sample| (sample.core == "ours") == ours;
    samples.iter().filter(is_wanted)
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

    /// Builds the samples of one benchmark round for each `(ours, reference)` pair of durations.
    fn make_samples(times: &[(f64, f64)]) -> Vec<Sample> {
        let sample = |core: &str, seconds| Sample {
            core: core.to_owned(),
            operations: 1_000,
            seconds,
            allocations: Some(if core == "ours" { 2_000 } else { 9_000 }),
            applied: 1_125,
            hash: "00ff".to_owned(),
        };
        let round = |&(ours, theirs): &(f64, f64)| {
            [
                sample("ours", ours),
                sample("raft_rs", theirs),
                sample("raft_rs", theirs),
                sample("ours", ours),
            ]
        };
        times.iter().flat_map(round).collect()
    }

    #[test]
    fn ratio_is_median_of_round_ratios() {
        let samples = make_samples(&[(1.0, 3.0), (1.0, 30.0), (2.0, 8.0), (1.0, 1.0), (1.0, 5.0)]);
        let figure = compare_speed("a", "proposal", &samples).expect("samples should be valid");
        assert_eq!((figure.value, figure.reference), (1_000.0, Some(200.0)));
        assert_eq!(figure.ratio, Some(4.0));
        let figure =
            compare_allocations("a", "proposal", &samples).expect("samples should be valid");
        assert_eq!((figure.value, figure.ratio), (2.0, Some(4.5)));
    }

    #[test]
    fn rejects_samples_with_different_hashes() {
        let mut samples = make_samples(&[(1.0, 3.0)]);
        samples[2].hash = "00fe".to_owned();
        assert!(compare_speed("a", "proposal", &samples).is_err());
    }
}
