//! Describes the damage that the user has asked for, and the violations from before a reload.

use frames::{
    Frame, Incident, IncidentKind,
    action::Identity,
    recovery::{RecoveryReport, Writes},
};
use i18n::{Key, key, message};
use types::{
    id::{OperationId, StoreId},
    store::Command,
    time::VirtualTime,
};

use super::verdicts::invariant_key;
use crate::text::{
    Arg, Message,
    format::{display_bytes, elide_middle, join_stores},
    injected_bugs,
    variants::command_text,
};

const MAX_COMMAND_CHARS: usize = 48;

/// What an unsafe recovery has done.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RecoveryView {
    pub title: Message,
    /// Set while the old replicas form a second quorum.
    pub split_brain: Option<Message>,
    pub lost: WriteList,
    pub committed: WriteList,
    pub notes: Vec<Message>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WriteList {
    pub title: Message,
    /// The newest commands, oldest first.
    pub commands: Vec<String>,
    /// Counts the writes that are not listed.
    pub omitted: Option<Message>,
}

/// A destructive action, or a failed check whose details are gone.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IncidentView {
    pub at: VirtualTime,
    pub text: Message,
    pub is_violation: bool,
}

impl RecoveryView {
    pub(super) fn new(report: &RecoveryReport) -> Self {
        let regions: Vec<String> =
            report.regions.iter().map(|region| region.id.to_string()).collect();
        let about_stores = |key, stores: &[StoreId]| {
            (!stores.is_empty()).then(|| message!(key, stores = join_stores(stores, ", ")))
        };
        let notes = [
            (!report.is_exact).then(|| message!("recovery-inexact")),
            about_stores(key!("recovery-stale"), &report.stale),
            about_stores(key!("recovery-tombstoned"), &report.tombstoned),
        ];
        Self {
            title: message!(
                about_store(key!("recovery-done"), report.survivor),
                regions = regions.join(", ")
            ),
            split_brain: report.rival.map(|store| about_store(key!("recovery-split-brain"), store)),
            lost: WriteList::new(key!("recovery-lost"), &report.lost),
            committed: WriteList::new(key!("recovery-committed"), &report.committed),
            notes: notes.into_iter().flatten().collect(),
        }
    }
}

impl WriteList {
    fn new(title: Key, writes: &Writes) -> Self {
        let omitted = writes.count.saturating_sub(writes.listed.len() as u64);
        Self {
            title: message!(title, count = Arg::Count(writes.count)),
            commands: writes.listed.iter().map(|write| short_text(&write.command)).collect(),
            omitted: (omitted > 0 && !writes.listed.is_empty())
                .then(|| message!("recovery-writes-omitted", count = Arg::Count(omitted))),
        }
    }

    /// The user's lost writes, if there are some that the reports do not count. A report misses the
    /// writes from before a reload.
    pub(super) fn of_lost_operations(frame: &Frame) -> Option<Self> {
        let lost: &[OperationId] = &frame.damage.lost_operations;
        let is_complete = frame.recovery.reports.iter().all(|report| report.is_exact);
        (!lost.is_empty() && !is_complete).then(|| Self {
            title: message!("checks-your-lost-writes"),
            commands: frame
                .operations
                .iter()
                .filter(|operation| lost.contains(&operation.id))
                .map(|operation| short_text(&operation.command))
                .collect(),
            omitted: None,
        })
    }
}

impl IncidentView {
    pub(super) fn new(incident: &Incident) -> Self {
        let text = match &incident.kind {
            IncidentKind::Wipe { store, identity: Identity::Kept } => {
                about_store(key!("incident-wipe-kept"), *store)
            }
            IncidentKind::Wipe { store, identity: Identity::New } => {
                about_store(key!("incident-wipe"), *store)
            }
            IncidentKind::BugInjected { store, name } => {
                message!(
                    about_store(key!("incident-bug"), *store),
                    rule = injected_bugs::title(name)
                )
            }
            IncidentKind::Violation { invariant, store } => {
                message!(
                    about_store(key!("incident-violation"), *store),
                    name = Message::new(invariant_key(*invariant))
                )
            }
            IncidentKind::NotLinearizable { key, cause } => {
                let text = if cause.is_some() {
                    key!("incident-stale-read")
                } else {
                    key!("incident-history")
                };
                message!(text, key = display_bytes(key))
            }
        };
        let is_violation = matches!(
            incident.kind,
            IncidentKind::Violation { .. } | IncidentKind::NotLinearizable { cause: None, .. }
        );
        Self { at: incident.moment.at, text, is_violation }
    }
}

fn about_store(key: Key, store: StoreId) -> Message {
    message!(key, store = store.to_string())
}

fn short_text(command: &Command) -> String {
    elide_middle(&command_text(command), MAX_COMMAND_CHARS)
}

#[cfg(test)]
mod tests {
    use types::{
        id::{ClientId, RegionId},
        store::{RegionEpoch, Request, RequestId},
    };

    use super::*;

    #[test]
    fn report_lists_the_newest_writes_and_counts_the_rest() {
        let request = Request {
            id: RequestId { client: ClientId::new(1), seq: 1 },
            region: RegionId::new(1),
            epoch: RegionEpoch::default(),
            command: Command::put("k", "v"),
            session: None,
        };
        let lost = Writes { count: 30, listed: vec![request] };
        let rival = Some(StoreId::new(2));
        let view = RecoveryView::new(&RecoveryReport { lost, rival, ..RecoveryReport::default() });
        let count = |key, count| message!(key, count = Arg::Count(count));
        assert_eq!(view.lost.title, count(key!("recovery-lost"), 30));
        assert_eq!(view.lost.commands, ["put k = v"]);
        assert_eq!(view.lost.omitted, Some(count(key!("recovery-writes-omitted"), 29)));
        assert!(view.split_brain.is_some());
        assert_eq!(view.notes, [message!("recovery-inexact")]);
    }
}
