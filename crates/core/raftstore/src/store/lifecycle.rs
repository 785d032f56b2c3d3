//! Creates and destroys peers, and keeps the range map in sync with the regions.

use types::{
    id::RegionId,
    io::{Output, Stop},
    raft::{HardState, LogPosition},
    store::{PeerMeta, Region, RegionEpoch},
    view::{Fact, FactBody, RegionChange},
};

use super::Store;
use crate::{
    Bug, boot,
    data::Data,
    peer::{Child, InitialState, Peer, snapshot},
    rows::{PeerState, RegionState},
    sessions::Sessions,
    storage::PeerStorage,
};

/// Why a peer is destroyed.
#[derive(Clone, Copy)]
pub(super) enum Removal {
    /// The peer left its region. See [`Store::destroy_peer`] for `reported`.
    Removed { reported: LogPosition },
    /// The region was merged. `keeps_data` is set if the target takes over the data rows.
    Merged { target: RegionId, keeps_data: bool },
}

impl Store {
    /// Creates the peer for the region produced by a split. The new peer's rows are written
    /// atomically with those of `parent`.
    pub(super) fn create_split_peer(
        &mut self,
        parent: RegionId,
        child: Child,
        output: &mut Output,
    ) -> Result<(), Stop> {
        let id = child.region.id;
        let meta =
            child.region.peer_on(self.id).ok_or_else(|| boot::missing_peer_error(id, self.id))?;
        let Some(vote_state) = self.remove_uninitialized_peer(&child, meta) else {
            // The new region has already removed its peer on this store, so no local region owns
            // the data above the split key. Delete it after the rows that the split flushed.
            let removal = child.data.delete_range_ops(&child.region.start, &child.region.end);
            if let Some(parent) = self.peers.get_mut(&parent) {
                parent.storage.extend_barrier(removal);
            }
            return Ok(());
        };
        let campaigns = child.campaigns;
        let mut peer = self.make_child_peer(child, meta, vote_state)?;
        if campaigns {
            peer.raft.campaign();
        }
        self.ranges.insert(&peer.region);
        self.tombstones.remove(&id);
        self.peers.insert(id, peer);
        self.report_region_change(id, RegionChange::Split, output);
        self.report_peer_started(id, output);
        if let Some(peer) = self.peers.get(&id) {
            peer.report_data_hash(peer.applied, &mut self.peer_context(output));
        }
        self.refresh_peer_bookkeeping(id);
        match self.pending_votes.remove(&id) {
            Some(vote) => self.handle_message(&vote, output),
            None => Ok(()),
        }
    }

    fn make_child_peer(
        &self,
        child: Child,
        meta: PeerMeta,
        vote_state: HardState,
    ) -> Result<Peer, Stop> {
        let id = child.region.id;
        let state = InitialState {
            region: child.region,
            storage: PeerStorage::new_region(id, vote_state),
            data: child.data,
            sessions: child.sessions,
        };
        let mut peer = boot::make_peer(self, meta, state, Vec::new(), Some(child.conf_state))?;
        let row = peer.region_state(PeerState::Normal);
        let mut ops = peer.storage.bootstrap_ops(row);
        ops.extend(peer.sessions.flush_all(id));
        let mut output = Output::default();
        peer.stage_barrier(ops, &self.peer_context(&mut output));
        Ok(peer)
    }

    /// Removes the uninitialized peer of the new region, which exists if a message for that region
    /// arrived before this store applied the split. Returns the term and vote that the new peer
    /// must inherit, or `None` if the peer specified by the split is stale.
    fn remove_uninitialized_peer(&mut self, child: &Child, meta: PeerMeta) -> Option<HardState> {
        let id = child.region.id;
        let epoch = child.region.epoch;
        if self.tombstones.get(&id).is_some_and(|tombstone| outdates(tombstone, epoch, meta)) {
            return None;
        }
        let Some(existing) = self.peers.get(&id) else {
            return Some(self.tombstone_vote_state(id));
        };
        // Merges and further splits can move the new region out of its parent's range, so that a
        // snapshot initializes it first.
        if existing.owned_region().is_some() || existing.meta.id > meta.id {
            return None;
        }
        let vote_state = existing.vote_state();
        if existing.receiving.is_some() {
            self.orphan_ops.push(snapshot::delete_rows_op(id));
        }
        self.peers.remove(&id);
        self.refresh_peer_bookkeeping(id);
        Some(vote_state)
    }

