//! The durable part of a store's data, which is what remains after a crash.

use frames::Standing;
use raftstore::rows::{ApplyState, RegionState};
use types::{
    codec,
    data::{DataKey, Excerpt},
    disk::{DiskWrite, Row, RowKey, RowOp},
    id::{PeerId, RegionId},
    raft::{ConfState, LogIndex},
    sorted::SortedMap,
    store::Region,
};

use super::{PeerProjection, keys::Keys};

#[derive(Debug, Clone, Default)]
pub(super) struct Disk {
    /// As on the real disk, all regions share one key space.
    pub(super) keys: Keys,
    pub(super) peers: SortedMap<RegionId, DiskPeer>,
    applied: SortedMap<RegionId, LogIndex>,
}

#[derive(Debug, Clone)]
pub(super) struct DiskPeer {
    pub(super) region: Region,
    pub(super) standing: Standing,
}

impl Disk {
    /// Adds a peer that the store has just loaded.
    pub(super) fn add_loaded(&mut self, peer: &PeerProjection) {
        let Some(region) = peer.region.clone() else { return };
        self.applied.insert(region.id, peer.frame.flushed);
        self.peers.insert(region.id, DiskPeer { region, standing: peer.standing() });
    }

    pub(super) fn apply(&mut self, write: &DiskWrite) {
        for op in &write.ops {
            match op {
                RowOp::Put(row) => self.put(row),
                RowOp::Delete(RowKey::Data { cf, key }) => {
                    self.keys.set(DataKey { key: key.clone(), cf: *cf }, None);
                }
                RowOp::Delete(RowKey::ApplyState { region }) => drop(self.applied.remove(region)),
                RowOp::DeleteRange {
                    from: RowKey::Data { cf, key: start },
                    to: RowKey::Data { key: end, .. },
                } => self.keys.delete_range(*cf, start, end),
                RowOp::Delete(_) | RowOp::DeleteRange { .. } => {}
            }
        }
    }

    pub(super) fn put(&mut self, row: &Row) {
        let bytes = &row.value.bytes;
        match &row.key {
            RowKey::Data { cf, key } => {
                self.keys.set(DataKey { key: key.clone(), cf: *cf }, Some(Excerpt::new(bytes)));
            }
            RowKey::ApplyState { region } => {
                if let Ok(ApplyState { applied, .. }) = codec::decode(bytes) {
                    self.applied.insert(*region, applied);
                }
            }
            RowKey::RegionState { region: id } => match codec::decode(bytes) {
                Ok(RegionState { state, region, peer, conf_state }) if !state.is_tombstone() => {
                    let standing = standing(peer, &conf_state);
                    self.peers.insert(*id, DiskPeer { region, standing });
                }
                _ => drop(self.peers.remove(id)),
            },
            _ => {}
        }
    }

    pub(super) fn applied(&self, region: RegionId) -> LogIndex {
        self.applied.get(&region).copied().unwrap_or_default()
    }

    pub(super) fn keys_by_region(&self) -> impl Iterator<Item = (RegionId, Keys)> {
        self.peers.iter().map(|(id, DiskPeer { region, .. })| {
            let is_initialized = !region.peers.is_empty();
            if is_initialized {
                (*id, self.keys.within(&region.start, &region.end))
            } else {
                (*id, Keys::default())
            }
        })
    }
}

impl PeerProjection {
    pub(super) fn standing(&self) -> Standing {
        match (self.frame.peer, self.members.as_ref().or(self.initial_members.as_ref())) {
            (Some(peer), Some(members)) => standing(peer, members),
            _ => Standing::Uninitialized,
        }
    }
}

fn standing(peer: PeerId, members: &ConfState) -> Standing {
    match (members.outgoing.contains(&peer), members.voters.contains(&peer)) {
        (false, true) if members.is_joint() => Standing::Joining,
        (_, true) => Standing::Voter,
        (true, false) => Standing::Leaving,
        (false, false) if members.learners.contains(&peer) => Standing::Learner,
        (false, false) => Standing::Uninitialized,
    }
}
