//! Membership changes (paper, section 6; thesis, chapter 4).

use types::id::PeerId;
use types::raft::{ConfState, LogIndex};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MemberKind {
    Voter,
    /// It gets the log, but has no vote.
    Learner,
}

/// Whether a member counts for a quorum. A learner does not (thesis, section 4.2.1).
#[must_use]
pub fn is_counted(kind: MemberKind) -> bool {
    kind == MemberKind::Voter
}

/// The input of [`may_propose_change`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ChangeCheck {
    /// The last index at which the leader's log may have a membership change that is not applied.
    pub pending: LogIndex,
    pub applied: LogIndex,
}

/// Whether the leader may propose a membership change. Only one may be in progress, so the last one
/// must be applied first (thesis, section 4.1; pitfall S3-9).
#[must_use]
pub fn may_propose_change(check: &ChangeCheck) -> bool {
    check.applied >= check.pending
}

/// The last index at which a new leader's log may have a membership change that is not applied. The
/// leader does not search its log, so it assumes the last entry.
#[must_use]
pub fn pending_at_election(last: LogIndex) -> LogIndex {
    last
}

/// The membership of a peer that starts. The one on disk wins over the first voters of the group:
/// it includes all changes since (pitfalls S2-5, S4-1).
#[must_use]
pub fn members_at_start(disk: Option<ConfState>, voters: Vec<PeerId>) -> ConfState {
    disk.unwrap_or_else(|| ConfState::of_voters(voters))
}

/// The membership after a snapshot. The snapshot's must be taken, because the changes that led to
/// it are not in the log any more (pitfall S0-9).
#[must_use]
pub fn members_after_snapshot(_own: &ConfState, snapshot: &ConfState) -> ConfState {
    snapshot.clone()
}
