//! Counts the injected faults that had an effect. The counts never affect the run and are excluded
//! from all hashes.

use frames::MessageFrame;
use types::{
    disk::{DiskWrite, RowKey, RowOp, Table},
    event::OutputId,
    id::{ClientId, RegionId, StoreId},
    raft::LogIndex,
    settings::Settings,
    sorted::{SortedMap, SortedSet},
    store::Request,
    time::{US_PER_MS, VirtualTime},
};

use crate::{
    network::{is_chunk_response, is_short},
    queue::MessageKey,
};

/// How often each kind of fault affected the run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct FaultCounts {
    /// Messages dropped by a partition.
    pub cut: u64,
    /// Messages dropped by a blocked link.
    pub blocked: u64,
    /// Duplicate messages that were delivered.
    pub doubled: u64,
    /// Messages delivered after a later message on the same link and lane.
    pub overtaken: u64,
    /// Messages whose latency exceeded the maximum in the cluster's initial settings.
    pub slow: u64,
    /// Writes of entries, votes or snapshots that took longer than the maximum disk latency in the
    /// cluster's initial settings.
    pub slow_writes: u64,
    /// Inputs queued for a paused store.
    pub paused: u64,
    /// Timers set on a drifting clock.
    pub drifted: u64,
    /// Messages to or from the scheduler that were lost on a blocked link.
    pub scheduler_unreached: u64,
    /// Messages to a scheduler that was down.
    pub scheduler_missed: u64,
    /// Session operations that reached a store more than once.
    pub session_repeats: u64,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct FaultCounter {
    baseline: Settings,
    /// The highest ID among the delivered messages, per link and lane. Used to detect reordering.
    newest: SortedMap<LinkLane, OutputId>,
    /// Messages that the user changed or duplicated. Their delays do not count as network faults.
    excluded: SortedSet<MessageKey>,
    /// The highest session sequence number that has reached a store, per client.
    sessions: SortedMap<ClientId, u64>,
    pub(crate) fault_counts: FaultCounts,
}

/// A class of messages on one link that normally arrive in the order in which they were sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct LinkLane {
    from: StoreId,
    to: StoreId,
    is_chunk_response: bool,
    is_short: bool,
}

impl FaultCounter {
    /// Creates a counter. A delay counts as a fault if it exceeds the maximum latency in the
    /// `baseline` settings.
    pub(crate) fn new(baseline: Settings) -> Self {
        Self { baseline, ..Self::default() }
    }

    /// Counts a newly sent message as slow if its latency exceeds the baseline maximum.
    pub(crate) fn on_sent(&mut self, frame: &MessageFrame, now: VirtualTime, settings: &Settings) {
        let max_latency_ms = self.baseline.latency_ms_max;
        if settings.latency_ms_max > max_latency_ms
            && frame.due.since(now) > max_latency_ms * US_PER_MS
        {
            self.fault_counts.slow += 1;
        }
    }

    /// Counts a message that was lost at a partition or on a blocked link.
    pub(crate) fn on_blocked(&mut self, by_cut: bool) {
        if by_cut {
            self.fault_counts.cut += 1;
        } else {
            self.fault_counts.blocked += 1;
        }
    }

    /// Excludes a message from the fault counts, because the user changed or duplicated it.
    pub(crate) fn exclude(&mut self, key: MessageKey) {
        self.excluded.insert(key);
    }

    /// Counts a delivered message if it is a duplicate or arrived out of order.
    pub(crate) fn on_arrived(&mut self, frame: &MessageFrame) {
        if self.excluded.remove(&(frame.id, frame.duplicate)) {
            return;
        }
        if frame.duplicate {
            self.fault_counts.doubled += 1;
            return;
        }
        let lane = LinkLane {
            from: frame.from,
            to: frame.to,
            is_chunk_response: is_chunk_response(frame.kind),
            is_short: is_short(frame.kind),
        };
        let newest = self.newest.entry(lane).or_default();
        if frame.id < *newest {
            self.fault_counts.overtaken += 1;
        }
        *newest = frame.id.max(*newest);
    }

