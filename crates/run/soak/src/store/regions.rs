//! The healing phase of a multi-region run. Every region that still has a quorum must converge.
//!
//! The regions must cover all keys. Each must have a leader and identical logs, and must accept a
//! new write. No removed peer may remain on its store. The scheduler must have a record of every
//! region, every key must be readable, and the disks must pass the audit.

use std::collections::BTreeMap;

use bytes::Bytes;
use frames::action::Action;
use invariants::{ConvergenceInput, ReportedPeer};
use raft::RawNode;
use raftstore::audit;
use types::{
    id::{RegionId, StoreId},
    raft::Role,
    store::Region,
    time::VirtualTime,
};

use super::{
    End, Reason, SoakRun,
    final_write::{FinalWrite, LeaderState},
    membership::LatestRegion,
    reason::StuckCause,
    text::format_peer,
};

/// Appended to a region's start key to form the key of the final write. That key lies within the
/// region, and no workload client uses it.
const FINAL_WRITE_KEY_SUFFIX: &[u8] = b"\0fresh";
/// How long healed regions may take to converge, in minimum election timeouts. This is longer than
/// for one group, because the replicas on dead stores are replaced one by one.
const CONVERGENCE_LIMIT_IN_ELECTION_TIMEOUTS: u64 = 400;
/// Settings that cause continuous splits, merges and rebalancing. They are disabled during healing
/// so that regions can converge.
const REGION_CHANGE_SETTINGS: [&str; 4] =
    ["balance_region", "balance_leader", "merge_max_bytes", "region_max_bytes"];

impl SoakRun {
    /// Disables automatic splits and rebalancing. The scheduler can still repair regions that lost
    /// replicas.
    pub(super) fn stop_region_changes(&mut self) {
        for name in REGION_CHANGE_SETTINGS {
            self.act(Action::Set { name: name.to_owned(), value: 0 });
        }
        self.bring_stores_online();
    }

    /// Waits until all regions have converged. A region may stay unavailable only if the faults
    /// destroyed a quorum of its own voters. Any other region that does not converge is a
    /// violation.
    pub(super) fn wait_for_all_regions(&mut self) -> Result<End, Reason> {
        let end = self.convergence_deadline();
        let mut writes: BTreeMap<RegionId, FinalWrite> = BTreeMap::new();
        for poll in 0.. {
            self.advance_one_poll()?;
            let latest = self.latest_regions();
            self.attempt_final_writes(&latest, &mut writes, poll);
            match self.check_cluster_converged(&latest, &writes) {
                Ok(()) => break,
                Err(_) if self.now() < end => {}
                Err(reason) => return Err(reason),
            }
        }
        self.read_available_keys()?;
        self.audit_disks()?;
        let latest = self.latest_regions();
        let expected_unavailable = latest.values().find_map(|latest| latest.expected_unavailable);
        Ok(expected_unavailable.map_or(End::Converged, End::Unavailable))
    }

    /// Returns the convergence deadline for a phase that starts now.
    fn convergence_deadline(&self) -> VirtualTime {
        self.now().plus(CONVERGENCE_LIMIT_IN_ELECTION_TIMEOUTS * self.election_timeout_us())
    }

    pub(super) fn peers_on_store(
        &self,
        store: StoreId,
    ) -> impl Iterator<Item = (&Region, &RawNode)> {
        self.sim
            .server(store)
            .and_then(|server| server.store())
            .into_iter()
            .flat_map(raftstore::Store::groups)
    }

    /// Attempts the final write on each available region that has not completed it.
    fn attempt_final_writes(
        &mut self,
        latest: &BTreeMap<RegionId, LatestRegion>,
        writes: &mut BTreeMap<RegionId, FinalWrite>,
        poll: u64,
    ) {
        for (id, latest) in available_regions(latest) {
            let write = writes.entry(*id).or_default();
            self.update_final_write(*id, write);
            if self.should_retry_write(*id, write, poll) {
                let key: Bytes =
                    [latest.region.start.as_ref(), FINAL_WRITE_KEY_SUFFIX].concat().into();
                write.tried.insert(self.submit_unique_put(*id, key));
            }
        }
    }

    /// The region's leader with the highest term among the healed stores.
    pub(super) fn leader_of(&self, region: RegionId) -> Option<(StoreId, LeaderState)> {
        self.plan
            .core
            .iter()
            .filter_map(|store| {
                let (_, raft) = self
                    .peers_on_store(*store)
                    .find(|(meta, raft)| meta.id == region && raft.role() == Role::Leader)?;
                Some((*store, LeaderState { term: raft.term(), commit: raft.hard_state().commit }))
            })
            .max_by_key(|(_, leader)| leader.term)
    }

    /// Returns the region that currently contains `key`.
    pub(super) fn region_of(&self, key: &[u8]) -> Option<RegionId> {
        self.latest_regions()
            .into_values()
            .find(|latest| latest.region.contains(key))
            .map(|latest| latest.region.id)
    }

    /// Describes each peer on the healed stores, sorted by region.
    pub(super) fn format_peers(&self) -> Vec<String> {
        let mut peers = Vec::new();
        for store in &self.plan.core {
            let running = self.sim.server(*store).and_then(|server| server.store());
            let views = running.into_iter().flat_map(|running| running.view().peers);
            // Both iterators yield the peers of this store in the same order, so they can be
            // zipped.
            peers.extend(views.zip(self.peers_on_store(*store)).map(|(view, (_, raft))| {
                let text = format_peer(*store, &view, raft.conf_state());
                (view.region.id, text)
            }));
        }
        peers.sort();
        peers.into_iter().map(|(_, text)| text).collect()
    }

