//! Extracts the message with which a test fails from Go's output.

/// Maximum length of a message, in characters.
const MAX_CHARS: usize = 1_000;
/// Since 2025, 6.5840's tester prints this before its message, and then calls `t.FailNow`.
const FATAL_MARKER: &str = "Fatal: ";
/// The indentation of the first line that `t.Fatalf` prints.
const LOG_INDENT: &str = "    ";
/// The indentation of the later lines, and of the stack that follows `FATAL_MARKER`.
const CONTINUATION_INDENT: &str = "        ";

/// The kinds of lines that can start a message, from the least to the most certain.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Source {
    /// A line from `t.Logf`, `t.Errorf` or `t.Fatalf`, or a failed testify assertion.
    Testing,
    Fatal,
}

/// Collects the failure message of one test, line by line.
#[derive(Debug, Default)]
pub(crate) struct TestMessage {
    source: Option<Source>,
    text: String,
    /// Whether the previous line was part of the message.
    is_open: bool,
}

impl TestMessage {
    /// Reads a line of output. A unit test continues after `t.Errorf`, and its first failure causes
    /// the later ones. Other tests stop at `t.Fatalf`, so their earlier lines are only logs.
    pub(crate) fn read(&mut self, line: &str, is_unit_test: bool) {
        let text = line.trim();
        if let Some(place) = text.strip_prefix("Error Trace:") {
            // Testify's assertions do not end the test either.
            self.start(Source::Testing, &format!("{}:", base_name(place.trim())), true);
        } else if let Some(text) = test_log_text(line) {
            self.start(Source::Testing, text, is_unit_test);
        } else if let Some(at) = text.find(FATAL_MARKER) {
            // The student's output may precede the marker on the same line.
            self.start(Source::Fatal, &text[at..], true);
        } else if self.is_open && (line.starts_with(CONTINUATION_INDENT) || line.starts_with('\t'))
        {
            self.append(text);
        } else {
            self.is_open = false;
        }
    }

    fn start(&mut self, source: Source, text: &str, keeps_first: bool) {
        self.is_open = self.source < Some(source) || (self.source == Some(source) && !keeps_first);
        if self.is_open {
            self.source = Some(source);
            self.text = text.chars().take(MAX_CHARS).collect();
        }
    }

    fn append(&mut self, line: &str) {
        let addition = match line.strip_prefix("Error:") {
            Some(error) => format!(" {}", error.trim()),
            // Testify repeats the name of the test.
            None if line.starts_with("Test:") => return,
            None if self.source == Some(Source::Fatal) => format!("\n{}", base_name(line)),
            None => format!("\n{line}"),
        };
        let room = MAX_CHARS.saturating_sub(self.text.chars().count());
        self.text.extend(addition.chars().take(room));
    }

    /// The message, or `None` if the test has printed none.
    pub(crate) fn text(&self) -> Option<&str> {
        self.source.map(|_| self.text.as_str())
    }
}

fn base_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// Returns the text that `t.Fatalf` has printed in this line: `config.go:609: failed to …`. The
/// indentation distinguishes it from the student's own logging.
fn test_log_text(line: &str) -> Option<&str> {
    let (before, rest) = line.split_once(".go:")?;
    let (_, file) = before.rsplit_once(LOG_INDENT)?;
    let (number, message) = rest.split_once(": ")?;
    let is_location = file.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
        && number.bytes().all(|byte| byte.is_ascii_digit());
    (is_location && !message.is_empty()).then(|| line[before.len() - file.len()..].trim_end())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn message(lines: &[&str]) -> String {
        let mut message = TestMessage::default();
        for line in lines {
            message.read(line, false);
        }
        message.text().unwrap_or_default().to_owned()
    }

    #[test]
    fn fatal_message_keeps_its_stack() {
        let lines = [
            "S1 votesFatal: one(102) failed to reach agreement",
            "        /home/ann/raft1/test.go:270",
            "        6.5840/raft1/raft_test.go:143",
            "raft.go:88: S1 stops",
            "    config.go:9: cleanup",
        ];
        let expected = "Fatal: one(102) failed to reach agreement\ntest.go:270\nraft_test.go:143";
        assert_eq!(message(&lines), expected);
    }

    #[test]
    fn multiline_message_is_not_replaced_by_student_log() {
        let lines = ["    test_test.go:9: expected:", "        x 0 y", "raft.go:88: S1 stops"];
        assert_eq!(message(&lines), "test_test.go:9: expected:\nx 0 y");
    }

    #[test]
    fn first_testify_assertion_keeps_its_values() {
        let assertion = [
            "    a_test.go:7: ",
            "        \tError Trace:\ta_test.go:7",
            "        \tError:      \tNot equal:",
            "        \t            \texpected: 1",
            "        \tTest:       \tTestA",
        ];
        assert_eq!(message(&assertion.repeat(2)), "a_test.go:7: Not equal:\nexpected: 1");
    }
}
