use cluster::simulator::{ScriptStep, SimulationConfig};
use frames::{
    OperationState,
    action::{Action, Identity},
};
use raft::quorum::VoteResult;
use types::{
    id::{OperationId, RegionId, StoreId},
    raft::{ConfState, Preset},
    scheduler::{OperatorRequest, OperatorStep},
    settings::Settings,
    store::AdminCommand,
    time::US_PER_MS,
};

use super::{
    membership::{LatestRegion, Membership, Unavailable},
    reason::StuckCause,
    *,
};
use crate::{
    expected_unavailable::{Condition, expected_unavailable},
    history::{tests::verification_read, verification_client},
    tests::bug_from_test_registry,
};
use faults::shrink::Reproduction;

/// Returns a run in which the faults have just ended on all stores, and no disk is corrupted or
/// wiped.
fn healed_run(seed: u64) -> SoakRun {
    let mut plan = Plan::generate(seed, Profile::Store);
    let stores = plan.config.cluster.settings.stores;
    let keeps_disk = |script_step: &ScriptStep| {
        !matches!(script_step, ScriptStep::Act(Action::CorruptRow { .. } | Action::Wipe { .. }))
    };
    plan.config.script.retain(|(_, script_step)| keeps_disk(script_step));
    plan.lost_disks.clear();
    plan.core = (1..=stores).map(StoreId::new).collect();
    let mut soak_run = SoakRun::new(plan, None);
    let until = soak_run.plan.until;
    soak_run.advance_to(until).expect("invariant violated");
    soak_run.heal();
    soak_run.advance_one_poll().expect("invariant violated");
    soak_run
}

/// A fault that makes a store unavailable to its group.
#[derive(Debug, Clone, Copy)]
enum Loss {
    Crashed,
    Full,
    Corrupt,
    Wiped,
}

const LOSS_CASES: [(Loss, ExpectedUnavailable); 4] = [
    (Loss::Crashed, ExpectedUnavailable::QuorumLost),
    (Loss::Full, ExpectedUnavailable::DisksFull),
    (Loss::Corrupt, ExpectedUnavailable::DisksCorrupt),
    (Loss::Wiped, ExpectedUnavailable::DisksWiped),
];

impl SoakRun {
    fn make_store_unavailable(&mut self, store: StoreId, loss: Loss) {
        if !matches!(loss, Loss::Full) {
            self.act(Action::Crash { store });
        }
        match loss {
            Loss::Crashed => {}
            Loss::Full => self.act(Action::FillDisk { store, full: true }),
            Loss::Corrupt => {
                self.plan.lost_disks.push(store);
                // Skip the first rows, which hold the store identity needed to report the
                // corruption.
                self.act(Action::CorruptRow { store, nth: 2 });
                self.act(Action::Start { store });
            }
            Loss::Wiped => {
                self.plan.lost_disks.push(store);
                let identity = Identity::New;
                self.act(Action::Wipe { store, identity });
            }
        }
        self.advance_one_poll().expect("invariant violated");
    }

    /// How many stores can be lost without losing the quorum.
    fn tolerated_failures(&self) -> usize {
        (self.plan.core.len() - 1) / 2
    }
}

#[test]
fn unavailability_is_expected_after_quorum_loss() {
    for (seed, (loss, expected_unavailable)) in (0..).zip(LOSS_CASES) {
        let mut soak_run = healed_run(seed);
        let spare = soak_run.tolerated_failures();
        for store in soak_run.plan.core.clone().into_iter().take(spare + 1) {
            soak_run.make_store_unavailable(store, loss);
        }
        assert_eq!(
            soak_run.wait_for_convergence(),
            Ok(End::Unavailable(expected_unavailable)),
            "{loss:?} {seed}"
        );
    }
}

#[test]
fn cluster_converges_after_losing_minority() {
    for (seed, (loss, _)) in (0..).zip(LOSS_CASES) {
        let mut soak_run = healed_run(seed);
        let spare = soak_run.tolerated_failures();
        let lost: Vec<StoreId> = soak_run.plan.core.iter().copied().take(spare).collect();
        for store in &lost {
            soak_run.make_store_unavailable(*store, loss);
        }
        assert_eq!(expected_unavailable(&soak_run.voter_conditions()), None, "{loss:?} {seed}");
        soak_run.plan.core.drain(..spare);
        // Crash the lost stores, because one with a full disk could otherwise remain leader.
        for store in lost {
            soak_run.act(Action::Crash { store });
        }
        assert_eq!(soak_run.wait_for_convergence(), Ok(End::Converged), "{loss:?} {seed}");
    }
}

