//! The one-line result of all checks. It never says that they pass without naming an exception.

use frames::{Frame, IncidentKind};
use i18n::{key, message};
use types::verdict::{HistoryVerdict, Invariant};

use super::{Findings, checked_frame, verdicts};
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
    /// Describes the displayed moment. Returns `None` if nothing is known, as for a recording
    /// without findings.
    #[must_use]
    pub fn new(page: &Page) -> Option<Self> {
        let session = &page.session;
        let checks = &checked_frame(page)?.checks;
        let frame = session.frame()?;
        let findings = Findings::until_displayed(session)?;
        let (severity, label) = if let Some(invariant) = findings.violated() {
            (Severity::Violation, violation_label(invariant))
        } else if findings.has_stale_read() {
            (Severity::Exception, message!("checks-stale-read"))
        } else if let Some(stall) = session.history().stalls.longest_stall(frame.now) {
            (Severity::Exception, message!("progress-none", store = stall.store.to_string()))
        } else if session.shows_recording() && !Findings::of_run(session)?.has_failure() {
            return None;
        } else if let Some(label) = exception_label(page, frame, findings) {
            (Severity::Exception, label)
        } else {
            (Severity::Pass, message!("checks-pass"))
        };
        let invariants = match findings.broken {
            Some(_) => "broken",
            None if checks.checked == 0 => "begin",
            None => "hold",
        };
        let verdict = findings.history.map(|history| &history.verdict);
        let history =
            verdicts::history_verdict_name(verdict.unwrap_or(&HistoryVerdict::Linearizable));
        Some(Self { severity, label, invariants, history })
    }
}

fn violation_label(invariant: Invariant) -> Message {
    match invariant {
        Invariant::Linearizable => message!("history-no"),
        _ => message!("checks-broken", name = Message::new(verdicts::invariant_key(invariant))),
    }
}

/// What limits the meaning of checks that pass.
fn exception_label(page: &Page, frame: &Frame, findings: Findings<'_>) -> Option<Message> {
    // The checker is downloaded on first use.
    let lacks_checker = page.session.download_problem.is_some() && frame.checks.history.behind > 0;
    let key = match frame.checks.history.verdict {
        _ if lacks_checker => key!("history-unwatched"),
        HistoryVerdict::Unchecked => key!("history-unwatched"),
        HistoryVerdict::Undecided { .. } => key!("checks-undecided"),
        _ if frame.stores.iter().any(|store| store.rules.is_some()) => key!("checks-pass-with-bug"),
        _ if findings.has_incident(|kind| matches!(kind, IncidentKind::Wipe { .. })) => {
            key!("checks-pass-with-wipe")
        }
        _ => return None,
    };
    Some(Message::new(key))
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
