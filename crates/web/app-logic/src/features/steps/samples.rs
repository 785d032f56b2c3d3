//! Steps for tests, which stand in for the replay worker's.

use frames::{
    EntrySummary, MessageDetail,
    action::Action,
    steps::{SentMessage, Step, StepKind, StepMoment, Steps, Subject, WritePurpose},
};
use types::{
    event::EventId,
    id::{RegionId, StoreId},
    raft::{LogIndex, LogPosition, MessageKind, Term},
    store::{AdminCommand, AdminRequest},
    time::VirtualTime,
};

pub(super) const S1: StoreId = StoreId::new(1);
pub(super) const S2: StoreId = StoreId::new(2);
pub(super) const AT: LogPosition = LogPosition { index: LogIndex::new(7), term: Term::new(1) };
const REGION: RegionId = RegionId::new(1);

pub(super) fn step(seq: u64, store: Option<StoreId>, kind: StepKind) -> Step {
    let moment = StepMoment::new(EventId { segment: 1, seq }, VirtualTime::new(seq), None);
    Step { moment, store, region: REGION, kind, fact: None }
}

/// Each step is in a round of its own.
pub(super) fn steps_of(
    action: Action,
    kinds: impl IntoIterator<Item = (StoreId, StepKind)>,
) -> Steps {
    Steps {
        subject: Subject::Action { action, near: VirtualTime::ZERO, repeats: 0 },
        region: REGION,
        steps: (0..).zip(kinds).map(|(seq, (store, kind))| step(seq, Some(store), kind)).collect(),
        omitted: 0,
        fate: None,
        is_complete: true,
    }
}

pub(super) const fn admin(command: AdminCommand) -> Action {
    Action::Admin { store: S1, request: AdminRequest { region: REGION, command } }
}

pub(super) const fn proposed(command: EntrySummary) -> StepKind {
    StepKind::Proposed { at: AT, command: Some(command), has_callback: false }
}

pub(super) fn appends() -> StepKind {
    let detail = MessageDetail::Entries(AT.index, AT.index);
    let messages = vec![SentMessage { to: S2, kind: MessageKind::Append, detail }];
    StepKind::Sent { messages, waited_for_disk: false }
}

pub(super) fn acknowledgment() -> StepKind {
    let detail = MessageDetail::Matched(AT.index);
    let messages = vec![SentMessage { to: S1, kind: MessageKind::AppendResponse, detail }];
    StepKind::Sent { messages, waited_for_disk: true }
}

pub(super) const fn durable(purpose: WritePurpose) -> StepKind {
    StepKind::Durable { purpose }
}

pub(super) fn committed(quorum: &[StoreId]) -> StepKind {
    StepKind::Committed { at: AT, quorum: quorum.to_vec() }
}
