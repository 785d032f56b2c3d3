//! M9: a snapshot atomically replaces the log, applied index, commit index, range and membership.

use types::id::{RegionId, StoreId};
use types::sorted::SortedSet;

use super::broken;
use crate::observation::{DiskChange, PeerOnDisk};
use crate::violation::{CheckResult, Invariant};

/// Tracks the peers whose disk reports include region metadata. Raw groups have none.
#[derive(Debug, Clone, Default)]
pub(super) struct Installs {
    shaped: SortedSet<(StoreId, RegionId)>,
}

impl Installs {
    /// Checks that a transaction installing a snapshot is complete.
    pub(super) fn disk(&mut self, store: StoreId, change: &DiskChange) -> CheckResult {
        let key = (store, change.region);
        let was_shaped = self.shaped.contains(&key);
        let is_snapshot = match &change.peer {
            Some(PeerOnDisk::Gone { .. }) => {
                self.shaped.remove(&key);
                false
            }
            Some(PeerOnDisk::Here { region, .. }) => {
                self.shaped.insert(key);
                change.replaces_log && !region.peers.is_empty()
            }
            None => change.replaces_log,
        };
        match missing(change, was_shaped).filter(|_| is_snapshot) {
            Some(what) => {
                let region = change.region;
                let message = format!("a snapshot of {region} was written without {what}");
                Err(broken(Invariant::InstallWhole, message))
            }
            None => Ok(()),
        }
    }

    pub(super) fn discard_state(&mut self, store: StoreId) {
        self.shaped.retain(|(of, _)| *of != store);
    }
}

/// Returns what a snapshot transaction lacks, or `None` if it is complete.
fn missing(change: &DiskChange, is_shaped: bool) -> Option<&'static str> {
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
    (is_shaped && change.peer.is_none()).then_some("its region's metadata")
}

#[cfg(test)]
mod tests {
    use types::id::PeerId;
    use types::raft::{HardState, LogIndex, LogPosition, Term};

    use super::super::test_regions::{S1, found, region};
    use super::*;

    /// A complete transaction for a snapshot.
    fn install() -> DiskChange {
        let index = LogIndex::new(20);
        let region = region(1, "", "", (1, 1));
        DiskChange {
            region: region.id,
            hard_state: Some(HardState {
                term: Term::new(6),
                vote: None,
                commit: index,
            }),
            truncated: Some(LogPosition {
                index,
                term: Term::new(6),
            }),
            applied: Some(index),
            replaces_log: true,
            peer: Some(PeerOnDisk::Here {
                peer: PeerId::new(11),
                region,
            }),
            ..DiskChange::default()
        }
    }

    #[test]
    fn detects_partial_snapshot_install() {
        let mut installs = Installs::default();
        assert_eq!(installs.disk(S1, &install()), Ok(()));
        let plants: [fn(&mut DiskChange); 5] = [
            |change| change.truncated = None,
            |change| change.applied = Some(LogIndex::new(19)),
            |change| change.hard_state = None,
            |change| change.hard_state = Some(HardState::default()),
            |change| change.peer = None,
        ];
        for (nth, plant) in plants.into_iter().enumerate() {
            let mut change = install();
            plant(&mut change);
            let planted = installs.clone().disk(S1, &change);
            assert_eq!(found(planted), Some(Invariant::InstallWhole), "{nth}");
        }
    }

    #[test]
    fn peer_removal_is_not_treated_as_snapshot() {
        let gone = DiskChange {
            region: RegionId::new(1),
            replaces_log: true,
            peer: Some(PeerOnDisk::Gone {
                peer: PeerId::new(11),
                conf_ver: 2,
            }),
            ..DiskChange::default()
        };
        assert_eq!(Installs::default().disk(S1, &gone), Ok(()));
    }
}
