//! The scheduler's periodic background work (the "patrol"), which cancels stuck operators, repairs
//! replicas and runs the balancers.

use serde::Serialize;
use types::{
    event::EventId,
    id::{PeerId, RegionId},
    io::Output,
    scheduler::{OperatorEnd, OperatorReason, OperatorStep},
    store::PeerMeta,
    time::StoreTime,
    view::{Fact, FactBody},
};

use crate::{
    backoff::FAILED_STEP_BACKOFF_US,
    balance_leader, balance_region,
    region::RegionInfo,
    repair::{self, Repair},
    scheduler::Scheduler,
    steps::{self, PlanContext},
};

/// The minimum interval between balancer runs, in microseconds. Used after a run that created an
/// operator (TinyKV: `MinScheduleInterval`).
pub const MIN_BALANCE_INTERVAL_US: u64 = 10_000;
/// The maximum interval between balancer runs, in microseconds (TinyKV: `MaxScheduleInterval`).
pub const MAX_BALANCE_INTERVAL_US: u64 = 5_000_000;
/// How long to wait for region heartbeats after startup, in microseconds. After this timeout,
/// scheduling begins even if too few regions have sent one. A region without a quorum sends none,
/// so a long timeout would delay the repair of the others (TinyKV: `collectTimeout`, five minutes).
pub const INITIAL_HEARTBEAT_TIMEOUT_US: u64 = 5_000_000;

/// Schedules a balancer's runs with exponential backoff.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub(crate) struct BalancerTimer {
    at: StoreTime,
    interval_us: u64,
}

impl BalancerTimer {
    /// Resets the interval to the minimum if the balancer found work, and increases it by 30%
    /// otherwise.
    fn reschedule(&mut self, found: bool, now: StoreTime) {
        self.interval_us = if found {
            MIN_BALANCE_INTERVAL_US
        } else {
            (self.interval_us * 13 / 10).min(MAX_BALANCE_INTERVAL_US)
        };
        self.at = now.saturating_plus(self.interval_us);
    }
}

/// The next run time of each patrol task.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub(crate) struct PatrolTimers {
    regions: BalancerTimer,
    leaders: BalancerTimer,
    repair_at: StoreTime,
    /// The last region checked for repair.
    last_checked: RegionId,
}

impl PatrolTimers {
    pub(crate) const fn starting_at(now: StoreTime) -> Self {
        let timer = BalancerTimer { at: now, interval_us: MIN_BALANCE_INTERVAL_US };
        Self { regions: timer, leaders: timer, repair_at: now, last_checked: RegionId::ZERO }
    }
}

impl Scheduler {
    /// Cancels operators that cannot succeed, and runs repair and balancing if they are due.
    pub(crate) fn patrol(&mut self, output: &mut Output) {
        for (region, end) in self.operators.operators_to_cancel(&self.plan_context()) {
            self.abandon_step(region, end, output);
        }
        let waited = self.now >= self.started.saturating_plus(INITIAL_HEARTBEAT_TIMEOUT_US);
        self.is_prepared = self.is_prepared || waited || self.cluster.has_enough_heartbeats();
        if !self.is_prepared {
            return;
        }
        if self.options.repair && self.now >= self.timers.repair_at {
            self.timers.repair_at = self.now.saturating_plus(self.options.patrol_us);
            self.repair_next_batch(output);
        }
        if self.options.balance_leader && self.now >= self.timers.leaders.at {
            let found = self.run_leader_balancer(output);
            self.timers.leaders.reschedule(found, self.now);
        }
        if self.options.balance_region && self.now >= self.timers.regions.at {
            let found = self.run_region_balancer(output);
            self.timers.regions.reschedule(found, self.now);
        }
    }

    /// Handles an operator whose current step cannot succeed. If another follower can take over as
    /// leader, the operator continues with it. Otherwise it is canceled, and the replica that it
    /// added is removed. TinyKV keeps this replica, which then counts toward the quorum size
    /// although it may never have any data.
    pub(crate) fn abandon_step(&mut self, region: RegionId, end: OperatorEnd, output: &mut Output) {
        let Some(info) = self.cluster.map().get(region).cloned() else {
            self.operators.end_operator(region, end);
            return;
        };
        let Some(operator) = self.operators.get_mut(region) else {
            return;
        };
        if let Some(target) = operator.target() {
            let until = self.now.saturating_plus(FAILED_STEP_BACKOFF_US);
            self.cluster.back_off(&info, target.store, until);
        }
        let ctx = PlanContext { cluster: &self.cluster, options: &self.options, now: self.now };
        if operator.try_next_successor(&ctx, &info) {
            let step = self.operators.advance_operator(&info, self.table, self.now);
            output.from_scheduler.extend(step);
            return;
        }
        if let Some(added_peer) = operator.added_peer() {
            self.orphan_peers.insert(region, added_peer);
        }
        self.operators.end_operator(region, end);
        self.remove_leftover_peer(&info, output);
    }

