//! A trial runs a raw group under random faults, for one seed, Raft dialect and rule table.
//! Invariants R1 to R15 are checked after every step. The group is then *healed*: all faults end,
//! and the group must converge (R17).

mod plan;
mod reproduce;
mod settle;
mod steps;

use std::collections::BTreeMap;

use cluster::{
    HostEvent,
    checker_adapter::check_events,
    progress_probe,
    rng::Rng,
    sim::{ScriptStep, Simulation},
};
use frames::action::Action;
use invariants::{Checker, Counts, Observation, Violation};
use plan::{MAX_DURATION_MS, TrialPlan};
use raft::{CORRECT, Rules};
use steps::{StepEffects, Transferee};
use types::{
    event::EventId,
    id::{RegionId, StoreId},
    io::Stop,
    raft::{Preset, Term},
    time::{US_PER_MS, VirtualTime},
};

use super::GroupNode;
use crate::{
    FaultKind,
    soak::{SoakMetrics, first_line},
};

pub use reproduce::{record_failing_trial, run_again, shrink_trial};

/// The parameters of a trial, which fully determine its outcome.
#[derive(Debug, Clone, Copy)]
pub struct Trial {
    pub seed: u64,
    pub preset: Preset,
    /// The Raft rules of all peers: the correct ones, or a set with an injected bug.
    pub rules: &'static Rules,
    /// Number of messages to deliver before the fault phase ends.
    pub messages: u64,
    /// Whether to fail if a peer receives a message that no correct peer would send. Disable this
    /// with an injected bug, so that the message is dropped and the trial continues until an
    /// invariant is violated.
    pub strict: bool,
    /// Whether clocks run at half to double speed, as in the web app. Reads then use leases that
    /// are short enough for this drift.
    pub has_wide_drift: bool,
}

/// Statistics from a successful trial.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct TrialStats {
    /// Event counts collected by the invariant checker.
    pub counts: Counts,
    /// Number of messages delivered.
    pub messages: u64,
    /// Number of crashes that lost unpersisted log entries.
    pub entries_lost: u64,
    /// Virtual duration of the fault phase, in microseconds.
    pub faults_us: u64,
    /// Virtual time from healing to convergence, in microseconds.
    pub settled_us: u64,
    /// Number of events processed.
    pub events: u64,
    /// Virtual time with a leader, in microseconds.
    pub leader_us: u64,
    /// Number of terms with two or more candidates and no leader.
    pub split_votes: u64,
    /// Number of requests acknowledged.
    pub requests_done: u64,
    /// Number of times each kind of fault took effect before healing.
    pub effective_faults: BTreeMap<FaultKind, u64>,
    pub run_hash: u64,
}

/// A failed trial. Its `Display` output is a single line.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("seed {seed}, preset {}, event {event}: {reason}", .preset.name())]
pub struct Failure {
    pub seed: u64,
    pub preset: Preset,
    pub region: RegionId,
    /// The event that was being handled.
    pub event: EventId,
    pub reason: Reason,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Reason {
    /// An invariant was violated, such as R17 (liveness).
    #[error("{0}")]
    Violation(Box<Violation>),
    /// A store stopped because of an inconsistent disk or a panic.
    #[error("{store} stopped: {}", first_line(.stop))]
    Stopped { store: StoreId, stop: Stop },
    /// A peer received a message that no correct peer would send.
    #[error("{store} received an illegal message: {message}")]
    Impossible {
        /// The store that received the message.
        store: StoreId,
        /// The receiver's term.
        term: Term,
        /// The error that the receiver reported.
        message: String,
    },
}

impl Trial {
    /// Creates a trial with the correct rules and 1,000 messages.
    #[must_use]
    pub const fn new(seed: u64, preset: Preset) -> Self {
        Self { seed, preset, rules: &CORRECT, messages: 1_000, strict: true, has_wide_drift: false }
    }
}

/// Runs a trial. A panic in a node is reported as a stopped store.
///
/// # Errors
///
/// Returns the first [`Failure`].
pub fn run(trial: &Trial) -> Result<TrialStats, Failure> {
    let mut trial_run = TrialRun::new(trial);
    trial_run.run_all_phases().map_err(|reason| trial_run.failure(reason))
}

/// A trial in progress.
struct TrialRun {
    trial: Trial,
    plan: TrialPlan,
    rng: Rng,
    sim: Simulation<GroupNode>,
    checker: Checker,
    metrics: SoakMetrics,
    effects: StepEffects,
    /// Crashed stores that must not be restarted while convergence with a minimal quorum is
    /// checked.
    kept_down: Vec<StoreId>,
    /// The steps taken during the fault phase, with their times. An entry without a step records
    /// only that the simulation paused at that time.
    chosen_steps: Vec<(VirtualTime, Option<ScriptStep>)>,
    /// The time at which all faults ended, or `None` during the fault phase.
    healed_at: Option<VirtualTime>,
    /// Number of times each kind of fault took effect before healing.
    effective_faults: BTreeMap<FaultKind, u64>,
}

impl TrialRun {
    fn new(trial: &Trial) -> Self {
        Self::with_plan(trial, TrialPlan::generate(trial))
    }