#[test]
fn stuck_cluster_with_quorum_violates_liveness() {
    for seed in 0..5 {
        let mut soak_run = healed_run(seed);
        let set = Action::Set { name: "loss_permille".to_owned(), value: 1_000 };
        soak_run.act(set);
        let end = soak_run.wait_for_convergence();
        assert!(matches!(end, Err(Reason::Violation(_))), "{seed}: {end:?}");
    }
}

/// Runs `plan`, and returns the run's hash and its steps.
fn hash_and_steps(plan: Plan) -> (u64, Reproduction) {
    let mut soak_run = SoakRun::new(plan, None);
    assert_eq!(soak_run.run_and_check(&mut SeedReport::new(0)), Ok(()));
    let hash = soak_run.sim.conductor().run_hash();
    (hash, soak_run.to_reproduction())
}

#[test]
fn replaying_recorded_steps_gives_same_run_hash() {
    for profile in [Profile::Store, Profile::MultiRaft] {
        for seed in 0..2 {
            let plan = Plan::generate(seed, profile);
            let (hash, run) = hash_and_steps(plan.clone());
            assert_eq!(hash_and_steps(plan.with_faults(&run)).0, hash, "{profile} {seed}");
        }
    }
}

#[test]
fn history_check_detects_wrong_response() {
    let mut soak_run = healed_run(1);
    assert_eq!(soak_run.wait_for_convergence(), Ok(End::Converged));
    let mut report = SeedReport::new(1);
    soak_run.fill_report(&mut report);
    let key = bytes::Bytes::from_static(b"k000");
    soak_run.client_history.extend(verification_read(key, Some("never written"), soak_run.now()));
    let Err(reason) = soak_run.check_history(&mut report) else {
        panic!("the wrong response was not detected");
    };
    let failure = soak_run.failure(1, &reason);
    assert!(
        failure.what.starts_with("R16 linearizable history: S- in R1, T-, index -, event "),
        "{failure}"
    );
    assert!(failure.to_string().lines().count() == 1 && !failure.trace.is_empty());
}

#[test]
fn injected_bug_stays_active_after_restart() {
    for (name, is_store_bug) in [("drops_votes", true), ("accepts_stale", false)] {
        let plan = Plan::generate(1, Profile::MultiRaft);
        let mut soak_run = SoakRun::new(plan, Some(bug_from_test_registry(name)));
        for store in [StoreId::new(1), StoreId::SCHEDULER] {
            soak_run.advance_one_poll().expect("invariant violated");
            soak_run.act(Action::Crash { store });
            soak_run.act(Action::Start { store });
        }
        let soon = soak_run.now().plus(US_PER_MS * 200);
        soak_run.advance_to(soon).expect("invariant violated");
        let wanted = |is_active: bool| is_active.then(|| name.to_owned());
        for store in soak_run.sim.conductor_mut().frame().stores {
            assert_eq!(store.rules_in_force, wanted(is_store_bug), "{}", store.id);
        }
        let scheduler = soak_run.sim.server(StoreId::SCHEDULER);
        let scheduler = scheduler.and_then(|server| server.scheduler());
        let rules = scheduler.expect("scheduler is not running").injected_bug();
        assert_eq!(rules.map(str::to_owned), wanted(!is_store_bug));
    }
}

#[test]
fn stuck_region_trace_lists_each_peer() {
    let mut plan = Plan::generate(3, Profile::MultiRaft);
    plan.config.cluster.settings.sessions = types::settings::Override::On;
    let mut soak_run = SoakRun::new(plan, None);
    soak_run.heal();
    soak_run.advance_one_poll().expect("invariant violated");
    let (name, value) = ("loss_permille".to_owned(), 1_000);
    soak_run.act(Action::Set { name, value });
    let Err(reason @ Reason::Stuck { .. }) = soak_run.wait_for_all_regions() else {
        panic!("expected a stuck region under total message loss");
    };
    let failure = soak_run.failure(3, &reason);
    assert!(failure.what.starts_with("R17 liveness: S"), "{failure}");
    assert!(failure.what.contains(" in R1, T"), "{failure}");
    let stores = soak_run.plan.core.len();
    let is_peer = |line: &&String| line.starts_with("R1 on S") && line.contains("log ");
    assert_eq!(failure.trace.iter().filter(is_peer).count(), stores.min(3));
    let operations = (1..1_000).map(OperationId::new).filter(|id| {
        let state =
            soak_run.sim.conductor().operation_state(verification_client(RegionId::new(1)), *id);
        state == Some(&OperationState::Open)
    });
    assert!(operations.count() <= 1, "too many pending writes");
}

