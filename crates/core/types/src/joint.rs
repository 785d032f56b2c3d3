//! The voter sets of a joint configuration (paper, section 6).

use serde::{Deserialize, Serialize};

use crate::{
    id::{PeerId, StoreId},
    raft::ConfState,
    sorted::SortedSet,
    store::Region,
};

/// The stores of a region's old and new voters during joint consensus, sorted by ID.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct JointVoters {
    pub old: Vec<StoreId>,
    pub new: Vec<StoreId>,
}

impl JointVoters {
    /// Returns the stores of the old and new voters, or `None` if `members` is not a joint
    /// configuration.
    #[must_use]
    pub fn new(members: &ConfState, region: &Region) -> Option<Self> {
        let stores = |peers: &[PeerId]| {
            let store_of = |peer: &PeerId| region.peer(*peer).map(|peer| peer.store);
            let stores: SortedSet<StoreId> = peers.iter().filter_map(store_of).collect();
            stores.into_iter().collect()
        };
        members
            .is_joint()
            .then(|| Self { old: stores(&members.outgoing), new: stores(&members.voters) })
    }
}
