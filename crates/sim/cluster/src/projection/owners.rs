//! What the owners of administrative requests have reported about their work.

use types::{
    admin::LeaderActivity,
    id::{RegionId, StoreId},
    scheduler::RegionHeartbeat,
};

use super::Projection;

impl Projection {
    pub(crate) fn on_leader_activity(&mut self, store: StoreId, activity: LeaderActivity) {
        if let Some(peer) =
            self.regions.get_mut(&activity.region).and_then(|view| view.peers.get_mut(&store))
        {
            peer.idle_term = activity.idle_term;
        }
    }

    /// The store of the region's newest leader, if that has reported that it is idle.
    pub(crate) fn idle_leader(&self, region: RegionId) -> Option<StoreId> {
        let view = self.regions.get(&region)?;
        let leader = view.leader()?;
        (view.peers[&leader.id].idle_term == Some(leader.term)).then_some(leader.id)
    }

    pub(crate) fn on_scheduler_output(&mut self, busy_regions: &[RegionId]) {
        busy_regions.clone_into(&mut self.scheduler_regions);
    }

    /// Whether the scheduler carries out or undoes a request for `region`.
    pub(crate) fn has_operator(&self, region: RegionId) -> bool {
        self.scheduler_regions.contains(&region)
    }

    pub(crate) fn on_heartbeat_delivered(&mut self, heartbeat: &RegionHeartbeat) {
        if let Some(view) = self.regions.get_mut(&heartbeat.region.id) {
            view.reported = view.reported.max(Some((heartbeat.region.epoch, heartbeat.term)));
        }
    }

    /// Whether the scheduler has heard of the region's current epoch and leader since it started.
    pub(crate) fn is_known_to_scheduler(&self, region: RegionId) -> bool {
        self.regions.get(&region).is_some_and(|view| {
            view.leader()
                .is_some_and(|leader| view.reported == Some((view.region.epoch, leader.term)))
        })
    }

    pub(super) fn on_scheduler_end(&mut self) {
        self.scheduler_regions.clear();
        for view in self.regions.values_mut() {
            view.reported = None;
        }
    }
}
