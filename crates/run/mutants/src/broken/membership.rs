//! Injected bugs in membership changes.

use raft::rules::ChangeCheck;
use types::id::PeerId;
use types::raft::ConfState;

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
