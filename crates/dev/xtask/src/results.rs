//! Parses test results from the output of test runners.
//!
//! Cargo's test harness and `wasm-bindgen-test-runner` use nearly the same format.

/// Maximum lines of output kept for a failed test.
pub(crate) const MAX_OUTPUT_LINES: usize = 20;

/// The combined results of all test binaries in a log.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Results {
    pub(crate) passed: usize,
    pub(crate) ignored: usize,
    pub(crate) failed: Vec<FailedTest>,
}

/// A failed test.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct FailedTest {
    pub(crate) name: String,
    /// The Cargo arguments that select the test binary, such as `-p raft --lib`.
    pub(crate) target: String,
    /// The first lines of its output.
    pub(crate) output: Vec<String>,
}

impl Results {
    /// Parses a log and sums the results of all test binaries.
    pub(crate) fn parse(log: &str) -> Self {
        let mut results = Self::default();
        let mut binary_start = 0;
        let mut capturing = None;
        for line in log.lines() {
            let failed = &mut results.failed;
            if let Some((name, result)) = parse_test_line(line) {
                match result.split_whitespace().next() {
                    Some("ok") => results.passed += 1,
                    Some("ignored" | "ignored,") => results.ignored += 1,
                    _ => failed.push(FailedTest { name: name.to_owned(), ..FailedTest::default() }),
                }
            } else if let Some(title) = line.trim().strip_prefix("---- ") {
                let name = title.split(' ').next().unwrap_or_default();
                capturing = failed.iter().rposition(|failed| failed.name == name);
            } else if line == "failures:" || line.starts_with("test result: ") {
                capturing = None;
            } else if let Some((_, target)) = line.split_once("to rerun pass `") {
                for failed in &mut failed[binary_start..] {
                    target.trim_end_matches('`').clone_into(&mut failed.target);
                }
                binary_start = failed.len();
            } else if let Some(failed) = capturing.and_then(|index| failed.get_mut(index))
                && !line.is_empty()
                && failed.output.len() < MAX_OUTPUT_LINES
            {
                failed.output.push(line.to_owned());
            }
        }
        results
    }
}

/// Splits a line such as `test a::b ... ok` into the test name and result.
fn parse_test_line(line: &str) -> Option<(&str, &str)> {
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
test a::d ... ignored, slow: more seeds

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
        let failed = |name: &str, target: &str, output: &[&str]| FailedTest {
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
        assert_eq!(Results::parse(log), expected);
    }
}
