//! A tool for scenario authors: runs scenarios, prints the state after each step and reports
//! errors.
//!
//! `cargo run -p scenario --example try -- www/scenarios/lessons/three-of-five.toml`

// Unlike the library, examples may access the environment.
#![allow(clippy::disallowed_methods, clippy::print_stdout)]

use std::process::ExitCode;

use scenario::{Place, Scenario, check};
use types::frame::Frame;

fn main() -> ExitCode {
    let files: Vec<String> = std::env::args().skip(1).collect();
    let mut code = ExitCode::SUCCESS;
    for file in files {
        println!("{file}");
        if let Err(fault) = try_out(&file) {
            println!("{fault}");
            code = ExitCode::FAILURE;
        }
    }
    code
}

fn try_out(file: &str) -> Result<(), String> {
    let text = std::fs::read_to_string(file).map_err(|error| error.to_string())?;
    let scenario = Scenario::read(file, &text).map_err(|error| error.to_string())?;
    check(&scenario, mutants::RULE_REGISTRIES, |place, frame| {
        show(place, &frame);
    })
    .map_err(|faults| {
        let lines = faults.iter().map(|fault| format!("  {fault}"));
        lines.collect::<Vec<_>>().join("\n")
    })
}

fn show(place: Place, frame: &Frame) {
    println!("  {place}, at {} ms", frame.now.get() / 1_000);
    for store in &frame.stores {
        let entries = store.entries.iter();
        let entries = entries.map(|entry| format!("{}@{}", entry.index.get(), entry.term.get()));
        println!(
            "    {} {:?} {:?} term {} commit {} applied {} log {}",
            store.id,
            store.life,
            store.role,
            store.term.get(),
            store.commit.get(),
            store.applied.get(),
            entries.collect::<Vec<_>>().join(" "),
        );
    }
    for operation in &frame.operations {
        println!("    {:?}: {:?}", operation.command, operation.state);
    }
}
