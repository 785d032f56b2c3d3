//! Injected bugs in membership changes.

use raft::rules::{ChangeCheck, MemberKind};
use types::id::PeerId;
use types::raft::{ConfState, LogIndex};

/// Acknowledgments from learners count toward a commit.
pub(super) fn learners_count(_kind: MemberKind) -> bool {
    true
}

/// A second membership change starts before the first is applied, so quorums may not overlap.
pub(super) fn changes_overtake_each_other(_check: &ChangeCheck) -> bool {
    true
}

/// A new leader proposes a change while one from its predecessor is still unapplied.
pub(super) fn inherited_change_forgotten(_last: LogIndex) -> LogIndex {
    LogIndex::ZERO
}

/// A restarted peer uses its initial membership instead of the persisted one.
pub(super) fn disk_membership_ignored(_disk: Option<ConfState>, voters: Vec<PeerId>) -> ConfState {
    ConfState::of_voters(voters)
}

/// A peer ignores the membership in a restored snapshot.
pub(super) fn snapshot_membership_ignored(own: &ConfState, _snapshot: &ConfState) -> ConfState {
    own.clone()
}
