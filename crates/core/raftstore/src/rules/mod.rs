//! The store's decision points, each implemented as a small pure function.
//!
//! A store calls these functions through a [`Rules`] table so that an injected bug can replace any
//! one of them.
//!
//! A mistake that involves no decision, such as a forgotten step, is a fail point: see [`Bug`].

use types::{
    raft::{LogIndex, LogPosition},
    store::RegionEpoch,
};

use crate::Bug;

mod commands;
mod compaction;
mod merge;
mod region;

pub use commands::*;
pub use compaction::*;
pub use merge::*;
pub use region::*;

/// The rule table for a store and its peers' Raft cores. [`CORRECT`] is the bug-free table.
#[derive(Debug, Clone, Copy)]
pub struct Rules {
    /// The fail points that are active.
    pub bugs: &'static [Bug],
    /// The rules of the Raft core.
    pub raft: &'static raft::Rules,
    /// See [`check_session`].
    pub check_session: fn(&SessionCheck) -> SessionVerdict,
    /// See [`decide_reply`].
    pub decide_reply: fn(&ReplyCheck) -> ReplyVerdict,
    /// See [`is_read_index_applied`].
    pub is_read_index_applied: fn(LogIndex, LogIndex) -> bool,
    /// See [`is_conf_change_current`].
    pub is_conf_change_current: fn(RegionEpoch, RegionEpoch) -> bool,
    /// See [`must_transfer_leader_first`].
    pub must_transfer_leader_first: fn(usize, bool) -> bool,
    /// See [`tombstone_commit_position`].
    pub tombstone_commit_position: fn(LogPosition) -> Option<LogPosition>,
    /// See [`can_split_at`].
    pub can_split_at: fn(&SplitCheck<'_>) -> bool,
    /// See [`can_compact_log`].
    pub can_compact_log: fn(&CompactionCheck) -> bool,
    /// See [`is_log_too_large`].
    pub is_log_too_large: fn(u64, u64) -> bool,
    /// See [`is_merge_target_current`].
    pub is_merge_target_current: fn(RegionEpoch, RegionEpoch) -> bool,
    /// See [`should_roll_back_merge`].
    pub should_roll_back_merge: fn(&RollbackCheck) -> bool,
}

impl Rules {
    /// Whether the fail point `bug` is active. Never true in a correct store.
    pub(crate) fn injects(&self, bug: Bug) -> bool {
        self.bugs.contains(&bug)
    }
}

/// The correct rules, used unless a bug is injected.
pub static CORRECT: Rules = Rules {
    bugs: &[],
    raft: &raft::CORRECT,
    check_session,
    decide_reply,
    is_read_index_applied,
    is_conf_change_current,
    must_transfer_leader_first,
    tombstone_commit_position,
    can_split_at,
    can_compact_log,
    is_log_too_large,
    is_merge_target_current,
    should_roll_back_merge,
};

#[cfg(test)]
mod tests;
