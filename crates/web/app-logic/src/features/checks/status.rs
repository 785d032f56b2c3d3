//! The one-line result of all checks. It never says that they pass without naming an exception.

use frames::{Frame, IncidentKind};
use i18n::{key, message};
use types::verdict::{HistoryVerdict, Invariant};

use super::{checked_frame, verdicts};
use crate::{Page, text::Message};

/// How much attention a result needs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Severity {
    Pass,
    /// Raft has not failed, but the user has given up a guarantee, or a check is incomplete.
    Exception,
    Violation,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Status {
    pub severity: Severity,
    pub label: Message,
    /// The untranslated results of the invariant checks and of the history check.
    pub invariants: &'static str,
    pub history: &'static str,
}

impl Status {
    /// Returns `None` if nothing is known, as for a recording without findings.
    #[must_use]
    pub fn new(page: &Page) -> Option<Self> {
        let frame = checked_frame(page)?;
        let shown = page.session.violation().map(|violation| violation.invariant);
        let broken = frame.checks.broken.map(|broken| broken.invariant).or(shown);
        let (severity, label) = if let Some(label) = violation_label(frame, broken) {
            (Severity::Violation, label)
        } else if has_stale_read(frame) {
            (Severity::Exception, message!("checks-stale-read"))
        } else if let Some(stall) = page.session.history().stalls.longest_stall(frame.now) {
            (Severity::Exception, message!("progress-none", store = stall.store.to_string()))
        } else if page.session.shows_recording() {
            return None;
        } else if let Some(label) = exception_label(page, frame) {
            (Severity::Exception, label)
        } else {
            (Severity::Pass, message!("checks-pass"))
        };
        let invariants = match broken {
            Some(_) => "broken",
            None if frame.checks.checked == 0 => "begin",
            None => "hold",
        };
        let history = verdicts::history_verdict_name(&frame.checks.history.verdict);
        Some(Self { severity, label, invariants, history })
    }
}

fn violation_label(frame: &Frame, broken: Option<Invariant>) -> Option<Message> {
    let earlier = frame.incidents.iter().rev().find_map(|incident| match incident.kind {
        IncidentKind::Violation { invariant, .. } => Some(invariant),
        IncidentKind::NotLinearizable { cause: None, .. } => Some(Invariant::Linearizable),
        _ => None,
    });
    let is_history_broken = matches!(frame.checks.history.verdict, HistoryVerdict::Broken(_));
    Some(match broken.or(is_history_broken.then_some(Invariant::Linearizable)).or(earlier)? {
        Invariant::Linearizable => message!("history-no"),
        invariant => {
            message!("checks-broken", name = Message::new(verdicts::invariant_key(invariant)))
        }
    })
}

/// Whether a stale read, which the user has asked for, has returned an outdated value.
fn has_stale_read(frame: &Frame) -> bool {
    frame.checks.history.attributed.is_some()
        || has_incident(frame, |kind| matches!(kind, IncidentKind::NotLinearizable { .. }))
}

/// What limits the meaning of checks that pass.
fn exception_label(page: &Page, frame: &Frame) -> Option<Message> {
    // The checker is downloaded on first use.
    let lacks_checker = page.session.download_problem.is_some() && frame.checks.history.behind > 0;
    let key = match frame.checks.history.verdict {
        _ if lacks_checker => key!("history-unwatched"),
        HistoryVerdict::Unchecked => key!("history-unwatched"),
        HistoryVerdict::Undecided { .. } => key!("checks-undecided"),
        _ if frame.stores.iter().any(|store| store.rules.is_some()) => key!("checks-pass-with-bug"),
        _ if has_incident(frame, |kind| matches!(kind, IncidentKind::Wipe { .. })) => {
            key!("checks-pass-with-wipe")
        }
        _ => return None,
    };
    Some(Message::new(key))
}

fn has_incident(frame: &Frame, is_wanted: impl Fn(&IncidentKind) -> bool) -> bool {
    frame.incidents.iter().any(|incident| is_wanted(&incident.kind))
}

#[cfg(test)]
mod tests {
    use frames::Incident;
    use types::{
        id::StoreId,
        verdict::{Cause, Moment},
    };

    use super::*;
    use crate::{commands::tests::open_page, fixtures::frame};

    fn status_after(change: impl FnOnce(&mut Frame)) -> (Severity, Message) {
        let mut frame = frame(0);
        change(&mut frame);
        let status = Status::new(&open_page(frame)).expect("the cluster is live");
        (status.severity, status.label)
    }

    fn status_after_incident(kind: IncidentKind) -> (Severity, Message) {
        status_after(|frame| {
            frame.incidents.push(Incident { moment: Moment::default(), kind });
        })
    }

    #[test]
    fn undamaged_cluster_passes() {
        assert_eq!(status_after(|_| ()), (Severity::Pass, message!("checks-pass")));
    }

    #[test]
    fn incidents_from_before_a_reload_still_count() {
        let store = StoreId::new(1);
        let read = |cause| IncidentKind::NotLinearizable { key: "x".into(), cause };
        for (kind, expected) in [
            (IncidentKind::Wipe { store, replacement: store }, Severity::Exception),
            (read(Some(Cause::StaleRead)), Severity::Exception),
            (read(None), Severity::Violation),
            (IncidentKind::Violation { invariant: Invariant::Order, store }, Severity::Violation),
        ] {
            assert_eq!(status_after_incident(kind.clone()).0, expected, "{kind:?}");
        }
    }
}
