//! A store run: a cluster with clients goes through a fault phase and a healing phase under all
//! checks. Multi-region runs add a scheduler.

mod final_write;
mod fixed_steps;
mod leader_faults;
mod membership;
mod merge;
mod message_faults;
mod operator;
mod plan;
mod progress;
mod quorum_loss;
mod reason;
mod regions;
mod settle;
mod shrink;
mod text;

use std::{collections::BTreeMap, fmt::Display};

use cluster::{
    HostEvent, Observed, Server,
    checker_adapter::{check_events, new_checker},
    decode_key,
    simulator::{ScriptStep, Simulation},
};
use frames::action::Action;
use invariants::{Checker, Moment};
use linearizability::{Budget, History, Verdict, check};
use message_faults::MessageFaults;
use operator::Operator;
use plan::LastingFault;
use raftstore::Refused;
use reason::Reason;
use scheduler::Scheduler;
use text::format_operation;
use types::{
    id::{RegionId, StoreId},
    io::Stop,
    scheduler::{OperatorEnd, OperatorView},
    time::VirtualTime,
    view::FactBody,
};

use super::{
    Activity, ExpectedUnavailable, InjectedBug, Profile, RareEvent, SeedReport, SoakMetrics,
    history::{count_outcomes, count_replica_reads},
};
use crate::runs::effective_faults;
use faults::FaultKind;

pub(super) use plan::Plan;
pub(super) use shrink::{run_again, shrink};

/// The budget for the linearizability check. Few histories need even 1% of it. The most expensive
/// ones have many unknown outcomes on one key.
const LINEARIZABILITY_BUDGET: Budget = Budget { steps: 1_000_000_000, cache_size: 1 << 21 };
/// Maximum number of preceding operations shown with a linearizability failure.
const MAX_TRACE_OPERATIONS: usize = 30;

/// Runs a cluster of stores with this seed, and with the injected bug if there is one.
pub(super) fn run(seed: u64, profile: Profile, bug: Option<InjectedBug>, report: &mut SeedReport) {
    let mut soak_run = SoakRun::new(Plan::for_seed(seed, profile, bug), bug);
    let end = soak_run.run_fault_and_healing_phases();
    soak_run.fill_report(report);
    if let Ok(End::Unavailable(expected_unavailable)) = end {
        report.unavailable.push(expected_unavailable);
    }
    if let Err(reason) = end.and_then(|_| soak_run.check_history(report)) {
        report.failures.push(soak_run.failure(seed, &reason));
    }
}

/// Runs the fault phase of a multi-raft seed and returns the run hash and the state hash.
pub(crate) fn run_and_state_hashes(seed: u64) -> (u64, u64) {
    let mut plan = Plan::generate(seed, Profile::MultiRaft);
    // WebAssembly cannot catch panics.
    plan.config.host.catch_panics = false;
    let mut soak_run = SoakRun::new(plan, None);
    if let Err(reason) = soak_run.run_faults() {
        panic!("{}", soak_run.failure(seed, &reason));
    }
    let run = soak_run.sim.conductor().run_hash();
    (run, soak_run.sim.state_hash())
}

/// How a run without a violation ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum End {
    /// The core (the healed stores) converged and accepted new writes.
    Converged,
    /// The healed stores could not converge, which is expected after these faults.
    Unavailable(ExpectedUnavailable),
}

/// A store run in progress.
struct SoakRun {
    plan: Plan,
    sim: Simulation,
    checker: Checker,
    metrics: SoakMetrics,
    client_history: cluster::History,
    message_faults: MessageFaults,
    operator: Operator,
    /// The target of each region that was merged. The disks may no longer show it, because a wiped
    /// one loses its tombstones.
    merged_regions: BTreeMap<RegionId, RegionId>,
    /// How the current fault of a leader ends, or `None` if there is no such fault.
    recovery: Option<leader_faults::Recovery>,
    /// With an injected bug, the run continues after an illegal message, until an invariant is
    /// violated.
    has_injected_bug: bool,
    scheduler_changes: quorum_loss::SchedulerChanges,
    /// Number of times each kind of fault took effect during the fault phase, or `None` until that
    /// phase has ended.
    effective_faults: Option<BTreeMap<FaultKind, u64>>,
    /// Number of times a store detected an injected corrupt row at startup.
    corrupt_starts: u64,
    /// Whether the run has ended with a bare quorum, of which one store had the newest entry.
    has_bare_quorum: bool,
    /// Number of wiped stores that rejoined with a new ID before healing.
    returned_stores: u64,
    /// A counter that makes each value written by the verification clients unique.
    written_values: u64,
    /// The size of the largest entry that any leader has replicated.
    largest_entry_bytes: u64,
    /// The steps taken during the fault phase, with their times. An entry without a step records
    /// only that the simulation paused at that time.
    chosen_steps: Vec<(VirtualTime, Option<ScriptStep>)>,
    /// The sequence number of the event at which the run is aborted. The shrinker sets this limit.
    stops_at: u64,
}

