//! The store's decision points, each implemented as a small pure function.
//!
//! A store calls these functions through a [`Rules`] table so that an injected bug can replace any
//! one of them. Labels such as "X11" and "S3-8" identify the student mistakes that a rule avoids;
//! see `mutants/PITFALLS.md`.
//!
//! Some correct rules return a constant. They exist only so that an injected bug can override them.

use types::{
    id::{PeerId, RegionId, StoreId},
    raft::{LogIndex, LogPosition, MessageKind},
    store::{PeerMeta, RegionEpoch, ReplyError},
};

mod commands;
mod disk;
mod merge;
mod region;

pub use commands::*;
pub use disk::*;
pub use merge::*;
pub use region::*;

/// The rule table for a store and its peers' Raft cores. [`CORRECT`] is the bug-free table.
#[derive(Debug, Clone, Copy)]
pub struct Rules {
    /// The rules of the Raft core.
    pub raft: &'static raft::Rules,
    /// See [`enforce_apply_time_check`].
    pub enforce_apply_time_check: fn(Result<(), ReplyError>) -> Result<(), ReplyError>,
    /// See [`is_in_scan`].
    pub is_in_scan: fn(&ScanCheck<'_>) -> bool,
    /// See [`check_session`].
    pub check_session: fn(&SessionCheck) -> SessionVerdict,
    /// See [`should_record_result`].
    pub should_record_result: fn(bool) -> bool,
    /// See [`should_copy_sessions`].
    pub should_copy_sessions: fn(CopyReason) -> bool,
    /// See [`should_install_snapshot_data`].
    pub should_install_snapshot_data: fn(u64) -> bool,
    /// See [`next_apply_offset`].
    pub next_apply_offset: fn(usize, usize) -> usize,
    /// See [`decide_reply`].
    pub decide_reply: fn(&ReplyCheck) -> ReplyVerdict,
    /// See [`unknown_result_reply`].
    pub unknown_result_reply: fn(RegionId) -> Option<ReplyError>,
    /// See [`leader_hint`].
    pub leader_hint: fn(Option<PeerMeta>) -> Option<PeerMeta>,
    /// See [`is_read_index_applied`].
    pub is_read_index_applied: fn(LogIndex, LogIndex) -> bool,
    /// See [`should_send_message`].
    pub should_send_message: fn(MessageKind) -> bool,
    /// See [`is_conf_change_current`].
    pub is_conf_change_current: fn(RegionEpoch, RegionEpoch) -> bool,
    /// See [`must_join_as_learner`].
    pub must_join_as_learner: fn(bool) -> bool,
    /// See [`needs_proposal`].
    pub needs_proposal: fn(bool) -> bool,
    /// See [`should_increment_conf_ver`].
    pub should_increment_conf_ver: fn(bool) -> bool,
    /// See [`should_apply_conf_change`].
    pub should_apply_conf_change: fn(bool) -> bool,
    /// See [`must_transfer_leader_first`].
    pub must_transfer_leader_first: fn(usize, bool) -> bool,
    /// See [`tombstone_commit_position`].
    pub tombstone_commit_position: fn(LogPosition) -> Option<LogPosition>,
    /// See [`can_split_at`].
    pub can_split_at: fn(&SplitCheck<'_>) -> bool,
    /// See [`peers_of_new_region`].
    pub peers_of_new_region: fn(StoreId, &[PeerMeta], &[PeerId]) -> Vec<PeerMeta>,
    /// See [`should_update_range_map`].
    pub should_update_range_map: fn(bool) -> bool,
    /// See [`data_to_clear`].
    pub data_to_clear: fn(bool) -> ClearScope,
    /// See [`is_deleted_with_peer`].
    pub is_deleted_with_peer: fn(PeerRow) -> bool,
    /// See [`can_compact_log`].
    pub can_compact_log: fn(&CompactionCheck) -> bool,
    /// See [`is_log_too_large`].
    pub is_log_too_large: fn(u64, u64) -> bool,
    /// See [`should_write_applied_index`].
    pub should_write_applied_index: fn(Flush) -> bool,
    /// See [`first_index_to_delete`].
    pub first_index_to_delete: fn(LogIndex, LogIndex) -> LogIndex,
    /// See [`last_position_after_append`].
    pub last_position_after_append: fn(LogPosition, LogPosition) -> LogPosition,
    /// See [`last_index_on_restart`].
    pub last_index_on_restart: fn(LogIndex, LogIndex) -> LogIndex,
    /// See [`applied_index_on_restart`].
    pub applied_index_on_restart: fn(LogIndex, LogIndex) -> LogIndex,
    /// See [`should_serve_request`].
    pub should_serve_request: fn(bool) -> bool,
    /// See [`is_merge_target_current`].
    pub is_merge_target_current: fn(RegionEpoch, RegionEpoch) -> bool,
    /// See [`should_catch_up_source`].
    pub should_catch_up_source: fn() -> bool,
    /// See [`should_roll_back_merge`].
    pub should_roll_back_merge: fn(&RollbackCheck) -> bool,
}

/// The correct rules, used unless a bug is injected.
pub static CORRECT: Rules = Rules {
    raft: &raft::CORRECT,
    enforce_apply_time_check,
    is_in_scan,
    check_session,
    should_record_result,
    should_copy_sessions,
    should_install_snapshot_data,
    next_apply_offset,
    decide_reply,
    unknown_result_reply,
    leader_hint,
    is_read_index_applied,
    should_send_message,
    is_conf_change_current,
    must_join_as_learner,
    needs_proposal,
    should_increment_conf_ver,
    should_apply_conf_change,
    must_transfer_leader_first,
    tombstone_commit_position,
    can_split_at,
    peers_of_new_region,
    should_update_range_map,
    data_to_clear,
    is_deleted_with_peer,
    can_compact_log,
    is_log_too_large,
    should_write_applied_index,
    first_index_to_delete,
    last_position_after_append,
    last_index_on_restart,
    applied_index_on_restart,
    should_serve_request,
    is_merge_target_current,
    should_catch_up_source,
    should_roll_back_merge,
};

#[cfg(test)]
mod tests;
