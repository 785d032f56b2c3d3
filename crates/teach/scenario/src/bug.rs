//! Demonstrates an injected bug by running the steps listed in the symptom finder.
//!
//! A demo's seed determines its schedule. With the default seed, each step is followed by a
//! two-second pause. Other seeds vary the pauses and the message and disk latencies.

use cluster::{
    Recording, RuleRegistries, Server,
    replay::{Goal, Playback},
    sim::{Simulation, SimulationConfig},
};
use protocol::Difference;
use symptoms::{DEFAULT_SEED, Demo, Step, Target};
use types::{
    action::Action,
    codec,
    frame::{FactFrame, Frame},
    id::{MAX_SAFE, StoreId},
    link::LinkPlan,
    scheduler::{OperatorRequest, OperatorStep},
    settings::Settings,
    store::{AdminCommand, AdminRequest, Command},
    time::{US_PER_MS, VirtualTime},
    verdict::{Invariant, Violation},
    view::FactBody,
};

use crate::{Condition, Progress, RunError, condition::is_leading};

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
/// Returns [`RunError::Recording`] if the recording cannot be decoded or replayed.
pub fn run_until_bug_is_visible(
    demo: &Demo,
    has_bug: bool,
    rule_registries: RuleRegistries,
) -> Result<(Recording, Option<Violation>), RunError> {
    let (mut run, violation) = run_demo(demo, has_bug, rule_registries);
    let to_run_error =
        |error: &dyn std::fmt::Display| RunError::Recording { reason: error.to_string() };
    let recording = Recording::decode(run.sim.recording()).map_err(|error| to_run_error(&error))?;
    let Some(violation) = violation else {
        return Ok((recording, None));
    };
    let mut playback = Playback::<Server>::new(recording.clone(), rule_registries);
    let (event, now) = (violation.moment.event, None);
    let result = playback.seek(Goal::Event { event, now });
    result.map_err(|error| to_run_error(&error))?;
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
    Recording::decode(run.sim.recording())
        .map_err(|error| RunError::Recording { reason: error.to_string() })
}

/// Returns the first reported state change that differs between two runs, ignoring the bug
/// injection itself.
#[must_use]
pub fn first_difference(left: &[Frame], right: &[Frame]) -> Option<Difference> {
    let facts = |frames: &[Frame]| {
        let facts = frames.iter().flat_map(|frame| frame.facts.clone());
        let is_injection =
            |fact: &FactFrame| matches!(fact.fact.body, FactBody::RulesChanged { .. });
        let facts = facts.filter(|fact| !is_injection(fact));
        facts.collect::<Vec<FactFrame>>()
    };
    let (mut left, mut right) = (facts(left).into_iter(), facts(right).into_iter());
    loop {
        let pair = [left.next(), right.next()];
        match &pair {
            [None, None] => return None,
            [Some(left), Some(right)]
                if (left.at, left.store) == (right.at, right.store)
                    && left.fact.body == right.fact.body => {}
            [left, right] => {
                let times = left.iter().chain(right).map(|fact| fact.at);
                let at = times.min().unwrap_or_default();
                let facts = pair.map(|fact| fact.filter(|fact| fact.at == at));
                return Some(Difference { at, facts });
            }
        }
    }
}

fn run_demo(
    demo: &Demo,
    has_bug: bool,
    rule_registries: RuleRegistries,
) -> (BugRun, Option<Violation>) {
    let mut run = BugRun::from_demo(demo, has_bug, rule_registries);
    run.run_until_effect_is_visible(COOLDOWN_MS);
    let violation = run.sim.conductor().violation().cloned();
    (run, violation)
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
        let (_, violation) = run_demo(demo, true, rule_registries);
        violation.is_some_and(|v| v.invariant == invariant && v.moment.at <= VIOLATION_DEADLINE)
    };
    let with_seed =
        |index| Demo { seed: demo.seed.saturating_add(index) % MAX_SAFE, ..demo.clone() };
    let mut found = (1..=MAX_SEED_ATTEMPTS).map(with_seed).find(violates)?;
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

