//! Which stores form a quorum, and which disks have an entry.

use serde::{Deserialize, Serialize};
use types::{
    id::{PeerId, RegionId, StoreId},
    joint::JointVoters,
    link::LinkOverride,
    quorum::is_majority,
    raft::LogIndex,
    store::Region,
};

use super::{Frame, Members, ProcessStatus, RegionFrame, StoreFrame};

/// A region without a quorum.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Outage {
    pub region: RegionId,
    /// Whether restarting stores cannot restore the quorum.
    pub is_permanent: bool,
    /// The voters that prevent a quorum: those without a usable disk if the outage is permanent,
    /// and otherwise those that are not running.
    pub missing: Vec<StoreId>,
    /// The stores that are down, and without whose disks the outage would become permanent.
    pub critical: Vec<StoreId>,
}

/// How many voters of a configuration count toward a quorum.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Tally {
    pub usable: usize,
    pub total: usize,
}

impl Tally {
    fn new(voters: &[StoreId], counts: impl Fn(StoreId) -> bool) -> Self {
        Self { usable: voters.iter().filter(|voter| counts(**voter)).count(), total: voters.len() }
    }

    const fn is_majority(self) -> bool {
        is_majority(self.usable, self.total)
    }
}

/// The voters of a region among a group of stores.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Quorum {
    /// During joint consensus, the new voters.
    pub voters: Tally,
    /// The old voters, or `None` outside joint consensus.
    pub outgoing: Option<Tally>,
    /// Whether the group can elect a leader and commit entries.
    pub is_reached: bool,
}

impl Members {
    /// The membership of `region` as a whole, from the newest state that any peer has applied.
    #[must_use]
    pub fn newest(region: &Region, learners: &[PeerId], joint: Option<&JointVoters>) -> Self {
        Self { voters: region.voter_stores(learners), joint: joint.cloned(), is_learner: false }
    }

    /// Whether the voters for which `counts` returns `true` form a quorum.
    #[must_use]
    pub fn is_quorum(&self, counts: impl Fn(StoreId) -> bool) -> bool {
        self.count(counts).is_reached
    }

    /// Counts the voters for which `counts` returns `true`.
    pub fn count(&self, counts: impl Fn(StoreId) -> bool) -> Quorum {
        let incoming = self.joint.as_ref().map_or(&self.voters, |joint| &joint.new);
        let voters = Tally::new(incoming, &counts);
        let outgoing = self.joint.as_ref().map(|joint| Tally::new(&joint.old, &counts));
        let is_reached = voters.is_majority() && outgoing.is_none_or(Tally::is_majority);
        Quorum { voters, outgoing, is_reached }
    }
}

impl RegionFrame {
    /// Whether some member could win an election and commit entries.
    #[must_use]
    pub fn has_quorum(&self) -> bool {
        self.region.peers.iter().any(|peer| !self.without_quorum.contains(&peer.store))
    }
}

impl Frame {
    /// Whether the peer of the displayed region on `store` is connected to a quorum.
    #[must_use]
    pub fn reaches_quorum(&self, store: StoreId) -> bool {
        self.shown_region().is_none_or(|shown| !shown.without_quorum.contains(&store))
    }

    /// The newest membership that any peer of the displayed region has applied.
    #[must_use]
    pub fn newest_members(&self) -> Members {
        match self.shown_region() {
            Some(shown) => Members::newest(&self.region, &shown.learners, shown.joint.as_ref()),
            None => Members::newest(&self.region, &[], None),
        }
    }

    /// Counts the voters of the displayed region that could vote for the best-connected member on
    /// `side`. For a side of the current partition, the verdict is that of
    /// [`RegionFrame::without_quorum`]. For any other group, the count predicts it.
    #[must_use]
    pub fn quorum_among(&self, side: &[StoreId]) -> Quorum {
        let members = self.newest_members();
        let mut candidates = side.to_vec();
        candidates.retain(|store| self.region.peer_on(*store).is_some());
        let count_for = |candidate| {
            let own = self.working_store(candidate).and_then(StoreFrame::members_under_bug);
            let counts = |voter| side.contains(&voter) && self.can_vote_for(voter, candidate);
            own.unwrap_or(&members).count(counts)
        };
        let best = candidates
            .iter()
            .copied()
            .filter(|candidate| self.working_store(*candidate).is_some())
            .map(count_for)
            .max_by_key(|quorum| (quorum.is_reached, quorum.voters.usable));

        let mut quorum = best.unwrap_or_else(|| members.count(|_| false));
        if let Some(shown) = self.shown_region()
            && self.cut.iter().any(|group| group == side)
        {
            quorum.is_reached =
                candidates.iter().any(|store| !shown.without_quorum.contains(store));
        }
        quorum
    }

    /// Ignores the partition, which the caller may be about to replace.
    fn can_vote_for(&self, voter: StoreId, candidate: StoreId) -> bool {
        let is_open = |from, to| {
            let is_clogged =
                |link: &LinkOverride| link.from == from && link.to == to && link.plan.clogged;
            !self.blocked.contains(&(from, to)) && !self.links.iter().any(is_clogged)
        };
        self.working_store(voter).is_some_and(|store| !store.disk_full)
            && is_open(voter, candidate)
            && is_open(candidate, voter)
    }

    /// The store `id`, unless it is down or paused.
    fn working_store(&self, id: StoreId) -> Option<&StoreFrame> {
        use ProcessStatus::{Late, Starting, Up};
        let store = self.stores.iter().find(|store| store.id == id)?;
        matches!(store.status, Starting | Up | Late).then_some(store)
    }

    fn shown_region(&self) -> Option<&RegionFrame> {
        self.regions.iter().find(|shown| shown.region.id == self.region.id)
    }
}

impl StoreFrame {
    /// The members that a store with an injected bug counts. The bug can leave it with members that
    /// the region no longer has, and it then elects and commits with those.
    #[must_use]
    pub fn members_under_bug(&self) -> Option<&Members> {
        self.rules_in_force.as_ref().and(self.members.as_ref())
    }

    /// Whether this store's disk has the entry at `index` of the log of `other`. The entry need not
    /// be one of [`StoreFrame::entries`].
    #[must_use]
    pub fn has_persisted(&self, other: &Self, index: LogIndex) -> bool {
        self.peer.is_some()
            && index <= self.durable.max(self.flushed)
            && index <= self.common_prefix(other)
    }

    /// The highest index up to which the frames show that both logs are the same.
    fn common_prefix(&self, other: &Self) -> LogIndex {
        // Logs that end in the same term are prefixes of the log of that term's leader.
        if self.last.term == other.last.term {
            return self.last.index.min(other.last.index);
        }
        let committed = self.commit.min(other.commit);
        let acknowledged = other
            .progress
            .iter()
            .find(|(store, ..)| *store == self.id && self.term == other.term)
            .map(|(_, matched, _)| *matched);
        let shared = self.entries.iter().rev().find(|entry| other.entries.contains(entry));
        committed
            .max(acknowledged.unwrap_or_default())
            .max(shared.map(|entry| entry.index).unwrap_or_default())
    }
}
