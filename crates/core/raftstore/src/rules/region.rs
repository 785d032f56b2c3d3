//! Rules for a region's membership and key range.
//!
//! Pitfall IDs such as X11 refer to `crates/sim/mutants/PITFALLS.md`.

use types::{
    id::{PeerId, StoreId},
    raft::{LogIndex, LogPosition},
    store::{PeerMeta, RegionEpoch},
};

/// Whether a committed membership change was proposed for the current configuration. Without this
/// check, a change that is proposed twice or reapplied after a crash would take effect twice
/// (pitfalls S3-8 and S3-12).
#[must_use]
pub fn is_conf_change_current(proposed: RegionEpoch, current: RegionEpoch) -> bool {
    proposed.conf_ver == current.conf_ver
}

/// Whether a voter that the scheduler adds must first catch up as a learner (thesis, section
/// 4.2.1). It must if the scheduler chose the store, because nothing shows yet that the leader can
/// use it. An unusable voter enlarges the quorum, and the region may then be unable to commit the
/// change that removes it again.
#[must_use]
pub fn must_join_as_learner(is_automatic: bool) -> bool {
    is_automatic
}

/// Whether a membership change must be proposed, which is the case only if it is not yet in effect.
/// The scheduler resends a step until a heartbeat shows the result, which can take a long time.
/// Without this check, every retry would add a log entry (pitfall S3-12).
#[must_use]
pub fn needs_proposal(is_in_effect: bool) -> bool {
    !is_in_effect
}

/// Whether a membership change increments `conf_ver`. It does so only if the membership changed,
/// because the scheduler expects exactly one increment per change (pitfalls S3-8 and S3-12).
#[must_use]
pub fn should_increment_conf_ver(is_changed: bool) -> bool {
    is_changed
}

/// Whether a peer applies a committed membership change. Every peer must: if only the leader did, a
/// removed follower would never be destroyed (pitfall S3-3).
#[must_use]
pub fn should_apply_conf_change(_is_leader: bool) -> bool {
    true
}

/// Whether a leader transfers leadership instead of removing itself. This is required in a two-peer
/// region: if the leader left before the other peer saw the removal commit, that peer would wait
/// forever for the removed leader's vote (pitfall S3-10).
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
/// resulting regions would be empty (pitfall X20).
#[must_use]
pub fn can_split_at(check: &SplitCheck<'_>) -> bool {
    let is_before_end = check.end.is_empty() || check.key < check.end;
    check.key > check.start && is_before_end
}

/// Returns the peers of the region created by a split. IDs are assigned in the order of the parent
/// region's peers, which, unlike hash map order, is the same on every store (pitfall X15).
#[must_use]
pub fn peers_of_new_region(
    _local_store: StoreId,
    peers: &[PeerMeta],
    ids: &[PeerId],
) -> Vec<PeerMeta> {
    ids.iter().zip(peers).map(|(id, old)| PeerMeta { id: *id, store: old.store }).collect()
}

/// Whether the store's range map is updated when a region's range changes or is first set. The map
/// must always be consistent with the regions (pitfall S3-6).
#[must_use]
pub fn should_update_range_map(_is_first: bool) -> bool {
    true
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

/// Which data rows are deleted along with a peer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ClearScope {
    /// No data rows are deleted.
    Nothing,
    /// Only the rows that the peer has written are deleted.
    OwnPairs,
    /// All rows in the peer's key range are deleted.
    WholeRange,
}

/// Selects the data to delete along with a peer. An uninitialized peer has no data, but its empty
/// start and end keys look like the entire key space. Clearing that range would delete other
/// regions' data (pitfall X14).
#[must_use]
pub fn data_to_clear(is_initialized: bool) -> ClearScope {
    if is_initialized { ClearScope::OwnPairs } else { ClearScope::Nothing }
}
