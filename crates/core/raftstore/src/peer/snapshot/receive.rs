//! The receiving side of a snapshot transfer: a follower fetches the chunks sequentially.

use bytes::Bytes;
use serde::Serialize;
use types::{
    disk::{RowKey, RowOp},
    id::RegionId,
    raft::{LogPosition, Message, MessageBody},
    sorted::SortedMap,
    store::{PeerMessage, PeerMeta, TransferMessage},
    view::SnapshotState,
};

use super::super::{Effect, Peer, PeerContext};
use crate::{
    refused::Refused,
    rows::{Content, SnapshotOrigin},
    snapshot::{Header, Unpacked, Unpacker},
    storage::put_row_op,
};

/// The state of the request for the next chunk.
#[derive(Debug, Clone, Default, Serialize)]
struct ChunkRequest {
    /// The tick of the last request, or `None` if a request is due immediately.
    since: Option<u64>,
    /// Whether the request has been retried.
    is_retry: bool,
    /// The number of transmissions of this chunk that were lost.
    lost: u32,
}

impl ChunkRequest {
    /// Returns the tick of the next retry. The first retry is due after half the minimum election
    /// timeout, and each later one after a full timeout. Retries also signal to the sender that the
    /// receiver is still waiting.
    fn next_retry_tick(&self, election_ticks: u64) -> u64 {
        let wait = if self.is_retry { election_ticks } else { election_ticks / 2 };
        self.since.map_or(0, |since| since + wait.max(1))
    }
}

/// A snapshot that is being received.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct Receiving {
    origin: SnapshotOrigin,
    last: LogPosition,
    header: Header,
    /// The number of consecutive chunks received.
    received: u32,
    /// The payload received so far. The chunks are also persisted.
    #[serde(skip)]
    payload: Unpacker,
    request: ChunkRequest,
    /// Whether the store has been notified that all chunks arrived. Prevents the store from
    /// verifying the payload twice.
    is_notified: bool,
}

impl Receiving {
    /// Creates the receiver state for the snapshot that `header` describes. Also returns the
    /// payload if it was small enough to be sent inline.
    fn new(
        from: PeerMeta,
        mut message: Message,
        mut header: Header,
    ) -> Option<(Self, Option<Bytes>)> {
        let inline = header.take_inline();
        let MessageBody::Snapshot { snapshot } = &mut message.body else {
            return None;
        };
        snapshot.data = header.encode();
        let receiving = Self {
            last: snapshot.last,
            origin: SnapshotOrigin { from, message },
            header,
            received: 0,
            payload: Unpacker::default(),
            request: ChunkRequest::default(),
            is_notified: false,
        };
        Some((receiving, inline))
    }

    /// Restores a partially received snapshot from its rows. Returns `None` if they are
    /// inconsistent.
    pub(crate) fn from_rows(
        origin: SnapshotOrigin,
        chunks: &SortedMap<u32, Bytes>,
    ) -> Option<Self> {
        let header = Header::from_message(&origin.message)?;
        let (mut receiving, _) = Self::new(origin.from, origin.message, header)?;
        for (nth, bytes) in chunks {
            if *nth != receiving.received || !receiving.header.is_valid_chunk(*nth, bytes) {
                return None;
            }
            receiving.push_chunk(bytes);
        }
        Some(receiving)
    }

    fn push_chunk(&mut self, bytes: &[u8]) {
        assert!(
            self.header.is_valid_chunk(self.received, bytes),
            "snapshot {} has no chunk {} of {} bytes",
            self.last,
            self.received,
            bytes.len()
        );
        self.payload.feed(bytes);
        self.received += 1;
    }

    pub(crate) const fn last(&self) -> LogPosition {
        self.last
    }

    pub(crate) const fn header(&self) -> &Header {
        &self.header
    }

    /// The message that carried the header, and its sender.
    pub(crate) const fn origin(&self) -> &SnapshotOrigin {
        &self.origin
    }

    pub(crate) fn is_complete(&self) -> bool {
        self.received == self.header.chunk_count()
    }

    /// Whether all chunks have arrived and the payload is valid.
    pub(crate) fn is_valid(&self) -> bool {
        self.is_complete() && self.payload.is_valid(&self.header)
    }

    /// Returns the payload, or `None` if it is incomplete or corrupt.
    pub(super) fn into_payload(self) -> Option<Unpacked> {
        if !self.is_valid() {
            return None;
        }
        self.payload.finish()
    }

    /// Whether an offered snapshot has the same payload and chunk size as this one, regardless of
    /// its sender.
    fn is_same_snapshot(&self, last: LogPosition, header: &Header) -> bool {
        let mut stripped = header.clone();
        stripped.take_inline();
        self.last == last && self.header == stripped
    }

    /// Whether the snapshot in `message` replaces this one. It does if the message has a later
    /// term, or the same term and a later last index.
    fn is_superseded_by(&self, last: LogPosition, message: &Message) -> bool {
        let own = (self.origin.message.term, self.last.index);
        (message.term, last.index) > own
    }

    /// The transfer progress, for display in the UI.
    pub(crate) fn state(&self) -> SnapshotState {
        SnapshotState::Receiving {
            last: self.last,
            got: self.received,
            of: self.header.chunk_count(),
        }
    }

    /// The number of ticks until the next chunk request is due.
    fn ticks_to_deadline(&self, ticks: u64, election_ticks: u64) -> u64 {
        self.request.next_retry_tick(election_ticks).saturating_sub(ticks).max(1)
    }
}

