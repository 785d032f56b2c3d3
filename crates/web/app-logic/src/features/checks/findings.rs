//! What the checks have found, in the whole run or up to the displayed moment.

use frames::{Frame, Incident, IncidentKind};
use types::{
    time::VirtualTime,
    verdict::{HistoryCheck, HistoryVerdict, Invariant},
};

use crate::run::Session;

#[derive(Debug, Clone, Copy)]
pub(crate) struct Findings<'a> {
    /// The invariant whose violation has stopped the checks.
    pub(super) broken: Option<Invariant>,
    /// `None` before the response that makes the history non-linearizable.
    pub(super) history: Option<&'a HistoryCheck>,
    pub(super) incidents: &'a [Incident],
}

impl<'a> Findings<'a> {
    pub(crate) fn of_run(session: &'a Session) -> Option<Self> {
        let newest = session.newest_frame()?;
        // The frames of a recording are replayed without the checks.
        let recorded = session.violation().map(|violation| violation.invariant);
        Some(Self {
            broken: newest.checks.broken.map(|broken| broken.invariant).or(recorded),
            history: Some(&newest.checks.history),
            incidents: &newest.incidents,
        })
    }

    pub(crate) fn until_displayed(session: &'a Session) -> Option<Self> {
        let mut findings = Self::of_run(session)?;
        if session.can_act() {
            return Some(findings);
        }
        let (shown, newest) = (session.frame()?, session.newest_frame()?);
        if session.visible_violation().is_none() {
            findings.broken = None;
        }
        if wrong_response_time(newest).is_some_and(|at| shown.now < at) {
            findings.history = None;
        }
        let count = newest.incidents.partition_point(|known| known.moment.event <= shown.event);
        findings.incidents = &newest.incidents[..count];
        Some(findings)
    }

    /// The violation to name, which may be from before a reload.
    pub(crate) fn violated(self) -> Option<Invariant> {
        let earlier = self.incidents.iter().rev().find_map(|incident| match incident.kind {
            IncidentKind::Violation { invariant, .. } => Some(invariant),
            IncidentKind::NotLinearizable { cause: None, .. } => Some(Invariant::Linearizable),
            _ => None,
        });
        let history = match self.history.map(|history| &history.verdict) {
            Some(HistoryVerdict::Broken(_)) => Some(Invariant::Linearizable),
            _ => None,
        };
        self.broken.or(history).or(earlier)
    }

    /// Whether a stale read, which the user has asked for, has returned an outdated value.
    pub(super) fn has_stale_read(self) -> bool {
        self.history.is_some_and(|history| history.attributed.is_some())
            || self.has_incident(|kind| matches!(kind, IncidentKind::NotLinearizable { .. }))
    }

    pub(super) fn has_failure(self) -> bool {
        self.violated().is_some() || self.has_stale_read()
    }

    pub(super) fn has_incident(self, is_wanted: impl Fn(&IncidentKind) -> bool) -> bool {
        self.incidents.iter().any(|incident| is_wanted(&incident.kind))
    }
}

/// When the response that no order explains arrived. A frame lists only the user's latest
/// operations, so any other counts from the end of the run.
fn wrong_response_time(newest: &Frame) -> Option<VirtualTime> {
    let wrong = &newest.checks.history.witness()?.0.operation;
    let mut operations = newest.operations.iter();
    let listed = operations.find(|own| own.id == wrong.operation && own.command == wrong.command);
    Some(listed.and_then(|own| own.state.end()).unwrap_or(newest.now))
}
