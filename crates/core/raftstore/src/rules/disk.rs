//! What a peer writes to its rows and reads back after a restart. Each decision is a function that
//! an injected bug can replace.

use types::raft::{LogIndex, LogPosition, Term};

/// The kinds of rows that belong to one peer, without its data.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OwnRow {
    RaftLog,
    RaftState,
    ApplyState,
    Session,
    /// A snapshot that the peer was receiving.
    Snapshot,
}

/// Whether rows are deleted together with their peer. Otherwise a later peer of the region would
/// start with the old applied index (S3-5).
#[must_use]
pub fn is_deleted_with_peer(_row: OwnRow) -> bool {
    true
}

/// Whether the pairs of a snapshot replace the region's data. `pairs` is their number. Otherwise
/// the applied index would advance while the data stays old (S0-2).
#[must_use]
pub fn installs_pairs(_pairs: u64) -> bool {
    true
}

/// The input of [`may_compact`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CompactionCheck {
    /// The last entry that the committed compaction removes.
    pub to: LogPosition,
    /// The last entry that is already removed.
    pub truncated: LogIndex,
    pub applied: LogIndex,
    /// The term at `to.index` in the peer's own log, if it has this entry.
    pub own_term: Option<Term>,
}

/// Whether a committed compaction is carried out. It must remove something, and only applied
/// entries. If it is never carried out, the log grows without limit (S0-5).
#[must_use]
pub fn may_compact(check: &CompactionCheck) -> bool {
    let CompactionCheck { to, applied, .. } = *check;
    to.index > check.truncated && to.index < applied && check.own_term == Some(to.term)
}

/// Whether a log of size `bytes` must be compacted (MIT 6.824: `maxraftstate`). A limit of 0 means
/// no limit. This is checked after all committed entries are applied (S1-5).
#[must_use]
pub fn is_too_long(bytes: u64, limit: u64) -> bool {
    limit > 0 && bytes >= limit
}

/// Why applied data is written to the disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Flush {
    /// From time to time, together with other rows.
    Data,
    /// A change of the region's range or members must be durable before the region continues.
    Barrier,
}

/// Whether the applied index is written together with the applied data. After a crash between two
/// separate writes, entries would be lost or applied twice (X10, S3-8).
#[must_use]
pub fn writes_applied_index(_by: Flush) -> bool {
    true
}

/// When the entries from `first` to `last` are written, old log rows from this index on are
/// deleted. Otherwise overwritten entries would come back after a restart (S4-4).
#[must_use]
pub fn deletes_log_from(first: LogIndex, _last: LogIndex) -> LogIndex {
    first
}

/// The last entry in the Raft state, after entries up to `new` were appended. Index and term must
/// change together. With an old term, votes and log matching would be wrong (X19).
#[must_use]
pub fn end_of_log(_old: LogPosition, new: LogPosition) -> LogPosition {
    new
}

/// The last entry that a peer keeps at a restart. It must keep the entries after a snapshot, too,
/// because it has acknowledged them (S1-1).
#[must_use]
pub fn log_end_at_start(_truncated: LogIndex, last: LogIndex) -> LogIndex {
    last
}

/// The applied index after a restart. The peer applies the entries after it. If it were one lower,
/// an entry would take effect twice (S4-7).
#[must_use]
pub fn resumes_after(_truncated: LogIndex, applied: LogIndex) -> LogIndex {
    applied
}