    fn with_plan(trial: &Trial, plan: TrialPlan) -> Self {
        let mut sim = Simulation::with_setup(plan.config.clone(), plan.setup.clone());
        sim.conductor_mut().stop_recording();
        sim.conductor_mut().ignore_data();
        let region = sim.conductor().region();
        let peers = region.peers.iter().map(|peer| peer.id);
        let mut checker = Checker::new();
        checker.assume_full_history();
        checker.bootstrap(region.id, &plan.setup.initial_members(peers));
        let metrics = SoakMetrics::new(region.id);
        Self {
            trial: *trial,
            rng: Rng::new(&("deeds", trial.seed)),
            effects: StepEffects::default(),
            kept_down: Vec::new(),
            chosen_steps: Vec::new(),
            healed_at: None,
            effective_faults: BTreeMap::new(),
            plan,
            sim,
            checker,
            metrics,
        }
    }

    fn now(&self) -> VirtualTime {
        self.sim.conductor().now()
    }

    fn run_all_phases(&mut self) -> Result<TrialStats, Reason> {
        self.run_faults()?;
        self.record_fault_phase_end();
        self.heal_and_converge()?;
        Ok(self.stats())
    }

    /// Records the end time and the fault counts of the fault phase. Later faults only test
    /// recovery and are not counted.
    fn record_fault_phase_end(&mut self) {
        self.healed_at = Some(self.now());
        self.effective_faults = crate::effective_faults(&self.sim);
    }

    fn stats(&self) -> TrialStats {
        let host = self.sim.counts();
        let healed = self.healed_at.unwrap_or_else(|| self.now());
        TrialStats {
            counts: self.checker.counts(),
            messages: host.messages,
            entries_lost: host.entries_lost,
            faults_us: healed.get(),
            settled_us: self.now().since(healed),
            events: self.sim.conductor().event().seq,
            leader_us: self.metrics.leader_us(self.now()),
            split_votes: self.metrics.split_votes(),
            requests_done: host.requests_done,
            effective_faults: self.effective_faults.clone(),
            run_hash: self.sim.conductor().run_hash(),
        }
    }

    fn failure(&self, reason: Reason) -> Failure {
        Failure {
            seed: self.trial.seed,
            preset: self.trial.preset,
            region: self.sim.conductor().region().id,
            event: self.sim.conductor().event(),
            reason,
        }
    }

    /// Runs faults, operator steps and client commands until enough messages have been delivered.
    fn run_faults(&mut self) -> Result<(), Reason> {
        let mut step_at = VirtualTime::ZERO;
        let mut submit_at = VirtualTime::ZERO;
        let end = VirtualTime::new(MAX_DURATION_MS * US_PER_MS);
        while self.sim.counts().messages < self.trial.messages && self.now() < end {
            let next = step_at.min(submit_at).min(end);
            self.advance_and_record_pause(next)?;
            if self.now() >= step_at {
                self.take_random_step();
                step_at = self.random_deadline(self.plan.step_pause_ms);
            }
            if self.now() >= submit_at {
                self.submit_random_command();
                submit_at = self.random_deadline(self.plan.submit_pause_ms);
            }
        }
        self.maybe_inject_final_fault()
    }

