//! Parses test results from the output of test runners.
//!
//! Cargo's test harness and `wasm-bindgen-test-runner` use nearly the same format.

/// Maximum lines of output kept for a failed test.
const LINES_MAX: usize = 20;

/// The combined results of all test binaries in a log.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Results {
    pub(crate) passed: usize,
    pub(crate) ignored: usize,
    pub(crate) failed: Vec<Failed>,
}

/// A failed test.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Failed {
    pub(crate) name: String,
    /// The Cargo arguments that select the test binary, such as `-p raft --lib`.
    pub(crate) target: String,
    /// The first lines of its output.
    pub(crate) output: Vec<String>,
}

impl Results {
    /// Parses a log and sums the results of all test binaries.
    pub(crate) fn of(log: &str) -> Self {
        let mut results = Self::default();
        let mut program = 0;
        let mut quoted = None;
        for line in log.lines() {
            let failed = &mut results.failed;
            if let Some((name, result)) = test_line(line) {
                match result.split_whitespace().next() {
                    Some("ok") => results.passed += 1,
                    Some("ignored" | "ignored,") => results.ignored += 1,
                    _ => failed.push(Failed {
                        name: name.to_owned(),
                        ..Failed::default()
                    }),
                }
            } else if let Some(title) = line.trim().strip_prefix("---- ") {
                let name = title.split(' ').next().unwrap_or_default();
                quoted = failed.iter().rposition(|failed| failed.name == name);
            } else if line == "failures:" || line.starts_with("test result: ") {
                quoted = None;
            } else if let Some((_, target)) = line.split_once("to rerun pass `") {
                for failed in &mut failed[program..] {
                    target.trim_end_matches('`').clone_into(&mut failed.target);
                }
                program = failed.len();
            } else if let Some(failed) = quoted.and_then(|at| failed.get_mut(at))
                && !line.is_empty()
                && failed.output.len() < LINES_MAX
            {
                failed.output.push(line.to_owned());
            }
        }
        results
    }
}

/// Splits a line such as `test a::b ... ok` into the test name and result.
fn test_line(line: &str) -> Option<(&str, &str)> {
    line.strip_prefix("test ")?.split_once(" ... ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn records_target_and_output_of_failed_tests() {
        let log = "\
running 3 tests
test a::b ... ok
test a::c ... FAILED
test a::d ... ignored, further seeds

failures:

---- a::c stdout ----
left: 1

right: 2


failures:
    a::c

test result: FAILED. 1 passed; 1 failed; 1 ignored;
error: test failed, to rerun pass `-p raft --lib`
test e ... FAIL
    ---- e output ----
    log output
test result: FAILED. 0 passed; 1 failed;
error: test failed, to rerun pass `-p tests --test wasm`
";
        let failed = |name: &str, target: &str, output: &[&str]| Failed {
            name: name.to_owned(),
            target: target.to_owned(),
            output: output.iter().map(|line| (*line).to_owned()).collect(),
        };
        let expected = Results {
            passed: 1,
            ignored: 1,
            failed: vec![
                failed("a::c", "-p raft --lib", &["left: 1", "right: 2"]),
                failed("e", "-p tests --test wasm", &["    log output"]),
            ],
        };
        assert_eq!(Results::of(log), expected);
    }
}
