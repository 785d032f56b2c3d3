//! M9: a snapshot atomically replaces the log, applied index, commit index, range and membership.

use super::region_failure;
use crate::observation::{DiskChange, PeerOnDisk};
use crate::violation::{CheckResult, Invariant};

/// Checks that a transaction that installs a snapshot writes all of the snapshot's state at once.
pub(super) fn check_disk_write(change: &DiskChange) -> CheckResult {
    let is_snapshot = match &change.peer {
        Some(PeerOnDisk::Tombstone { .. }) => false,
        Some(PeerOnDisk::Present { region, .. }) => change.replaces_log && !region.peers.is_empty(),
        None => change.replaces_log,
    };
    if is_snapshot && let Some(part) = missing_snapshot_part(change) {
        let message = format!("a snapshot of {} was written without {part}", change.region);
        return Err(region_failure(Invariant::AtomicSnapshot, message));
    }
    Ok(())
}

/// Describes the state that a transaction installing a snapshot failed to write, or returns `None`
/// if nothing is missing.
fn missing_snapshot_part(change: &DiskChange) -> Option<&'static str> {
    let Some(truncated) = change.truncated else {
        return Some("its last index and term");
    };
    if change.applied != Some(truncated.index) {
        return Some("a matching applied index");
    }
    let commit = change.hard_state.map(|state| state.commit);
    if commit.is_none_or(|commit| commit < truncated.index) {
        return Some("a commit index that covers it");
    }
    change.peer.is_none().then_some("its region's metadata")
}

#[cfg(test)]
mod tests {
    use types::id::{PeerId, RegionId};
    use types::raft::{HardState, LogIndex, LogPosition, Term};

    use super::super::test_regions::{region, violated_invariant};
    use super::*;

    /// Returns a disk write that contains every part of a snapshot installation.
    fn complete_snapshot_write() -> DiskChange {
        let index = LogIndex::new(20);
        let region = region(1, "", "", (1, 1));
        DiskChange {
            region: region.id,
            hard_state: Some(HardState { term: Term::new(6), vote: None, commit: index }),
            truncated: Some(LogPosition { index, term: Term::new(6) }),
            applied: Some(index),
            replaces_log: true,
            peer: Some(PeerOnDisk::Present { peer: PeerId::new(11), region }),
            ..DiskChange::default()
        }
    }

    #[test]
    fn detects_partial_snapshot_install() {
        assert_eq!(check_disk_write(&complete_snapshot_write()), Ok(()));
        let mutations: [fn(&mut DiskChange); 5] = [
            |change| change.truncated = None,
            |change| change.applied = Some(LogIndex::new(19)),
            |change| change.hard_state = None,
            |change| change.hard_state = Some(HardState::default()),
            |change| change.peer = None,
        ];
        for (nth, mutate) in mutations.into_iter().enumerate() {
            let mut change = complete_snapshot_write();
            mutate(&mut change);
            let invalid = check_disk_write(&change);
            assert_eq!(violated_invariant(invalid), Some(Invariant::AtomicSnapshot), "{nth}");
        }
    }

    #[test]
    fn peer_removal_is_not_treated_as_snapshot() {
        let gone = DiskChange {
            region: RegionId::new(1),
            replaces_log: true,
            peer: Some(PeerOnDisk::Tombstone {
                peer: PeerId::new(11),
                epoch: types::store::RegionEpoch::default(),
            }),
            ..DiskChange::default()
        };
        assert_eq!(check_disk_write(&gone), Ok(()));
    }
}
