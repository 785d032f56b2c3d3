//! Injected bugs in membership changes.

use raft::rules::{ChangeCheck, MemberKind};
use types::id::PeerId;
use types::raft::ConfState;

/// A leader counts acknowledgments from learners toward the quorum that commits an entry.
pub(super) fn count_learners(_kind: MemberKind) -> bool {
    true
}

/// A second membership change starts before the first is applied, so quorums may not overlap.
pub(super) fn allow_concurrent_changes(_check: &ChangeCheck) -> bool {
    true
}

/// A restarted peer uses its initial membership instead of the persisted one.
pub(super) fn ignore_persisted_membership(
    _disk: Option<ConfState>,
    voters: Vec<PeerId>,
) -> ConfState {
    ConfState::from_voters(voters)
}