impl Peer {
    /// Starts fetching an offered snapshot.
    pub(crate) fn start_receiving_snapshot(
        &mut self,
        from: PeerMeta,
        message: Message,
        header: Header,
    ) {
        let Some((mut new, inline)) = Receiving::new(from, message, header) else {
            return;
        };
        if let Some(old) = &mut self.receiving {
            if old.is_same_snapshot(new.last, &new.header) {
                // The same snapshot was offered again, possibly in a later term. The received
                // chunks remain valid.
                if new.origin.message.term >= old.origin.message.term {
                    old.origin = new.origin;
                }
                let row = self.snapshot_origin_ops();
                self.storage.queue_rows(row);
                return;
            }
            if !old.is_superseded_by(new.last, &new.origin.message) {
                return;
            }
        }
        self.discard_received_snapshot();
        if let Some(inline) = &inline {
            new.push_chunk(inline);
        }
        self.receiving = Some(Box::new(new));
        let rows = self.snapshot_origin_ops();
        self.storage.queue_rows(rows);
        if let Some(inline) = inline {
            let row = put_chunk_op(self.region.id, 0, inline);
            self.storage.queue_rows(vec![row]);
        }
    }

    fn snapshot_origin_ops(&self) -> Vec<RowOp> {
        let region = self.region.id;
        let Some(receiving) = &self.receiving else {
            return Vec::new();
        };
        let origin = Content::SnapshotOrigin(Box::new(receiving.origin.clone()));
        vec![put_row_op(RowKey::Snapshot { region, part: 0 }, &origin)]
    }

    /// Discards the received chunks, both in memory and on disk.
    pub(crate) fn discard_received_snapshot(&mut self) {
        if self.receiving.take().is_some() {
            self.storage.queue_rows(vec![delete_rows_op(self.region.id)]);
        }
    }

    /// Handles a response from the sender. A corrupt chunk is rejected and requested again.
    pub(crate) fn on_transfer_response(
        &mut self,
        last: LogPosition,
        message: &TransferMessage,
    ) -> Result<(), Refused> {
        let Some(receiving) = self.receiving.as_mut().filter(|receiving| receiving.last == last)
        else {
            return Ok(());
        };
        match message {
            TransferMessage::Want { .. } => {}
            TransferMessage::Sent { nth, lost } => {
                // The sender's `Sent` message arrives after the chunk that it refers to. If the
                // chunk is still missing, it was lost in transit.
                if *nth == receiving.received && *lost == receiving.request.lost {
                    receiving.request = ChunkRequest { lost: lost + 1, ..ChunkRequest::default() };
                }
            }
            TransferMessage::Gone => self.discard_received_snapshot(),
            TransferMessage::Chunk { nth, bytes, crc } => {
                if *nth != receiving.received || receiving.is_complete() {
                    return Ok(());
                }
                if !receiving.header.is_valid_chunk(*nth, bytes) || crc32fast::hash(bytes) != *crc {
                    return Err(Refused::BadChunk);
                }
                receiving.push_chunk(bytes);
                receiving.request = ChunkRequest::default();
                let row = put_chunk_op(self.region.id, *nth, bytes.clone());
                self.storage.queue_rows(vec![row]);
            }
        }
        Ok(())
    }

    /// Requests the next chunk once the disk write of the previous one has started, and retries on
    /// timeout.
    pub(in crate::peer) fn fetch_next_chunk(&mut self, ctx: &mut PeerContext<'_>) {
        let Some(receiving) = &mut self.receiving else {
            return;
        };
        if self.raft.hard_state().commit >= receiving.last.index {
            self.discard_received_snapshot();
            return;
        }
        if receiving.is_complete() {
            if !std::mem::replace(&mut receiving.is_notified, true) {
                ctx.effects.push(Effect::SnapshotReceived);
            }
            return;
        }
        if self.storage.has_queued_rows() {
            return;
        }
        let request = &mut receiving.request;
        if ctx.ticks < request.next_retry_tick(u64::from(ctx.options.election_ticks)) {
            return;
        }
        request.is_retry = request.since.replace(ctx.ticks).is_some();
        let message = TransferMessage::Want { nth: receiving.received, lost: request.lost };
        let to = receiving.origin.from;
        let last = receiving.last;
        self.send_transfer_message(to, last, message, ctx);
    }

    pub(super) fn send_transfer_message(
        &self,
        to: PeerMeta,
        last: LogPosition,
        message: TransferMessage,
        ctx: &mut PeerContext<'_>,
    ) {
        let message = self.build_message_to(to, PeerMessage::Transfer { last, message });
        ctx.output.messages.push(message);
    }

    /// The number of ticks until the request for a missing chunk is retried.
    pub(in crate::peer) fn ticks_to_chunk_retry(&self, election_ticks: u64) -> Option<u64> {
        let receiving = self.receiving.as_ref()?;
        let is_waiting = !self.is_blocked && !receiving.is_complete();
        is_waiting.then(|| receiving.ticks_to_deadline(self.ticked, election_ticks))
    }
}

fn put_chunk_op(region: RegionId, nth: u32, bytes: Bytes) -> RowOp {
    put_row_op(RowKey::Snapshot { region, part: nth + 1 }, &Content::SnapshotChunk(bytes))
}

/// Returns the operation that deletes a region's snapshot rows.
pub(crate) fn delete_rows_op(region: RegionId) -> RowOp {
    let key = |region| RowKey::Snapshot { region, part: 0 };
    RowOp::DeleteRange { from: key(region), to: key(region.next()) }
}
