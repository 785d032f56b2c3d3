//! Runs course tests and prints the start time of each step and any failure.
//!
//! `cargo run -p scenario --example course -- TestReElection2A` runs the tests whose names contain
//! the argument. Append the names of injected bugs, or `any`, to search for seeds that make the
//! tests fail. `COURSE_SEEDS` sets the number of seeds to try (default 5).

// Unlike the library, examples may read files and print.
#![allow(clippy::disallowed_methods, clippy::print_stdout)]

use std::path::Path;

use mutants::RULE_REGISTRIES;
use protocol::course::CourseTest;
use scenario::course::{Shown, read, show, show_with};

fn tests() -> Vec<CourseTest> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../www/scenarios/course");
    let files = ["tinykv.toml", "mit6824.toml"].map(|name| {
        let text = std::fs::read_to_string(folder.join(name)).expect("a file of course tests");
        read(name, &text).unwrap_or_else(|error| panic!("{error}"))
    });
    files.concat()
}

fn print(test: &CourseTest, shown: &Shown) {
    for (begin, step) in shown.run.begins.iter().zip(&test.steps) {
        println!("  {:6.1} s  {}", begin.get() as f64 / 1e6, step.text.en);
    }
    let end = shown.recording.segments.last().map(|last| last.end.now);
    println!("  {:6.1} s", end.unwrap_or_default().get() as f64 / 1e6);
    if let Some(violation) = &shown.violation {
        println!("  violation: {violation}");
    }
    println!("  {}", shown.run.failure.as_deref().unwrap_or("passed"));
}

fn main() {
    let seeds = std::env::var("COURSE_SEEDS").ok();
    let seeds = seeds.map_or(5, |seeds| seeds.parse().expect("a number of seeds"));
    let mut arguments = std::env::args().skip(1);
    let wanted = arguments.next().unwrap_or_default();
    let mut bugs: Vec<String> = arguments.collect();
    if bugs == ["any"] {
        let of_raft = mutants::CATALOG.iter().map(|bug| bug.name);
        let of_stores = mutants::STORES.iter().map(|bug| bug.name);
        bugs = of_raft.chain(of_stores).map(str::to_owned).collect();
    }
    for test in tests().iter().filter(|test| test.name.contains(&wanted)) {
        println!("{}", test.name);
        if bugs.is_empty() {
            let shown = show(test, false, RULE_REGISTRIES).expect("a run");
            print(test, &shown);
        }
        for bug in &bugs {
            let found = (1..=seeds).find_map(|seed| {
                let shown = show_with(test, Some(bug), seed, RULE_REGISTRIES).expect("a run");
                // Skip panics, which would abort the run in a browser.
                let failure = shown
                    .run
                    .failure
                    .filter(|it| !it.contains("stopped: panic"))?;
                Some((seed, shown.run.begins.len(), failure))
            });
            if let Some((seed, step, failure)) = found {
                println!("  {bug}: seed {seed}, step {step}: {failure}");
            }
        }
    }
}
