//! Cleans pasted text: removes colour codes and control characters, and merges spaces.

use std::ops::Range;

/// What programs print at the beginning of a line, and anywhere in it.
const PRINTED: [&str; 4] = ["---", "===", "...", "Test: "];
const LEVELS: [&str; 2] = ["[info]", "[error]"];
/// Nobody writes longer lines, in bytes.
const LINE_MAX: usize = 2_000;

/// Searchable text. Both forms have the same length, so a position is valid in both.
pub(crate) struct Input {
    /// The text to show.
    pub(crate) text: String,
    /// The text with ASCII letters in lower case.
    pub(crate) lower: String,
}

impl Input {
    /// Cleans pasted text in one pass.
    pub(crate) fn new(pasted: &str) -> Self {
        let mut text = String::with_capacity(pasted.len());
        let mut chars = pasted.chars().peekable();
        while let Some(char) = chars.next() {
            match char {
                '\u{1b}' => skip_escape(&mut chars),
                '\n' => {
                    if text.ends_with(' ') {
                        text.pop();
                    }
                    text.push('\n');
                }
                // Go and terminals print tabs or several spaces where others print one.
                _ if char.is_whitespace() => {
                    if !text.is_empty() && !text.ends_with([' ', '\n']) {
                        text.push(' ');
                    }
                }
                _ if char.is_control() => {}
                _ => text.push(char),
            }
        }
        let lower = text.to_ascii_lowercase();
        Self { text, lower }
    }

    /// What somebody wrote: the text without these ranges, and without lines that a program
    /// prints.
    pub(crate) fn prose(&self, printed: &[Range<usize>]) -> String {
        let mut prose = String::new();
        let mut at = 0;
        for line in self.text.split_inclusive('\n') {
            let begin = at;
            at += line.len();
            if is_printed(line) {
                continue;
            }
            let inside = |place: usize| printed.iter().any(|range| range.contains(&place));
            let chars = line.char_indices().filter(|(nth, _)| !inside(begin + nth));
            prose.extend(chars.map(|(_, char)| char));
        }
        prose
    }

    /// The start and the end of the line that contains the byte `at`.
    pub(crate) fn line(&self, at: usize) -> (usize, usize) {
        let begin = self.lower[..at].rfind('\n').map_or(0, |before| before + 1);
        let end = self.lower[at..].find('\n');
        (begin, end.map_or(self.lower.len(), |length| at + length))
    }
}

/// Whether a program prints such a line. The words of a log say nothing about the failure.
fn is_printed(line: &str) -> bool {
    let first = line.split(' ').next().unwrap_or_default();
    let begins = |mark: &&str| line.starts_with(*mark);
    let is_place = first.contains(".go:") || first.starts_with("goroutine");
    let is_date = first.len() >= 8 && first.bytes().all(|byte| b"0123456789/-:.".contains(&byte));
    // A title such as "[2C] my test fails" is no output.
    let is_tagged =
        line.starts_with('[') && line[1..].starts_with(|char: char| char.is_ascii_lowercase());
    // The name of a test may begin a sentence.
    let is_title = line.starts_with("Test (") && line.trim_end().ends_with("...");
    let is_marked = is_tagged
        || is_title
        || PRINTED.iter().any(begins)
        || LEVELS.iter().any(|level| line.contains(level));
    line.len() > LINE_MAX || is_place || is_date || is_marked
}

/// Skips an escape sequence that sets colours or moves the cursor: `ESC [`, parameters, a final
/// letter.
fn skip_escape(chars: &mut std::iter::Peekable<std::str::Chars<'_>>) {
    if chars.next_if_eq(&'[').is_none() {
        return;
    }
    while chars.next_if(|char| matches!(char, ' '..='?')).is_some() {}
    chars.next_if(|char| matches!(char, '@'..='~'));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn colours_and_runs_of_spaces_are_gone() {
        let input = Input::new("\u{1b}[1;31mpanic:\u{1b}[0m \t request\r\n  Timeout\u{7}\u{1b}");
        assert_eq!(input.text, "panic: request\nTimeout");
        assert_eq!(input.lower, "panic: request\ntimeout");
        assert_eq!(input.line(16), (15, 22));
    }
}
