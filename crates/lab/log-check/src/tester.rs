//! Parses the output of `go test` and the course testers to find test names and results.

/// A line of output from `go test` or a course tester.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum TestLine<'a> {
    /// `go test` started the named test.
    Started(&'a str),
    /// `go test` paused the test to run it in parallel with others.
    Paused,
    /// The course tester printed the name of the running test.
    Named(&'a str),
    /// A test finished. Only the output of `go test` includes the test name.
    Finished { has_passed: bool, name: Option<&'a str> },
    /// `go test` skipped a test.
    Skipped,
    /// The package's tests have finished.
    PackageFinished { has_passed: bool },
    /// The reason for a test failure.
    Reason,
}

/// Substrings that identify the reason for a test failure.
const FAILURE_MARKERS: [&str; 7] = [
    "apply error",
    "failed to reach agreement",
    "test timed out",
    " (>1) leaders",
    "expected one leader",
    "panic: ",
    "is out of range [lastIndex",
];

/// Parses a line of test output, which may be preceded by unrelated text.
pub(crate) fn parse_test_line(text: &str) -> Option<TestLine<'_>> {
    let after = |marker: &str| {
        let (_, after) = text.split_once(marker)?;
        after.split_whitespace().next()
    };
    let ends = |has_passed, name| TestLine::Finished { has_passed, name };
    if text.contains("=== ") {
        let begins = after("=== RUN").map(TestLine::Started);
        return begins.or_else(|| after("=== PAUSE").map(|_| TestLine::Paused));
    }
    if text.contains("--- ") {
        if after("--- SKIP:").is_some() {
            return Some(TestLine::Skipped);
        }
        if let Some(name) = after("--- PASS:") {
            return Some(ends(true, Some(name)));
        }
        if let Some(name) = after("--- FAIL:") {
            return Some(ends(false, Some(name)));
        }
    }
    if text.contains("...") {
        if text.contains("... Passed") {
            return Some(ends(true, None));
        }
        let title = text.find("Test (").or_else(|| text.find("Test: "));
        if let Some(title) = title.and_then(|at| text[at..].split_once("...")) {
            return Some(TestLine::Named(title.0.trim()));
        }
    }
    if FAILURE_MARKERS.iter().any(|marker| text.contains(marker)) {
        return Some(TestLine::Reason);
    }
    match text.split_whitespace().next()? {
        "ok" | "PASS" => Some(TestLine::PackageFinished { has_passed: true }),
        "FAIL" => Some(TestLine::PackageFinished { has_passed: false }),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_test_output_lines() {
        let ends = |has_passed, name| Some(TestLine::Finished { has_passed, name });
        let lines = [
            ("=== RUN   TestA3A", Some(TestLine::Started("TestA3A"))),
            ("=== PAUSE TestA3A", Some(TestLine::Paused)),
            ("=== CONT  TestA3A", None),
            ("--- PASS: TestA3A (3.10s)", ends(true, Some("TestA3A"))),
            ("x --- FAIL: TestA3A (3.10s)", ends(false, Some("TestA3A"))),
            ("  ... Passed --   3.1  3   58", ends(true, None)),
            (
                "Test (3A): initial election ...",
                Some(TestLine::Named("Test (3A): initial election")),
            ),
            ("config.go:1: apply error: commit index=2", Some(TestLine::Reason)),
            ("FAIL\tlab/raft\t3.1s", Some(TestLine::PackageFinished { has_passed: false })),
            ("S1 waits ... and fails", None),
        ];
        for (line, expected) in lines {
            assert_eq!(parse_test_line(line), expected, "{line}");
        }
    }
}
