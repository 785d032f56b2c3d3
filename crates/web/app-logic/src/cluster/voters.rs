//! The voters of the shown region. During joint consensus there are two voter sets, and elections
//! and commits need a majority of each.

use i18n::{Message, message};
use types::{
    id::StoreId,
    joint::JointVoters,
    quorum::{is_majority, majority},
    raft::LogIndex,
};

use crate::cluster::{Cluster, store_state};

/// The voters of a configuration, or the old or the new ones of a joint configuration.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VoterSet {
    /// Each voter, and whether it has acknowledged the entry or granted its vote.
    pub voters: Vec<(StoreId, bool)>,
}

impl VoterSet {
    /// The number of voters that have acknowledged the entry or granted their vote.
    #[must_use]
    pub fn count(&self) -> usize {
        self.voters.iter().filter(|(_, has)| *has).count()
    }

    /// The count and the number of voters, such as "2 of 5".
    #[must_use]
    pub fn ratio(&self) -> Message {
        message!("store-count", count = self.count(), voters = self.voters.len())
    }

    /// The number of additional voters needed for a majority.
    #[must_use]
    pub fn missing_for_majority(&self) -> usize {
        majority(self.voters.len()).saturating_sub(self.count())
    }
}

impl<'a> Cluster<'a> {
    /// The old and new voters during joint consensus.
    #[must_use]
    pub fn joint(self) -> Option<&'a JointVoters> {
        self.reported_region()?.joint.as_ref()
    }

    /// For the old and the new voter set, whether a majority has yet to persist the leader's entry
    /// at `index`. Returns `None` outside joint consensus or if the entry is committed.
    #[must_use]
    pub fn missing_majorities(self, index: LogIndex) -> Option<(bool, bool)> {
        let leader = self.joint().and(self.leader())?;
        let joint = store_state::joint(leader)?;
        if index <= leader.commit || index > leader.last.index {
            return None;
        }
        let lacks = |voters: &[StoreId]| {
            let holders = voters
                .iter()
                .filter_map(|voter| self.store(*voter))
                .filter(|store| store.has_persisted(leader, index));
            !is_majority(holders.count(), voters.len())
        };
        Some((lacks(&joint.old), lacks(&joint.new)))
    }

    /// The number of voters of the shown region among `stores`.
    #[must_use]
    pub fn count_voters(self, stores: &[StoreId]) -> usize {
        let Some(region) = self.region() else {
            return stores.len();
        };
        let votes =
            |store: &&StoreId| region.peer_on(**store).is_some() && !self.is_learner(**store);
        stores.iter().filter(votes).count()
    }

    /// The number of running voters of the shown region among `stores`.
    #[must_use]
    pub fn count_running_voters(self, stores: &[StoreId]) -> usize {
        let mut running = stores.to_vec();
        running.retain(|store| self.is_up(*store));
        self.count_voters(&running)
    }

    /// The quorum size.
    #[must_use]
    pub fn quorum(self) -> usize {
        majority(self.voter_count())
    }

    /// The number of voters in the shown region.
    #[must_use]
    pub fn voter_count(self) -> usize {
        self.voting_stores().len()
    }

    /// The stores with a voter of the shown region, sorted by id. May include removed stores.
    #[must_use]
    pub fn voting_stores(self) -> Vec<StoreId> {
        let Some(region) = self.region() else {
            return self.stores();
        };
        region.voter_stores(self.learners())
    }
}
