//! Counts the Raft messages that each request of the UI client waited for, from the stores' facts.

use std::collections::VecDeque;

use frames::MAX_FRAME_OPERATIONS;
use types::{
    id::{OperationId, PeerId, RegionId, StoreId},
    raft::{CommitEvidence, LogIndex, RaftFact, ReadEvidence, ReadId},
    replica_read::{RequestCost, ServedBy},
    sorted::SortedMap,
    store::RequestId,
    view::{Fact, FactBody},
};

/// The most recent requests, oldest first.
#[derive(Debug, Clone, Default)]
pub(crate) struct RequestCosts(VecDeque<Tracked>);

#[derive(Debug, Clone)]
struct Tracked {
    cost: RequestCost,
    /// `None` if the request goes through the log.
    read: Option<ReadId>,
    /// The replica that received the request.
    replica: (StoreId, RegionId),
    /// The replica's commit index. For a logged request, it starts at zero.
    commit: LogIndex,
    /// The index that the replica must commit, or `None` until the leader has confirmed the read.
    index: Option<LogIndex>,
}

impl RequestCosts {
    /// The costs of the requests that have been committed or confirmed.
    pub(crate) fn to_frame(&self) -> Vec<RequestCost> {
        self.0
            .iter()
            .filter(|tracked| tracked.index.is_some_and(|index| index <= tracked.commit))
            .map(|tracked| tracked.cost)
            .collect()
    }

    /// Observes a fact from `store`. `is_local` checks whether a peer is on that store.
    pub(crate) fn on_fact(
        &mut self,
        store: StoreId,
        fact: &Fact,
        unanswered: &SortedMap<RequestId, OperationId>,
        is_local: &dyn Fn(PeerId) -> bool,
    ) {
        if unanswered.is_empty() {
            return;
        }
        let replica = (store, fact.region);
        match &fact.body {
            FactBody::Proposed { request, at } => {
                if let Some(&operation) = unanswered.get(request) {
                    self.push(Tracked {
                        index: Some(at.index),
                        ..Tracked::new(operation, replica)
                    });
                }
            }
            // The replica reports the read before the leader does, and again with each retry.
            FactBody::Raft(RaftFact::ReadAsked { id, commit, .. })
                if self.0.iter().all(|tracked| tracked.read != Some(*id)) =>
            {
                let asked = unanswered.iter().find(|(request, _)| request.read_id() == *id);
                if let Some((_, &operation)) = asked {
                    self.push(Tracked {
                        read: Some(*id),
                        commit: *commit,
                        ..Tracked::new(operation, replica)
                    });
                }
            }
            FactBody::Raft(fact) => {
                for tracked in &mut self.0 {
                    tracked.update(replica, fact, is_local);
                }
            }
            _ => {}
        }
    }

    fn push(&mut self, tracked: Tracked) {
        if self.0.len() == MAX_FRAME_OPERATIONS {
            self.0.pop_front();
        }
        self.0.push_back(tracked);
    }
}

impl Tracked {
    const fn new(operation: OperationId, replica: (StoreId, RegionId)) -> Self {
        let cost = RequestCost { operation, served_by: ServedBy::Log, messages: 0 };
        Self { cost, read: None, replica, commit: LogIndex::ZERO, index: None }
    }

    fn update(
        &mut self,
        from: (StoreId, RegionId),
        fact: &RaftFact,
        is_local: &dyn Fn(PeerId) -> bool,
    ) {
        // One request and one response for each follower in the quorum.
        let round_trip =
            |peer: PeerId, has_acked: bool| 2 * u32::from(has_acked && !is_local(peer));
        match fact {
            RaftFact::ReadConfirmed { id, index, evidence, .. }
                if self.read == Some(*id) && self.index.is_none() =>
            {
                self.index = Some(*index);
                match evidence {
                    ReadEvidence::Lease { .. } => {
                        self.cost.served_by = ServedBy::Lease;
                        self.cost.messages = 0;
                    }
                    ReadEvidence::Round { needed, answered } => {
                        self.cost.served_by = ServedBy::ReadIndex;
                        self.cost.messages =
                            answered.iter().map(|(peer, at)| round_trip(*peer, at >= needed)).sum();
                    }
                }
                if from != self.replica {
                    self.cost.served_by = ServedBy::FollowerRead;
                    self.cost.messages += 2;
                }
            }
            RaftFact::Committed { to, evidence, .. } if from == self.replica => {
                if let Some(index) = self.index.filter(|index| self.commit < *index) {
                    self.cost.messages += match evidence {
                        CommitEvidence::Quorum { matched, .. } if index <= *to => {
                            matched.iter().map(|(peer, at)| round_trip(*peer, *at >= index)).sum()
                        }
                        // The message with which a lagging replica learned the commit index.
                        CommitEvidence::Leader { .. } => 1,
                        _ => 0,
                    };
                }
                self.commit = self.commit.max(*to);
            }
            _ => {}
        }
    }
}
