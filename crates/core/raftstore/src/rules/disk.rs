//! Rules for what a peer persists and how it recovers after a restart.
//!
//! Pitfall IDs such as X11 refer to `crates/sim/mutants/PITFALLS.md`.

use types::raft::{LogIndex, LogPosition, Term};

/// The kinds of rows owned by a peer, excluding its key-value data.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PeerRow {
    /// The log entries.
    RaftLog,
    /// The hard state and the last log position.
    RaftState,
    /// The applied index and the last compacted entry.
    ApplyState,
    /// The client sessions.
    Session,
    /// A snapshot that the peer was receiving.
    Snapshot,
}

/// Whether rows of the given kind are deleted when their peer is destroyed. If the apply state were
/// kept, a later peer of the region would start with the stale applied index (pitfall S3-5).
#[must_use]
pub fn is_deleted_with_peer(_row: PeerRow) -> bool {
    true
}

/// Whether installing a snapshot replaces the region's data with the snapshot's key-value pairs.
/// This is always true; otherwise the applied index would advance while the data stayed stale
/// (pitfall S0-2).
#[must_use]
pub fn should_install_snapshot_data(_pairs: u64) -> bool {
    true
}

/// The input of [`can_compact_log`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CompactionCheck {
    /// The last entry that the committed compaction removes.
    pub to: LogPosition,
    /// The index of the last entry that is already compacted.
    pub truncated: LogIndex,
    /// The index of the compaction command itself, which is being applied.
    pub applied: LogIndex,
    /// The term at `to.index` in the peer's own log, if it has this entry.
    pub own_term: Option<Term>,
}

/// Whether to execute a committed compaction. It must remove at least one entry, and only applied
/// ones. If compaction never runs, the log grows without bound (pitfall S0-5).
#[must_use]
pub fn can_compact_log(check: &CompactionCheck) -> bool {
    let CompactionCheck { to, applied, .. } = *check;
    to.index > check.truncated && to.index < applied && check.own_term == Some(to.term)
}

/// Whether a log of `bytes` bytes must be compacted (MIT 6.824: `maxraftstate`). `limit` is also in
/// bytes, and 0 means no limit. This is checked after all committed entries are applied (pitfall
/// S1-5).
#[must_use]
pub fn is_log_too_large(bytes: u64, limit: u64) -> bool {
    limit > 0 && bytes >= limit
}

/// The reason for flushing applied data to disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Flush {
    /// A periodic flush, batched with other rows.
    Data,
    /// A change of the region's range or members must be durable before the region continues.
    Barrier,
}

/// Whether the applied index is written atomically with the applied data. With two separate writes,
/// a crash in between would skip entries or apply them twice (pitfalls X10 and S3-8).
#[must_use]
pub fn should_write_applied_index(_reason: Flush) -> bool {
    true
}

/// Returns the index from which old log rows are deleted when entries `first` to `last` are
/// written. If those rows were kept, overwritten entries would reappear after a restart (pitfall
/// S4-4).
#[must_use]
pub fn first_index_to_delete(first: LogIndex, _last: LogIndex) -> LogIndex {
    first
}

/// Returns the last log position to record in the Raft state after appending up to `new`. Index and
/// term must be updated together; a stale term would break voting and log matching (pitfall X19).
#[must_use]
pub fn last_position_after_append(_old: LogPosition, new: LogPosition) -> LogPosition {
    new
}

/// Returns the last index that a peer keeps on restart. It must keep the entries after a snapshot
/// too, because it has acknowledged them (pitfall S1-1).
#[must_use]
pub fn last_index_on_restart(_truncated: LogIndex, last: LogIndex) -> LogIndex {
    last
}

/// Returns the applied index to resume from after a restart. Resuming from a lower index would
/// apply entries twice (pitfall S4-7).
#[must_use]
pub fn applied_index_on_restart(_truncated: LogIndex, applied: LogIndex) -> LogIndex {
    applied
}
