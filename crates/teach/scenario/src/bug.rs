//! Demonstrates an injected bug by running the steps listed in the symptom finder.
//!
//! A demo's seed determines its schedule. With the default seed, each step is followed by a
//! two-second pause. Other seeds vary the pauses and the message and disk latencies.

use cluster::{
    Recording, RuleRegistries, Server,
    replay::{Goal, Playback},
    sim::{Simulation, SimulationConfig},
};
use frames::{FactFrame, Frame, action::Action};
use symptoms::{DEFAULT_SEED, Demo, Step, Target};
use teach_types::demo::Difference;
use types::{
    codec,
    id::{MAX_SAFE, StoreId},
    link::LinkPlan,
    scheduler::{OperatorRequest, OperatorStep},
    settings::Settings,
    store::{AdminCommand, Command},
    time::{US_PER_MS, VirtualTime},
    verdict::{Invariant, Violation},
    view::FactBody,
};

use crate::{
    Condition, ConditionTracker, RunError,
    condition::is_leading,
    instruction::{admin_action, operator_action},
};

/// Default pause between steps, in virtual milliseconds.
const STEP_PAUSE_MS: u64 = 2_000;
/// Time allowed for a cluster to settle, in virtual milliseconds.
pub const SETTLE_MS: u64 = 20_000;
/// Time before the first step, in virtual milliseconds.
const WARMUP_MS: u64 = 2_000;
/// How long a demo keeps running after its last step, in virtual milliseconds.
const COOLDOWN_MS: u64 = 4_000;
/// Number of seeds tried when searching for another schedule.
const MAX_SEED_ATTEMPTS: u64 = 30;
/// The virtual time by which a run with another seed must violate the invariant to be accepted as
/// an alternative schedule.
const VIOLATION_DEADLINE: VirtualTime = VirtualTime::new(10_000 * US_PER_MS);

/// Runs a demo with or without its bug. The recording ends at the first invariant violation, or
/// when the bug's effect becomes visible.
///
/// # Errors
///
/// Returns [`RunError`] if the recording cannot be decoded or replayed.
pub fn run_until_bug_is_visible(
    demo: &Demo,
    has_bug: bool,
    rule_registries: RuleRegistries,
) -> Result<(Recording, Option<Violation>), RunError> {
    let mut run = run_demo(demo, has_bug, rule_registries);
    let recording = Recording::decode(run.sim.recording())?;
    let Some(violation) = run.sim.conductor().violation().cloned() else {
        return Ok((recording, None));
    };
    let mut playback = Playback::<Server>::new(recording.clone(), rule_registries);
    playback.seek(Goal::Event { event: violation.moment.event, now: None })?;
    Ok((playback.recording_up_to_position().unwrap_or(recording), Some(violation)))
}

/// Runs a demo with or without its bug. The run continues after an invariant violation to show its
/// consequences.
///
/// # Errors
///
/// Returns [`RunError::Recording`] if the recording cannot be decoded.
pub fn record_demo(
    demo: &Demo,
    has_bug: bool,
    rule_registries: RuleRegistries,
) -> Result<Recording, RunError> {
    let demo = Demo { sees: Vec::new(), ..demo.clone() };
    let mut run = BugRun::from_demo(&demo, has_bug, rule_registries);
    run.sim.run_ms(COOLDOWN_MS);
    Ok(Recording::decode(run.sim.recording())?)
}

/// Returns the first reported state change that differs between two runs, ignoring the bug
/// injection itself.
#[must_use]
pub fn first_difference(left: &[Frame], right: &[Frame]) -> Option<Difference> {
    let mut left = facts_without_injection(left);
    let mut right = facts_without_injection(right);
    loop {
        let pair = [left.next(), right.next()];
        if let [Some(left), Some(right)] = pair
            && is_same_fact(left, right)
        {
            continue;
        }
        // There is no minimum if both runs have ended.
        let at = pair.iter().flatten().map(|fact| fact.at).min()?;
        let facts = pair.map(|fact| fact.filter(|fact| fact.at == at).cloned());
        return Some(Difference { at, facts });
    }
}

