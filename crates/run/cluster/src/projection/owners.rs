//! What the owners of administrative requests have reported about their work.

use frames::StoreFrame;
use types::{
    admin::LeaderActivity,
    id::{RegionId, StoreId},
    raft::{RaftFact, Role, Term},
    scheduler::RegionHeartbeat,
    view::FactBody,
};

use super::{Projection, RegionView};

impl RegionView {
    pub(super) fn record_election(&mut self, store: StoreId, fact: &FactBody) {
        if let FactBody::Raft(RaftFact::RoleChanged { role: Role::Leader, term, .. }) = fact {
            self.elected.insert(store, *term);
        }
    }

    /// Terms start over once every disk that had them is wiped.
    pub(super) fn forget_lost_terms(&mut self) {
        let highest = self.peers.values().map(|peer| peer.frame.term).max().unwrap_or_default();
        self.elected.retain(|_, term| *term <= highest);
    }

    fn newest_leader_term(&self) -> Term {
        self.elected.values().copied().max().unwrap_or_default()
    }

    /// A leader that is cut off keeps its role, even after its successor has lost the role again.
    /// It knows nothing of what the successor has started, so it must not stand for the region.
    fn current_leader(&self) -> Option<&StoreFrame> {
        self.leader().filter(|leader| leader.term >= self.newest_leader_term())
    }
}

impl Projection {
    /// The winner of the region's newest election, unless it has stepped down or restarted.
    pub(crate) fn leader_of(&self, region: RegionId) -> Option<&StoreFrame> {
        self.regions.get(&region)?.current_leader()
    }

    /// The highest term in which the region has had a leader.
    pub(crate) fn newest_leader_term(&self, region: RegionId) -> Term {
        self.regions.get(&region).map(RegionView::newest_leader_term).unwrap_or_default()
    }

    /// Whether the peer on `store` has won an election in a term after `term`.
    pub(crate) fn was_elected_after(&self, region: RegionId, store: StoreId, term: Term) -> bool {
        let elected = self.regions.get(&region).and_then(|view| view.elected.get(&store));
        elected.is_some_and(|elected| *elected > term)
    }

    pub(crate) fn on_leader_activity(&mut self, store: StoreId, activity: LeaderActivity) {
        if let Some(peer) =
            self.regions.get_mut(&activity.region).and_then(|view| view.peers.get_mut(&store))
        {
            peer.idle_term = activity.idle_term;
        }
    }

    /// The store of the region's current leader, if that has reported that it is idle.
    pub(crate) fn idle_leader(&self, region: RegionId) -> Option<StoreId> {
        let view = self.regions.get(&region)?;
        let leader = view.current_leader()?;
        (view.peers[&leader.id].idle_term == Some(leader.term)).then_some(leader.id)
    }

    pub(crate) fn on_scheduler_output(&mut self, busy_regions: &[RegionId]) {
        busy_regions.clone_into(&mut self.scheduler_regions);
    }

    pub(crate) fn on_repair_report(&mut self, region: RegionId, lacks_store: bool) {
        if let Some(view) = self.regions.get_mut(&region) {
            view.lacks_store = lacks_store;
        }
    }

    /// Drops the scheduler's reports on repairs, which no longer hold.
    pub(crate) fn forget_repairs(&mut self) {
        for view in self.regions.values_mut() {
            view.lacks_store = false;
        }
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
            view.current_leader()
                .is_some_and(|leader| view.reported == Some((view.region.epoch, leader.term)))
        })
    }

    pub(super) fn on_scheduler_end(&mut self) {
        self.scheduler_regions.clear();
        self.scheduler_records.clear();
        self.forget_repairs();
        for view in self.regions.values_mut() {
            view.reported = None;
        }
    }
}
