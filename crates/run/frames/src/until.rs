//! Breakpoint conditions. The user can run the cluster until an event matches a condition, or
//! search the cluster's history for a matching event.

use serde::{Deserialize, Serialize};
use types::{
    id::{RegionId, StoreId},
    raft::{CommitEvidence, MessageKind, RaftFact, Role, VoteVerdict},
    view::{FactBody, RegionChange},
};

use crate::{FactFrame, MessageFrame};

/// A breakpoint condition: the event to pause at, or to search for in the history.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Until {
    pub event: UntilEvent,
    /// Match only this store. `None` matches any store.
    pub store: Option<StoreId>,
    /// Match only this region. `None` matches any region.
    pub region: Option<RegionId>,
}

/// The kind of event to match.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum UntilEvent {
    /// A peer becomes the leader.
    Leader,
    /// A peer votes for another peer.
    Vote,
    /// A leader commits an entry.
    Commit,
    /// A leader sends a snapshot.
    Snapshot,
    /// A region's membership changes.
    Members,
    /// A region is split.
    Split,
    /// A store receives a message of this kind.
    Received(MessageKind),
}

impl UntilEvent {
    /// Returns a condition that matches this event on any store and in any region.
    #[must_use]
    pub const fn anywhere(self) -> Until {
        Until { event: self, store: None, region: None }
    }

    fn matches_fact(self, body: &FactBody) -> bool {
        match (self, body) {
            (Self::Split, FactBody::RegionChanged { by, .. }) => *by == RegionChange::Split,
            (_, FactBody::Raft(fact)) => match (self, fact) {
                (Self::Leader, RaftFact::RoleChanged { role, .. }) => *role == Role::Leader,
                (Self::Vote, RaftFact::VoteDecided { verdict, pre_vote, .. }) => {
                    *verdict == VoteVerdict::Granted && !pre_vote
                }
                (Self::Commit, RaftFact::Committed { evidence, .. }) => {
                    matches!(evidence, CommitEvidence::Quorum { .. })
                }
                (Self::Snapshot, RaftFact::SnapshotSent { .. })
                | (Self::Members, RaftFact::ConfChanged { .. }) => true,
                _ => false,
            },
            _ => false,
        }
    }
}

impl Until {
    /// Whether a store's fact is the event.
    #[must_use]
    pub fn matches_fact(self, fact: &FactFrame) -> bool {
        self.covers(fact.store, fact.fact.region) && self.event.matches_fact(&fact.fact.body)
    }

    /// Whether the arrival of `message` is the event.
    #[must_use]
    pub fn matches_arrival(self, message: &MessageFrame) -> bool {
        self.covers(message.to, message.region) && self.event == UntilEvent::Received(message.kind)
    }

    fn covers(self, store: StoreId, region: RegionId) -> bool {
        self.store.is_none_or(|only| only == store) && self.region.is_none_or(|only| only == region)
    }
}