fn facts_without_injection(frames: &[Frame]) -> impl Iterator<Item = &FactFrame> {
    frames
        .iter()
        .flat_map(|frame| &frame.facts)
        .filter(|fact| !matches!(fact.fact.body, FactBody::RulesChanged { .. }))
}

fn is_same_fact(left: &FactFrame, right: &FactFrame) -> bool {
    left.at == right.at && left.store == right.store && left.fact.body == right.fact.body
}

fn run_demo(demo: &Demo, has_bug: bool, rule_registries: RuleRegistries) -> BugRun {
    let mut run = BugRun::from_demo(demo, has_bug, rule_registries);
    run.run_until_effect_is_visible(COOLDOWN_MS);
    run
}

/// Searches the seeds after `demo.seed` for a schedule that violates `invariant`, and drops the
/// steps that are not needed to reproduce it. Returns `None` if no such seed is found.
#[must_use]
pub fn find_alternative_schedule(
    demo: &Demo,
    invariant: Invariant,
    rule_registries: RuleRegistries,
) -> Option<Demo> {
    let violates = |demo: &Demo| {
        let run = run_demo(demo, true, rule_registries);
        run.sim.conductor().violation().is_some_and(|violation| {
            violation.invariant == invariant && violation.moment.at <= VIOLATION_DEADLINE
        })
    };
    let mut found = (1..=MAX_SEED_ATTEMPTS)
        .map(|attempt| Demo { seed: demo.seed.saturating_add(attempt) % MAX_SAFE, ..demo.clone() })
        .find(violates)?;
    let mut index = 0;
    while index < found.steps.len() {
        let mut shorter = found.clone();
        shorter.steps.remove(index);
        if violates(&shorter) {
            found = shorter;
        } else {
            index += 1;
        }
    }
    Some(found)
}

/// Returns the actions that ask `via` to remove each follower.
fn remove_followers(frame: &Frame, via: StoreId) -> Vec<Action> {
    let leader = current_leader(frame);
    frame
        .region
        .peers
        .iter()
        .filter(|peer| Some(peer.store) != leader)
        .map(|&peer| AdminCommand::Step(OperatorStep::RemovePeer { peer }))
        .map(|command| admin_action(via, frame.region.id, command))
        .collect()
}

/// Returns the action that partitions `store` from all other stores.
fn isolate(store: StoreId, frame: &Frame) -> Action {
    let others =
        frame.stores.iter().map(|other| other.id).filter(|other| *other != store).collect();
    Action::Partition { groups: vec![vec![store], others] }
}

/// Returns the configuration of the cluster that the page creates for `demo`.
fn demo_config(demo: &Demo, seed: u64) -> SimulationConfig {
    // Spare stores without a replica are only needed if a step changes the membership.
    let changes_membership = demo.steps.iter().any(|step| {
        matches!(
            step,
            Step::Add
                | Step::Remove
                | Step::RemoveLeader
                | Step::RemoveTwo
                | Step::RemoveAndIsolateLeader
        )
    });
    let mut config = SimulationConfig::without_faults(seed);
    config.cluster.settings = Settings {
        seed,
        scheduler: true,
        replicas: 3,
        stores: if changes_membership { 5 } else { 3 },
        ..Settings::default()
    };
    config.host.catch_panics = true;
    config
}

fn find_target(target: Target, frame: &Frame) -> Option<StoreId> {
    let leader = current_leader(frame)?;
    match target {
        Target::Leader => Some(leader),
        Target::Follower => {
            frame.region.peers.iter().map(|peer| peer.store).find(|store| *store != leader)
        }
    }
}

/// Returns the running leader with the highest term.
#[must_use]
pub fn current_leader(frame: &Frame) -> Option<StoreId> {
    frame
        .stores
        .iter()
        .filter(|store| is_leading(store))
        .max_by_key(|store| store.term)
        .map(|store| store.id)
}

