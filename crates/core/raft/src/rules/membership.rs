//! Membership changes (paper, section 6; thesis, chapter 4).

use types::id::PeerId;
use types::raft::{ConfState, LogIndex};

/// The input of [`may_propose_conf_change`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ChangeCheck {
    /// Upper bound on the index of an unapplied membership change in the leader's log.
    pub pending: LogIndex,
    pub applied: LogIndex,
}

/// Whether the leader may propose a membership change. Only one may be in progress, so the last one
/// must be applied first (thesis, section 4.1).
#[must_use]
pub fn may_propose_conf_change(check: &ChangeCheck) -> bool {
    check.applied >= check.pending
}

/// The membership at startup. The persisted membership takes precedence over the initial voters,
/// because it includes all later changes.
#[must_use]
pub fn membership_at_startup(disk: Option<ConfState>, voters: Vec<PeerId>) -> ConfState {
    disk.unwrap_or_else(|| ConfState::from_voters(voters))
}
