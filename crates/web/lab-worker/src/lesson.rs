//! The lesson *Find the line*, in which the user looks for the one buggy line behind a recorded
//! run.

use lab::Program;
use lab_protocol::view::SourceLine;

use crate::source::method_lines;

/// The file name of the recorded run. `crates/lab/README.md` explains how to regenerate it.
pub(crate) const RUN_FILE: &str = "lab.lesson.run";
/// The functions in which the user looks for the bug.
const LISTED_FUNCTIONS: [&str; 3] = ["becomeFollower", "RequestVote", "startElection"];
/// The text that the buggy source line starts with.
const BUGGY_LINE_PREFIX: &str = "isUpToDate :=";
/// The source line that the bug report points to. It grants the vote but is not the root cause.
const REPORTED_LINE: &str = "rf.votedFor = args.CandidateId";
/// The correct replacement for the buggy line.
pub(crate) const CORRECTED_LINE: &str = "isUpToDate := args.LastLogTerm > rf.lastTerm() ||
    args.LastLogTerm == rf.lastTerm() &&
    args.LastLogIndex >= rf.lastIndex()";

/// The user's progress in the lesson.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Lesson {
    /// The line numbers that the user has chosen, oldest first.
    pub guesses: Vec<u32>,
}

/// How the source line that the user guessed relates to the bug.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Guess {
    /// The buggy line.
    Found,
    /// A line that is involved in granting the invalid vote, but is not the root cause.
    Near,
    /// A line unrelated to the bug.
    Missed,
}

/// The source lines to show, grouped by function.
pub(crate) fn listed_source_lines(program: &Program) -> Vec<Vec<SourceLine>> {
    LISTED_FUNCTIONS.map(|name| method_lines(program, name)).into()
}

/// The line number of the bug.
pub(crate) fn buggy_line(program: &Program) -> Option<u32> {
    listed_source_lines(program)
        .into_iter()
        .flatten()
        .find(|line| line.text.trim().starts_with(BUGGY_LINE_PREFIX))
        .map(|line| line.number)
}

impl Lesson {
    /// Returns the line number of the user's latest guess, and how that line relates to the bug.
    pub(crate) fn last_guess(&self, program: &Program) -> Option<(u32, Guess)> {
        let number = *self.guesses.last()?;
        let line = listed_source_lines(program)
            .into_iter()
            .flatten()
            .find(|line| line.number == number)?;
        let guess = match line.text.trim() {
            text if text.starts_with(BUGGY_LINE_PREFIX) => Guess::Found,
            text if text == REPORTED_LINE || text.contains("isUpToDate") => Guess::Near,
            _ => Guess::Missed,
        };
        Some((number, guess))
    }
}

#[cfg(test)]
mod tests {
    use lab::SavedRun;

    use super::*;

    const RECORDED_RUN: &[u8] = include_bytes!("../../../../www/lab.lesson.run");

    #[test]
    fn only_buggy_line_is_accepted_as_answer() {
        let run = SavedRun::read(RECORDED_RUN).expect("stale run; see crates/lab/README.md");
        let cause = run.result.cause.expect("run should have a cause");
        assert_eq!(cause.kind().key, "summary-older-log");
        let program = Program { files: run.files, ..Program::default() };
        let guess = |number| {
            let guesses = vec![number];
            Lesson { guesses }.last_guess(&program).map(|(_, guess)| guess)
        };
        let lines = listed_source_lines(&program).into_iter().flatten();
        let found: Vec<u32> = lines
            .filter(|line| guess(line.number) == Some(Guess::Found))
            .map(|line| line.number)
            .collect();
        assert_eq!(found, [buggy_line(&program).expect("buggy line should exist")]);
        let blamed = cause.code().expect("cause should have a location").line;
        assert_eq!(guess(blamed), Some(Guess::Near));
        assert!(listed_source_lines(&program).iter().all(|lines| lines.len() > 3));
    }
}