impl SoakRun {
    /// Creates a run with `bug` active, or with the correct rules if it is `None`.
    fn new(plan: Plan, bug: Option<InjectedBug>) -> Self {
        let rule_registries = bug.map(|bug| bug.rule_registries).unwrap_or_default();
        let mut sim = Simulation::with_registries(plan.config.clone(), rule_registries);
        sim.conductor_mut().stop_recording();
        sim.conductor_mut().ignore_data();
        let region = sim.conductor().region();
        let checker = new_checker(region);
        let metrics = SoakMetrics::new(region.id);
        let seed = plan.config.host.seed;
        let message_faults = MessageFaults::new(seed, plan.message_faults.clone());
        let operator = Operator::new(seed, plan.region_commands.clone());
        let mut soak_run = Self {
            message_faults,
            operator,
            merged_regions: BTreeMap::new(),
            recovery: None,
            has_injected_bug: bug.is_some(),
            scheduler_changes: quorum_loss::SchedulerChanges::default(),
            plan,
            sim,
            checker,
            metrics,
            client_history: cluster::History::default(),
            effective_faults: None,
            corrupt_starts: 0,
            has_bare_quorum: false,
            returned_stores: 0,
            written_values: 0,
            largest_entry_bytes: 0,
            chosen_steps: Vec::new(),
            stops_at: u64::MAX,
        };
        if let Some(bug) = bug {
            soak_run.inject_bug(&bug);
        }
        soak_run
    }

    /// Activates `bug` on all stores or on the scheduler, depending on which rule registry contains
    /// it. A wiped store that rejoins with a new ID uses the correct rules.
    fn inject_bug(&mut self, bug: &InjectedBug) {
        let mut machines = Vec::new();
        if bug.rule_registries.stores.contains(bug.name) {
            machines = self.store_ids();
        }
        if bug.rule_registries.scheduler.contains(bug.name) {
            machines.push(StoreId::SCHEDULER);
        }
        for store in machines {
            let name = Some(bug.name.to_owned());
            drop(self.sim.act(Action::Rule { store, name }));
        }
    }

    fn now(&self) -> VirtualTime {
        self.sim.conductor().now()
    }

    fn moment(&self) -> Moment {
        self.sim.conductor().moment()
    }

    fn run_fault_and_healing_phases(&mut self) -> Result<End, Reason> {
        self.run_faults()?;
        self.effective_faults = Some(effective_faults(&self.sim));
        self.returned_stores = self.count_replaced_stores();
        self.heal();
        if self.is_multi_region() {
            self.wait_for_all_regions()
        } else {
            self.wait_for_one_region()
        }
    }

    /// Whether this is a multi-region run with a scheduler.
    fn is_multi_region(&self) -> bool {
        self.plan.profile == Profile::MultiRaft
    }

    /// Returns the IDs of all current stores, excluding the scheduler.
    fn store_ids(&self) -> Vec<StoreId> {
        self.sim
            .conductor()
            .saved_state()
            .stores
            .into_iter()
            .map(|store| store.id)
            .filter(|id| *id != StoreId::SCHEDULER)
            .collect()
    }

    /// Returns the scheduler, if the cluster has one and it is running.
    fn scheduler(&self) -> Option<&Scheduler> {
        self.sim.server(StoreId::SCHEDULER)?.scheduler()
    }

    /// Performs an action, ignoring it if it is currently invalid.
    fn act(&mut self, action: Action) {
        self.try_act(action);
    }

