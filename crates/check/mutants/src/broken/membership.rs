//! The members of a group.

use raft::rules::{ChangeCheck, MemberKind};
use types::id::PeerId;
use types::raft::{ConfState, LogIndex};

/// Entries commit with replies of learners, although learners have no vote.
pub(super) fn learners_count(_kind: MemberKind) -> bool {
    true
}

/// A second membership change starts before the first is applied, and two quorums do not overlap.
pub(super) fn changes_overtake_each_other(_check: &ChangeCheck) -> bool {
    true
}

/// A new leader starts a change while one of its predecessor's is not applied.
pub(super) fn inherited_change_forgotten(_last: LogIndex) -> LogIndex {
    LogIndex::ZERO
}

/// A restarted peer uses its first members instead of the latest ones.
pub(super) fn disk_membership_ignored(_disk: Option<ConfState>, voters: Vec<PeerId>) -> ConfState {
    ConfState::of_voters(voters)
}

/// A peer that got a snapshot does not know the members of its group.
pub(super) fn snapshot_membership_ignored(own: &ConfState, _snapshot: &ConfState) -> ConfState {
    own.clone()
}
