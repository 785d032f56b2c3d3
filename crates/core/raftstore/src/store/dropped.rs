//! Reports the messages that the store drops because either it or their sender is outdated.

use types::{
    id::{RegionId, StoreId},
    io::Output,
    raft::{Message, MessageBody, MessageKind},
    refusal::{DropReason, DroppedMessage},
    store::{Region, RegionEpoch, StoreMessage},
    view::FactBody,
};

use super::Store;
use crate::{refused::Refused, snapshot::Header};

impl Store {
    /// Reports a message that was not admitted, unless it was simply invalid.
    pub(super) fn report_refused_message(
        &self,
        message: &StoreMessage,
        refused: Refused,
        output: &mut Output,
    ) {
        let peer = self.peers.get(&message.region);
        let reason = match (refused, peer, &message.range) {
            (Refused::UnknownSender, Some(peer), _) if peer.is_removed_sender(message) => {
                DropReason::RemovedSender { theirs: message.epoch, own: peer.region.epoch }
            }
            (Refused::WrongPeer, Some(peer), _) if message.to.id < peer.meta.id => {
                DropReason::RemovedRecipient
            }
            (Refused::Tombstone, ..) => DropReason::RemovedRecipient,
            // A buffered vote request is only delayed.
            (Refused::Overlap, _, Some((start, end)))
                if self.pending_votes.get(&message.region) != Some(message) =>
            {
                let Some(other) = self.ranges.overlapping(start, end).next() else { return };
                DropReason::Overlap(other)
            }
            _ => return,
        };
        let dropped =
            DroppedMessage { from: message.from.store, kind: Some(message.body.kind()), reason };
        self.report_dropped(message.region, dropped, output);
    }

    /// Reports a snapshot that will not be installed, if it is old or overlaps another region.
    pub(super) fn report_unused_snapshot(
        &self,
        region: RegionId,
        from: StoreId,
        message: &Message,
        output: &mut Output,
    ) {
        let (Some(peer), MessageBody::Snapshot { snapshot }) =
            (self.peers.get(&region), &message.body)
        else {
            return;
        };
        let (last, commit) = (snapshot.last.index, peer.raft.commit());
        let overlapped = Header::decode(&snapshot.data).and_then(|header| {
            let Region { start, end, .. } = &header.region;
            self.ranges.overlapping(start, end).find(|other| *other != region)
        });
        let reason = match overlapped {
            _ if message.term < peer.raft.term() => DropReason::OldTerm,
            _ if last <= commit => DropReason::OldSnapshot { last, commit },
            Some(other) => DropReason::Overlap(other),
            None => return,
        };
        let dropped = DroppedMessage { from, kind: Some(MessageKind::Snapshot), reason };
        self.report_dropped(region, dropped, output);
    }

    /// Reports a command of the scheduler that was not executed, if its epoch is the reason.
    pub(super) fn report_stale_command(
        &self,
        region: RegionId,
        theirs: RegionEpoch,
        output: &mut Output,
    ) {
        if let Some(peer) = self.peers.get(&region)
            && peer.region.epoch != theirs
        {
            let reason = DropReason::OtherEpoch { theirs, own: peer.region.epoch };
            let dropped = DroppedMessage { from: StoreId::SCHEDULER, kind: None, reason };
            self.report_dropped(region, dropped, output);
        }
    }

    fn report_dropped(&self, region: RegionId, dropped: DroppedMessage, output: &mut Output) {
        self.peer_context(output).push_fact(region, FactBody::Dropped(Box::new(dropped)));
    }
}
