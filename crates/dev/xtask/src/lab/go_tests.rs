//! Runs the Go tests in `crates/lab/raftkit`. Building and serving the page does not require Go.

use std::process::Command;

use crate::exec;
use crate::results::{FailedTest, MAX_OUTPUT_LINES, Results};

/// Returns the `go test` command.
pub(crate) fn command() -> Command {
    let mut command = exec::command("go");
    // The default timeout of ten minutes can be too short on a busy machine.
    command.args(["test", "-v", "-timeout=30m", "./..."]);
    // Less frequent garbage collection speeds up the compiler.
    command.env("GOGC", "400");
    command.current_dir(exec::root().join("crates/lab/raftkit"));
    command
}

/// Parses the output of `go test -v`. Subtests are not counted.
pub(crate) fn parse_results(log: &str) -> Results {
    let mut results = Results::default();
    let mut output = Vec::new();
    for line in log.lines() {
        if line.starts_with("=== ") {
            continue;
        }
        let verdict = line.strip_prefix("--- ").and_then(|rest| rest.split_once(": "));
        let Some((verdict, name)) = verdict else {
            output.push(line.trim().to_owned());
            continue;
        };
        let name = name.split(' ').next().unwrap_or_default();
        match verdict {
            "PASS" => results.passed += 1,
            "SKIP" => results.ignored += 1,
            _ => results.failed.push(FailedTest {
                name: name.to_owned(),
                target: "go".to_owned(),
                output: Vec::new(),
            }),
        }
        if verdict != "FAIL" {
            output.clear();
        }
    }
    // Go may print a test's messages before or after its result, so they cannot be attributed
    // reliably. Attach the output to the first failed test. The log has the full output.
    output.truncate(MAX_OUTPUT_LINES);
    if let Some(first) = results.failed.first_mut() {
        first.output = output;
    }
    results
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{go, steps::Steps};

    /// This test is slow, because Badger and its dependencies take a minute to compile.
    #[test]
    #[ignore = "requires Go and network access"]
    fn in_memory_store_matches_badger() {
        let dir = go::prepare(&mut Steps::new()).expect("failed to install Go");
        let mut command = exec::command("go");
        command.args(["test", "./..."]);
        command.current_dir(exec::root().join("crates/lab/fixtures/badger"));
        go::add_to_path(dir.as_deref(), &mut command).expect("failed to set PATH");
        let output = command.output().expect("failed to run Go");
        let stdout = String::from_utf8_lossy(&output.stdout);
        let stderr = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "{stdout}{stderr}");
    }

    #[test]
    fn captures_output_of_failed_tests() {
        let log = "=== RUN   TestA\n--- PASS: TestA (0.00s)\n=== RUN   TestB\n    \
            b_test.go:7: no\n--- FAIL: TestB (0.10s)\n    --- FAIL: TestB/one (0.10s)\nFAIL\n";
        let results = parse_results(log);
        assert_eq!((results.passed, results.failed.len()), (1, 1));
        assert_eq!(results.failed[0].name, "TestB");
        assert_eq!(results.failed[0].output[0], "b_test.go:7: no");
    }
}
