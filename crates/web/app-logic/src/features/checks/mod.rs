//! The results of the invariant and linearizability checks, and the damage that the user asked for.

mod findings;
mod incident;
mod report;
mod status;
pub mod verdicts;
pub mod violation;

use std::rc::Rc;

use frames::Frame;

use crate::Page;

pub(crate) use self::findings::Findings;
pub use self::{
    incident::IncidentView,
    report::{Coverage, Field, Report, StallView, Step, ViolationView, WitnessView},
    status::{Severity, Status},
};

/// Whether the *Checks* tab has more to say than that all checks pass. Unlike the status, it
/// covers the whole run.
#[must_use]
pub fn has_report(page: &Page) -> bool {
    Status::new(page).is_some_and(|status| status.severity != Severity::Pass || has_violation(page))
}

/// Whether a check fails at any moment of the displayed run.
pub(crate) fn has_violation(page: &Page) -> bool {
    Findings::of_run(&page.session).is_some_and(|findings| findings.violated().is_some())
}

/// Whether `frame` has a non-linearizable operation that the `previous` frame lacks.
pub(crate) fn has_new_finding(previous: &Frame, frame: &Frame) -> bool {
    let finding = |frame: &Frame| {
        let (witness, _) = frame.checks.history.witness()?;
        Some((witness.operation.client, witness.operation.operation))
    };
    finding(frame).is_some() && finding(frame) != finding(previous)
}

/// The frame whose results the *Checks* tab reports: those of the whole run, also while its past is
/// shown. Returns `None` during a quiz, because the results would reveal the bug.
fn checked_frame(page: &Page) -> Option<&Frame> {
    let frame = if page.session.shows_recording() {
        page.session.frame()
    } else {
        page.session.newest_frame()
    };
    frame.map(Rc::as_ref).filter(|_| !page.bugs.is_guessing(&page.session))
}
