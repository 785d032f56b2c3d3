//! Converts the outcome of a trace to a report for `check-log`.

use i18n::{Message, format::format_seconds};
use trace::Code;

use crate::describe::message;
use crate::finding::Grade;
use crate::report::{Proof, Report, Section, Verdict};

use super::outcome::{Moment, Outcome, Stall, TraceViolation};

/// Formats a source location, such as "raft.go:187 RequestVote".
fn format_location(code: &Code) -> String {
    match (code.line, code.function.as_str()) {
        (0, function) => function.to_owned(),
        (line, "") => format!("{}:{line}", code.file),
        (line, function) => format!("{}:{line} {function}", code.file),
    }
}

fn format_moment(moment: &Moment) -> Message {
    let seconds = format_seconds(moment.us);
    let event = moment.title();
    match &moment.code {
        Some(code) => message!(
            "report-step-at",
            seconds,
            event,
            place = format_location(code)
        ),
        None => message!("report-step", seconds, event),
    }
}

fn section_if_non_empty(title: &'static str, lines: Vec<Message>) -> Option<Section> {
    let title = Message::new(title);
    (!lines.is_empty()).then_some(Section { title, lines })
}

fn build_proof(violation: &TraceViolation) -> Proof {
    Proof {
        what: violation.title(),
        invariant: violation.rule,
        quotes: Vec::new(),
        cause: violation.advice(),
        demos: Vec::new(),
    }
}

fn describe_stall(stall: &Stall) -> Vec<Message> {
    let steps = stall.moments.iter().map(format_moment);
    [stall.title(), stall.detail()]
        .into_iter()
        .chain(steps)
        .collect()
}

/// Builds the `check-log` report for a trace. `facts` describes the size of the log, and `fallback`
/// is the verdict to use if there is no violation.
pub(crate) fn build_report(
    outcome: &Outcome,
    files: Vec<String>,
    facts: Vec<Message>,
    fallback: (Verdict, Message),
) -> Report {
    let broken = outcome.broken.as_ref();
    let stall = outcome.standstill.as_ref().filter(|_| broken.is_none());
    let steps = broken.map(|broken| &broken.moments);
    let steps = steps.into_iter().flatten().map(format_moment);
    let stall = stall.map(describe_stall);
    let (verdict, headline) = match broken {
        Some(_) => (
            Verdict::Violation(Grade::Definite),
            message!("report-violation"),
        ),
        None => fallback,
    };
    let sections = [
        section_if_non_empty("report-steps", steps.collect()),
        section_if_non_empty("report-stall", stall.unwrap_or_default()),
    ];
    Report {
        verdict,
        headline,
        kit: None,
        files,
        facts,
        proof: broken.map(build_proof),
        run: None,
        reason: None,
        sections: sections.into_iter().flatten().collect(),
    }
}
