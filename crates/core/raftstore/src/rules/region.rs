//! Rules about the members and the range of a region.

use types::{
    id::{PeerId, StoreId},
    raft::{LogIndex, LogPosition},
    store::{PeerMeta, RegionEpoch},
};

/// Whether a committed membership change was made for the present members. Otherwise a change that
/// was proposed twice, or is applied again after a crash, takes effect twice (S3-8, S3-12).
#[must_use]
pub fn is_current(made_for: RegionEpoch, own: RegionEpoch) -> bool {
    made_for.conf_ver == own.conf_ver
}

/// Whether to propose a membership change: only if it is not in effect yet. The scheduler repeats a
/// step until a heartbeat shows the result, and this may take long. Without this check, each
/// repetition would add an entry to the log (S3-12).
#[must_use]
pub fn needs_proposal(is_in_effect: bool) -> bool {
    !is_in_effect
}

/// Whether a membership change raises `conf_ver`. It does only if the members have changed, because
/// the scheduler expects one step for each change (S3-8, S3-12).
#[must_use]
pub fn raises_conf_ver(is_changed: bool) -> bool {
    is_changed
}

/// Whether a peer applies a committed membership change. It must, leader or not. If only the leader
/// did, a removed follower would stay for ever (S3-3).
#[must_use]
pub fn takes_effect(_leads: bool) -> bool {
    true
}

/// Whether a leader transfers the leadership instead of removing itself. It must in a region of two
/// peers. Otherwise it may leave before the other peer learns that the removal is committed. Then
/// the other peer would need its vote for ever (S3-10).
#[must_use]
pub fn transfers_before_removal(peers: usize, removes_itself: bool) -> bool {
    removes_itself && peers == 2
}

/// The input of [`can_split_at`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SplitCheck<'a> {
    /// The start key of the region.
    pub start: &'a [u8],
    /// Its end key. Empty if it has no end.
    pub end: &'a [u8],
    /// The split key.
    pub key: &'a [u8],
}

/// Whether a region can be split at a key. The key must be after the start key. Otherwise one of
/// the regions would be empty (X20).
#[must_use]
pub fn can_split_at(check: &SplitCheck<'_>) -> bool {
    let is_before_end = check.end.is_empty() || check.key < check.end;
    check.key > check.start && is_before_end
}

/// The peers of a split's new region. The ids are assigned in the order of the old region's peers.
/// This order is the same on every store. The order of a hash map would not be (X15).
#[must_use]
pub fn peers_of_new_region(_own: StoreId, peers: &[PeerMeta], ids: &[PeerId]) -> Vec<PeerMeta> {
    let pairs = ids.iter().zip(peers);
    let peers = pairs.map(|(id, old)| PeerMeta {
        id: *id,
        store: old.store,
    });
    peers.collect()
}

/// Whether the store's map of ranges is updated when a region's range changes, or when it gets its
/// first one. The map must always agree with the regions (S3-6).
#[must_use]
pub fn updates_range_map(_is_first: bool) -> bool {
    true
}

/// The last committed position, which a store reports if a candidate asks a removed peer to vote.
///
/// For example, S1 and S2 are the members, and S1 removes S2. The change is committed, and S2 is
/// gone. But S1 crashes before its disk has the commit index. So after its restart, S1 still needs
/// the vote of S2. It can never get it. But from this commit, S1 learns that the change is in
/// force.
#[must_use]
pub fn tombstone_commit(committed: LogPosition) -> Option<LogPosition> {
    (committed.index > LogIndex::ZERO).then_some(committed)
}

/// The rows that are deleted with a peer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Cleared {
    Nothing,
    /// The rows that the peer has written.
    OwnPairs,
    /// All rows in its range.
    WholeRange,
}

/// The data that is deleted with a peer. An uninitialised peer has no data, but its empty range
/// looks like the range of all keys. To delete that would delete the data of other regions (X14).
#[must_use]
pub fn data_to_clear(is_initialised: bool) -> Cleared {
    if is_initialised {
        Cleared::OwnPairs
    } else {
        Cleared::Nothing
    }
}
