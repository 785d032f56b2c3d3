//! The multi-region invariants M1 to M15.
//!
//! Peer cleanup (M12) and the final key coverage check (M1) use the state of all peers; see
//! [`views`]. Write batch atomicity (M14) is implemented with the single-group checks because it
//! needs the group's disks.

mod conserved;
mod data_range;
mod history;
mod install;
mod late_split;
mod merge;
mod routes;
mod served;
mod tiling;
pub(crate) mod views;

use types::event::EventId;
use types::id::StoreId;
use types::raft::{LogIndex, RaftFact, Term};
use types::view::{Fact, FactBody, RegionChange};

use crate::observation::{DiskChange, Observation};
use crate::violation::{CheckResult, FailedCheck, Invariant, failure};

/// The state of all multi-region checks.
#[derive(Debug, Clone, Default)]
pub(crate) struct Regions {
    history: history::RegionHistory,
    tiling: tiling::Tiling,
    late_splits: late_split::LateSplits,
    served: served::RequestTracker,
    data: data_range::DataRanges,
    routes: routes::Routes,
    conserved: conserved::SplitHashes,
    merges: merge::Merges,
}

/// Builds a [`FailedCheck`] for a multi-region invariant, which has no term or log index.
fn region_failure(invariant: Invariant, message: String) -> FailedCheck {
    failure(invariant, Term::ZERO, LogIndex::ZERO, message)
}

impl Regions {
    /// Declares that the run is observed from the beginning, when a single region covered all keys.
    pub(crate) fn assume_full_history(&mut self) {
        self.tiling.assume_full_history();
        self.merges.sees_whole_run = true;
    }

    /// Checks an observation and records it.
    pub(crate) fn observe(
        &mut self,
        event: EventId,
        store: StoreId,
        observation: Observation<'_>,
    ) -> CheckResult {
        self.tiling.check_coverage_after_batch((store, event))?;
        match observation {
            Observation::Fact(fact) => self.on_fact(event, store, fact),
            Observation::Disk(change) => self.on_disk_write(store, change),
            Observation::Data(change) => self.data.check_write(store, change),
            Observation::Request(request) => {
                self.served.on_request(store, request);
                Ok(())
            }
            Observation::Reply(reply) => self.served.on_reply(event, store, reply),
            Observation::RouteReply(reply) => self.routes.check_route(reply),
            Observation::Down => {
                self.on_down(store);
                Ok(())
            }
            Observation::Sent(_) | Observation::Progress(_) => Ok(()),
        }
    }

    fn on_fact(&mut self, event: EventId, store: StoreId, fact: &Fact) -> CheckResult {
        // Fast path: most facts come from Raft and affect neither a region's range nor its data.
        if let FactBody::Raft(raft) = &fact.body {
            if let RaftFact::SnapshotRestored { .. } = raft {
                self.merges.on_snapshot(store, fact.region);
            }
            return Ok(());
        }
        let held = self.history.held(store, fact.region);
        let was_held = held.is_some();
        self.merges.on_fact(store, fact, held, &self.conserved)?;
        self.history.on_fact(store, fact)?;
        self.served.on_fact(event, store, fact);
        match &fact.body {
            FactBody::Started { region, .. } => {
                self.data.on_start(store, region);
                self.tiling.record_region((store, event), region);
            }
            FactBody::RegionChanged { region, by, .. } => {
                self.tiling.record_region((store, event), region);
                if *by == RegionChange::Split {
                    self.late_splits.check_split(store, region)?;
                    let parent = self.history.parent_of(store, region);
                    if let Some(parent) = parent.filter(|_| !was_held) {
                        self.conserved.on_split(store, region.id, parent);
                    }
                }
            }
            FactBody::Merged { .. } => {
                if let Some(source) = self.history.held(store, fact.region) {
                    self.tiling.record_merge((store, event), source);
                }
            }
            FactBody::Applied { data_hash, .. } => {
                self.conserved.check_apply(store, fact.region, *data_hash)?;
            }
            _ => {}
        }
        Ok(())
    }

    fn on_disk_write(&mut self, store: StoreId, change: &DiskChange) -> CheckResult {
        self.history.on_disk_write(store, change);
        self.late_splits.on_disk_write(store, change);
        self.data.on_disk_write(store, change);
        install::check_disk_write(change)
    }

    /// Drops the volatile state of a stopped store, which reports its regions again on restart.
    fn on_down(&mut self, store: StoreId) {
        self.history.on_down(store);
        self.served.on_down(store);
        self.conserved.on_down(store);
        if store == StoreId::SCHEDULER {
            self.routes.discard_state();
        }
    }

    /// Discards the recorded state of a store whose disk changed without being reported to the
    /// checker.
    pub(crate) fn discard_store(&mut self, store: StoreId) {
        self.on_down(store);
        self.late_splits.discard_state(store);
        self.data.discard_state(store);
    }
}

/// Helpers that build regions and facts for tests.
#[cfg(test)]
pub(crate) mod test_regions {
    use bytes::Bytes;
    use types::event::EventId;
    use types::id::{PeerId, RegionId, StoreId};
    use types::raft::{HardState, LogPosition};
    use types::store::{PeerMeta, Region, RegionEpoch};
    use types::view::{Fact, FactBody, RegionChange};

    use crate::violation::{CheckResult, Invariant};

    pub(crate) const S1: StoreId = StoreId::new(1);

    pub(super) fn event_id(seq: u64) -> EventId {
        EventId { segment: 1, seq }
    }

    /// Builds a region with peers on stores 1 to 3. Peer IDs are derived from the region ID.
    pub(crate) fn region(
        id: u64,
        start: &'static str,
        end: &'static str,
        epoch: (u64, u64),
    ) -> Region {
        let peer = |n| PeerMeta { id: PeerId::new(10 * id + n), store: StoreId::new(n) };
        Region {
            id: RegionId::new(id),
            start: Bytes::from_static(start.as_bytes()),
            end: Bytes::from_static(end.as_bytes()),
            epoch: RegionEpoch { conf_ver: epoch.0, version: epoch.1 },
            peers: (1..=3).map(peer).collect(),
        }
    }

    pub(super) fn fact(region: RegionId, body: FactBody) -> Fact {
        Fact { cause: EventId::default(), waited_for: None, region, body }
    }

    pub(super) fn region_changed_fact(region: &Region, by: RegionChange) -> Fact {
        let body = FactBody::RegionChanged {
            region: Box::new(region.clone()),
            members: Box::default(),
            by,
        };
        fact(region.id, body)
    }

    pub(crate) fn started_fact(region: &Region) -> Fact {
        let body = FactBody::Started {
            incarnation: types::id::Incarnation::new(1),
            peer: region.peers[0].id,
            region: Box::new(region.clone()),
            hard_state: HardState::default(),
            truncated: LogPosition::default(),
            entries: Vec::new(),
            applied: types::raft::LogIndex::ZERO,
        };
        fact(region.id, body)
    }

    /// Returns the violated invariant, if any.
    pub(super) fn violated_invariant(check_result: CheckResult) -> Option<Invariant> {
        check_result.err().map(|failure| failure.invariant)
    }
}
