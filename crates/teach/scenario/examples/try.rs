//! A tool for scenario authors: runs scenarios, prints the state after each step or stage, and
//! reports errors.
//!
//! `cargo run -p scenario --example try -- www/scenarios/lessons/majority-quorum.toml`

// Unlike the library, examples may access the environment.
#![allow(clippy::disallowed_methods, clippy::print_stdout)]

use std::{fmt::Display, process::ExitCode};

use frames::Frame;
use scenario::{Scenario, check};

fn main() -> ExitCode {
    let files: Vec<String> = std::env::args().skip(1).collect();
    let mut code = ExitCode::SUCCESS;
    for file in files {
        println!("{file}");
        if let Err(error) = check_file(&file) {
            println!("{error}");
            code = ExitCode::FAILURE;
        }
    }
    code
}

fn check_file(file: &str) -> anyhow::Result<()> {
    let scenario = Scenario::read(file, &std::fs::read_to_string(file)?)?;
    let result =
        check(&scenario, mutants::RULE_REGISTRIES, |place, frame| print_frame(place, &frame));
    if let Err(errors) = result {
        let lines: Vec<String> = errors.iter().map(|error| format!("  {error}")).collect();
        anyhow::bail!(lines.join("\n"));
    }
    Ok(())
}

fn print_frame(place: impl Display, frame: &Frame) {
    println!("  {place}, at {} ms", frame.now.get() / 1_000);
    for store in &frame.stores {
        let entries: Vec<String> = store
            .entries
            .iter()
            .map(|entry| format!("{}@{}", entry.index.get(), entry.term.get()))
            .collect();
        println!(
            "    {} {:?} {:?} term {} commit {} applied {} log {}",
            store.id,
            store.status,
            store.role,
            store.term.get(),
            store.commit.get(),
            store.applied.get(),
            entries.join(" "),
        );
    }
    if let Some(broken) = frame.checks.broken {
        println!("    violated: {} at {}", broken.invariant, broken.store);
    }
    for operation in &frame.operations {
        println!("    {:?}: {:?}", operation.command, operation.state);
    }
}