    /// Optionally injects one last fault, so that healing starts during a transfer to an
    /// unreachable peer or just after heavy message loss.
    fn maybe_inject_final_fault(&mut self) -> Result<(), Reason> {
        match self.rng.below(6) {
            0 => {
                self.transfer_leader(Transferee::CannotReceive);
                self.wait_ms(5)?;
            }
            1 => {
                self.transfer_leader(Transferee::CannotSend);
                self.wait_ms(30)?;
            }
            2 | 3 => {
                self.act(Action::Set { name: "loss_permille".to_owned(), value: 400 });
                self.wait_ms(60)?;
            }
            _ => {}
        }
        Ok(())
    }

    fn wait_ms(&mut self, ms: u64) -> Result<(), Reason> {
        self.advance_and_record_pause(self.now().plus(ms * US_PER_MS))
    }

    /// Advances time to `until`. During the fault phase, also records a pause at that time, so that
    /// a rerun pauses at the same times.
    fn advance_and_record_pause(&mut self, until: VirtualTime) -> Result<(), Reason> {
        self.advance_to(until)?;
        if self.healed_at.is_none() {
            self.chosen_steps.push((self.now(), None));
        }
        Ok(())
    }

    fn random_deadline(&mut self, range_ms: (u64, u64)) -> VirtualTime {
        let (min, max) = range_ms;
        self.now().plus(self.rng.between(min, max) * US_PER_MS)
    }

    /// Performs an action, ignoring it if it is currently invalid.
    fn act(&mut self, action: Action) {
        if self.healed_at.is_none() {
            let script_step = ScriptStep::Act(action.clone());
            self.chosen_steps.push((self.now(), Some(script_step)));
        }
        drop(self.sim.act(action));
    }

    /// Advances time to `until`, and checks the invariants after each step.
    fn advance_to(&mut self, until: VirtualTime) -> Result<(), Reason> {
        loop {
            let advanced = self.sim.advance(until);
            self.check_invariants()?;
            if !advanced {
                return Ok(());
            }
        }
    }

    fn check_invariants(&mut self) -> Result<(), Reason> {
        let observed = self.sim.take_observed();
        self.metrics.record(&observed);
        check_events(&mut self.checker, &observed).map_err(Reason::Violation)?;
        let mut last = None;
        for event in &observed {
            if let HostEvent::Stopped(stop) = &event.host_event {
                return Err(Reason::Stopped { store: event.store, stop: stop.clone() });
            }
            if last != Some(event.store) {
                self.check_follower_progress(event.store)?;
                if self.trial.strict {
                    self.check_no_illegal_message(event.store)?;
                }
            }
            last = Some(event.store);
        }
        Ok(())
    }

    fn check_no_illegal_message(&self, store: StoreId) -> Result<(), Reason> {
        let Some(node) = self.sim.node(store) else {
            return Ok(());
        };
        node.illegal_message().map_or(Ok(()), |message| {
            Err(Reason::Impossible { store, term: node.raft().term(), message: message.to_owned() })
        })
    }

    fn check_follower_progress(&mut self, store: StoreId) -> Result<(), Reason> {
        let moment = self.sim.conductor().moment();
        let region = self.sim.conductor().region().id;
        let Some(node) = self.sim.node(store) else {
            return Ok(());
        };
        let limits = &self.plan.setup.limits;
        progress_probe::with_follower_progress(region, node.raft(), limits, |progress| {
            self.checker.observe(moment, store, Observation::Progress(progress))
        })
        .unwrap_or(Ok(()))
        .map_err(Reason::Violation)
    }
}
