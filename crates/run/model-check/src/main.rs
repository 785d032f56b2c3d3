//! Runs an exhaustive search on demand.

#![allow(clippy::print_stdout, reason = "the report is this program's output")]
#![allow(clippy::disallowed_types, clippy::disallowed_methods, reason = "times the search")]

use std::process::ExitCode;
use std::time::Instant;

use model_check::{Counterexample, LARGE, Model, Report, SMALL, search};
use mutants::InjectedBug;

const USAGE: &str = "\
Usage: cargo run --profile test -p model-check -- <COMMAND>

Commands:
  small       Search the models of the test suite
  large       Search the larger models
  bug <NAME>  Print a shortest counterexample for an injected Raft bug
  bugs        List the injected Raft bugs that the models of the test suite detect";

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
    match arguments[..] {
        ["small"] => verify(SMALL),
        ["large"] => verify(LARGE),
        ["bug", name] => explain_bug(name),
        ["bugs"] => list_bugs(),
        _ => {
            eprintln!("{USAGE}");
            ExitCode::FAILURE
        }
    }
}

/// Searches each model with the correct rules.
fn verify(models: &[Model]) -> ExitCode {
    for model in models {
        let started = Instant::now();
        let Report { states, depth, counterexample } = search(*model, &raft::CORRECT);
        println!("{}: {states} states, depth {depth}, {:.1?}", model.name, started.elapsed());
        if let Some(counterexample) = counterexample {
            println!("{counterexample}");
            return ExitCode::FAILURE;
        }
    }
    ExitCode::SUCCESS
}

fn explain_bug(name: &str) -> ExitCode {
    let Some(bug) = mutants::find_raft_bug(name) else {
        eprintln!("{name} is not an injected Raft bug; see docs/reference/injected-bugs.md");
        return ExitCode::FAILURE;
    };
    match detect(bug) {
        Some(Detection { model, counterexample }) => println!("{model}: {counterexample}"),
        None => println!("No model detects {name}."),
    }
    ExitCode::SUCCESS
}

fn list_bugs() -> ExitCode {
    for bug in mutants::CATALOG {
        match detect(bug) {
            Some(Detection { model, counterexample }) => {
                let steps = counterexample.steps.len();
                println!("{}: {model}, {steps} steps, {}", bug.name, counterexample.violation);
            }
            None => println!("{}: not detected", bug.name),
        }
    }
    ExitCode::SUCCESS
}

struct Detection {
    /// The name of the first model that has a counterexample.
    model: &'static str,
    counterexample: Counterexample,
}

fn detect(bug: &InjectedBug) -> Option<Detection> {
    SMALL.iter().find_map(|model| {
        let counterexample = search(*model, bug.rules).counterexample?;
        Some(Detection { model: model.name, counterexample })
    })
}