/// Returns a `RemovePeer` step for each follower.
fn follower_removal_steps(frame: &Frame) -> impl Iterator<Item = OperatorStep> {
    let leader_id = current_leader(frame);
    let peers = frame.region.peers.iter();
    let followers = peers.filter(move |peer| Some(peer.store) != leader_id);
    followers.map(|peer| OperatorStep::RemovePeer { peer: *peer })
}

/// Returns the action that partitions `store` from all other stores.
fn isolate(store: StoreId, frame: &Frame) -> Action {
    let stores = frame.stores.iter().map(|store| store.id);
    let others = stores.filter(|other| *other != store).collect();
    let groups = vec![vec![store], others];
    Action::Partition { groups }
}

/// Returns the running leader with the highest term.
#[must_use]
pub fn current_leader(frame: &Frame) -> Option<StoreId> {
    let leaders = frame.stores.iter().filter(|store| is_leading(store));
    leaders.max_by_key(|store| store.term).map(|store| store.id)
}

/// Runs the steps of a demo on a cluster with the same configuration as in the web UI.
pub struct BugRun {
    /// The underlying simulation.
    pub sim: Simulation<Server>,
    store: StoreId,
    written: u64,
    /// Seed for random pauses between steps, or `None` to pause for `STEP_PAUSE_MS`.
    pause_seed: Option<u64>,
    /// Conditions under which the bug's effect is visible. The list stays empty until the last step
    /// that is needed to trigger the bug.
    sees: Vec<Condition>,
    progress: Progress,
}