    /// Counts a client request as a repeat if its session sequence number has already reached a
    /// store.
    pub(crate) fn on_request(&mut self, request: &Request) {
        if let Some(seq) = request.session {
            let newest = self.sessions.entry(request.id.client).or_default();
            self.fault_counts.session_repeats += u64::from(seq <= *newest);
            *newest = seq.max(*newest);
        }
    }

    /// Counts a write of Raft state as slow if its duration, `us` microseconds, exceeds the
    /// baseline maximum.
    pub(crate) fn on_write(&mut self, write: &DiskWrite, us: u64) {
        if us > self.baseline.disk_ms_max * US_PER_MS && has_raft_state(write) {
            self.fault_counts.slow_writes += 1;
        }
    }
}

/// Whether a write contains entries, a vote or a snapshot, which other peers may rely on.
#[must_use]
pub(crate) fn has_raft_state(write: &DiskWrite) -> bool {
    let writes_state =
        written_keys(write).any(|key| matches!(key.table(), Table::RaftLog | Table::RaftState));
    writes_state || installs_snapshot(write)
}

pub(crate) fn writes_entries(write: &DiskWrite) -> bool {
    written_keys(write).any(|key| key.table() == Table::RaftLog)
}

/// Whether a write installs a snapshot: it deletes a region's whole log and stores a new applied
/// index. Removing a peer also deletes the log, but stores no applied index.
#[must_use]
pub(crate) fn installs_snapshot(write: &DiskWrite) -> bool {
    let has_applied_index =
        |region: RegionId| written_keys(write).any(|key| *key == RowKey::ApplyState { region });
    write.ops.iter().any(|op| match op {
        RowOp::DeleteRange {
            from: RowKey::RaftLog { region, first },
            to: RowKey::RaftLog { region: end, .. },
        } => *first == LogIndex::ZERO && end > region && has_applied_index(*region),
        _ => false,
    })
}

/// Returns the keys of the rows that `write` puts.
fn written_keys(write: &DiskWrite) -> impl Iterator<Item = &RowKey> {
    write.ops.iter().filter_map(|op| match op {
        RowOp::Put(row) => Some(&row.key),
        RowOp::Delete(_) | RowOp::DeleteRange { .. } => None,
    })
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use types::{
        disk::{Row, RowValue},
        id::WriteSeq,
    };

    use super::*;

    const REGION: RegionId = RegionId::new(1);

    fn put(key: RowKey) -> RowOp {
        let value = RowValue { bytes: Bytes::new(), crc: 0 };
        RowOp::Put(Row { key, value })
    }

    fn disk_write(ops: Vec<RowOp>) -> DiskWrite {
        let seq = WriteSeq::new(1);
        DiskWrite { seq, ops }
    }

    fn log_start_key(region: RegionId) -> RowKey {
        let first = LogIndex::ZERO;
        RowKey::RaftLog { region, first }
    }

    #[test]
    fn only_entries_votes_and_snapshots_are_raft_state() {
        let put_for = |make: fn(RegionId) -> RowKey| put(make(REGION));
        let applied = || put_for(|region| RowKey::ApplyState { region });
        let entries = disk_write(vec![put(log_start_key(REGION))]);
        let vote = disk_write(vec![put_for(|region| RowKey::RaftState { region })]);
        assert!(has_raft_state(&entries) && has_raft_state(&vote));
        // These two rows are not Raft state, because they can be rebuilt from the log.
        assert!(!has_raft_state(&disk_write(vec![applied(), put(RowKey::LastWrite)])));
        let delete_log =
            || RowOp::DeleteRange { from: log_start_key(REGION), to: log_start_key(REGION.next()) };
        let snapshot = disk_write(vec![delete_log(), applied()]);
        assert!(has_raft_state(&snapshot) && installs_snapshot(&snapshot));
        // A removed peer deletes its log and has no snapshot.
        assert!(!has_raft_state(&disk_write(vec![delete_log()])));
    }
}
