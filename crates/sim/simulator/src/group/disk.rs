//! Storage for a raw group peer, using the same row format as a store.
//!
//! The whole state machine is a single row, written periodically, before log compaction, and when
//! installing a snapshot. After a restart, the log entries after its applied index are reapplied.

use bytes::Bytes;
use raft::Restored;
use raftstore::rows::{self, ApplyState, Content, LogRun, RaftState};
use serde::Serialize;
use types::{
    codec,
    disk::{DiskImage, DiskWrite, RowKey, RowOp},
    id::{Cycle, RegionId},
    io::Stop,
    raft::{Entry, HardState, LogIndex, LogPosition, Message},
    store::ColumnFamily,
};

use super::{GroupNode, state::State};

/// The key of the state machine's row.
const STATE_KEY: &[u8] = b"state";

/// The contents of one disk write, and the messages to send once it completes.
#[derive(Debug, Clone, Default, Serialize)]
pub(super) struct Batch {
    /// The number of the last `Ready` in the batch, or zero if there is none.
    pub(super) ready: u64,
    pub(super) hard_state: HardState,
    /// A snapshot from the leader. It replaces everything on disk.
    pub(super) snapshot: Option<State>,
    pub(super) entries: Vec<Entry>,
    pub(super) messages_after: Vec<Message>,
    /// Whether to also persist the state machine.
    pub(super) flush: bool,
    /// Whether the batch has anything to persist.
    pub(super) is_needed: bool,
    /// The applied index on disk after this write, if the write changes it.
    pub(super) flushes: Option<LogIndex>,
}

/// The start of the persisted log: the position of the last compacted entry, and the log hash at
/// that position.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize)]
pub(super) struct LogStart {
    pub(super) truncated: LogPosition,
    pub(super) hash: u64,
}

/// The state loaded from disk.
pub(super) struct Loaded {
    pub(super) state: State,
    pub(super) restored: Restored,
    pub(super) written: Cycle,
}

/// Loads a disk image. `hard_state` and `state` are used if nothing has been written yet.
pub(super) fn load(
    image: &DiskImage,
    mut hard_state: HardState,
    mut state: State,
) -> Result<Loaded, Stop> {
    let mut log_start = LogStart { truncated: state.applied, hash: state.log_hash };
    let mut entries = Vec::new();
    for row in &image.rows {
        match rows::decode(row)? {
            Content::RaftLog(run) => entries.extend(run.entries),
            Content::RaftState(found) => hard_state = found.hard_state,
            Content::ApplyState(found) => {
                log_start = LogStart { truncated: found.truncated, hash: found.truncated_hash };
            }
            Content::Data(bytes) => {
                state = codec::decode(&bytes).map_err(|error| Stop::CorruptRow {
                    table: row.key.table(),
                    reason: error.to_string(),
                })?;
            }
            Content::StoreIdent(_)
            | Content::LastCycle(_)
            | Content::RegionState(_)
            | Content::Session(_)
            | Content::Scheduler(_)
            | Content::SnapshotOrigin(_)
            | Content::SnapshotChunk(_) => {}
        }
    }
    let restored = Restored {
        hard_state,
        truncated: log_start.truncated,
        truncated_hash: log_start.hash,
        entries,
        applied: state.index(),
        conf_state: Some(state.conf_state.clone()),
    };
    Ok(Loaded { state, restored, written: rows::last_cycle(image)? })
}

fn log_key(region: RegionId, first: LogIndex) -> RowKey {
    RowKey::RaftLog { region, first }
}

fn push_state_row_ops(region: RegionId, state: &State, log_start: LogStart, ops: &mut Vec<RowOp>) {
    let key = RowKey::Data { cf: ColumnFamily::Default, key: Bytes::from_static(STATE_KEY) };
    let bytes = Content::Data(codec::encode(state).into());
    ops.push(RowOp::Put(rows::encode(key, &bytes)));
    let apply = Content::ApplyState(ApplyState {
        applied: state.index(),
        truncated: log_start.truncated,
        truncated_hash: log_start.hash,
    });
    let key = RowKey::ApplyState { region };
    ops.push(RowOp::Put(rows::encode(key, &apply)));
}

impl GroupNode {
    pub(super) fn build_write(&mut self, batch: &mut Batch) -> DiskWrite {
        let region = self.region.id;
        let end = log_key(region.next(), LogIndex::ZERO);
        let mut ops = Vec::new();
        if let Some(state) = &batch.snapshot {
            let from = log_key(region, LogIndex::ZERO);
            ops.push(RowOp::DeleteRange { from, to: end.clone() });
            self.log_start = LogStart { truncated: state.applied, hash: state.log_hash };
            push_state_row_ops(region, state, self.log_start, &mut ops);
            batch.flushes = Some(state.index());
        } else if batch.flush {
            ops.push(RowOp::DeleteRange {
                from: log_key(region, LogIndex::ZERO),
                to: log_key(region, self.log_start.truncated.index.next()),
            });
            push_state_row_ops(region, &self.state, self.log_start, &mut ops);
            batch.flushes = Some(self.state.index());
        }
        if let Some(first) = batch.entries.first() {
            let from = log_key(region, first.index);
            ops.push(RowOp::DeleteRange { from, to: end });
        }
        for entry in &batch.entries {
            let run = Content::RaftLog(LogRun { entries: vec![entry.clone()] });
            ops.push(RowOp::Put(rows::encode(log_key(region, entry.index), &run)));
        }
        batch.hard_state = self.hard_state;
        let state = Content::RaftState(RaftState {
            hard_state: batch.hard_state,
            last: self.raft.log().last(),
        });
        ops.push(RowOp::Put(rows::encode(RowKey::RaftState { region }, &state)));
        self.written = self.written.next();
        let cycle = Content::LastCycle(self.written);
        ops.push(RowOp::Put(rows::encode(RowKey::LastCycle, &cycle)));
        DiskWrite { cycle: self.written, ops }
    }
}