impl BugRun {
    /// Creates a cluster and runs all steps of the demo.
    fn from_demo(demo: &Demo, has_bug: bool, rule_registries: RuleRegistries) -> Self {
        let mut run = Self::new(demo, has_bug, demo.seed, rule_registries, WARMUP_MS);
        run.pause_seed = (demo.seed != DEFAULT_SEED).then_some(demo.seed);
        // Trailing writes only show that the effect persists, so start checking for the effect at
        // the last step that is not a write.
        let last = demo.steps.iter().rposition(|step| *step != Step::Write);
        for (index, step) in demo.steps.iter().enumerate() {
            if index == last.unwrap_or_default() {
                let sees = demo.sees.iter().cloned().map(Condition::try_from);
                run.sees = sees.filter_map(Result::ok).collect();
            }
            run.run_step(*step);
            if !run.sees.is_empty() && run.is_effect_visible() {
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
        // Spare stores without a replica are only needed if a step changes the membership.
        let changes_membership = |step: &Step| {
            use Step::{Add, Remove, RemoveAndIsolateLeader, RemoveLeader, RemoveTwo};
            matches!(step, Add | Remove | RemoveLeader | RemoveTwo | RemoveAndIsolateLeader)
        };
        let mut config = SimulationConfig::without_faults(seed);
        config.cluster.settings = Settings {
            seed,
            scheduler: true,
            replicas: 3,
            stores: if demo.steps.iter().any(changes_membership) { 5 } else { 3 },
            ..Settings::default()
        };
        config.host.catch_panics = true;
        let mut sim = Simulation::with_setup(config, rule_registries);
        sim.conductor_mut().enable_invariant_checks();
        sim.run_ms(begin_ms);
        let mut run = Self {
            sim,
            store: StoreId::new(1),
            written: 0,
            pause_seed: None,
            sees: Vec::new(),
            progress: Progress::default(),
        };
        run.sim.run_until_condition(SETTLE_MS, |sim| {
            current_leader(&sim.conductor_mut().frame()).is_some()
        });
        let frame = run.frame();
        let leader = current_leader(&frame).expect("no leader was elected");
        let mut followers = frame.region.peers.iter().map(|peer| peer.store);
        run.store = match demo.target {
            Target::Leader => leader,
            Target::Follower => followers.find(|store| *store != leader).expect("no follower"),
        };
        let target = run.store;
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
        let (store, frame) = (self.store, self.frame());
        let region = frame.region.id;
        let leader_id = current_leader(&frame);
        let operator = |request| vec![Action::Operator { request }];
        let admin = |store: StoreId, command| {
            let request = AdminRequest { region, command };
            vec![Action::Admin { store, request }]
        };
        let put = |index, via| {
            let command = Command::put(format!("k{index}"), format!("v{}", self.written + index));
            Action::Submit { command, via }
        };
        let actions = match step {
            Step::Crash => vec![Action::Crash { store }],
            Step::Restart => vec![Action::Start { store }],
            Step::CrashLeader => {
                leader_id.map(|store| Action::Crash { store }).into_iter().collect()
            }
            Step::Isolate => vec![isolate(store, &frame)],
            Step::Heal => vec![Action::Heal],
            Step::Write => (1..=3).map(|index| put(index, None)).collect(),
            Step::WriteHere => (1..=6).map(|index| put(index, Some(store))).collect(),
            Step::ReadHere => {
                let command = Command::get("k1");
                vec![Action::Submit { command, via: Some(store) }]
            }
            Step::Compact => leader_id.map_or_else(Vec::new, |leader| {
                admin(leader, AdminCommand::CompactLog { keep: 0 })
            }),
            Step::FillDisk => vec![Action::FillDisk { store, full: true }],
            Step::FreeDisk => vec![Action::FillDisk { store, full: false }],
            Step::Campaign => admin(store, AdminCommand::Campaign),
            Step::HoldVote => self.hold_vote_actions(&frame, leader_id),
            Step::Lead => frame.region.peer_on(store).map_or_else(Vec::new, |peer| {
                let command = AdminCommand::TransferLeader { to: peer.id };
                admin(leader_id.unwrap_or(store), command)
            }),
            Step::RemoveAndIsolateLeader => return self.remove_and_isolate_leader(&frame),
            Step::Remove => operator(OperatorRequest::RemovePeer { region, store }),
            Step::RemoveLeader => leader_id.map_or_else(Vec::new, |store| {
                operator(OperatorRequest::RemovePeer { region, store })
            }),
            Step::RemoveTwo => follower_removal_steps(&frame)
                .map(AdminCommand::Step)
                .flat_map(|command| admin(leader_id.unwrap_or(store), command))
                .collect(),
            Step::Add => operator(OperatorRequest::AddPeer { region, store }),
            Step::Split => operator(OperatorRequest::Split { region, key: None }),
        };
        self.written += 3;
        for action in actions {
            self.apply_action(action);
        }
        self.pause_between_steps();
    }

    /// Returns the actions that make the target store start an election. The leader still receives
    /// the store's messages, but its responses are held. The store is disconnected from all other
    /// stores.
    fn hold_vote_actions(&self, frame: &Frame, leader: Option<StoreId>) -> Vec<Action> {
        let store = self.store;
        let Some(leader) = leader.filter(|leader| *leader != store) else {
            return Vec::new();
        };
        let clogged =
            LinkPlan { clogged: true, ..LinkPlan::from_settings(self.sim.conductor().settings()) };
        let stores = frame.stores.iter().map(|store| store.id);
        let others = stores.filter(|other| ![store, leader].contains(other));
        let ways = others.flat_map(|other| [(store, other), (other, store)]);
        let request = AdminRequest { region: frame.region.id, command: AdminCommand::Campaign };
        vec![
            Action::Link { from: leader, to: store, plan: Some(clogged) },
            Action::Block { ways: ways.collect() },
            Action::Admin { store, request },
        ]
    }

    fn pause_between_steps(&mut self) {
        let random_pause = |seed| 100 + codec::hash_of(&(seed, self.written)) % 900;
        let ms = self.pause_seed.map_or(STEP_PAUSE_MS, random_pause);
        match self.sees.is_empty() {
            true => self.sim.run_ms(ms),
            false => self.run_until_effect_is_visible(ms),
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
        if self.sees.is_empty() {
            return self.sim.conductor().violation().is_some();
        }
        let frame = self.frame();
        self.progress.all_satisfied(&self.sees, &frame)
    }

    /// Makes the leader remove itself, then isolates it so that its last messages are lost.
    fn remove_and_isolate_leader(&mut self, frame: &Frame) {
        let Some(peer) = current_leader(frame).and_then(|store| frame.region.peer_on(store)) else {
            return;
        };
        let command = AdminCommand::Step(OperatorStep::RemovePeer { peer });
        let region = frame.region.id;
        let request = AdminRequest { region, command };
        let store = peer.store;
        self.apply_action(Action::Admin { store, request });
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
