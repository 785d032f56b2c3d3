//! The store's decision points, each implemented as a small pure function.
//!
//! A store calls these functions through a [`Rules`] table so that an injected bug can replace any
//! one of them. Labels such as "X11" and "S3-8" identify the student mistakes that a rule avoids;
//! see `docs/reference/pitfalls.md`.
//!
//! Some correct rules return a constant. They exist only so that an injected bug can override them.

use types::{
    id::{PeerId, RegionId, StoreId},
    raft::{LogIndex, LogPosition, MessageKind},
    store::{PeerMeta, RegionEpoch, ReplyError},
};

mod commands;
mod disk;
mod region;

pub use commands::*;
pub use disk::*;
pub use region::*;

/// The rule table for a store and its peers' Raft cores. [`CORRECT`] is the bug-free table.
#[derive(Debug, Clone, Copy)]
pub struct Rules {
    /// The rules of the Raft core.
    pub raft: &'static raft::Rules,
    /// See [`recheck`].
    pub recheck: fn(Result<(), ReplyError>) -> Result<(), ReplyError>,
    /// See [`check_session`].
    pub check_session: fn(&SessionCheck) -> SessionVerdict,
    /// See [`records_result`].
    pub records_result: fn(bool) -> bool,
    /// See [`copies_sessions`].
    pub copies_sessions: fn(CopyReason) -> bool,
    /// See [`installs_pairs`].
    pub installs_pairs: fn(u64) -> bool,
    /// See [`next_to_apply`].
    pub next_to_apply: fn(usize, usize) -> usize,
    /// See [`decide_reply`].
    pub decide_reply: fn(&ReplyCheck) -> ReplyVerdict,
    /// See [`final_reply`].
    pub final_reply: fn(RegionId) -> Option<ReplyError>,
    /// See [`leader_hint`].
    pub leader_hint: fn(Option<PeerMeta>) -> Option<PeerMeta>,
    /// See [`is_sent`].
    pub is_sent: fn(MessageKind) -> bool,
    /// See [`is_current`].
    pub is_current: fn(RegionEpoch, RegionEpoch) -> bool,
    /// See [`needs_proposal`].
    pub needs_proposal: fn(bool) -> bool,
    /// See [`raises_conf_ver`].
    pub raises_conf_ver: fn(bool) -> bool,
    /// See [`takes_effect`].
    pub takes_effect: fn(bool) -> bool,
    /// See [`transfers_before_removal`].
    pub transfers_before_removal: fn(usize, bool) -> bool,
    /// See [`tombstone_commit`].
    pub tombstone_commit: fn(LogPosition) -> Option<LogPosition>,
    /// See [`can_split_at`].
    pub can_split_at: fn(&SplitCheck<'_>) -> bool,
    /// See [`peers_of_new_region`].
    pub peers_of_new_region: fn(StoreId, &[PeerMeta], &[PeerId]) -> Vec<PeerMeta>,
    /// See [`updates_range_map`].
    pub updates_range_map: fn(bool) -> bool,
    /// See [`data_to_clear`].
    pub data_to_clear: fn(bool) -> ClearScope,
    /// See [`is_deleted_with_peer`].
    pub is_deleted_with_peer: fn(PeerRow) -> bool,
    /// See [`may_compact`].
    pub may_compact: fn(&CompactionCheck) -> bool,
    /// See [`is_too_long`].
    pub is_too_long: fn(u64, u64) -> bool,
    /// See [`writes_applied_index`].
    pub writes_applied_index: fn(Flush) -> bool,
    /// See [`deletes_log_from`].
    pub deletes_log_from: fn(LogIndex, LogIndex) -> LogIndex,
    /// See [`end_of_log`].
    pub end_of_log: fn(LogPosition, LogPosition) -> LogPosition,
    /// See [`log_end_at_start`].
    pub log_end_at_start: fn(LogIndex, LogIndex) -> LogIndex,
    /// See [`resumes_after`].
    pub resumes_after: fn(LogIndex, LogIndex) -> LogIndex,
}

/// The correct rules, used unless a bug is injected.
pub static CORRECT: Rules = Rules {
    raft: &raft::CORRECT,
    recheck,
    check_session,
    records_result,
    copies_sessions,
    installs_pairs,
    next_to_apply,
    decide_reply,
    final_reply,
    leader_hint,
    is_sent,
    is_current,
    needs_proposal,
    raises_conf_ver,
    takes_effect,
    transfers_before_removal,
    tombstone_commit,
    can_split_at,
    peers_of_new_region,
    updates_range_map,
    data_to_clear,
    is_deleted_with_peer,
    may_compact,
    is_too_long,
    writes_applied_index,
    deletes_log_from,
    end_of_log,
    log_end_at_start,
    resumes_after,
};

#[cfg(test)]
mod tests;