    /// The next time at which the scheduler has work to do.
    pub(crate) fn wake_at(&self) -> Option<StoreTime> {
        let options = &self.options;
        let next_patrol = if self.is_prepared {
            let timers = [
                (options.repair, self.timers.repair_at),
                (options.balance_leader, self.timers.leaders.at),
                (options.balance_region, self.timers.regions.at),
            ];
            timers.iter().filter(|(is_on, _)| *is_on).map(|(_, at)| *at).min()
        } else {
            Some(self.started.saturating_plus(INITIAL_HEARTBEAT_TIMEOUT_US))
        };
        next_patrol.into_iter().chain(self.operators.next_deadline(&self.plan_context())).min()
    }

    /// Checks the next batch of regions for repair, resuming where the last run stopped.
    fn repair_next_batch(&mut self, output: &mut Output) {
        let map = self.cluster.map();
        let next = map.regions_after(self.timers.last_checked).take(repair::SCAN_BATCH_SIZE);
        let mut regions: Vec<RegionId> = next.map(RegionInfo::id).collect();
        if regions.len() < repair::SCAN_BATCH_SIZE {
            let wrapped =
                map.iter().map(RegionInfo::id).take_while(|id| *id <= self.timers.last_checked);
            regions.extend(wrapped.take(repair::SCAN_BATCH_SIZE - regions.len()));
        }
        self.timers.last_checked = regions.last().copied().unwrap_or(RegionId::ZERO);
        for region in regions {
            if self.operators.running_count(&repair::REPAIR_REASONS) >= repair::MAX_REPAIRS {
                return;
            }
            self.repair_region(region, output);
            self.report_repair(region, output);
        }
    }

    fn report_repair(&self, region: RegionId, output: &mut Output) {
        let Some(info) = self.cluster.map().get(region) else {
            return;
        };
        let is_idle = self.operators.get(region).is_none();
        let lacks_store = is_idle && repair::lacks_target_store(&self.plan_context(), info);
        let body = FactBody::RepairChecked { lacks_store };
        // A patrol follows a timer, and not an event.
        output.facts.push(Fact { cause: EventId::default(), waited_for: None, region, body });
    }

    fn repair_region(&mut self, region: RegionId, output: &mut Output) {
        if !self.cluster.has_heartbeat_from(region) || self.operators.get(region).is_some() {
            return;
        }
        let Some(info) = self.cluster.map().get(region) else {
            return;
        };
        let ctx = self.plan_context();
        let Some(action) = repair::plan_repair(&ctx, info) else {
            return;
        };
        let info = info.clone();
        let steps = match action {
            Repair::Replace { from, to, .. } => self
                .allocate_peer_id()
                .and_then(|new| steps::plan_move_peer(&self.plan_context(), &info, from, to, new)),
            Repair::Add { to: store } => self
                .allocate_peer_id()
                .map(|id| steps::plan_add_peer(&self.options, PeerMeta { id, store })),
            Repair::Remove { from, .. } => steps::plan_remove_peer(&ctx, &info, from, None),
            Repair::Promote { peer } => Some(vec![OperatorStep::PromoteLearner { peer }]),
        };
        if let Some(steps) = steps {
            self.start_operator(&info, action.reason(), steps, output);
        }
    }

    fn run_leader_balancer(&mut self, output: &mut Output) -> bool {
        let plan = balance_leader::plan_transfer(&self.plan_context(), self.table, &self.operators);
        let Some(plan) = plan else {
            return false;
        };
        let Some(info) = self.cluster.map().get(plan.region).cloned() else {
            return false;
        };
        let steps = vec![OperatorStep::TransferLeader { to: plan.to }];
        self.start_operator(&info, OperatorReason::BalanceLeader, steps, output);
        true
    }

    fn run_region_balancer(&mut self, output: &mut Output) -> bool {
        let mut rng = self.rng.clone();
        let plan =
            balance_region::plan_move(&self.plan_context(), self.table, &self.operators, &mut rng);
        self.rng = rng;
        let Some(plan) = plan else {
            return false;
        };
        let Some(info) = self.cluster.map().get(plan.region).cloned() else {
            return false;
        };
        let steps = self.allocate_peer_id().and_then(|new| {
            steps::plan_move_peer(&self.plan_context(), &info, plan.from, plan.to, new)
        });
        let Some(steps) = steps else {
            return false;
        };
        self.start_operator(&info, OperatorReason::BalanceRegion, steps, output);
        true
    }

    /// Allocates an ID for a new peer, or returns `None` if none is reserved on disk.
    pub(crate) fn allocate_peer_id(&mut self) -> Option<PeerId> {
        self.ids.allocate(self.table, 1).map(PeerId::new)
    }
}
