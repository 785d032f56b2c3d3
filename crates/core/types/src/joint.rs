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

/// The stores of a region's old and new voters during joint consensus, sorted by id.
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
    /// The steps that give `region` a voter on each store in `voters`, and on no other. They are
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

    /// New peers of the region get ids above this one, because a store refuses an id below that of
    /// a removed peer. Frames do not list removed peers, so their ids are estimated from
    /// `conf_ver`, which grows with each membership change.
    fn last_id(&self, region: &Region) -> u64 {
        let used = self.regions.iter().flat_map(|one| {
            let peers = one.region.peers.iter().map(|peer| peer.id.get());
            peers.chain([one.region.id.get()])
        });
        used.fold(8 * region.epoch.conf_ver, u64::max)
    }
}
