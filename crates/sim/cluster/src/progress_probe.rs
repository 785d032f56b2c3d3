//! Reads a leader's progress for each follower (`matchIndex`, `nextIndex`), to check invariant R15.

use invariants::{FollowerProgress, ProgressLimits, ProgressReport};
use raft::{Instrumented, Limits, RawNode, progress::Progress};
use types::{id::RegionId, raft::Role};

/// Calls `check` with the leader's replication progress for each follower. Returns `None` if the
/// peer is not the leader.
pub fn with_follower_progress<T>(
    region: RegionId,
    raft: &RawNode<Instrumented>,
    limits: &Limits,
    check: impl FnOnce(ProgressReport<'_>) -> T,
) -> Option<T> {
    if raft.role() != Role::Leader {
        return None;
    }
    let seen: Vec<FollowerProgress> = raft.progress().map(to_follower_progress).collect();
    Some(check(ProgressReport {
        region,
        leader: raft.id(),
        term: raft.term(),
        limits: ProgressLimits {
            in_flight_appends: as_u64(limits.in_flight_appends),
            in_flight_bytes: as_u64(limits.in_flight_bytes),
            append_bytes: as_u64(limits.append_bytes),
        },
        seen: &seen,
    }))
}

fn to_follower_progress(follower: &Progress) -> FollowerProgress {
    FollowerProgress {
        peer: follower.id(),
        matched: follower.matched(),
        next: follower.next(),
        kind: follower.kind(),
        in_flight: as_u64(follower.in_flight()),
        in_flight_bytes: as_u64(follower.in_flight_bytes()),
    }
}

fn as_u64(number: usize) -> u64 {
    u64::try_from(number).unwrap_or(u64::MAX)
}
