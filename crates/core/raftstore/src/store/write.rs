//! Batches the changes of all peers into disk writes and handles write completion. At most one
//! write is in flight at a time.

use types::{
    disk::{DiskWrite, RowKey},
    id::{RegionId, WriteSeq},
    io::{Output, Stop},
    time::StoreTime,
};

use super::Store;
use crate::{data::DirtyStats, peer::Peer, refused::Refused, rows::Content, storage};

/// The number of dirty keys (applied but not yet on disk) that forces a flush even when Raft is
/// waiting for the write. Above twice this number, client writes fail with `ServerIsBusy`.
pub const FORCED_FLUSH_KEYS: u64 = 4_096;
/// The size of dirty data, in bytes, that forces a flush. Works like `FORCED_FLUSH_KEYS`.
pub const FORCED_FLUSH_BYTES: u64 = 4 << 20;
/// The number of a peer's applied but unflushed entries that forces a flush. A steady workload on
/// fewer than `FORCED_FLUSH_KEYS` keys would otherwise never flush, so the log on disk would grow.
const FORCED_FLUSH_ENTRIES: u64 = 16_384;

/// The maximum number of dirty keys in a small flush. A small flush adds little latency, so it is
/// included in any disk write.
const MAX_SMALL_FLUSH_KEYS: u64 = 64;
const MAX_SMALL_FLUSH_BYTES: u64 = 16 << 10;
/// How long a small flush is delayed so that it can be batched with another write, in microseconds.
/// Writes are expensive, and a busy store will issue one soon.
const FLUSH_DELAY_US: u64 = 50_000;

impl Store {
    /// Whether there is too much dirty data to accept client writes.
    pub(super) fn exceeds_dirty_limit(&self) -> bool {
        let DirtyStats { keys, bytes } = self.dirty_stats();
        keys > 2 * FORCED_FLUSH_KEYS || bytes > 2 * FORCED_FLUSH_BYTES
    }

    /// Returns the number of dirty keys and their size in bytes.
    fn dirty_stats(&self) -> DirtyStats {
        let mut total = DirtyStats::default();
        for peer in self.unwritten.iter().filter_map(|id| self.peers.get(id)) {
            let dirty = peer.data.dirty_stats();
            total.keys += dirty.keys;
            total.bytes += dirty.bytes;
        }
        total
    }

    pub(super) fn on_durable(&mut self, seq: WriteSeq, output: &mut Output) -> Result<(), Stop> {
        if seq != self.written || self.written == self.durable {
            self.count_rejected_input(Refused::UnknownWrite);
            return Ok(());
        }
        assert_eq!(seq, self.durable.next(), "{}: several writes were in flight", self.id);
        self.durable = seq;
        let event = self.last_event;
        for region in std::mem::take(&mut self.writing) {
            self.with_peer(region, output, |peer, ctx| {
                ctx.waited_for = Some(event);
                peer.on_durable(ctx)
            })?;
        }
        Ok(())
    }

    /// The time at which delayed dirty data must be flushed in a write of its own. `None` if no
    /// flush is scheduled or a write is in flight.
    pub(super) fn flush_deadline(&self) -> Option<StoreTime> {
        self.flush_at.filter(|_| self.written == self.durable)
    }

    /// Returns whether the next write includes the dirty data, or `None` to postpone the write:
    ///
    /// | Dirty data | Messages wait for the write | No messages wait |
    /// | --- | --- | --- |
    /// | small ([`MAX_SMALL_FLUSH_KEYS`]) | yes | yes, after [`FLUSH_DELAY_US`] |
    /// | medium | no | yes |
    /// | large ([`FORCED_FLUSH_KEYS`] or [`FORCED_FLUSH_ENTRIES`]) | yes | yes |
    ///
    /// If other rows must be written anyway, a small amount of dirty data is included without
    /// delay.
    fn decide_flush_for_next_write(&mut self) -> Option<bool> {
        let mut is_urgent = false;
        let mut has_rows = !self.orphan_ops.is_empty();
        for peer in self.unwritten.iter().filter_map(|id| self.peers.get(id)) {
            if peer.applied.since(peer.storage.apply_state().applied) >= FORCED_FLUSH_ENTRIES {
                return Some(true);
            }
            is_urgent |= peer.storage.needs_urgent_write();
            has_rows |= peer.storage.has_queued_rows();
        }
        let DirtyStats { keys, bytes } = self.dirty_stats();
        let is_small = keys <= MAX_SMALL_FLUSH_KEYS && bytes <= MAX_SMALL_FLUSH_BYTES;
        if is_urgent {
            return Some(is_small || keys >= FORCED_FLUSH_KEYS || bytes >= FORCED_FLUSH_BYTES);
        }
        if is_small && !has_rows && !self.unwritten.is_empty() {
            let at = *self.flush_at.get_or_insert(self.now.plus(FLUSH_DELAY_US));
            return (at <= self.now).then_some(true);
        }
        Some(true)
    }

    /// Builds the next write. Returns `None` if a write is in flight or nothing needs writing yet.
    pub(super) fn build_next_write(&mut self) -> Option<DiskWrite> {
        if self.written != self.durable {
            return None;
        }
        assert!(
            self.writing.is_empty(),
            "{}: {:?} still wait for write {}, which is durable",
            self.id,
            self.writing,
            self.durable
        );
        let flush = self.decide_flush_for_next_write()?;
        if flush {
            self.flush_at = None;
        }
        let event = self.last_event;
        let mut ops = std::mem::take(&mut self.orphan_ops);
        let candidates: Vec<RegionId> = self.unwritten.iter().copied().collect();
        for region in candidates {
            let Some(peer) = self.peers.get_mut(&region) else {
                continue;
            };
            let written = peer.prepare_write(flush, event);
            if ops.is_empty() {
                ops = written;
            } else {
                ops.extend(written);
            }
            if peer.has_in_flight_write() {
                self.writing.push(region);
            }
            if !peer.has_unwritten_changes() {
                self.unwritten.remove(&region);
            }
        }
        if ops.is_empty() && self.writing.is_empty() {
            return None;
        }
        self.written = self.written.next();
        let seq = self.written;
        ops.push(storage::put_row_op(RowKey::LastWrite, &Content::LastWrite(seq)));
        Some(DiskWrite { seq, ops })
    }

    /// Marks the bootstrap write `seq` of an empty disk as in flight, so that all peers wait for
    /// it to become durable.
    pub(crate) fn begin_bootstrap_write(&mut self, seq: WriteSeq) {
        assert_eq!(self.written, WriteSeq::ZERO, "{}: only an empty disk is bootstrapped", self.id);
        self.written = seq;
        self.writing = self.peers.keys().copied().collect();
        let event = self.last_event;
        for peer in self.peers.values_mut() {
            Peer::hold_messages_until_bootstrapped(peer, event);
        }
    }
}
