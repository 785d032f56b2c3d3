//! Decides which snapshots this store receives and installs.

use types::{
    id::RegionId,
    io::{Output, Stop},
    raft::{LogPosition, Message, MessageBody},
    store::{PeerMeta, Region, TransferMessage},
};

use super::Store;
use crate::{
    peer::{Peer, snapshot::ChunkCopy},
    refused::Refused,
    snapshot::Header,
};

impl Store {
    /// Handles a snapshot offer from a leader. The message is passed to Raft once the payload has
    /// arrived, or immediately if the payload is not needed.
    pub(super) fn on_snapshot_offer(
        &mut self,
        region: RegionId,
        from: PeerMeta,
        message: &Message,
        output: &mut Output,
    ) -> Result<(), Stop> {
        let header = match self.check_snapshot(region, message) {
            Ok(header) => header,
            Err(refused) => {
                self.report_unused_snapshot(region, from.store, message, output);
                self.count_rejected_input(refused);
                return Ok(());
            }
        };
        let peer = &self.peers[&region];
        if peer.raft.would_restore_snapshot(message) != Ok(true) {
            self.report_unused_snapshot(region, from.store, message, output);
            return self.step_raft(region, from, message.clone(), output);
        }
        self.with_peer(region, output, |peer, ctx| {
            peer.cache_peer(from);
            peer.start_receiving_snapshot(from, message.clone(), header);
            peer.process_readys(ctx)
        })
    }

    /// Passes a snapshot transfer message to the local peer of `region`. `last` is the position of
    /// the snapshot's last entry, which identifies the snapshot.
    pub(super) fn on_transfer_message(
        &mut self,
        region: RegionId,
        from: PeerMeta,
        last: LogPosition,
        message: &TransferMessage,
        output: &mut Output,
    ) -> Result<(), Stop> {
        let mut result = Ok(());
        self.with_peer(region, output, |peer, ctx| {
            match message {
                TransferMessage::Want { nth, lost } => {
                    peer.serve_chunk(from, last, ChunkCopy { nth: *nth, lost: *lost }, ctx);
                }
                TransferMessage::Chunk { .. }
                | TransferMessage::Sent { .. }
                | TransferMessage::Gone => {
                    result = peer.on_transfer_response(last, message);
                }
            }
            peer.process_readys(ctx)
        })?;
        if let Err(refused) = result {
            self.count_rejected_input(refused);
        }
        Ok(())
    }

    /// Handles a fully received snapshot. Verifies that it is intact and overlaps no other local
    /// region, then passes it to Raft, which decides whether to install it.
    pub(super) fn on_snapshot_received(
        &mut self,
        region: RegionId,
        output: &mut Output,
    ) -> Result<(), Stop> {
        let Some(peer) = self.peers.get(&region) else {
            return Ok(());
        };
        let Some(receiving) = peer.receiving.as_ref().filter(|receiving| receiving.is_complete())
        else {
            return Ok(());
        };
        let is_valid = receiving.is_valid();
        let origin = receiving.origin().clone();
        let result = match self.check_snapshot(region, &origin.message) {
            Ok(_) if is_valid => self.step_raft(region, origin.from, origin.message, output),
            Ok(_) => {
                self.count_rejected_input(Refused::BadSnapshot);
                Ok(())
            }
            Err(refused) => {
                self.report_unused_snapshot(region, origin.from.store, &origin.message, output);
                self.count_rejected_input(refused);
                Ok(())
            }
        };
        // Discard any remaining transfer state: by now, the snapshot has been either accepted for
        // installation or rejected.
        if let Some(peer) = self.peers.get_mut(&region) {
            peer.discard_received_snapshot();
            self.refresh_peer_bookkeeping(region);
        }
        result
    }

    /// Checks that a snapshot can replace a peer's region, and returns its header. The snapshot's
    /// region must contain the peer, and must not overlap another region of this store, except
    /// for one that was merged into it.
    fn check_snapshot(&self, region: RegionId, message: &Message) -> Result<Header, Refused> {
        let MessageBody::Snapshot { snapshot } = &message.body else {
            return Err(Refused::BadSnapshot);
        };
        let header = Header::decode(&snapshot.data).ok_or(Refused::BadSnapshot)?;
        let peer = self.peers.get(&region).ok_or(Refused::UnknownRegion)?;
        if peer.is_blocked() && peer.owned_region().is_some() {
            return Err(Refused::Blocked);
        }
        let is_ours =
            header.region.id == region && header.matches_membership(snapshot, peer.meta.id);
        if !is_ours || header.region.peer_on(self.id) != Some(peer.meta) {
            return Err(Refused::BadSnapshot);
        }
        let Region { start, end, .. } = &header.region;
        let source = self.source_covered_by(&peer.region, &header.region);
        let is_disjoint = self
            .ranges
            .overlapping(start, end)
            .all(|other| other == region || Some(other) == source);
        let is_still_held = |other: &Peer| {
            other
                .region_being_replaced()
                .is_some_and(|old| old.id != region && old.overlaps(&header.region))
        };
        if is_disjoint && !self.peers.values().any(is_still_held) {
            Ok(header)
        } else {
            // An overlap usually means that this store has not yet applied the split that created
            // the region.
            Err(Refused::Overlap)
        }
    }
}