/// Runs the steps of a demo on a cluster with the same configuration as in the web UI.
pub struct BugRun {
    /// The underlying simulation.
    pub sim: Simulation<Server>,
    /// The store that the steps act on.
    store: StoreId,
    /// Numbers the written values. It increases with every step.
    written: u64,
    /// Seed for random pauses between steps, or `None` to pause for `STEP_PAUSE_MS`.
    pause_seed: Option<u64>,
    /// Conditions under which the bug's effect is visible. The list stays empty until the last step
    /// that is needed to trigger the bug.
    effect: Vec<Condition>,
    tracker: ConditionTracker,
}

impl BugRun {
    /// Creates a cluster and runs all steps of the demo.
    fn from_demo(demo: &Demo, has_bug: bool, rule_registries: RuleRegistries) -> Self {
        let mut run = Self::new(demo, has_bug, demo.seed, rule_registries, WARMUP_MS);
        run.pause_seed = (demo.seed != DEFAULT_SEED).then_some(demo.seed);
        // Trailing writes only show that the effect persists, so start checking for the effect at
        // the last step that is not a write.
        let trigger = demo.steps.iter().rposition(|step| *step != Step::Write).unwrap_or(0);
        for (index, step) in demo.steps.iter().enumerate() {
            if index == trigger {
                run.effect = demo
                    .sees
                    .iter()
                    .filter_map(|text| Condition::try_from(text.clone()).ok())
                    .collect();
            }
            run.run_step(*step);
            if !run.effect.is_empty() && run.is_effect_visible() {
                break;
            }
        }
        run
    }

    /// Runs a new cluster for `begin_ms`, then injects the bug if `has_bug` is set.
    ///
    /// # Panics
    ///
    /// Panics if no leader is elected within a further `SETTLE_MS`.
    #[must_use]
    pub fn new(
        demo: &Demo,
        has_bug: bool,
        seed: u64,
        rule_registries: RuleRegistries,
        begin_ms: u64,
    ) -> Self {
        let mut sim = Simulation::with_setup(demo_config(demo, seed), rule_registries);
        sim.conductor_mut().enable_invariant_checks();
        sim.run_ms(begin_ms);
        sim.run_until_condition(SETTLE_MS, |sim| {
            current_leader(&sim.conductor_mut().frame()).is_some()
        });
        let frame = sim.conductor_mut().frame();
        let target = find_target(demo.target, &frame).expect("no leader was elected");
        let mut run = Self {
            sim,
            store: target,
            written: 0,
            pause_seed: None,
            effect: Vec::new(),
            tracker: ConditionTracker::default(),
        };
        for store in frame.stores.iter().map(|store| store.id) {
            // The run without the bug also gets a `Rule` action, so both runs have identical events
            // until the bug takes effect.
            if demo.is_everywhere || store == target {
                let name = has_bug.then(|| demo.bug.clone());
                run.apply_action(Action::Rule { store, name });
            }
        }
        run
    }

    /// Returns a snapshot of the cluster's current state.
    pub fn frame(&mut self) -> Frame {
        self.sim.conductor_mut().frame()
    }

    fn apply_action(&mut self, action: Action) {
        // Ignore the error if the action is no longer possible. The UI disables the step in that
        // case.
        drop(self.sim.act(action));
    }

    /// Performs the user actions for `step`, then pauses.
    pub fn run_step(&mut self, step: Step) {
        let frame = self.frame();
        if step == Step::RemoveAndIsolateLeader {
            return self.remove_and_isolate_leader(&frame);
        }
        for action in self.step_actions(step, &frame).unwrap_or_default() {
            self.apply_action(action);
        }
        self.written += 3;
        self.pause_between_steps();
    }

