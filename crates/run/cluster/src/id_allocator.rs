//! Allocates region and peer IDs in a cluster that has no scheduler.
//!
//! A cluster with a scheduler gets its IDs from the scheduler instead. Leaders send the same
//! requests in both cases.

use serde::{Deserialize, Serialize};
use types::{
    id::{PeerId, RegionId},
    scheduler::{FromScheduler, ToScheduler},
};

/// The number of IDs skipped on reload, because the last allocations may not have been saved.
const IDS_SKIPPED_ON_RESUME: u64 = 1_000;

/// The next unused region and peer IDs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct IdAllocator {
    region: RegionId,
    peer: PeerId,
}

impl IdAllocator {
    /// Creates the allocator for a new cluster, whose first region uses peer IDs up to `stores`.
    pub(crate) const fn new(stores: u64) -> Self {
        Self { region: RegionId::new(2), peer: PeerId::new(stores + 1) }
    }

    /// Returns the allocator to use after a reload.
    pub(crate) const fn after_reload(self) -> Self {
        Self {
            region: self.region.plus(IDS_SKIPPED_ON_RESUME),
            peer: self.peer.plus(IDS_SKIPPED_ON_RESUME),
        }
    }

    pub(crate) fn max_id(self) -> u64 {
        self.region.get().max(self.peer.get())
    }

    /// Responds to an ID request. Returns `None` for any other message.
    pub(crate) fn respond(&mut self, message: ToScheduler) -> Option<FromScheduler> {
        match message {
            ToScheduler::AskPeerIds(change) => {
                let first = self.allocate_peer_ids(change.added.len());
                Some(FromScheduler::PeerIds { change, first })
            }
            ToScheduler::AskSplit { region, key } => {
                let new_region = self.region;
                self.region = new_region.next();
                Some(FromScheduler::SplitIds {
                    region: region.id,
                    epoch: region.epoch,
                    key,
                    new_region,
                    new_peers: region.peers.iter().map(|_| self.allocate_peer_ids(1)).collect(),
                })
            }
            ToScheduler::Region(_)
            | ToScheduler::Store(_)
            | ToScheduler::ValidatePeer { .. }
            | ToScheduler::TooFewKeys { .. } => None,
        }
    }

    fn allocate_peer_ids(&mut self, count: usize) -> PeerId {
        let first = self.peer;
        self.peer = first.plus(count as u64);
        first
    }
}
