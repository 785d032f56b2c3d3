//! Passes the events of a simulated host to a [`Checker`].

use invariants::{
    Checker, DataChange, DiskChange, LogChange, Moment, Observation, PeerOnDisk, Violation,
};
use raftstore::rows::{ApplyState, LogRun, PeerState, RaftState, RegionState};
use serde::de::DeserializeOwned;
use types::{
    codec,
    disk::{DiskWrite, Row, RowKey, RowOp},
    id::RegionId,
    raft::{ConfState, LogIndex},
    sorted::SortedMap,
    store::Region,
};

use crate::host_event::{HostEvent, Observed};

/// Creates a checker for a new cluster in which all peers of the first region are voters.
#[must_use]
pub fn new_checker(first: &Region) -> Checker {
    let voters = first.peers.iter().map(|peer| peer.id).collect();
    let mut checker = Checker::new();
    checker.assume_full_history();
    checker.bootstrap(first.id, &ConfState::from_voters(voters));
    checker
}

/// Feeds the events collected by the host to the checker, in order.
///
/// # Errors
///
/// Returns the first [`Violation`].
pub fn check_events(checker: &mut Checker, events: &[Observed]) -> Result<(), Box<Violation>> {
    for observed in events {
        let observation = match &observed.host_event {
            HostEvent::Fact(fact) => Observation::Fact(fact),
            HostEvent::Sent(message) => Observation::Sent(message),
            HostEvent::Written(change) => Observation::Disk(change),
            HostEvent::Data(change) => Observation::Data(change),
            HostEvent::Request(request) => Observation::Request(request),
            HostEvent::Reply(reply) => Observation::Reply(reply),
            HostEvent::RouteReply(reply) => Observation::RouteReply(reply),
            HostEvent::Down => Observation::Down,
            // Skip this event, because the `HostEvent::Down` that follows it reports the stop.
            HostEvent::Stopped(_) => continue,
        };
        let moment = Moment { at: observed.at, event: observed.event };
        checker.observe(moment, observed.store, observation)?;
    }
    Ok(())
}

/// Summarizes a store's disk write as one change per region.
///
/// # Panics
///
/// Panics if a row cannot be decoded, which cannot happen for rows encoded by the same build.
pub fn disk_changes(write: &DiskWrite) -> impl Iterator<Item = DiskChange> + use<> {
    let mut changes = Changes::default();
    for op in &write.ops {
        match op {
            RowOp::Put(row) => record_put(row, &mut changes),
            RowOp::DeleteRange { from, to } => record_range_delete(from, to, &mut changes),
            RowOp::Delete(RowKey::RaftState { region }) => {
                region_change_mut(*region, &mut changes).hard_state = None;
            }
            RowOp::Delete(RowKey::ApplyState { region }) => {
                let change = region_change_mut(*region, &mut changes);
                change.applied = None;
                change.truncated = None;
            }
            RowOp::Delete(_) => {}
        }
    }
    // A snapshot replaces the whole log. The new log begins after the truncated entry.
    for change in changes.values_mut() {
        let first_index = change.truncated.map(|truncated| truncated.index.next());
        if let (Some(first_index), Some(log)) = (first_index, &mut change.log) {
            log.from = log.from.max(first_index);
        }
    }
    changes.into_iter().map(|(_, change)| change)
}

type Changes = SortedMap<RegionId, DiskChange>;

fn region_change_mut(region: RegionId, changes: &mut Changes) -> &mut DiskChange {
    changes.entry(region).or_insert_with(|| DiskChange { region, ..DiskChange::default() })
}

/// Records a range deletion in `changes`. A range that extends to the end of a region's log deletes
/// all entries starting at `from`. Any other range is a log compaction. It is ignored here, because
/// the checker learns of compactions from the `truncated` field.
fn record_range_delete(from: &RowKey, to: &RowKey, changes: &mut Changes) {
    let (RowKey::RaftLog { region, first }, RowKey::RaftLog { region: end, .. }) = (from, to)
    else {
        return;
    };
    if end > region {
        truncate_log(*region, *first, changes);
        region_change_mut(*region, changes).replaces_log |= *first == LogIndex::ZERO;
    }
}

/// Returns the user keys that a store's disk write puts or deletes.
#[must_use]
pub fn data_change(write: &DiskWrite) -> DataChange {
    let mut change = DataChange::default();
    for op in &write.ops {
        match op {
            RowOp::Put(Row { key: RowKey::Data { cf, key }, .. }) => {
                change.put.push((*cf, key.clone()));
            }
            RowOp::Delete(RowKey::Data { cf, key }) => {
                let deleted = (*cf, key.clone());
                change.put.retain(|put| *put != deleted);
                change.deleted.push(deleted);
            }
            RowOp::DeleteRange {
                from: RowKey::Data { cf: first, key: from },
                to: RowKey::Data { cf: last, key: to },
            } => {
                let from = (*first, from.clone());
                let to = (*last, to.clone());
                change.put.retain(|put| *put < from || *put >= to);
                change.removed.push((from, to));
            }
            _ => {}
        }
    }
    change
}

fn truncate_log(region: RegionId, from: LogIndex, changes: &mut Changes) -> &mut LogChange {
    let log = region_change_mut(region, changes)
        .log
        .get_or_insert(LogChange { from, entries: Vec::new() });
    log.from = log.from.min(from);
    log.entries.retain(|entry| entry.index < from);
    log
}