    fn check_cluster_converged(
        &self,
        latest: &BTreeMap<RegionId, LatestRegion>,
        writes: &BTreeMap<RegionId, FinalWrite>,
    ) -> Result<(), Reason> {
        for (id, latest) in available_regions(latest) {
            let Some(written) = writes.get(id).and_then(FinalWrite::acked_commit_index) else {
                return Err(stuck_reason(Some(*id), StuckCause::Write, "region rejects writes"));
            };
            let input = ConvergenceInput { region: *id, stores: &latest.stores_with_peer, written };
            self.checker.check_converged(self.moment(), &input).map_err(Reason::Violation)?;
        }
        self.check_region_layout(latest)?;
        if self.is_multi_region() {
            self.check_scheduler_up_to_date(latest)?;
        }
        Ok(())
    }

    /// Checks that every peer belongs to its region (M12) and that the regions cover all keys
    /// without overlap (M1). Removed peers of unavailable regions are ignored, because no peer is
    /// left to notify them.
    fn check_region_layout(&self, latest: &BTreeMap<RegionId, LatestRegion>) -> Result<(), Reason> {
        let mut peers = Vec::new();
        for store in &self.plan.core {
            peers.extend(self.peers_on_store(*store).map(|(shape, raft)| ReportedPeer {
                store: *store,
                peer: raft.id(),
                region: shape.id,
                shape: shape.clone(),
            }));
        }
        let unavailable =
            |id: &RegionId| latest.get(id).filter(|latest| latest.expected_unavailable.is_some());
        peers.retain(|seen| {
            unavailable(&seen.region).is_none_or(|latest| latest.region.peer(seen.peer).is_some())
        });
        // A source peer stays until its store applies the merge, which needs the target's quorum.
        let merged = &self.merged_regions;
        peers.retain(|seen| {
            let mut targets = std::iter::successors(merged.get(&seen.region), |id| merged.get(id));
            !targets.any(|id| unavailable(id).is_some())
        });
        let lost = latest.values().filter(|latest| latest.expected_unavailable.is_some());
        // Include unavailable regions, because their key ranges must not count as gaps.
        peers.extend(lost.filter_map(|latest| {
            let peer = latest.region.peers.first()?;
            Some(ReportedPeer {
                store: peer.store,
                peer: peer.id,
                region: latest.region.id,
                shape: latest.region.clone(),
            })
        }));
        self.checker.check_regions_converged(self.moment(), &peers).map_err(Reason::Violation)
    }

    /// Checks that the scheduler's view of each available region is up to date. It may be stale for
    /// an unavailable region and for regions split from one.
    fn check_scheduler_up_to_date(
        &self,
        latest: &BTreeMap<RegionId, LatestRegion>,
    ) -> Result<(), Reason> {
        let Some(scheduler) = self.scheduler() else {
            return Err(stuck_reason(None, StuckCause::Scheduler, "there is no scheduler"));
        };
        let cluster = scheduler.cluster();
        for (id, latest) in available_regions(latest) {
            let Some(known) = cluster.map().get(*id) else {
                return Err(stuck_reason(
                    Some(*id),
                    StuckCause::Scheduler,
                    "region is unknown to the scheduler",
                ));
            };
            let is_newest = latest.region.epoch == known.region.epoch;
            if !cluster.has_heartbeat_from(*id) || known.leader.is_none() || !is_newest {
                let what = format!("the scheduler's view is stale: {known:?}");
                return Err(stuck_reason(Some(*id), StuckCause::Scheduler, what));
            }
        }
        // An unavailable region sends no heartbeat that would replace the regions in its range.
        let may_be_stale = |known: &Region| {
            latest.values().any(|latest| {
                latest.expected_unavailable.is_some() && latest.region.overlaps(known)
            })
        };
        let gone = cluster
            .map()
            .iter()
            .find(|known| !latest.contains_key(&known.id()) && !may_be_stale(&known.region));
        match gone {
            None => Ok(()),
            Some(known) => {
                let what = format!("the scheduler has a region that no longer exists: {known:?}");
                Err(stuck_reason(None, StuckCause::Scheduler, what))
            }
        }
    }

    /// Reads every client key once more so that the linearizability check detects lost writes. Keys
    /// in unavailable regions are skipped.
    fn read_available_keys(&mut self) -> Result<(), Reason> {
        for key in self.client_keys() {
            let latest = self.latest_regions();
            let Some((region, _)) =
                available_regions(&latest).find(|(_, latest)| latest.region.contains(&key))
            else {
                continue;
            };
            if !self.read_key(*region, &key, self.convergence_deadline())? {
                let what = format!("no response to a read of {key:?}");
                return Err(stuck_reason(Some(*region), StuckCause::Read, what));
            }
        }
        Ok(())
    }

    /// Audits the disks of the healed stores, individually and against each other.
    fn audit_disks(&self) -> Result<(), Reason> {
        let disks: Vec<_> = self
            .plan
            .core
            .iter()
            .filter_map(|store| Some((*store, self.sim.disk(*store)?.image())))
            .collect();
        let report = audit::check(&disks);
        match report.findings.first() {
            None => Ok(()),
            Some(finding) => Err(stuck_reason(
                None,
                StuckCause::Disks,
                format!("the disks are inconsistent: {finding}"),
            )),
        }
    }
}

/// The regions that can converge.
fn available_regions(
    all: &BTreeMap<RegionId, LatestRegion>,
) -> impl Iterator<Item = (&RegionId, &LatestRegion)> {
    all.iter().filter(|(_, latest)| latest.expected_unavailable.is_none())
}

fn stuck_reason(region: Option<RegionId>, cause: StuckCause, what: impl Into<String>) -> Reason {
    Reason::Stuck { region, cause, what: what.into() }
}
