//! Measures how much virtual time the simulator runs in a second with every check on. It builds
//! `tests/sim-bench` and runs its cases natively and under Node.
//!
//! The reference is RaftScope's model of Raft with five servers, in steps of 1 ms under Node. It
//! ran 138 virtual seconds in a second, without commands and without checks.

use anyhow::{Result, ensure};
use serde::Deserialize;

use super::Bench;
use super::program::{PLACES, Place, Program, median};
use crate::exec;
use crate::figures::Figure;
use crate::steps::Steps;
use crate::tools::{self, BINARYEN, Ready};

/// Virtual seconds that RaftScope runs in a second.
const REFERENCE: f64 = 138.0;

/// A case and its requirements.
struct Case {
    name: &'static str,
    /// How many virtual seconds a round runs.
    virtual_seconds: u64,
    /// The fewest messages in a virtual second. With fewer, the case would measure something else.
    messages: f64,
    acknowledged: f64,
}

const CASES: [Case; 3] = [
    Case {
        name: "idle",
        virtual_seconds: 1_000,
        messages: 160.0,
        acknowledged: 0.0,
    },
    Case {
        name: "loaded",
        virtual_seconds: 100,
        messages: 160.0,
        acknowledged: 50.0,
    },
    Case {
        name: SHOWN,
        virtual_seconds: 100,
        messages: 160.0,
        acknowledged: 50.0,
    },
];

/// The case *loaded* as a page runs it. Its reference is *loaded* itself.
const SHOWN: &str = "shown";

/// The cost of checking invariants in a page's conductor, as the program prints it.
#[derive(Clone, Debug, Deserialize)]
struct Checks {
    ns_per_event: u64,
}

/// One run, as the program prints it.
#[derive(Clone, Debug, Deserialize)]
struct Sample {
    virtual_seconds: u64,
    events: u64,
    messages: u64,
    acknowledged: u64,
    judged: u64,
    seconds: f64,
}

/// Builds, runs and compares.
pub(super) fn run(options: &Bench, steps: &mut Steps) -> Result<Vec<Figure>> {
    let tools = tools::prepare(&[BINARYEN], steps)?.with_wasm_bindgen(steps)?;
    let mut figures: Vec<Figure> = Vec::new();
    for place in PLACES {
        let program = Program::build("sim-bench", place, &[], &tools, steps)?;
        if place == Place::Wasm {
            optimise(&program, &tools, steps)?;
        }
        let mut loaded = REFERENCE;
        for case in &CASES {
            let name = format!("{}.{}", case.name, place.name());
            let numbers = [case.virtual_seconds, options.rounds.into()];
            let [seconds, rounds] = numbers.map(|number| number.to_string());
            let runs: Vec<Sample> = steps.run(&name, |_| {
                program.samples("run", &[case.name, &seconds, &rounds])
            })?;
            let reference = if case.name == SHOWN {
                loaded
            } else {
                REFERENCE
            };
            let of_case = figures_of(&name, case, &runs, reference)?;
            loaded = of_case[0].value;
            figures.extend(of_case);
        }
        let name = format!("checks.{}", place.name());
        let checks: Vec<Checks> = steps.run(&name, |_| program.samples("checks", &[]))?;
        figures.extend(checks.iter().map(|checks| figure_of_checks(&name, checks)));
    }
    Ok(figures)
}

/// Optimises like trunk does for the page's engine (`data-wasm-opt` in `index.html`). It inlines
/// functions with one caller only if they are small, because V8 makes slow code of very large
/// functions.
fn optimise(program: &Program, tools: &Ready, steps: &mut Steps) -> Result<()> {
    let (module, log) = (
        program.module(),
        exec::report_dir("logs")?.join("wasm-opt.log"),
    );
    let mut command = exec::command(tools.program("wasm-opt")?);
    command.args(["-O3", "--one-caller-inline-max-function-size=100"]);
    command.arg(&module).arg("-o").arg(&module);
    steps.run("optimise", |progress| {
        exec::logged(&mut command, &log, progress)
    })
}

/// The figures of a case in one place, and its speed beside that of the reference.
fn figures_of(name: &str, case: &Case, runs: &[Sample], reference: f64) -> Result<[Figure; 2]> {
    for run in runs {
        let per_second = |count: u64| count as f64 / run.virtual_seconds as f64;
        ensure!(
            per_second(run.messages) >= case.messages
                && per_second(run.acknowledged) >= case.acknowledged,
            "{name} is not the case that it should be: {run:?}"
        );
        ensure!(run.judged > 0, "{name}: nothing was judged: {run:?}");
    }
    let speeds = |count: fn(&Sample) -> u64| {
        let speeds = runs.iter().map(|run| count(run) as f64 / run.seconds);
        median(speeds.collect())
    };
    let value = speeds(|run| run.virtual_seconds)?;
    let events = speeds(|run| run.events)?;
    Ok([
        Figure {
            name: name.to_owned(),
            value,
            unit: "virtual seconds per second".to_owned(),
            reference: Some(reference),
            ratio: Some(value / reference),
        },
        Figure {
            name: format!("{name}.events"),
            value: events,
            unit: "events per second".to_owned(),
            reference: None,
            ratio: None,
        },
    ])
}

/// At 1,000 events in a second, 10,000 ns for each event are one percent of the time.
fn figure_of_checks(name: &str, checks: &Checks) -> Figure {
    let percent = checks.ns_per_event as f64 / 10_000.0;
    Figure {
        name: name.to_owned(),
        value: checks.ns_per_event as f64,
        unit: format!("ns of judging per event, {percent:.2} % of the time at 1,000 events/s"),
        reference: None,
        ratio: None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const RUN: Sample = Sample {
        virtual_seconds: 100,
        events: 40_000,
        messages: 16_000,
        acknowledged: 5_000,
        judged: 1,
        seconds: 0.5,
    };

    #[test]
    fn speeds_are_virtual_seconds_and_events_in_a_second() {
        let figures = figures_of("loaded.wasm", &CASES[1], &[RUN], 138.0).expect("it is the case");
        assert!((figures[0].value - 200.0).abs() < 1e-9);
        assert_eq!(figures[0].ratio, Some(200.0 / 138.0));
        assert!((figures[1].value - 80_000.0).abs() < 1e-6);
    }

    #[test]
    fn a_run_with_too_little_in_it_is_no_measurement() {
        for spoil in [
            |run: &mut Sample| run.messages = 15_999,
            |run: &mut Sample| run.acknowledged = 4_999,
            |run: &mut Sample| run.judged = 0,
        ] {
            let mut run = RUN;
            spoil(&mut run);
            assert!(figures_of("loaded.wasm", &CASES[1], &[run], 138.0).is_err());
        }
    }
}
