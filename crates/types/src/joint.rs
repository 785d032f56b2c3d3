//! Changes of several voters at once: joint consensus (paper, section 6).

use serde::{Deserialize, Serialize};

use crate::{
    frame::Frame,
    id::{PeerId, RegionId, StoreId},
    raft::ConfState,
    scheduler::OperatorStep,
    sorted::SortedSet,
    store::{PeerMeta, Region},
};

/// The voters of a region while two configurations count, as stores in order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct JointVoters {
    pub old: Vec<StoreId>,
    pub new: Vec<StoreId>,
}

impl JointVoters {
    /// Absent unless `members` are a joint configuration.
    #[must_use]
    pub fn of(members: &ConfState, region: &Region) -> Option<Self> {
        let stores = |peers: &[PeerId]| {
            let on = |peer: &PeerId| region.peer(*peer).map(|peer| peer.store);
            let stores: SortedSet<StoreId> = peers.iter().filter_map(on).collect();
            stores.into_iter().collect()
        };
        members.is_joint().then(|| Self {
            old: stores(&members.outgoing),
            new: stores(&members.voters),
        })
    }
}

impl Frame {
    /// The steps after which exactly the peers on these stores have a vote in a region. They are
    /// meant for [`ChangeJointly`](crate::store::AdminCommand::ChangeJointly).
    #[must_use]
    pub fn steps_to(&self, region: RegionId, voters: &[StoreId]) -> Vec<OperatorStep> {
        let mut regions = self.regions.iter();
        let Some(from) = regions.find(|one| one.region.id == region) else {
            return Vec::new();
        };
        let voters: SortedSet<StoreId> = voters.iter().copied().collect();
        let mut last = self.last_id(&from.region);
        let add = |store: &StoreId| {
            let peer = match from.region.peer_on(*store) {
                Some(peer) if !from.learners.contains(&peer.id) => return None,
                Some(learner) => learner,
                None => {
                    last += 1;
                    let (id, store) = (PeerId::new(last), *store);
                    PeerMeta { id, store }
                }
            };
            Some(OperatorStep::AddPeer { peer })
        };
        let stays =
            |peer: &&PeerMeta| voters.contains(&peer.store) || from.learners.contains(&peer.id);
        let gone = from.region.peers.iter().filter(|peer| !stays(peer));
        let remove = gone.map(|peer| OperatorStep::RemovePeer { peer: *peer });
        voters.iter().filter_map(add).chain(remove).collect()
    }

    /// An id that no later peer of the region may fall below, because stores refuse lower ids than
    /// those of removed peers. Frames do not name removed peers, but each change of members adds
    /// to the epoch.
    fn last_id(&self, region: &Region) -> u64 {
        let used = self.regions.iter().flat_map(|one| {
            let peers = one.region.peers.iter().map(|peer| peer.id.get());
            peers.chain([one.region.id.get()])
        });
        used.fold(8 * region.epoch.conf_ver, u64::max)
    }
}
