//! The multi-region invariants M1 to M15.
//!
//! M12, and M1 at the end of a run, are checked against the state of all peers ([`views`]). M14 is
//! a single-group check because it needs the group's disks. M11 and parts of M4, M12 and M15
//! concern region merge, which is not implemented.

mod conserved;
mod data_range;
mod install;
mod late_split;
mod routes;
mod served;
mod shapes;
mod tiling;
pub(crate) mod views;

use types::event::EventId;
use types::id::StoreId;
use types::raft::{LogIndex, Term};
use types::store::Region;
use types::view::{Fact, FactBody, RegionChange};

use crate::observation::{DataChange, DiskChange, Observation};
use crate::violation::{CheckResult, FailedCheck, Invariant, failure};

/// The state of all multi-region checks.
#[derive(Debug, Clone, Default)]
pub(crate) struct Regions {
    shapes: shapes::RegionHistory,
    tiling: tiling::Tiling,
    late_splits: late_split::LateSplits,
    served: served::Served,
    installs: install::Installs,
    data: data_range::DataRanges,
    routes: routes::Routes,
    conserved: conserved::Conserved,
}

/// Builds a failure that has no associated term or index.
fn broken(invariant: Invariant, message: String) -> FailedCheck {
    failure(invariant, Term::ZERO, LogIndex::ZERO, message)
}

fn share_keys(one: &Region, other: &Region) -> bool {
    let reaches = |region: &Region, key: &[u8]| region.end.is_empty() || region.end.as_ref() > key;
    reaches(one, &other.start) && reaches(other, &one.start)
}

impl Regions {
    /// Declares that the run is observed from the beginning, when a single region covered all keys.
    pub(crate) fn begin(&mut self) {
        self.tiling.begin();
    }

    /// Checks an observation and records it.
    pub(crate) fn observe(
        &mut self,
        event: EventId,
        store: StoreId,
        observation: Observation<'_>,
    ) -> CheckResult {
        self.tiling.finish_output((store, event))?;
        match observation {
            Observation::Fact(fact) => self.fact(event, store, fact),
            Observation::Disk(change) => self.disk(store, change),
            Observation::Data(change) => self.data(store, change),
            Observation::Asked(request) => {
                self.served.on_request(store, request);
                Ok(())
            }
            Observation::Answered(reply) => self.served.on_reply(event, store, reply),
            Observation::Routed(reply) => self.routes.check_route(reply),
            Observation::Down => {
                self.down(store);
                Ok(())
            }
            Observation::Sent(_) | Observation::Progress(_) => Ok(()),
        }
    }

    fn fact(&mut self, event: EventId, store: StoreId, fact: &Fact) -> CheckResult {
        // Fast path: most facts come from Raft and affect neither a region's range nor its data.
        if matches!(fact.body, FactBody::Raft(_)) {
            return Ok(());
        }
        let was_held = self.shapes.holds(store, fact.region);
        self.shapes.fact(store, fact)?;
        self.served.fact(event, store, fact);
        match &fact.body {
            FactBody::Started { region, .. } => {
                self.data.started(store, region);
                self.tiling.shape((store, event), region);
            }
            FactBody::RegionChanged { region, by, .. } => {
                self.tiling.shape((store, event), region);
                if *by == RegionChange::Split {
                    self.late_splits.split(store, region)?;
                    let parent = self.shapes.parent_of(store, region);
                    if let Some(parent) = parent.filter(|_| !was_held) {
                        self.conserved.split_created(store, region.id, parent);
                    }
                }
            }
            FactBody::Applied { data_hash, .. } => {
                self.conserved.applied(store, fact.region, *data_hash)?;
            }
            _ => {}
        }
        Ok(())
    }

    fn disk(&mut self, store: StoreId, change: &DiskChange) -> CheckResult {
        self.late_splits.disk(store, change);
        self.data.disk(store, change);
        self.installs.disk(store, change)
    }

    fn data(&mut self, store: StoreId, change: &DataChange) -> CheckResult {
        self.data.written(store, change)
    }

    /// Drops the volatile state of a stopped store, which reports its regions again on restart.
    fn down(&mut self, store: StoreId) {
        self.shapes.down(store);
        self.served.down(store);
        self.conserved.down(store);
        if store == StoreId::SCHEDULER {
            self.routes.discard_state();
        }
    }

    /// Discards the recorded state of a store whose disk has unreported changes.
    pub(crate) fn discard_store(&mut self, store: StoreId) {
        self.down(store);
        self.late_splits.discard_state(store);
        self.data.discard_state(store);
        self.installs.discard_state(store);
    }
}

/// Regions and facts for tests.
#[cfg(test)]
mod test_regions {
    use bytes::Bytes;
    use types::event::EventId;
    use types::id::{PeerId, RegionId, StoreId};
    use types::raft::{HardState, LogPosition};
    use types::store::{PeerMeta, Region, RegionEpoch};
    use types::view::{Fact, FactBody, RegionChange};

    use crate::violation::{CheckResult, Invariant};

    pub(super) const S1: StoreId = StoreId::new(1);

    pub(super) fn event(seq: u64) -> EventId {
        EventId { segment: 1, seq }
    }

    /// Builds a region with peers on stores 1 to 3. Peer IDs are derived from the region ID.
    pub(super) fn region(
        id: u64,
        start: &'static str,
        end: &'static str,
        epoch: (u64, u64),
    ) -> Region {
        let peer = |n| PeerMeta {
            id: PeerId::new(10 * id + n),
            store: StoreId::new(n),
        };
        Region {
            id: RegionId::new(id),
            start: Bytes::from_static(start.as_bytes()),
            end: Bytes::from_static(end.as_bytes()),
            epoch: RegionEpoch {
                conf_ver: epoch.0,
                version: epoch.1,
            },
            peers: (1..=3).map(peer).collect(),
        }
    }

    pub(super) fn fact(region: RegionId, body: FactBody) -> Fact {
        Fact {
            cause: EventId::default(),
            waited_for: None,
            region,
            body,
        }
    }

    pub(super) fn changed(region: &Region, by: RegionChange) -> Fact {
        let body = FactBody::RegionChanged {
            region: Box::new(region.clone()),
            members: Box::default(),
            by,
        };
        fact(region.id, body)
    }

    pub(super) fn started(region: &Region) -> Fact {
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
    pub(super) fn found(check_result: CheckResult) -> Option<Invariant> {
        check_result.err().map(|failure| failure.invariant)
    }
}