    /// Performs an action, and returns whether it was valid.
    fn try_act(&mut self, action: Action) -> bool {
        if self.effective_faults.is_none() {
            let script_step = ScriptStep::Act(action.clone());
            self.chosen_steps.push((self.now(), Some(script_step)));
        }
        self.sim.act(action).is_ok()
    }

    /// Runs the fault and healing phases, then checks that the client history is linearizable.
    fn run_and_check(&mut self, report: &mut SeedReport) -> Result<(), Reason> {
        self.run_fault_and_healing_phases()?;
        let history = self.sim.conductor_mut().take_history();
        self.client_history.extend(history);
        self.check_history(report)
    }

    /// Advances time to `until`, and checks the invariants after each step.
    fn advance_to(&mut self, until: VirtualTime) -> Result<(), Reason> {
        loop {
            let advanced = self.sim.advance(until);
            self.check_invariants()?;
            if self.sim.conductor().event().seq >= self.stops_at {
                return Err(Reason::StopReached);
            }
            if !advanced {
                return Ok(());
            }
        }
    }

    fn check_invariants(&mut self) -> Result<(), Reason> {
        let observed = self.sim.take_observed();
        self.metrics.record(&observed);
        check_events(&mut self.checker, &observed).map_err(Reason::Violation)?;
        if self.is_multi_region() {
            self.check_scheduler_keeps_quorums(&observed)?;
        }
        let mut active_stores: Vec<StoreId> =
            observed.iter().map(|observed| observed.store).collect();
        active_stores.dedup();
        for store in active_stores {
            self.check_follower_progress(store)?;
            self.check_no_illegal_message(store)?;
        }
        for Observed { store, host_event, .. } in observed {
            match host_event {
                HostEvent::Stopped(Stop::CorruptRow { .. })
                    if self.plan.lost_disks.contains(&store) =>
                {
                    self.corrupt_starts += 1;
                }
                HostEvent::Stopped(stop) => return Err(Reason::Stopped(store, stop)),
                HostEvent::Fact(fact) => {
                    if let FactBody::Merged { target } = fact.body {
                        self.merged_regions.insert(fact.region, target);
                    }
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// Checks that the store has received no message that a correct peer would never send.
    fn check_no_illegal_message(&self, store: StoreId) -> Result<(), Reason> {
        let running = self.sim.server(store).and_then(Server::store);
        let has_refused = running
            .is_some_and(|store| store.refusal_counts().contains_key(&Refused::ImpossibleMessage));
        if has_refused && !self.has_injected_bug {
            return Err(Reason::IllegalMessage(store));
        }
        Ok(())
    }

    /// Adds this run's statistics to `report`. Failures are added separately.
    fn fill_report(&mut self, report: &mut SeedReport) {
        let now = self.now();
        let history = self.sim.conductor_mut().take_history();
        self.client_history.extend(history);
        let outcomes = count_outcomes(&self.client_history);
        count_replica_reads(&self.client_history, report);
        report.events += self.sim.conductor().event().seq;
        let activity = Activity {
            virtual_us: now.get(),
            leader_us: self.metrics.leader_us(now),
            acknowledged: outcomes.acknowledged,
        };
        report.activity.insert(self.plan.profile, activity);
        let mut effective_faults =
            self.effective_faults.clone().unwrap_or_else(|| effective_faults(&self.sim));
        effective_faults.retain(|kind, _| self.plan.profile.has_fault(*kind));
        report.add_fault_counts(&effective_faults);
        report.add_fault_counts(&self.message_faults.counts);
        let counts = self.checker.counts();
        let stores = self.sim.conductor().settings().stores;
        let core = u64::try_from(self.plan.core.len()).expect("store count fits");
        for (event, times) in [
            (RareEvent::LeaderChange, counts.leader_changes),
            (RareEvent::Truncation, counts.truncations),
            (RareEvent::Restart, counts.restarts),
            (RareEvent::SplitVote, self.metrics.split_votes()),
            (RareEvent::EntriesLost, self.sim.counts().entries_lost),
            (RareEvent::TransferCompleted, counts.transfers_completed),
            (RareEvent::TransferAborted, counts.transfers_aborted),
            (RareEvent::ReadByRound, counts.reads_by_round),
            (RareEvent::ReadByLease, counts.reads_by_lease),
            (RareEvent::SnapshotInstall, self.metrics.region_counts().snapshots),
            (RareEvent::Compaction, counts.compactions),
            (RareEvent::UnknownOutcome, outcomes.unknown),
            (RareEvent::LateOutcome, outcomes.late),
            (RareEvent::DiskFull, self.sim.counts().full_disks),
            (RareEvent::CorruptRow, self.corrupt_starts),
            (RareEvent::WipedReturn, self.returned_stores),
            (RareEvent::LeanCore, u64::from(core < stores && !self.has_bare_quorum)),
        ] {
            report.add_event_count(event, times);
        }
        if self.is_multi_region() {
            self.add_region_counts(report);
        } else {
            report.add_event_count(RareEvent::BareQuorum, u64::from(self.has_bare_quorum));
        }
        report.run_hash = self.sim.conductor().run_hash();
    }

    fn add_region_counts(&self, report: &mut SeedReport) {
        let counts = self.checker.counts();
        let regions = self.metrics.region_counts();
        let fault_counts = self.sim.conductor().fault_counts();
        for (event, times) in [
            (RareEvent::SessionRetry, fault_counts.session_repeats),
            (RareEvent::Hibernation, regions.hibernations),
            (RareEvent::Split, regions.splits),
            (RareEvent::SplitLeaderChange, regions.split_leader_changes),
            (RareEvent::JointPhase, counts.joint_phases),
            (RareEvent::JointLeaderChange, counts.joint_leader_changes),
            (RareEvent::PeerRemoved, regions.removals),
            (RareEvent::Membership, counts.conf_changes),
            (RareEvent::OperatorFinished, self.count_finished_operators(|_| true)),
            (RareEvent::Merge, regions.merges_committed),
            (RareEvent::MergeRollback, regions.merges_rolled_back),
            (RareEvent::MergeByScheduler, self.count_finished_operators(merge::is_automatic_merge)),
            (RareEvent::MergeLaggingSource, regions.lagging_sources),
            (RareEvent::MergeMissed, regions.merged_peers - regions.merges_committed),
        ] {
            report.add_event_count(event, times);
        }
    }

    /// Counts the scheduler operators that finished and have not been evicted from the scheduler's
    /// history.
    fn count_finished_operators(&self, is_wanted: fn(&OperatorView) -> bool) -> u64 {
        let finished = self
            .scheduler()
            .into_iter()
            .flat_map(|scheduler| scheduler.operators().ended())
            .filter(|ended| ended.end == Some(OperatorEnd::Finished) && is_wanted(ended));
        u64::try_from(finished.count()).expect("count fits in u64")
    }

    /// Counts the running stores that were wiped and rejoined with a new ID.
    fn count_replaced_stores(&self) -> u64 {
        let stores = self.sim.conductor().settings().stores;
        let replacements =
            self.sim.conductor().running_stores().into_iter().filter(|(id, _)| id.get() > stores);
        u64::try_from(replacements.count()).expect("store count fits")
    }

    /// Checks that the client history is linearizable (R16).
    fn check_history(&self, report: &mut SeedReport) -> Result<(), Reason> {
        let invalid = |error: &dyn Display| Reason::History {
            region: None,
            what: format!("invalid history: {error}"),
            trace: Vec::new(),
        };
        let operations = self.client_history.convert().map_err(|error| invalid(&error))?;
        let history = History::new(operations).map_err(|error| invalid(&error))?;
        match check(&history, LINEARIZABILITY_BUDGET).verdict {
            Verdict::Linearizable { .. } => Ok(()),
            Verdict::Unknown { .. } => {
                report.unknown += 1;
                Ok(())
            }
            Verdict::NotLinearizable { key, prefix, blocked, .. } => {
                let all = history.operations();
                let (_, key) = decode_key(&key);
                let what = format!(
                    "key {} is not linearizable at {}",
                    String::from_utf8_lossy(&key),
                    format_operation(&all[blocked])
                );
                let from = prefix.len().saturating_sub(MAX_TRACE_OPERATIONS);
                let trace = prefix[from..]
                    .iter()
                    .chain([&blocked])
                    .map(|position| format_operation(&all[*position]))
                    .collect();
                let region = self.region_of(&key);
                Err(Reason::History { region, what, trace })
            }
        }
    }
}

#[cfg(test)]
mod tests;