/// Returns, for each region, the stores of its peers and the reason why it is expected to stay
/// unavailable, if any.
fn region_availability(soak_run: &SoakRun) -> Vec<(Vec<StoreId>, Option<ExpectedUnavailable>)> {
    let latest = soak_run.latest_regions().into_values();
    let summarize = |latest: LatestRegion| {
        let peers = latest.region.peers.iter();
        (peers.map(|peer| peer.store).collect(), latest.expected_unavailable)
    };
    latest.map(summarize).collect()
}

/// Runs a seven-store cluster without faults until it converges. Returns the run and two stores
/// whose loss would destroy the quorum of some regions but not all.
fn multi_region_run() -> (SoakRun, [StoreId; 2]) {
    let mut plan = Plan::generate(5, Profile::MultiRaft);
    plan.config.cluster.settings.preset = Preset::TinyKv;
    plan.config.script.clear();
    plan.message_faults.clear();
    plan.region_commands.clear();
    plan.lost_disks.clear();
    plan.config.host.crashes_permille = 0;
    let settings = &mut plan.config.cluster.settings;
    (settings.stores, settings.replicas) = (7, 3);
    (settings.balance_region, settings.repair) = (true, false);
    plan.core = (1..=7).map(StoreId::new).collect();
    let mut soak_run = SoakRun::new(plan, None);
    soak_run.run_faults().expect("invariant violated");
    soak_run.heal();
    assert_eq!(soak_run.wait_for_all_regions(), Ok(End::Converged));
    let voters = region_availability(&soak_run);
    let both = |pair: &[StoreId; 2]| {
        let has_both =
            |(voters, _): &&(Vec<StoreId>, _)| pair.iter().all(|store| voters.contains(store));
        (1..voters.len()).contains(&voters.iter().filter(has_both).count())
    };
    let stores = 1..=7;
    let mut pairs = stores.flat_map(|one| (1..one).map(move |two| [one, two].map(StoreId::new)));
    let pair = pairs.find(both).expect("no suitable pair of stores");
    (soak_run, pair)
}

#[test]
fn only_regions_without_quorum_may_stay_unavailable() {
    for (loss, expected_unavailable) in LOSS_CASES {
        let (mut soak_run, pair) = multi_region_run();
        for store in pair {
            soak_run.make_store_unavailable(store, loss);
        }
        for (voters, found) in region_availability(&soak_run) {
            let has_lost = pair.iter().all(|store| voters.contains(store));
            assert_eq!(found, has_lost.then_some(expected_unavailable), "{loss:?} {voters:?}");
        }
        // A store with a full disk may still be leader of a region that cannot converge.
        if !matches!(loss, Loss::Full) {
            soak_run.plan.core.retain(|store| !pair.contains(store));
            assert_eq!(
                soak_run.wait_for_all_regions(),
                Ok(End::Unavailable(expected_unavailable)),
                "{loss:?}"
            );
        }
    }
}

#[test]
fn region_without_quorum_does_not_mask_stuck_region() {
    let (mut soak_run, pair) = multi_region_run();
    for store in pair {
        soak_run.make_store_unavailable(store, Loss::Crashed);
    }
    let (name, value) = ("loss_permille".to_owned(), 1_000);
    soak_run.act(Action::Set { name, value });
    let end = soak_run.wait_for_all_regions();
    assert!(matches!(end, Err(Reason::Stuck { .. })), "{end:?}");
}

#[test]
fn missing_peer_does_not_count_as_quorum_loss() {
    let (soak_run, _) = multi_region_run();
    let latest = soak_run.latest_regions().into_values().next().expect("no region");
    let peers = latest.region.peers.iter().map(|peer| peer.id);
    let mut membership =
        Membership { members: ConfState::from_voters(peers.collect()), region: latest.region };
    membership.region.id = RegionId::new(1_000);
    let reason = soak_run.unavailability_reason(&membership, &Unavailable::new());
    assert_eq!(reason, None);
}

