//! The scheduler's decision rules, implemented as small pure functions.
//!
//! A scheduler calls them through a [`Rules`] table, so that an injected bug can replace one of
//! them.

pub use raftstore::RuleRegistry;
use types::{raft::Term, store::RegionEpoch};

/// A table with one function per rule. [`CORRECT`] holds the correct implementations. Each field is
/// documented by the function of the same name.
#[derive(Debug, Clone, Copy)]
pub struct Rules {
    pub check_heartbeat: fn(&HeartbeatCheck<'_>) -> HeartbeatVerdict,
    pub check_replica_move: fn(&MoveCheck) -> MoveVerdict,
    pub should_transfer_leader: fn(u64, u64) -> bool,
    pub is_operator_superseded: fn(&ChangeCheck) -> bool,
    pub can_allocate_ids: fn(u64, u64, u64) -> bool,
}

/// The correct rules, used unless a bug is injected.
pub static CORRECT: Rules = Rules {
    check_heartbeat,
    check_replica_move,
    should_transfer_leader,
    is_operator_superseded,
    can_allocate_ids,
};

/// The input of [`check_heartbeat`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct HeartbeatCheck<'a> {
    /// The epoch in the heartbeat.
    pub epoch: RegionEpoch,
    /// The region's last known epoch, if any.
    pub known: Option<RegionEpoch>,
    /// The epochs of all other known regions that overlap the reported range.
    pub overlapped: &'a [RegionEpoch],
    /// The term of the leader that sent the heartbeat.
    pub term: Term,
    /// The highest term in which a leader has reported this region, or `None` if unknown, such as
    /// after a restart.
    pub known_term: Option<Term>,
}

/// The result of [`check_heartbeat`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HeartbeatVerdict {
    /// The heartbeat is accepted.
    Fresh,
    /// The reported epoch is stale.
    Stale {
        /// The newer known epoch.
        newer: RegionEpoch,
    },
    /// A leader of a later term has already reported this region.
    Deposed {
        /// The later term.
        by: Term,
    },
}

/// Whether to accept a region heartbeat (TinyKV 3C). Without this check, a partitioned leader could
/// overwrite the region map with stale data.
///
/// - For a known region, neither `version` nor `conf_ver` may decrease.
/// - A new region must not be older than any region that it overlaps. `version` decides first,
///   because a merged region does not inherit the `conf_ver` of its source.
/// - A known region that now overlaps others must have at least their `version`, which increases
///   with each split.
/// - The term must not decrease. PD has checked terms since TiKV 3.0; TinyKV does not.
#[must_use]
pub fn check_heartbeat(check: &HeartbeatCheck<'_>) -> HeartbeatVerdict {
    let epoch = check.epoch;
    let mut overlapped = check.overlapped.iter().copied();
    let newer = match check.known {
        Some(known) if epoch.is_stale(known) => Some(known),
        Some(_) => overlapped.find(|other| epoch.version < other.version),
        None => {
            let order = |epoch: RegionEpoch| (epoch.version, epoch.conf_ver);
            overlapped.find(|other| order(epoch) < order(*other))
        }
    };
    let successor = check.known_term.filter(|known| check.term < *known);
    match (newer, successor) {
        (Some(newer), _) => HeartbeatVerdict::Stale { newer },
        (None, Some(by)) => HeartbeatVerdict::Deposed { by },
        (None, None) => HeartbeatVerdict::Fresh,
    }
}

/// The input of [`check_replica_move`]. All sizes are in bytes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MoveCheck {
    /// The total region size of the source store.
    pub source: u64,
    /// The total region size of the target store.
    pub target: u64,
    /// The size of the region to move.
    pub region: u64,
    /// What each replica adds to the size of its store, besides its data.
    pub overhead: u64,
}

/// The result of [`check_replica_move`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MoveVerdict {
    /// The move improves the balance.
    Worth,
    /// The difference is too small, so the replica might be moved right back.
    TooClose {
        /// The source's size minus the target's size, or zero if the target is larger.
        difference: u64,
    },
}

/// Whether to move a replica from a fuller store to an emptier one. The store sizes must differ by
/// more than twice the region's size, so that the source is still larger afterward (TinyKV 3C).
/// Otherwise the replica would move back and forth. The overhead counts only once, which lets the
/// numbers of small replicas even out until they differ by one.
#[must_use]
pub fn check_replica_move(check: &MoveCheck) -> MoveVerdict {
    let difference = check.source.saturating_sub(check.target);
    if difference > check.region.saturating_mul(2).saturating_add(check.overhead) {
        MoveVerdict::Worth
    } else {
        MoveVerdict::TooClose { difference }
    }
}

/// The minimum difference in leader count between two stores that triggers a transfer.
pub const LEADER_COUNT_MARGIN: u64 = 2;