    /// Creates a peer that has no range until it receives its first snapshot.
    pub(super) fn create_uninitialized_peer(
        &mut self,
        region: RegionId,
        meta: PeerMeta,
        output: &mut Output,
    ) {
        let storage = PeerStorage::uninitialized(region, self.tombstone_vote_state(region));
        let state = InitialState {
            region: placeholder_region(region),
            storage,
            data: Data::default(),
            sessions: Sessions::default(),
        };
        let mut peer = boot::make_peer(self, meta, state, Vec::new(), None)
            .expect("an empty log is always consistent");
        let row = peer.region_state(PeerState::Uninitialized);
        let ops = vec![peer.storage.region_state_op(row)];
        peer.stage_barrier(ops, &self.peer_context(output));
        self.tombstones.remove(&region);
        // Candidates resend their vote requests, so the buffered one can be dropped.
        self.pending_votes.remove(&region);
        self.peers.insert(region, peer);
        self.report_peer_started(region, output);
        self.refresh_peer_bookkeeping(region);
    }

    /// Updates the range map after a region changes or is initialized.
    pub(super) fn update_range(&mut self, before: &Region, after: &Region) {
        let is_first = before.peers.is_empty();
        if self.rules.injects(Bug::RegionRangeNotRegistered) && is_first {
            return;
        }
        if !is_first {
            self.ranges.remove(before);
        }
        self.ranges.insert(after);
    }

    /// Destroys a removed peer and leaves its tombstone. `final_region` is the region after the
    /// removal; it has no peers if the members are unknown. `reported` is the committed position
    /// from another peer's tombstone message, and can be later than this peer's own.
    pub(crate) fn destroy_peer(
        &mut self,
        id: RegionId,
        final_region: Region,
        reported: LogPosition,
        output: &mut Output,
    ) {
        self.remove_peer(id, final_region, Removal::Removed { reported }, output);
    }

    pub(super) fn remove_peer(
        &mut self,
        id: RegionId,
        final_region: Region,
        removal: Removal,
        output: &mut Output,
    ) {
        let Some(mut peer) = self.peers.remove(&id) else {
            return;
        };
        self.refresh_peer_bookkeeping(id);
        self.writing.retain(|region| *region != id);
        let mut ctx = self.peer_context(output);
        peer.fail_all_pending_requests(&mut ctx);
        let tombstone = RegionState {
            state: match removal {
                Removal::Removed { reported } => PeerState::Tombstone {
                    vote_state: peer.vote_state(),
                    committed: peer.committed_position().max(reported),
                },
                Removal::Merged { target, .. } => PeerState::Merged { target },
            },
            region: final_region,
            peer: peer.meta.id,
            conf_state: peer.raft.conf_state().clone(),
        };
        // A split may still be staged. Keep its rows, because the new region depends on them too.
        let mut ops = peer.storage.take_barrier();
        if let Some(region) = peer.owned_region() {
            self.ranges.remove(region);
        }
        if !matches!(removal, Removal::Merged { keeps_data: true, .. }) {
            ops.extend(peer.delete_data_ops());
            // The split that created this peer may still be staged in its parent. Those rows are
            // written after this deletion, and must not bring the keys back.
            if let Some(region) = peer.owned_region() {
                for other in self.peers.values_mut() {
                    other.storage.unstage_pairs(region);
                }
            }
        }
        ops.extend(peer.storage.destroy_ops(tombstone.clone()));
        self.orphan_ops.extend(ops);
        self.tombstones.insert(id, tombstone);
        output.facts.push(Fact {
            cause: self.last_event,
            waited_for: None,
            region: id,
            body: FactBody::PeerRemoved { peer: peer.meta.id },
        });
    }

    fn report_region_change(&self, id: RegionId, by: RegionChange, output: &mut Output) {
        let peer = &self.peers[&id];
        let body = FactBody::RegionChanged {
            region: Box::new(peer.region.clone()),
            members: Box::new(peer.raft.conf_state().clone()),
            by,
        };
        output.facts.push(Fact { cause: self.last_event, waited_for: None, region: id, body });
    }
}

/// Whether `tombstone` shows that the peer which a split creates at `epoch` is already gone.
fn outdates(tombstone: &RegionState, epoch: RegionEpoch, peer: PeerMeta) -> bool {
    let is_merged = matches!(tombstone.state, PeerState::Merged { .. });
    let is_removed_later = tombstone.region.epoch.conf_ver > epoch.conf_ver;
    is_merged || is_removed_later || tombstone.peer > peer.id
}

/// A placeholder region for an uninitialized peer. Only the ID is known.
fn placeholder_region(id: RegionId) -> Region {
    Region {
        id,
        start: bytes::Bytes::new(),
        end: bytes::Bytes::new(),
        epoch: RegionEpoch::default(),
        peers: Vec::new(),
    }
}