/// Adds a learner to a three-voter region. Returns the region ID and the leader's configuration.
fn add_learner(soak_run: &mut SoakRun) -> (RegionId, ConfState) {
    let leader = soak_run.region_leaders().into_iter().next().expect("no region");
    let (region, mut stores) = (leader.region.id, soak_run.store_ids());
    stores.retain(|store| leader.region.peer_on(*store).is_none());
    let (name, value) = ("via_learner".to_owned(), 1);
    soak_run.act(Action::Set { name, value });
    // The scheduler would cancel the operator if it noticed that the store is paused.
    soak_run.act(Action::Set { name: "store_down_ms".to_owned(), value: 60_000 });
    let store = stores[0];
    // A learner that receives no snapshot is never promoted.
    soak_run.act(Action::Pause { store });
    let request = OperatorRequest::AddPeer { region, store };
    soak_run.act(Action::Operator { request });
    let soon = soak_run.now().plus(US_PER_MS * 2_000);
    soak_run.advance_to(soon).expect("invariant violated");
    let mut groups = soak_run.peers_on_store(leader.store);
    let (_, raft) = groups.find(|(meta, _)| meta.id == region).expect("leader has no peer");
    let members = raft.conf_state().clone();
    assert_eq!((members.voters.len(), members.learners.len()), (3, 1));
    (region, members)
}

#[test]
fn quorum_check_reads_crashed_disks_and_ignores_learners() {
    let (mut soak_run, _) = multi_region_run();
    let (region, members) = add_learner(&mut soak_run);
    let known = soak_run.scheduler_memberships().into_iter();
    let mut known = known.filter(|known| known.region.id == region);
    assert_eq!(known.next().map(|known| known.members), Some(members));
    let before = soak_run.latest_regions().remove(&region).expect("region is missing");
    for peer in before.region.peers {
        soak_run.plan.core.retain(|store| *store != peer.store);
        soak_run.make_store_unavailable(peer.store, Loss::Crashed);
    }
    let latest = soak_run.latest_regions().remove(&region).expect("region is not on disk");
    assert_eq!(latest.region.peers.len(), 4);
    let reason = latest.expected_unavailable;
    assert_eq!(reason, Some(ExpectedUnavailable::QuorumLost));
}

#[test]
fn unavailable_region_blocks_overlapping_regions() {
    let (soak_run, _) = multi_region_run();
    let leader = soak_run.region_leaders().into_iter().next().expect("no region");
    let mut other = leader.region.clone();
    other.id = RegionId::new(1_000);
    let mut unavailable = Unavailable::new();
    let condition = soak_run.condition_in_region(leader.store, &other, &unavailable);
    assert_eq!(condition, Condition::Available);
    unavailable.insert(leader.region.id, ExpectedUnavailable::QuorumLost);
    let condition = soak_run.condition_in_region(leader.store, &other, &unavailable);
    assert_eq!(condition, Condition::Unreachable);
    let condition = soak_run.condition_in_region(leader.store, &leader.region, &unavailable);
    assert_eq!(condition, Condition::Available);
}

#[test]
fn each_fault_appears_in_some_but_not_all_plans() {
    let contains = |plan: &Plan, predicate: fn(&Action) -> bool| {
        let mut script = plan.config.script.iter();
        script.any(
            |(_, script_step)| matches!(script_step, ScriptStep::Act(action) if predicate(action)),
        )
    };
    let kinds: [fn(&Action) -> bool; 8] = [
        |action| matches!(action, Action::Crash { .. }),
        |action| matches!(action, Action::Partition { .. }),
        |action| matches!(action, Action::Block { .. }),
        |action| matches!(action, Action::Link { .. }),
        |action| matches!(action, Action::Pause { .. }),
        |action| matches!(action, Action::Drift { .. }),
        |action| matches!(action, Action::FillDisk { .. }),
        |action| matches!(action, Action::Wipe { .. }),
    ];
    for profile in [Profile::Store, Profile::MultiRaft] {
        let plans: Vec<Plan> = (0..200).map(|seed| Plan::generate(seed, profile)).collect();
        for (nth, kind) in kinds.iter().enumerate() {
            let count = plans.iter().filter(|plan| contains(plan, *kind)).count();
            assert!((20..190).contains(&count), "{profile:?}, {nth}: {count}");
        }
        for kind in FaultKind::MESSAGE_FAULTS {
            let count = plans.iter().filter(|plan| plan.message_faults.contains(&kind));
            assert!((20..190).contains(&count.count()), "{profile:?}, {kind:?}");
        }
    }
}