/// Whether to transfer a leader from a store with `source` leaders to one with `target` leaders.
/// The source must have at least [`LEADER_COUNT_MARGIN`] more leaders than the target. That is the
/// smallest margin at which the leader does not move back. TinyKV's is ten, for larger clusters.
#[must_use]
pub fn should_transfer_leader(source: u64, target: u64) -> bool {
    source.saturating_sub(target) >= LEADER_COUNT_MARGIN
}

/// The input of [`is_operator_superseded`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ChangeCheck {
    /// The region's `conf_ver` when the operator was created.
    pub first_conf_ver: u64,
    /// The `conf_ver` in the region's latest heartbeat.
    pub conf_ver: u64,
    /// The number of membership changes made by the operator itself.
    pub own_changes: u64,
}

/// Whether something other than the operator changed the region's membership. If so, the operator
/// is canceled, because it was planned for the old membership (TinyKV:
/// `OperatorController.Dispatch`).
#[must_use]
pub fn is_operator_superseded(check: &ChangeCheck) -> bool {
    check.conf_ver.saturating_sub(check.first_conf_ver) > check.own_changes
}

/// Whether `count` IDs starting at `next` may be allocated. All must be reserved on disk (below
/// `reserved_to`), or the scheduler could allocate them again after a crash.
#[must_use]
pub fn can_allocate_ids(next: u64, count: u64, reserved_to: u64) -> bool {
    next.checked_add(count).is_some_and(|end| end <= reserved_to)
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn epoch(conf_ver: u64, version: u64) -> RegionEpoch {
        RegionEpoch { conf_ver, version }
    }

    fn is_heartbeat_accepted(
        at: RegionEpoch,
        known: Option<RegionEpoch>,
        overlapped: &[RegionEpoch],
    ) -> bool {
        let check = HeartbeatCheck {
            epoch: at,
            known,
            overlapped,
            term: Term::new(7),
            known_term: known.map(|_| Term::new(7)),
        };
        check_heartbeat(&check) == HeartbeatVerdict::Fresh
    }

    #[test]
    fn lower_term_is_rejected_at_any_epoch() {
        for known in [epoch(2, 2), epoch(1, 2), epoch(2, 1)] {
            let verdict = |term: u64, known_term: Option<u64>| {
                let check = HeartbeatCheck {
                    epoch: epoch(2, 2),
                    known: Some(known),
                    overlapped: &[],
                    term: Term::new(term),
                    known_term: known_term.map(Term::new),
                };
                check_heartbeat(&check)
            };
            let by = Term::new(8);
            assert_eq!(verdict(7, Some(8)), HeartbeatVerdict::Deposed { by });
            for known_term in [None, Some(7), Some(8)] {
                assert_eq!(verdict(8, known_term), HeartbeatVerdict::Fresh);
            }
        }
    }

    #[test]
    fn known_region_epoch_must_not_decrease() {
        let known = Some(epoch(2, 2));
        assert!(is_heartbeat_accepted(epoch(2, 2), known, &[]));
        assert!(
            is_heartbeat_accepted(epoch(3, 2), known, &[])
                && is_heartbeat_accepted(epoch(2, 3), known, &[])
        );
        assert!(
            !is_heartbeat_accepted(epoch(9, 1), known, &[])
                && !is_heartbeat_accepted(epoch(1, 9), known, &[])
        );
    }

    #[test]
    fn new_region_must_not_be_older_than_overlapped_regions() {
        let overlapped = [epoch(1, 1), epoch(2, 3), epoch(1, 2)];
        assert!(is_heartbeat_accepted(epoch(2, 3), None, &overlapped));
        assert!(!is_heartbeat_accepted(epoch(2, 2), None, &overlapped));
        assert!(!is_heartbeat_accepted(epoch(1, 3), None, &overlapped));
        assert!(is_heartbeat_accepted(epoch(0, 0), None, &[]));
    }

    #[test]
    fn known_region_cannot_evict_region_with_higher_version() {
        let known = Some(epoch(1, 1));
        assert!(is_heartbeat_accepted(epoch(1, 3), known, &[epoch(9, 3)]));
        assert!(!is_heartbeat_accepted(epoch(1, 2), known, &[epoch(1, 3)]));
    }

    #[test]
    fn move_must_leave_source_larger_than_target() {
        let worth = |source, target, region| {
            let check = MoveCheck { source, target, region, overhead: 0 };
            check_replica_move(&check) == MoveVerdict::Worth
        };
        assert!(worth(121, 100, 10) && !worth(120, 100, 10));
        assert!(!worth(100, 300, 0) && !worth(u64::MAX, 0, u64::MAX));
    }

    #[test]
    fn leader_transfer_requires_margin_of_two() {
        assert!(should_transfer_leader(4, 2) && !should_transfer_leader(3, 2));
        assert!(!should_transfer_leader(2, 40));
    }

    #[test]
    fn only_reserved_ids_can_be_allocated() {
        assert!(can_allocate_ids(7, 3, 10) && !can_allocate_ids(7, 4, 10));
        assert!(!can_allocate_ids(u64::MAX, 1, u64::MAX));
    }
}
