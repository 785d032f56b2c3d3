//! Counts the Raft messages that each request of the UI client waited for, from the stores' facts.

use std::collections::VecDeque;

use types::{
    action::OperationId,
    frame::MAX_FRAME_OPERATIONS,
    id::{PeerId, RegionId, StoreId},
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
        let is_ordered = |it: &&Tracked| it.index.is_some_and(|index| index <= it.commit);
        self.0.iter().filter(is_ordered).map(|it| it.cost).collect()
    }

    /// Observes a fact from `store`. `is_local` checks whether a peer is on that store.
    pub(crate) fn on_fact(
        &mut self,
        (store, fact): (StoreId, &Fact),
        unanswered: &SortedMap<RequestId, OperationId>,
        is_local: &dyn Fn(PeerId) -> bool,
    ) {
        let replica = (store, fact.region);
        let (operation, read, commit, index) = match &fact.body {
            _ if unanswered.is_empty() => return,
            FactBody::Proposed { request, at } => {
                (unanswered.get(request), None, LogIndex::ZERO, Some(at.index))
            }
            // The replica reports the read before the leader does, and again with each retry.
            FactBody::Raft(RaftFact::ReadAsked { id, commit, .. })
                if self.0.iter().all(|it| it.read != Some(*id)) =>
            {
                let found = unanswered.iter().find(|(it, _)| it.read_id() == *id);
                (found.map(|(_, operation)| operation), Some(*id), *commit, None)
            }
            FactBody::Raft(fact) => {
                return self.0.iter_mut().for_each(|it| it.update(replica, fact, is_local));
            }
            _ => return,
        };
        let Some(&operation) = operation else {
            return;
        };
        if self.0.len() == MAX_FRAME_OPERATIONS {
            self.0.pop_front();
        }
        let cost = RequestCost { operation, served_by: ServedBy::Log, messages: 0 };
        self.0.push_back(Tracked { cost, read, replica, commit, index });
    }
}

impl Tracked {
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
                (self.cost.served_by, self.cost.messages) = match evidence {
                    ReadEvidence::Lease { .. } => (ServedBy::Lease, 0),
                    ReadEvidence::Round { needed, answered } => {
                        let acks =
                            answered.iter().map(|(peer, at)| round_trip(*peer, at >= needed));
                        (ServedBy::ReadIndex, acks.sum())
                    }
                };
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
