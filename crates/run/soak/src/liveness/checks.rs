//! What a liveness run requires, and how soon.

use frames::{OperationState, RegionFrame, action::Action};
use types::{
    admin::{AdminError, AdminState},
    id::{ClientId, RegionId, StoreId},
    scheduler::OperatorEnd,
    store::Command,
    time::US_PER_MS,
};

use super::{LivenessRun, Stall, faults::has_majority, voters};

const POLL_INTERVAL_MS: u64 = 200;
/// Allows for an election, and for a client that tries each faulty store first.
const WRITE_TIMEOUT_MS: u64 = 15_000;
const REQUEST_TIMEOUT_MS: u64 = 5_000;
/// Allows for `store_down_ms`, and for an attempt on each faulty store for each lost replica.
const REPAIR_TIMEOUT_MS: u64 = 60_000;

const CLIENT: ClientId = ClientId::new(1_000);

impl LivenessRun<'_> {
    /// Runs for at least `ms`. Fails if a membership change leaves a region without a quorum.
    pub(super) fn run_ms(&mut self, ms: u64) -> Result<(), Stall> {
        for _ in 0..ms.div_ceil(POLL_INTERVAL_MS) {
            self.oracle
                .run_ms(&mut self.sim, POLL_INTERVAL_MS)
                .map_err(|wrong| Stall { region: None, what: wrong.to_string() })?;
            for frame in self.regions() {
                let voters = voters(&frame);
                if !has_majority(&voters, |store| self.faults.is_working(store)) {
                    let what = format!("a membership change cost the quorum, leaving {voters:?}");
                    return Err(Stall { region: Some(frame.region.id), what });
                }
            }
        }
        Ok(())
    }

    /// Runs until `check` passes, or returns its error after `timeout_ms`.
    pub(super) fn wait_for<T>(
        &mut self,
        timeout_ms: u64,
        mut check: impl FnMut(&mut Self) -> Result<T, Stall>,
    ) -> Result<T, Stall> {
        let deadline = self.sim.conductor().now().plus(timeout_ms * US_PER_MS);
        loop {
            let result = check(self);
            if result.is_ok() || self.sim.conductor().now() >= deadline {
                return result;
            }
            self.run_ms(POLL_INTERVAL_MS)?;
        }
    }

    /// The regions for which Raft promises progress. A leader can come to rely on a store behind
    /// the blocked link, which is usable for that leader but not for every other.
    pub(super) fn available_regions(&mut self) -> Vec<RegionFrame> {
        let mut regions = self.regions();
        regions.retain(|frame| has_majority(&voters(frame), |store| self.faults.is_in_core(store)));
        regions
    }

    pub(super) fn wait_for_leaders(&mut self) -> Result<(), Stall> {
        self.wait_for(WRITE_TIMEOUT_MS, |run| {
            for frame in run.available_regions() {
                // An idle leader cannot notice that its disk is full.
                let can_lead =
                    |store| run.faults.is_working(store) || run.sim.conductor().is_disk_full(store);
                if !frame.leader.is_some_and(can_lead) {
                    let what = "no leader was elected".to_owned();
                    return Err(Stall { region: Some(frame.region.id), what });
                }
            }
            Ok(())
        })
    }

    /// Writes to each region. The client gives up on an unresponsive store after its timeout, so
    /// the write is submitted again until the deadline.
    pub(super) fn check_writes(&mut self) -> Result<(), Stall> {
        for frame in self.available_regions() {
            let command = Command::put([&frame.region.start[..], b"0"].concat(), "value");
            self.trace.push(format!("{}: {command:?}", self.sim.conductor().now()));
            let mut id = self.sim.conductor_mut().submit_as_client(CLIENT, command.clone());
            self.wait_for(WRITE_TIMEOUT_MS, |run| {
                match run.sim.conductor().operation_state(CLIENT, id) {
                    Some(OperationState::Done { .. }) => return Ok(()),
                    Some(OperationState::Open) => {}
                    _ => id = run.sim.conductor_mut().submit_as_client(CLIENT, command.clone()),
                }
                Err(Stall { region: Some(frame.region.id), what: "no write committed".to_owned() })
            })?;
            self.acknowledged += 1;
        }
        Ok(())
    }

    /// Sends a request that must succeed, unless an operator that the scheduler starts while the
    /// request is in flight changes the region first.
    pub(super) fn check_request(&mut self, action: Action) -> Result<(), Stall> {
        let region = action.region();
        let what = format!("{action:?}");
        let canceled = self.canceled_operators(region);
        match self.send_request(action, REQUEST_TIMEOUT_MS)? {
            AdminState::Done => Ok(()),
            AdminState::Interrupted(AdminError::RegionChanged)
            | AdminState::Failed(AdminError::RegionChanged)
                if self.canceled_operators(region) > canceled =>
            {
                Ok(())
            }
            state => Err(Stall { region, what: format!("the feasible {what} is {state:?}") }),
        }
    }

    fn canceled_operators(&self, region: Option<RegionId>) -> usize {
        let ended = self.scheduler().operators().ended();
        ended
            .filter(|at| Some(at.region) == region && at.end == Some(OperatorEnd::Canceled))
            .count()
    }

    /// Sends a request that may be impossible. It must succeed, or fail with a reason.
    pub(super) fn check_request_ends(&mut self, action: Action) -> Result<(), Stall> {
        let region = action.region();
        let what = format!("{action:?}");
        let timeout_ms = self.settings().store_down_ms + REQUEST_TIMEOUT_MS;
        match self.send_request(action, timeout_ms)? {
            state @ (AdminState::Pending | AdminState::Interrupted(AdminError::TimedOut)) => {
                Err(Stall { region, what: format!("{what} was not refused, but is {state:?}") })
            }
            _ => Ok(()),
        }
    }

    fn send_request(&mut self, action: Action, timeout_ms: u64) -> Result<AdminState, Stall> {
        self.act(action);
        for _ in 0..timeout_ms / POLL_INTERVAL_MS {
            self.run_ms(POLL_INTERVAL_MS)?;
            let request = self.sim.conductor_mut().frame().admin.pop();
            let state = request.expect("the request is tracked").state;
            if !state.is_pending() {
                return Ok(state);
            }
        }
        Ok(AdminState::Pending)
    }

    /// Waits until each region has the replicas that it should have, if there are stores for them.
    pub(super) fn check_repairs(&mut self) -> Result<(), Stall> {
        self.wait_for(REPAIR_TIMEOUT_MS, |run| {
            for frame in run.available_regions() {
                if let Some(what) = run.missing_repair(&frame) {
                    return Err(Stall { region: Some(frame.region.id), what });
                }
            }
            Ok(())
        })
    }

    fn missing_repair(&self, frame: &RegionFrame) -> Option<String> {
        let settings = self.settings();
        let voters = voters(frame);
        if !settings.repair {
            return (!frame.learners.is_empty()).then(|| "a learner was left behind".to_owned());
        }
        if voters.len() as u64 > settings.replicas {
            return Some(format!("an extra voter was left among {voters:?}"));
        }
        let is_spare = |store: &&StoreId| {
            !voters.contains(store)
                && self.faults.is_unaffected(**store)
                && self.offline != Some(**store)
        };
        // Without a spare store, repair keeps trying the faulty ones.
        let spare = self.stores.iter().find(is_spare)?;
        let is_lost =
            |store: &StoreId| !self.faults.is_working(*store) || self.offline == Some(*store);
        let is_complete = voters.len() as u64 == settings.replicas
            && frame.learners.is_empty()
            && !voters.iter().any(is_lost);
        (!is_complete).then(|| format!("repair left the voters {voters:?} and did not use {spare}"))
    }

    pub(super) fn has_operator(&self, region: RegionId) -> bool {
        self.scheduler().operators().get(region).is_some()
    }
}
