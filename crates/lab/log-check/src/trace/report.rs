//! Converts the outcome of a trace to a report for `check-log`.

use i18n::{Arg, Message, format::format_seconds};
use trace::Code;

use crate::LogCheck;
use crate::describe::message;
use crate::finding::Grade;
use crate::report::{Proof, Report, Section, Verdict, no_violation_headline};

use super::TraceChecker;
use super::outcome::{Moment, Outcome, TraceViolation};

/// Formats a source location, such as "raft.go:187 RequestVote".
fn format_location(code: &Code) -> String {
    match (code.line, code.function.as_str()) {
        (0, function) => function.to_owned(),
        (_, "") => code.place(),
        (_, function) => format!("{} {function}", code.place()),
    }
}

fn format_moment(moment: &Moment) -> Message {
    let seconds = format_seconds(moment.us);
    let event = moment.title();
    match &moment.code {
        Some(code) => message!("report-step-at", seconds, event, place = format_location(code)),
        None => message!("report-step", seconds, event),
    }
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

/// Lists the events of the violation, or describes the stall if there is no violation.
fn build_section(outcome: &Outcome) -> Option<Section> {
    let (title, mut lines, moments) = match (&outcome.broken, &outcome.standstill) {
        (Some(broken), _) => ("report-steps", Vec::new(), &broken.moments),
        (_, Some(it)) => ("report-stall", vec![it.title(), it.detail()], &it.moments),
        (None, None) => return None,
    };
    lines.extend(moments.iter().map(format_moment));
    let title = Message::new(title);
    (!lines.is_empty()).then_some(Section { title, lines })
}

impl LogCheck {
    /// Builds the `check-log` report for a trace.
    pub(crate) fn report_on_trace(&self, checker: &TraceChecker) -> Report {
        let outcome = checker.outcome();
        let (servers, terms) = checker.server_and_term_counts();
        let values = [
            ("report-servers", servers as u64),
            ("report-terms", terms as u64),
            ("report-traced-lines", self.counts.traced),
        ];
        let (verdict, headline) = match (&outcome.standstill, self.runs.has_failed()) {
            _ if outcome.broken.is_some() => {
                (Verdict::Violation(Grade::Definite), message!("report-violation"))
            }
            (_, false) if !checker.has_states => (Verdict::NoData, message!("report-no-data")),
            (_, false) if checker.is_partial || self.is_partially_checked() => {
                (Verdict::Inconclusive, message!("report-partial"))
            }
            (_, false) => (Verdict::Clean, no_violation_headline(&values)),
            (None, true) => (Verdict::Inconclusive, message!("report-test-failed")),
            (Some(stall), true) => {
                (Verdict::Inconclusive, message!("report-stalled", stall = stall.title()))
            }
        };
        let count = Arg::Count(self.counts.all);
        Report {
            verdict,
            headline,
            kit: None,
            files: self.file_names(),
            facts: vec![message!("report-lines", count)],
            proof: outcome.broken.as_ref().map(build_proof),
            run: None,
            reason: None,
            sections: build_section(&outcome).into_iter().collect(),
        }
    }
}