fn record_put(row: &Row, changes: &mut Changes) {
    match &row.key {
        RowKey::RaftLog { region, .. } => {
            // The checker needs only each entry's index, term and kind.
            let entries = LogRun::decode_entry_metadata(&row.value.bytes)
                .expect("a store writes only well-formed log rows");
            if let Some(first) = entries.first() {
                let log = truncate_log(*region, first.index, changes);
                log.entries.extend(entries);
            }
        }
        RowKey::RaftState { region } => {
            let state: RaftState = decode_row(row);
            region_change_mut(*region, changes).hard_state = Some(state.hard_state);
        }
        RowKey::ApplyState { region } => {
            let state: ApplyState = decode_row(row);
            let change = region_change_mut(*region, changes);
            change.applied = Some(state.applied);
            change.truncated = Some(state.truncated);
        }
        RowKey::RegionState { region } => {
            let RegionState { state, peer, region: metadata, .. } = decode_row(row);
            region_change_mut(*region, changes).peer = Some(match state {
                PeerState::Tombstone { .. } | PeerState::Merged { .. } => {
                    PeerOnDisk::Tombstone { peer, epoch: metadata.epoch }
                }
                _ => PeerOnDisk::Present { peer, region: metadata },
            });
        }
        _ => {}
    }
}

/// Decodes a freshly encoded row, skipping checksum verification.
fn decode_row<T: DeserializeOwned>(row: &Row) -> T {
    codec::decode(&row.value.bytes)
        .unwrap_or_else(|error| panic!("a store wrote the malformed row {:?}: {error}", row.key))
}

#[cfg(test)]
mod tests {
    use super::*;
    use bytes::Bytes;
    use raftstore::rows::{self, Content};
    use types::{
        id::WriteSeq,
        raft::{Entry, EntryKind, LogPosition, Term},
    };

    const REGION: RegionId = RegionId::new(1);

    fn log_key(region: RegionId, first: u64) -> RowKey {
        let first = LogIndex::new(first);
        RowKey::RaftLog { region, first }
    }

    fn put_entries_op(first: u64, last: u64) -> RowOp {
        let entry = |index| Entry {
            term: Term::new(2),
            index: LogIndex::new(index),
            kind: EntryKind::Normal,
            data: Bytes::new(),
        };
        let entries = (first..=last).map(entry).collect();
        let run = Content::RaftLog(LogRun { entries });
        RowOp::Put(rows::encode(log_key(REGION, first), &run))
    }

    fn single_disk_change(ops: Vec<RowOp>) -> DiskChange {
        let seq = WriteSeq::new(1);
        let mut all: Vec<DiskChange> = disk_changes(&DiskWrite { seq, ops }).collect();
        assert_eq!(all.len(), 1);
        all.remove(0)
    }

    #[test]
    fn conflicting_entries_overwrite_log_tail() {
        let conflicting =
            RowOp::DeleteRange { from: log_key(REGION, 7), to: log_key(REGION.next(), 0) };
        let change =
            single_disk_change(vec![conflicting, put_entries_op(7, 8), put_entries_op(9, 9)]);
        let log = change.log.expect("the log should change");
        let indexes: Vec<u64> = log.entries.iter().map(|entry| entry.index.get()).collect();
        assert_eq!((log.from.get(), indexes), (7, vec![7, 8, 9]));
    }

    #[test]
    fn snapshot_clears_log() {
        let truncated = LogPosition { index: LogIndex::new(20), term: Term::new(2) };
        let apply = ApplyState { applied: truncated.index, truncated, truncated_hash: 0 };
        let state_key = RowKey::ApplyState { region: REGION };
        let change = single_disk_change(vec![
            RowOp::DeleteRange { from: log_key(REGION, 0), to: log_key(REGION.next(), 0) },
            RowOp::Put(rows::encode(state_key, &Content::ApplyState(apply))),
        ]);
        assert_eq!(change.truncated, Some(truncated));
        let log = change.log.expect("the log should be cleared");
        assert_eq!((log.from.get(), log.entries.len()), (21, 0));
    }

    #[test]
    fn delete_cancels_earlier_put_in_same_write() {
        let cf = types::store::ColumnFamily::Default;
        let data = |key: &'static str| RowKey::Data { cf, key: Bytes::from_static(key.as_bytes()) };
        let put = RowOp::Put(rows::encode(data("k"), &Content::Data(Bytes::new())));
        let removal = RowOp::DeleteRange { from: data(""), to: data("z") };
        let keys = |ops: [&RowOp; 2]| {
            let ops = ops.into_iter().cloned().collect();
            let seq = WriteSeq::new(1);
            data_change(&DiskWrite { seq, ops }).put
        };
        assert!(keys([&put, &removal]).is_empty());
        assert_eq!(keys([&removal, &put]), [(cf, Bytes::from_static(b"k"))]);
        let apply = ApplyState {
            applied: LogIndex::new(9),
            truncated: LogPosition::default(),
            truncated_hash: 0,
        };
        let key = RowKey::ApplyState { region: REGION };
        let put = RowOp::Put(rows::encode(key.clone(), &Content::ApplyState(apply)));
        let change = single_disk_change(vec![put, RowOp::Delete(key)]);
        assert_eq!((change.applied, change.truncated), (None, None));
    }

    #[test]
    fn compaction_keeps_log_tail() {
        let compaction = RowOp::DeleteRange { from: log_key(REGION, 0), to: log_key(REGION, 6) };
        let change = single_disk_change(vec![compaction, put_entries_op(9, 9)]);
        let log = change.log.expect("an entry should be appended");
        assert_eq!(log.from.get(), 9);
    }
}