    /// Returns the actions of a step, or `None` if they cannot be derived from `frame`, for example
    /// because there is no leader.
    fn step_actions(&self, step: Step, frame: &Frame) -> Option<Vec<Action>> {
        let store = self.store;
        let region = frame.region.id;
        let leader = current_leader(frame);
        let action = match step {
            Step::Write => return Some(self.puts(3, None)),
            Step::WriteHere => return Some(self.puts(6, Some(store))),
            Step::HoldVote => return Some(self.hold_vote_actions(frame, leader?)),
            Step::RemoveTwo => return Some(remove_followers(frame, leader.unwrap_or(store))),
            Step::RemoveAndIsolateLeader => return None,
            Step::Crash => Action::Crash { store },
            Step::Restart => Action::Start { store },
            Step::CrashLeader => Action::Crash { store: leader? },
            Step::Isolate => isolate(store, frame),
            Step::Heal => Action::Heal,
            Step::ReadHere => Action::Submit { command: Command::get("k1"), via: Some(store) },
            Step::Compact => admin_action(leader?, region, AdminCommand::CompactLog { keep: 0 }),
            Step::FillDisk => Action::FillDisk { store, full: true },
            Step::FreeDisk => Action::FillDisk { store, full: false },
            Step::Campaign => admin_action(store, region, AdminCommand::Campaign),
            Step::Lead => {
                let to = frame.region.peer_on(store)?.id;
                admin_action(leader.unwrap_or(store), region, AdminCommand::TransferLeader { to })
            }
            Step::Remove => operator_action(OperatorRequest::RemovePeer { region, store }),
            Step::RemoveLeader => {
                operator_action(OperatorRequest::RemovePeer { region, store: leader? })
            }
            Step::Add => operator_action(OperatorRequest::AddPeer { region, store }),
            Step::Split => operator_action(OperatorRequest::Split { region, key: None }),
        };
        Some(vec![action])
    }

    /// Returns the actions that write the keys `k1` to `k{count}`.
    fn puts(&self, count: u64, via: Option<StoreId>) -> Vec<Action> {
        (1..=count)
            .map(|index| Command::put(format!("k{index}"), format!("v{}", self.written + index)))
            .map(|command| Action::Submit { command, via })
            .collect()
    }

    /// Returns the actions that make the target store start an election. The leader still receives
    /// the store's messages, but its responses are held. The store is disconnected from all other
    /// stores.
    fn hold_vote_actions(&self, frame: &Frame, leader: StoreId) -> Vec<Action> {
        let store = self.store;
        if leader == store {
            return Vec::new();
        }
        let clogged =
            LinkPlan { clogged: true, ..LinkPlan::from_settings(self.sim.conductor().settings()) };
        let ways = frame
            .stores
            .iter()
            .map(|other| other.id)
            .filter(|other| ![store, leader].contains(other))
            .flat_map(|other| [(store, other), (other, store)])
            .collect();
        vec![
            Action::Link { from: leader, to: store, plan: Some(clogged) },
            Action::Block { ways },
            admin_action(store, frame.region.id, AdminCommand::Campaign),
        ]
    }

    fn pause_between_steps(&mut self) {
        let ms = match self.pause_seed {
            Some(seed) => 100 + codec::hash_of(&(seed, self.written)) % 900,
            None => STEP_PAUSE_MS,
        };
        if self.effect.is_empty() {
            self.sim.run_ms(ms);
        } else {
            self.run_until_effect_is_visible(ms);
        }
    }

    /// Runs for up to `ms`, stopping at an invariant violation or when the bug's effect is visible.
    fn run_until_effect_is_visible(&mut self, ms: u64) {
        let end = self.sim.conductor().now().plus(ms * US_PER_MS);
        while self.sim.conductor().now() < end && !self.is_effect_visible() {
            self.sim.run_ms(5);
        }
    }

    fn is_effect_visible(&mut self) -> bool {
        if self.effect.is_empty() {
            return self.sim.conductor().violation().is_some();
        }
        let frame = self.frame();
        self.tracker.all_satisfied(&self.effect, &frame)
    }

    /// Makes the leader remove itself, then isolates it so that its last messages are lost.
    fn remove_and_isolate_leader(&mut self, frame: &Frame) {
        let Some(peer) = current_leader(frame).and_then(|store| frame.region.peer_on(store)) else {
            return;
        };
        let command = AdminCommand::Step(OperatorStep::RemovePeer { peer });
        let store = peer.store;
        self.apply_action(admin_action(store, frame.region.id, command));
        for _ in 0..STEP_PAUSE_MS {
            self.sim.run_ms(1);
            let frame = self.frame();
            if frame.stores.iter().all(|node| node.id != store || node.peer.is_none()) {
                self.apply_action(isolate(store, &frame));
                break;
            }
        }
        self.pause_between_steps();
    }
}
