//! Rules for a region's membership and key range.

use types::{
    raft::{LogIndex, LogPosition},
    store::RegionEpoch,
};

/// Whether a committed membership change was proposed for the current configuration. Without this
/// check, a change that is proposed twice or reapplied after a crash would take effect twice.
#[must_use]
pub fn is_conf_change_current(proposed: RegionEpoch, current: RegionEpoch) -> bool {
    proposed.conf_ver == current.conf_ver
}

/// Whether a leader transfers leadership instead of removing itself. This is required in a two-peer
/// region: if the leader left before the other peer saw the removal commit, that peer would wait
/// forever for the removed leader's vote.
#[must_use]
pub fn must_transfer_leader_first(peers: usize, removes_itself: bool) -> bool {
    removes_itself && peers == 2
}

/// The input of [`can_split_at`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SplitCheck<'a> {
    /// The start key of the region.
    pub start: &'a [u8],
    /// The end key of the region. Empty if unbounded.
    pub end: &'a [u8],
    /// The proposed split key.
    pub key: &'a [u8],
}

/// Whether a region can be split at a key. The key must be strictly inside the range, or one of the
/// resulting regions would be empty.
#[must_use]
pub fn can_split_at(check: &SplitCheck<'_>) -> bool {
    let is_before_end = check.end.is_empty() || check.key < check.end;
    check.key > check.start && is_before_end
}

/// Returns the committed position that a store reports when a candidate requests a removed peer's
/// vote.
///
/// For example, S1 and S2 are the members, and S1 removes S2. The change commits and S2 is
/// destroyed, but S1 crashes before persisting the commit index. After restarting, S1 still needs
/// S2's vote, which it can never get. The reported position lets S1 commit the change instead.
#[must_use]
pub fn tombstone_commit_position(committed: LogPosition) -> Option<LogPosition> {
    (committed.index > LogIndex::ZERO).then_some(committed)
}
