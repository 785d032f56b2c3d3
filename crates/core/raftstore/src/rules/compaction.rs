//! Rules for compacting the log.

use types::raft::{LogIndex, LogPosition, Term};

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
/// ones. If compaction never runs, the log grows without bound.
#[must_use]
pub fn can_compact_log(check: &CompactionCheck) -> bool {
    let CompactionCheck { to, applied, .. } = *check;
    to.index > check.truncated && to.index < applied && check.own_term == Some(to.term)
}

/// Whether a log of `bytes` bytes must be compacted (MIT 6.824: `maxraftstate`). `limit` is also in
/// bytes. This is checked after all committed entries are applied.
#[must_use]
pub fn is_log_too_large(bytes: u64, limit: u64) -> bool {
    bytes >= limit
}
