//! Lines of the user's code, as the page quotes them.

use log_check::trace::Code;
use own_raft::Program;

/// A tab in Go is as wide as this.
const TAB: &str = "    ";
/// Longer lines are cut, in characters.
const LINE_MAX: usize = 200;

/// A line of the user's code.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SourceLine {
    /// Counts from 1.
    pub number: u32,
    /// The text, without the indentation that all quoted lines share.
    pub text: String,
    /// Whether it is the line in question.
    pub is_marked: bool,
}

/// The line of `code`, with so many lines around it. Empty if the program has no such line.
#[must_use]
pub fn quote(program: &Program, code: &Code, around: u32) -> Vec<SourceLine> {
    let Some(file) = program.files.iter().find(|file| file.name == code.file) else {
        return Vec::new();
    };
    let range = code.line.saturating_sub(around)..=code.line.saturating_add(around);
    let numbered = (1..).zip(file.text.lines());
    let near = numbered.skip_while(|(number, _)| !range.contains(number));
    let near = near.take_while(|(number, _)| range.contains(number));
    let line = |(number, text): (u32, &str)| SourceLine {
        number,
        text: text.replace('\t', TAB).chars().take(LINE_MAX).collect(),
        is_marked: number == code.line,
    };
    let mut lines: Vec<SourceLine> = near.map(line).collect();
    if !lines.iter().any(|line| line.is_marked) {
        return Vec::new();
    }
    let is_empty = |line: &SourceLine| line.text.trim().is_empty();
    while lines.first().is_some_and(is_empty) {
        lines.remove(0);
    }
    while lines.last().is_some_and(is_empty) {
        lines.pop();
    }
    let indentation = |line: &SourceLine| line.text.len() - line.text.trim_start().len();
    let full = lines.iter().filter(|line| !is_empty(line));
    let shared = full.map(indentation).min().unwrap_or(0);
    for line in &mut lines {
        line.text = line.text.get(shared..).unwrap_or_default().to_owned();
    }
    lines
}

/// The lines of a method, from its head to its last brace. Empty if the program has none.
#[must_use]
pub fn function(program: &Program, name: &str) -> Vec<SourceLine> {
    let head = format!(") {name}(");
    let mut lines = Vec::new();
    let all = program.files.iter();
    let all = all.flat_map(|file| (1..).zip(file.text.lines()));
    let is_head = |text: &str| text.starts_with("func (") && text.contains(&head);
    for (number, text) in all.skip_while(|(_, text)| !is_head(text)) {
        lines.push(SourceLine {
            number,
            // Half a tab, because the whole function must fit beside the stage.
            text: text.replace('\t', &TAB[2..]),
            is_marked: false,
        });
        if text == "}" {
            break;
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{code, program};

    #[test]
    fn a_line_is_quoted_with_its_surroundings_and_without_what_they_share() {
        let program = program();
        let quoted = quote(&program, &code(4), 1);
        let texts: Vec<_> = quoted
            .iter()
            .map(|line| (line.number, line.text.as_str(), line.is_marked))
            .collect();
        let expected = [
            (3, "if args.Term >= rf.currentTerm {", false),
            (4, "    rf.votedFor = -1", true),
            (5, "}", false),
        ];
        assert_eq!(texts, expected);
        assert_eq!(quote(&program, &code(4), 0)[0].text, "rf.votedFor = -1");
    }

    #[test]
    fn no_other_line_is_shown_for_one_that_is_not_there() {
        let program = program();
        assert_eq!(quote(&program, &code(0), 2), []);
        assert_eq!(quote(&program, &code(99), 2), []);
        let other = Code {
            file: "log.go".to_owned(),
            ..code(4)
        };
        assert_eq!(quote(&program, &other, 2), []);
    }
}
