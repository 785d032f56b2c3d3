//! Measures the cost of stores alone. It builds `tests/store-bench` and runs its cases natively.
//!
//! If a figure has a goal, the goal is its reference. The ratio says how many times better the
//! figure is.

use anyhow::Result;
use serde::Deserialize;

use super::Bench;
use super::program::{Place, Program, median};
use crate::figures::Figure;
use crate::steps::Steps;
use crate::tools::Ready;

const CASES: [&str; 5] = ["puts", "idle", "split", "snapshot", "recovery"];

/// The goal of a figure.
#[derive(Clone, Copy)]
enum Goal {
    /// At most this.
    AtMost(f64),
    /// At most this factor times another figure of the same run.
    TimesAtMost(f64, &'static str),
}

const GOALS: [(&str, Goal); 4] = [
    // It must also be below 200 µs.
    ("idle.1000.tick", Goal::TimesAtMost(5.0, "idle.10.tick")),
    (
        "idle.1000.messages",
        Goal::TimesAtMost(2.0, "idle.10.messages"),
    ),
    ("split.longest", Goal::AtMost(5.0)),
    (
        "snapshot.p99.during",
        Goal::TimesAtMost(2.0, "snapshot.p99.before"),
    ),
];

/// One measured number, as the program prints it.
#[derive(Clone, Debug, Deserialize)]
struct Sample {
    name: String,
    value: f64,
    unit: String,
}

/// Builds the program and runs it.
pub(super) fn run(options: &Bench, steps: &mut Steps) -> Result<Vec<Figure>> {
    let program = Program::build("store-bench", Place::Native, &[], &Ready::default(), steps)?;
    let mut all = Vec::new();
    for case in CASES {
        let rounds: Vec<Vec<Sample>> = steps.run(case, |_| {
            let rounds = (0..options.rounds).map(|_| program.samples("run", &[case]));
            rounds.collect()
        })?;
        all.extend(medians(&rounds)?);
    }
    Ok(figures_of(&all))
}

/// The median of each number over all rounds.
fn medians(rounds: &[Vec<Sample>]) -> Result<Vec<Sample>> {
    let first = rounds.first().into_iter().flatten();
    let middle = |sample: &Sample| {
        let same = rounds
            .iter()
            .flatten()
            .filter(|other| other.name == sample.name);
        let value = median(same.map(|other| other.value).collect())?;
        Ok(Sample {
            value,
            ..sample.clone()
        })
    };
    first.map(middle).collect()
}

/// Each number with its goal.
fn figures_of(samples: &[Sample]) -> Vec<Figure> {
    let value_of = |name: &str| samples.iter().find(|sample| sample.name == name);
    let goal = |sample: &Sample| {
        let (_, goal) = GOALS.iter().find(|(name, _)| *name == sample.name)?;
        match goal {
            Goal::AtMost(most) => Some(*most),
            Goal::TimesAtMost(times, other) => Some(times * value_of(other)?.value),
        }
    };
    let figure = |sample: &Sample| {
        let reference = goal(sample);
        Figure {
            name: sample.name.clone(),
            value: sample.value,
            unit: sample.unit.clone(),
            reference,
            ratio: reference.map(|reference| reference / sample.value),
        }
    };
    samples.iter().map(figure).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sample(name: &str, value: f64) -> Sample {
        let (name, unit) = (name.to_owned(), "us".to_owned());
        Sample { name, value, unit }
    }

    #[test]
    fn a_goal_is_a_number_or_a_multiple_of_another_one() {
        let samples = [
            sample("idle.10.messages", 400.0),
            sample("idle.1000.messages", 200.0),
            sample("split.longest", 10.0),
            sample("puts.1", 7.0),
        ];
        let ratios: Vec<_> = figures_of(&samples)
            .iter()
            .map(|figure| figure.ratio)
            .collect();
        assert_eq!(ratios, [None, Some(4.0), Some(0.5), None]);
    }

    #[test]
    fn what_is_reported_is_the_middle_of_all_rounds() {
        let rounds = [1.0, 9.0, 2.0].map(|value| vec![sample("split.longest", value)]);
        let middle = medians(&rounds).expect("three rounds");
        assert!((middle[0].value - 2.0).abs() < 1e-9);
    }
}
