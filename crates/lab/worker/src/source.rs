//! Source excerpts of the user's code.

use lab::Program;
use lab_protocol::view::SourceLine;
use trace::Code;

/// Replacement for a tab character.
const TAB_SPACES: &str = "    ";
/// Maximum line length in characters. Longer lines are truncated.
const MAX_LINE_CHARS: usize = 200;
/// Maximum number of lines to search upward for the enclosing `if`.
const MAX_CONDITION_DISTANCE: usize = 7;

/// Returns the source line at location `code`, with `around` lines of context on each side. If
/// `around` is not 0, the excerpt extends up to a nearby enclosing `if`. Returns no lines if the
/// program has no such location.
pub(crate) fn source_excerpt(program: &Program, code: &Code, around: u32) -> Vec<SourceLine> {
    let Some(source) = program.files.get(&code.file) else {
        return Vec::new();
    };
    let mut first = code.line.saturating_sub(around);
    if around > 0
        && let Some(condition) = enclosing_if_line(source, code.line)
    {
        first = first.min(condition);
    }
    let mut lines: Vec<SourceLine> = (1..=code.line.saturating_add(around))
        .zip(source.lines())
        .filter(|(number, _)| *number >= first)
        .map(|(number, text)| SourceLine {
            number,
            text: text.replace('\t', TAB_SPACES).chars().take(MAX_LINE_CHARS).collect(),
            is_marked: number == code.line,
        })
        .collect();
    if !lines.iter().any(|line| line.is_marked) {
        return Vec::new();
    }
    trim_excerpt(&mut lines);
    lines
}

/// Removes the blank lines at both ends, and the indentation that all lines share.
fn trim_excerpt(lines: &mut Vec<SourceLine>) {
    let is_empty = |line: &SourceLine| line.text.trim().is_empty();
    while lines.first().is_some_and(is_empty) {
        lines.remove(0);
    }
    while lines.last().is_some_and(is_empty) {
        lines.pop();
    }
    let shared = lines
        .iter()
        .filter(|line| !is_empty(line))
        .map(|line| indentation(&line.text))
        .min()
        .unwrap_or(0);
    for line in lines {
        line.text = line.text.get(shared..).unwrap_or_default().to_owned();
    }
}

/// The line number of the `if` whose block contains line `number`.
fn enclosing_if_line(text: &str, number: u32) -> Option<u32> {
    let mut lines: Vec<_> =
        (1..=number).zip(text.lines()).filter(|(_, text)| !text.trim().is_empty()).collect();
    let depth = indentation(lines.pop()?.1);
    let (head, text) = lines
        .into_iter()
        .rev()
        .take(MAX_CONDITION_DISTANCE)
        .find(|(_, text)| indentation(text) < depth)?;
    text.contains("if ").then_some(head)
}

fn indentation(line: &str) -> usize {
    line.len() - line.trim_start().len()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{code_at, sample_program};

    #[test]
    fn excerpt_includes_context_and_is_dedented() {
        let program = sample_program();
        let quoted = source_excerpt(&program, &code_at(4), 1);
        let texts: Vec<_> =
            quoted.iter().map(|line| (line.number, line.text.as_str(), line.is_marked)).collect();
        let expected = [
            (3, "if args.Term >= rf.currentTerm {", false),
            (4, "    rf.votedFor = -1", true),
            (5, "}", false),
        ];
        assert_eq!(texts, expected);
        assert_eq!(source_excerpt(&program, &code_at(4), 0)[0].text, "rf.votedFor = -1");
    }

    #[test]
    fn excerpt_extends_to_enclosing_condition() {
        let first = |head: &str, between: usize| {
            let mut program = sample_program();
            let steps = "\t\tstep()\n".repeat(between);
            let source = format!("\t{head} {{\n{steps}\t\tvote()\n\t}}\n");
            program.files.insert("raft.go".to_owned(), source);
            let line = u32::try_from(between).expect("line number should fit in u32") + 2;
            source_excerpt(&program, &code_at(line), 1)[0].text.clone()
        };
        assert_eq!(first("if isFree", 6), "if isFree {");
        assert_eq!(first("if isFree", 7).trim(), "step()");
        assert_eq!(first("for", 3).trim(), "step()");
    }

    #[test]
    fn excerpt_of_missing_line_is_empty() {
        let program = sample_program();
        assert_eq!(source_excerpt(&program, &code_at(0), 2), []);
        assert_eq!(source_excerpt(&program, &code_at(99), 2), []);
        let other = Code { file: "log.go".to_owned(), ..code_at(4) };
        assert_eq!(source_excerpt(&program, &other, 2), []);
    }
}
