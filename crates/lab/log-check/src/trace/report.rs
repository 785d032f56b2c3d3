//! Converts the outcome of a trace to a report for `check-log`.

use i18n::Message;
use trace::Code;

use crate::describe::message;
use crate::finding::Grade;
use crate::report::{Proof, Report, Section, Verdict};

use super::outcome::{BrokenRule, Moment, Outcome, Standstill};

/// Formats a source location, such as "raft.go:187 RequestVote".
fn place(code: &Code) -> String {
    match (code.line, code.function.as_str()) {
        (0, function) => function.to_owned(),
        (line, "") => format!("{}:{line}", code.file),
        (line, function) => format!("{}:{line} {function}", code.file),
    }
}

fn step(moment: &Moment) -> Message {
    let seconds = format!("{}.{:03}", moment.us / 1_000_000, moment.us / 1_000 % 1_000);
    let event = moment.title();
    match &moment.code {
        Some(code) => message!("report-step-at", seconds, event, place = place(code)),
        None => message!("report-step", seconds, event),
    }
}

fn section(title: &'static str, lines: Vec<Message>) -> Option<Section> {
    let title = Message::new(title);
    (!lines.is_empty()).then_some(Section { title, lines })
}

fn proof(broken: &BrokenRule) -> Proof {
    Proof {
        what: broken.title(),
        invariant: broken.rule,
        quotes: Vec::new(),
        cause: broken.advice(),
        demos: Vec::new(),
    }
}

fn stall(still: &Standstill) -> Vec<Message> {
    let steps = still.moments.iter().map(step);
    [still.title(), still.detail()]
        .into_iter()
        .chain(steps)
        .collect()
}

/// Builds the `check-log` report for a trace. `facts` describes the size of the log, and `unbroken`
/// is the verdict to use if there is no violation.
pub(crate) fn report(
    outcome: &Outcome,
    files: Vec<String>,
    facts: Vec<Message>,
    unbroken: (Verdict, Message),
) -> Report {
    let broken = outcome.broken.as_ref();
    let still = outcome.standstill.as_ref().filter(|_| broken.is_none());
    let steps = broken.map(|broken| &broken.moments);
    let steps = steps.into_iter().flatten().map(step);
    let still = still.map(stall);
    let (verdict, headline) = match broken {
        Some(_) => (Verdict::Broken(Grade::Broken), message!("report-violation")),
        None => unbroken,
    };
    let sections = [
        section("report-steps", steps.collect()),
        section("report-stall", still.unwrap_or_default()),
    ];
    Report {
        verdict,
        headline,
        kit: None,
        files,
        facts,
        proof: broken.map(proof),
        run: None,
        reason: None,
        sections: sections.into_iter().flatten().collect(),
    }
}
