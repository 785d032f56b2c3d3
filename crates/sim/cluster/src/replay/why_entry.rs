//! Answers the *Why?* questions about a log entry or client operation: which leader proposed it,
//! and how it was committed.

use types::{
    action::{Action, OperationId},
    event::EventId,
    frame::{FactFrame, Frame, TimelineItem, WhyTopic},
    id::{RegionId, StoreId},
    raft::{CommitEvidence, EntryBrief, EntryKind, LogPosition, RaftFact, Role},
    sorted::SortedSet,
    store::RequestId,
    time::VirtualTime,
    view::FactBody,
};

use super::why::MAX_CHAIN_LENGTH;

/// The facts and actions about one entry or operation, oldest first.
pub(super) struct EntryHistory {
    region: RegionId,
    topic: WhyTopic,
    /// The entry's log position, or `None` until a leader has appended the operation.
    entry: Option<LogPosition>,
    /// The leader that appended the entry.
    proposer: Option<StoreId>,
    links: Vec<TimelineItem>,
    /// The stores that have committed the entry and whose commit fact is already in `links`.
    committed: SortedSet<StoreId>,
    /// The most recent election win, which explains the new leader's no-op entry.
    election_win: Option<Box<FactFrame>>,
    submissions: Vec<TimelineItem>,
}

impl EntryHistory {
    /// Creates an empty history for `topic`. `frame` is the cluster state at the time of the
    /// question.
    pub(super) fn new(region: RegionId, topic: WhyTopic, frame: &Frame) -> Self {
        let entry = match topic {
            WhyTopic::Entry(target, index) => {
                let store = frame.stores.iter().find(|store| store.id == target);
                let mut entries = store.iter().flat_map(|store| &store.entries);
                entries.find(|entry| entry.index == index).map(entry_position)
            }
            _ => None,
        };
        Self {
            region,
            topic,
            entry,
            proposer: None,
            links: Vec::new(),
            committed: SortedSet::new(),
            election_win: None,
            submissions: Vec::new(),
        }
    }

    pub(super) fn on_action(&mut self, at: VirtualTime, event: EventId, action: &Action) {
        if let Action::Submit { .. } = action {
            self.submissions.push(TimelineItem::Act { at, event, action: action.clone() });
        }
    }

    /// Adds a fact if it is relevant. `operation_of` maps a UI client request to its operation.
    pub(super) fn on_fact(
        &mut self,
        fact: FactFrame,
        operation_of: impl Fn(RequestId) -> Option<OperationId>,
    ) {
        if fact.fact.region != self.region {
            return;
        }
        let store = fact.store;
        let is_link = match &fact.fact.body {
            FactBody::Proposed { request, at } => {
                let is_match = self.track_proposal(*request, *at, operation_of);
                if is_match {
                    self.proposer = Some(store);
                }
                is_match
            }
            FactBody::Raft(RaftFact::RoleChanged { role: Role::Leader, .. }) => {
                self.election_win = Some(Box::new(fact));
                return;
            }
            FactBody::Raft(RaftFact::Appended { entries, .. }) => {
                let entry = entries.iter().find(|entry| Some(entry_position(entry)) == self.entry);
                let election_win = self.election_win.take_if(|election_win| {
                    election_win.store == store
                        && entry.is_some_and(|entry| entry.kind == EntryKind::NoOp)
                });
                if let Some(election_win) = election_win {
                    self.proposer = Some(store);
                    self.links.push(TimelineItem::Fact(election_win));
                }
                matches!(self.topic, WhyTopic::Entry(target, _) if target == store)
                    && entry.is_some()
                    && self.proposer != Some(store)
            }
            FactBody::Raft(RaftFact::ConflictsDeleted { from }) => {
                matches!(self.topic, WhyTopic::Operation(_))
                    && self.proposer == Some(store)
                    && self.entry.is_some_and(|entry| *from <= entry.index)
            }
            FactBody::Raft(RaftFact::Committed { to, evidence, .. }) => {
                let is_match = self.entry.is_some_and(|entry| *to >= entry.index);
                let is_target = matches!(self.topic, WhyTopic::Entry(target, _) if target == store);
                let is_quorum = matches!(evidence, CommitEvidence::Quorum { .. });
                let is_first = (is_quorum && self.committed.is_empty()) || is_target;
                is_match && is_first && self.committed.insert(store)
            }
            _ => false,
        };
        if is_link {
            self.links.push(TimelineItem::Fact(Box::new(fact)));
        }
    }

    /// Returns `true` if the proposal of `request` at position `at` is the subject of the question.
    /// For a question about an operation, also starts tracking the entry at that position.
    fn track_proposal(
        &mut self,
        request: RequestId,
        at: LogPosition,
        operation_of: impl Fn(RequestId) -> Option<OperationId>,
    ) -> bool {
        match self.topic {
            WhyTopic::Entry(..) => self.entry == Some(at),
            WhyTopic::Operation(id) => {
                let is_match = operation_of(request) == Some(id);
                if is_match {
                    // The client retries unanswered requests, so track the latest attempt.
                    self.entry = Some(at);
                    self.committed = SortedSet::new();
                }
                is_match
            }
            _ => false,
        }
    }

    /// Builds the causal chain as of `frame`, oldest first.
    pub(super) fn into_chain(mut self, frame: &Frame) -> Vec<TimelineItem> {
        let mut links = Vec::new();
        if let WhyTopic::Operation(id) = self.topic
            && let Some(operation) = frame.operations.iter().find(|operation| operation.id == id)
        {
            let submission = self.submissions.iter().find(
                |item| matches!(item, TimelineItem::Act { at, .. } if *at == operation.submitted),
            );
            links.extend(submission.cloned());
        }
        if !self.entry.is_some_and(|entry| is_committed(frame, entry)) {
            // The entry is not committed, so any commit facts refer to a different entry at the
            // same index.
            self.links.retain(|link| !is_commit(link));
        }
        let capacity = MAX_CHAIN_LENGTH - links.len();
        let skipped = self.links.len().saturating_sub(capacity);
        links.extend(self.links.drain(..).skip(skipped));
        links
    }
}

const fn entry_position(entry: &EntryBrief) -> LogPosition {
    LogPosition { index: entry.index, term: entry.term }
}

fn is_commit(link: &TimelineItem) -> bool {
    match link {
        TimelineItem::Fact(fact) => {
            matches!(fact.fact.body, FactBody::Raft(RaftFact::Committed { .. }))
        }
        _ => false,
    }
}

/// Whether any store has committed this entry.
fn is_committed(frame: &Frame, entry: LogPosition) -> bool {
    frame.stores.iter().any(|store| {
        let has_entry = store.entries.iter().any(|item| entry_position(item) == entry);
        store.commit >= entry.index && (has_entry || store.truncated.index >= entry.index)
    })
}
