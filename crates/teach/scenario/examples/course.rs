//! Runs course tests and prints the start time of each step and any failure.
//!
//! `cargo run -p scenario --example course -- TestReElection2A` runs the tests whose names contain
//! the argument. Append the names of injected bugs, or `any`, to search for seeds that make the
//! tests fail. `COURSE_SEEDS` sets the number of seeds to try (default 5).

// Unlike the library, examples may read files and print.
#![allow(clippy::disallowed_methods, clippy::print_stdout)]

use std::path::Path;

use mutants::RULE_REGISTRIES;
use scenario::course::{TestRun, parse_tests, run_test, run_test_with_bug_and_seed};
use teach_types::course::CourseTest;

fn load_tests() -> Vec<CourseTest> {
    let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../www/scenarios/course");
    let files = ["tinykv.toml", "mit6824.toml"].map(|name| {
        let text =
            std::fs::read_to_string(dir.join(name)).expect("failed to read the course tests");
        parse_tests(name, &text).unwrap_or_else(|error| panic!("{error}"))
    });
    files.concat()
}

fn print_run(test: &CourseTest, result: &TestRun) {
    for (begin, step) in result.run.step_starts.iter().zip(&test.steps) {
        println!("  {:6.1} s  {}", begin.get() as f64 / 1e6, step.text.en);
    }
    let end = result.recording.segments.last().map(|last| last.end.now);
    println!("  {:6.1} s", end.unwrap_or_default().get() as f64 / 1e6);
    if let Some(violation) = &result.violation {
        println!("  violation: {violation}");
    }
    println!("  {}", result.run.failure.as_deref().unwrap_or("passed"));
}

fn main() {
    let seeds = std::env::var("COURSE_SEEDS")
        .map_or(5, |seeds| seeds.parse().expect("COURSE_SEEDS must be a number"));
    let mut arguments = std::env::args().skip(1);
    let filter = arguments.next().unwrap_or_default();
    let mut bugs: Vec<String> = arguments.collect();
    if bugs == ["any"] {
        let raft_bugs = mutants::CATALOG.iter().map(|bug| bug.name);
        let store_bugs = mutants::STORES.iter().map(|bug| bug.name);
        bugs = raft_bugs.chain(store_bugs).map(str::to_owned).collect();
    }
    for test in load_tests().iter().filter(|test| test.name.contains(&filter)) {
        println!("{}", test.name);
        if bugs.is_empty() {
            let result = run_test(test, false, RULE_REGISTRIES).expect("failed to run the test");
            print_run(test, &result);
        }
        for bug in &bugs {
            let found = (1..=seeds).find_map(|seed| {
                let result = run_test_with_bug_and_seed(test, Some(bug), seed, RULE_REGISTRIES)
                    .expect("failed to run the test");
                // Ignore failures caused by a panic, because a panic would abort the run in a
                // browser.
                let failure =
                    result.run.failure.filter(|failure| !failure.contains("stopped: panic"))?;
                Some((seed, result.run.step_starts.len(), failure))
            });
            if let Some((seed, step, failure)) = found {
                println!("  {bug}: seed {seed}, step {step}: {failure}");
            }
        }
    }
}
