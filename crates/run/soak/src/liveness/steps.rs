//! The random steps of a liveness run.

use cluster::Server;
use frames::{RegionFrame, action::Action};
use raftstore::Store;
use scheduler::{Scheduler, operator::Operator};
use types::{
    id::StoreId,
    scheduler::{OperatorRequest, OperatorStep},
    store::{AdminCommand, AdminRequest},
};

use super::{
    LivenessRun, Stall,
    faults::{BlockedLink, Faults, StoreFault, has_majority},
    voters,
};
use faults::FaultKind;

/// How long a request waits after a fault or an election. A leader cannot tell a store that has
/// just failed from a healthy one, nor does a new leader know its followers.
const DETECTION_MS: u64 = 800;
const BALANCING_MS: u64 = 6_000;

impl LivenessRun<'_> {
    pub(super) fn scheduler(&self) -> &Scheduler {
        self.sim.server(StoreId::SCHEDULER).and_then(Server::scheduler).expect("the scheduler runs")
    }

    pub(super) fn create_regions(&mut self) -> Result<(), Stall> {
        let count = self.rng.index(4);
        for key in ["t", "m", "f"].into_iter().take(count) {
            self.wait_for_leaders()?;
            self.run_ms(DETECTION_MS)?;
            let region = self.regions()[0].region.id;
            let request = OperatorRequest::Split { region, key: Some(key.into()) };
            self.check_request(Action::Operator { request })?;
        }
        self.wait_for_leaders()?;
        // Long enough to hibernate.
        self.run_ms(2_000)
    }

    pub(super) fn take_random_step(&mut self) -> Result<(), Stall> {
        match self.rng.below(12) {
            0..5 => self.inject_fault(),
            5..9 => return self.send_random_request(),
            9 => return self.drain_store(),
            10 => return self.balance(),
            _ => return self.restart_scheduler(),
        }
        Ok(())
    }

    /// Injects a fault, unless it would leave a region without a majority in the core.
    fn inject_fault(&mut self) {
        let store = self.stores[self.rng.index(self.stores.len())];
        let other = self.stores[self.rng.index(self.stores.len())];
        if !self.faults.is_working(store) {
            return;
        }
        // Without both, a store that sends but does not receive can block or depose any leader.
        let dialect = self.settings().dialect();
        let tolerates_one_way = dialect.pre_vote && dialect.check_quorum;
        let mut faults = self.faults.clone();
        let mut kind = FaultKind::OneWay;
        if tolerates_one_way && faults.link.is_none() && store != other && self.rng.chance(200) {
            faults.link = Some(BlockedLink { from: store, to: other });
        } else if tolerates_one_way && self.rng.chance(200) {
            faults.stores.insert(store, StoreFault::CannotReceive);
        } else {
            let fault = StoreFault::BASIC[self.rng.index(StoreFault::BASIC.len())];
            faults.stores.insert(store, fault);
            kind = fault.kind();
        }
        let regions = self.regions();
        let is_tolerated = |frame: &RegionFrame| {
            self.keeps_majority(frame, &faults) && self.knows_majority(frame, &faults)
        };
        if regions.iter().all(is_tolerated) {
            self.act(faults.action(store, &self.stores));
            self.faults = faults;
            *self.report.faults.entry(kind).or_default() += 1;
        }
    }

    /// Whether the core has a majority now, and after each step that may already be on its way.
    fn keeps_majority(&self, frame: &RegionFrame, faults: &Faults) -> bool {
        let mut voters = voters(frame);
        let operator = self.scheduler().operators().get(frame.region.id);
        let mut steps = operator.into_iter().flat_map(Operator::remaining_steps);
        while has_majority(&voters, |store| faults.is_in_core(store)) {
            match steps.next() {
                Some(OperatorStep::AddPeer { peer } | OperatorStep::PromoteLearner { peer })
                    if !voters.contains(&peer.store) =>
                {
                    voters.push(peer.store);
                }
                Some(OperatorStep::RemovePeer { peer }) => {
                    voters.retain(|store| *store != peer.store);
                }
                Some(_) => {}
                None => return true,
            }
        }
        false
    }

    /// Whether the core also has a majority in the membership that one of its voters has applied.
    /// If only the leader knows that a change is committed, the others still need the old quorum.
    fn knows_majority(&self, frame: &RegionFrame, faults: &Faults) -> bool {
        let core = voters(frame).into_iter().filter(|store| faults.is_in_core(*store));
        let stores = core.filter_map(|store| self.sim.server(store).and_then(Server::store));
        let groups = stores.flat_map(Store::groups);
        groups.filter(|(region, _)| region.id == frame.region.id).any(|(region, raft)| {
            let peers = region.peers.iter().filter(|peer| raft.conf_state().is_voter(peer.id));
            let applied: Vec<StoreId> = peers.map(|peer| peer.store).collect();
            has_majority(&applied, |store| faults.is_in_core(store))
        })
    }

    fn send_random_request(&mut self) -> Result<(), Stall> {
        self.run_ms(DETECTION_MS)?;
        self.wait_for_leaders()?;
        self.run_ms(DETECTION_MS)?;
        let mut regions = self.available_regions();
        // A request would race with the operator's step.
        regions.retain(|frame| !self.has_operator(frame.region.id));
        let Some(frame) = self.rng.pick(&regions) else {
            return Ok(());
        };
        let Some(leader) = frame.leader else {
            return Ok(());
        };
        let region = frame.region.id;
        let before = voters(&frame);
        let member = frame.region.peers[self.rng.index(frame.region.peers.len())];
        let from = if self.rng.chance(400) { leader } else { member.store };
        let mut after = before.clone();
        after.retain(|store| *store != from);
        let mut outsiders = self.stores.clone();
        outsiders.retain(|store| frame.region.peer_on(*store).is_none());
        // A user may add a voter on a faulty store, and lose the quorum that way.
        if !self.settings().via_learner {
            outsiders.retain(|store| self.faults.is_unaffected(*store));
        }
        let operator = |request| Action::Operator { request };
        let mut target = None;
        let action = match (self.rng.below(6), self.rng.pick(&outsiders)) {
            (0, _) if member.store != leader => {
                after.clone_from(&before);
                target = Some(member.store);
                operator(OperatorRequest::TransferLeader { region, to: member.store })
            }
            (1, _) if member.store != leader && self.faults.is_working(leader) => {
                after.clone_from(&before);
                target = Some(member.store);
                let command = AdminCommand::SendSnapshot { to: member.id };
                Action::Admin { store: leader, request: AdminRequest { region, command } }
            }
            (2 | 3, Some(to)) => {
                after.push(to);
                target = Some(to);
                operator(OperatorRequest::MovePeer { region, from, to })
            }
            _ => operator(OperatorRequest::RemovePeer { region, store: from }),
        };
        let is_usable = |store| self.faults.is_unaffected(store);
        let has_successor =
            after.iter().any(|store| is_usable(*store) && self.offline != Some(*store));
        let is_feasible = has_majority(&before, is_usable)
            && has_majority(&after, is_usable)
            && has_successor
            && target.is_none_or(is_usable);
        if is_feasible { self.check_request(action) } else { self.check_request_ends(action) }
    }

    fn drain_store(&mut self) -> Result<(), Stall> {
        let store = self.stores[self.rng.index(self.stores.len())];
        if self.offline.is_some() || !self.settings().repair || !self.faults.is_working(store) {
            return Ok(());
        }
        self.offline = Some(store);
        self.check_request(Action::Operator { request: OperatorRequest::TakeOffline { store } })
    }

    /// Balances for a while, during which writes must commit.
    fn balance(&mut self) -> Result<(), Stall> {
        self.set_balancing(true);
        self.run_ms(BALANCING_MS)?;
        self.check_writes()?;
        self.set_balancing(false);
        Ok(())
    }

    fn set_balancing(&mut self, is_on: bool) {
        for name in ["balance_region", "balance_leader"] {
            self.act(Action::Set { name: name.to_owned(), value: u64::from(is_on) });
        }
    }

    fn restart_scheduler(&mut self) -> Result<(), Stall> {
        self.act(Action::Crash { store: StoreId::SCHEDULER });
        self.act(Action::Start { store: StoreId::SCHEDULER });
        *self.report.faults.entry(FaultKind::SchedulerRestart).or_default() += 1;
        self.run_ms(DETECTION_MS)
    }
}