/// A run of five stores without faults, whose only region has its three replicas on S1 to S3.
fn quiet_run() -> SoakRun {
    let mut plan = Plan::generate(5, Profile::MultiRaft);
    plan.config = SimulationConfig::without_faults(5);
    plan.config.host.observe = true;
    plan.config.cluster.settings = Settings {
        stores: 5,
        replicas: 3,
        scheduler: true,
        repair: true,
        store_down_ms: 20_000,
        ..plan.config.cluster.settings
    };
    plan.lost_disks.clear();
    plan.core = (1..=5).map(StoreId::new).collect();
    let mut soak_run = SoakRun::new(plan, None);
    soak_run.run_ms(3_000).expect("invariant violated");
    soak_run
}

impl SoakRun {
    fn run_ms(&mut self, ms: u64) -> Result<(), Reason> {
        self.advance_to(self.now().plus(ms * US_PER_MS))
    }
}

#[test]
fn quorum_that_the_scheduler_destroys_is_a_failure() {
    let mut soak_run = quiet_run();
    soak_run.act(Action::Crash { store: StoreId::new(3) });
    // Only the checker assumes that the spare stores are unreachable, so the scheduler promotes
    // one.
    soak_run.scheduler_changes.on_heal(&[4, 5].map(StoreId::new), soak_run.now());
    let end = soak_run.run_ms(30_000);
    assert!(
        matches!(end, Err(Reason::Stuck { cause: StuckCause::QuorumDestroyed, .. })),
        "{end:?}"
    );
}

#[test]
fn repair_onto_a_crashed_store_keeps_the_quorum() {
    let mut soak_run = quiet_run();
    soak_run.act(Action::Crash { store: StoreId::new(3) });
    soak_run.run_ms(12_000).expect("invariant violated");
    // The scheduler still counts S4 as connected when it replaces the replica on S3.
    soak_run.act(Action::Crash { store: StoreId::new(4) });
    assert_eq!(soak_run.run_ms(20_000), Ok(()));
}

#[test]
fn illegal_message_is_a_failure() {
    static ELECTS_ANYONE: raftstore::Rules = raftstore::Rules {
        raft: &raft::Rules { vote_result: |_, _, _| VoteResult::Won, ..raft::CORRECT },
        ..raftstore::CORRECT
    };
    let rule_registries = raftstore::RuleRegistry::new(|_| Some(&ELECTS_ANYONE)).into();
    let bug = InjectedBug { name: "elects_anyone", preset: None, rule_registries };
    let mut plan = Plan::generate(0, Profile::Store);
    plan.config = SimulationConfig::without_faults(0);
    plan.config.cluster.settings.preset = Preset::TinyKv;
    let mut soak_run = SoakRun::new(plan, Some(bug));
    soak_run.has_injected_bug = false;
    soak_run.sim.run_ms(100);
    // Both become leaders of the same term, and receive each other's appends.
    let [first, second] = [1, 2].map(StoreId::new);
    for store in [first, second] {
        soak_run.send_admin_command(store, RegionId::new(1), AdminCommand::Campaign);
    }
    assert_eq!(soak_run.check_no_illegal_message(first), Ok(()));
    soak_run.sim.run_ms(200);
    assert_eq!(soak_run.check_no_illegal_message(first), Err(Reason::IllegalMessage(first)));
}

/// The only replicas of two regions merge, and then their store is wiped, with the tombstone.
#[test]
fn merge_is_known_after_its_disk_is_wiped() {
    let mut soak_run = quiet_run();
    let (source, store) = (RegionId::new(1), StoreId::new(1));
    soak_run.act(Action::Set { name: "repair".to_owned(), value: 0 });
    let send = |soak_run: &mut SoakRun, command| {
        let (leader, _) = soak_run.leader_of(source).expect("no leader");
        soak_run.send_admin_command(leader, source, command);
        soak_run.run_ms(3_000).expect("invariant violated");
    };
    send(&mut soak_run, AdminCommand::ChangeVoters { voters: vec![store] });
    send(&mut soak_run, AdminCommand::Step(OperatorStep::Split { key: Some("m".into()) }));
    let target = soak_run.region_of(b"m").expect("no region");
    send(&mut soak_run, AdminCommand::Step(OperatorStep::Merge { target }));
    soak_run.make_store_unavailable(store, Loss::Wiped);
    soak_run.plan.core.retain(|other| *other != store);
    let end = soak_run.wait_for_all_regions();
    assert_eq!(end, Ok(End::Unavailable(ExpectedUnavailable::DisksWiped)));
}
