use types::{
    action::{Action, Identity, OperationId},
    frame::OperationState,
    id::{RegionId, StoreId},
    raft::{ConfState, Preset},
    scheduler::OperatorRequest,
    time::US_PER_MS,
};

use super::{
    super::{
        expected_unavailable::{Condition, expected_unavailable},
        history::{tests::read, verification_client},
        tests::{REGISTRIES, of_machines},
    },
    newest::{LatestRegion, Membership, Unavailable},
    *,
};
use cluster::sim::ScriptStep;

/// Returns a just-healed cluster with no corrupted or wiped disks and all stores in the core.
fn healed(seed: u64) -> SoakRun {
    let mut plan = Plan::draw(seed, Profile::Store);
    let stores = plan.config.cluster.settings.stores;
    let spared = |script_step: &ScriptStep| {
        !matches!(
            script_step,
            ScriptStep::Act(Action::CorruptRow { .. } | Action::Wipe { .. })
        )
    };
    plan.config
        .script
        .retain(|(_, script_step)| spared(script_step));
    plan.lost_disks.clear();
    plan.core = (1..=stores).map(StoreId::new).collect();
    let mut soak_run = SoakRun::new(plan);
    let until = soak_run.plan.until;
    soak_run.advance_to(until).expect("nothing is broken");
    soak_run.heal();
    soak_run.advance_and_check().expect("nothing is broken");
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

const LOSSES: [(Loss, ExpectedUnavailable); 4] = [
    (Loss::Crashed, ExpectedUnavailable::QuorumLost),
    (Loss::Full, ExpectedUnavailable::DisksFull),
    (Loss::Corrupt, ExpectedUnavailable::DisksCorrupt),
    (Loss::Wiped, ExpectedUnavailable::DisksWiped),
];

impl SoakRun {
    fn lose(&mut self, store: StoreId, loss: Loss) {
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
        self.advance_and_check().expect("nothing is broken");
    }

    /// How many stores can be lost without losing the quorum.
    fn spare(&self) -> usize {
        (self.plan.core.len() - 1) / 2
    }
}

#[test]
fn quorum_loss_is_excused() {
    for (seed, (loss, expected_unavailable)) in (0..).zip(LOSSES) {
        let mut soak_run = healed(seed);
        let spare = soak_run.spare();
        for store in soak_run.plan.core.clone().into_iter().take(spare + 1) {
            soak_run.lose(store, loss);
        }
        assert_eq!(
            soak_run.settle(),
            Ok(End::Excused(expected_unavailable)),
            "{loss:?} {seed}"
        );
    }
}

#[test]
fn minority_loss_is_not_excused_and_converges() {
    for (seed, (loss, _)) in (0..).zip(LOSSES) {
        let mut soak_run = healed(seed);
        let spare = soak_run.spare();
        let lost: Vec<StoreId> = soak_run.plan.core.iter().copied().take(spare).collect();
        for store in &lost {
            soak_run.lose(*store, loss);
        }
        assert_eq!(
            expected_unavailable(&soak_run.conditions()),
            None,
            "{loss:?} {seed}"
        );
        soak_run.plan.core.drain(..spare);
        // A store with a full disk may still be leader, now from outside of the core.
        for store in lost {
            soak_run.act(Action::Crash { store });
        }
        assert_eq!(soak_run.settle(), Ok(End::Converged), "{loss:?} {seed}");
    }
}

#[test]
fn stuck_core_with_quorum_is_violation() {
    for seed in 0..5 {
        let mut soak_run = healed(seed);
        let set = Action::Set {
            name: "loss_permille".to_owned(),
            value: 1_000,
        };
        soak_run.act(set);
        let end = soak_run.settle();
        assert!(matches!(end, Err(Reason::Violation(_))), "{seed}: {end:?}");
    }
}

#[test]
fn a_run_can_be_repeated_from_its_list_of_steps() {
    for profile in [Profile::Store, Profile::MultiRaft] {
        for seed in 0..2 {
            let plan = Plan::draw(seed, profile);
            let run_hash = |mut soak_run: SoakRun| {
                let end = soak_run.finish(&mut SeedReport::new(seed));
                assert_eq!(end, Ok(()), "{profile} {seed}");
                (soak_run.sim.conductor().run_hash(), soak_run.reproduction())
            };
            let (hash, run) = run_hash(SoakRun::new(plan.clone()));
            let again = SoakRun::new(plan.with_faults(&run));
            assert_eq!(run_hash(again).0, hash, "{profile} {seed}");
        }
    }
}

#[test]
fn a_false_answer_to_a_client_is_found_in_the_history() {
    let mut soak_run = healed(1);
    assert_eq!(soak_run.settle(), Ok(End::Converged));
    let mut report = SeedReport::new(1);
    soak_run.fill_report(&mut report);
    let key = bytes::Bytes::from_static(b"k000");
    soak_run
        .client_history
        .add(read(key, Some("never written"), soak_run.now()));
    let Err(reason) = soak_run.check_history(&mut report) else {
        panic!("the answer was accepted");
    };
    let failure = soak_run.failure(1, &reason);
    assert!(
        failure
            .what
            .starts_with("R16 linearizable history: S- in R1, T-, index -, event "),
        "{failure}"
    );
    assert!(failure.to_string().lines().count() == 1 && !failure.trace.is_empty());
}

#[test]
fn injected_bug_stays_active_after_restart() {
    for (name, of_stores) in [("mute", true), ("believes", false)] {
        let plan = Plan::draw(1, Profile::MultiRaft);
        let mut soak_run = SoakRun::with_rule_registries(plan, REGISTRIES);
        soak_run.inject_bug(&of_machines(name));
        for store in [StoreId::new(1), StoreId::SCHEDULER] {
            soak_run.advance_and_check().expect("nothing is broken");
            soak_run.act(Action::Crash { store });
            soak_run.act(Action::Start { store });
        }
        let soon = soak_run.now().plus(US_PER_MS * 200);
        soak_run.advance_to(soon).expect("nothing is broken");
        let wanted = |is_its: bool| is_its.then(|| name.to_owned());
        for store in soak_run.sim.conductor_mut().frame().stores {
            assert_eq!(store.rules_in_force, wanted(of_stores), "{}", store.id);
        }
        let scheduler = soak_run.sim.node(StoreId::SCHEDULER);
        let scheduler = scheduler.and_then(|node| node.scheduler());
        let rules = scheduler.expect("it runs").view().rules;
        assert_eq!(rules, wanted(!of_stores));
    }
}

#[test]
fn stuck_region_trace_lists_each_peer() {
    let mut plan = Plan::draw(3, Profile::MultiRaft);
    plan.config.cluster.settings.sessions = types::settings::Override::On;
    let mut soak_run = SoakRun::new(plan);
    soak_run.heal();
    soak_run.advance_and_check().expect("nothing is broken");
    let (name, value) = ("loss_permille".to_owned(), 1_000);
    soak_run.act(Action::Set { name, value });
    let Err(reason @ Reason::Stuck { .. }) = soak_run.settle_regions() else {
        panic!("a region took a write that reached no other store");
    };
    let failure = soak_run.failure(3, &reason);
    assert!(failure.what.starts_with("R17 liveness: S"), "{failure}");
    assert!(failure.what.contains(" in R1, T"), "{failure}");
    let stores = soak_run.plan.core.len();
    let is_peer = |line: &&String| line.starts_with("R1 on S") && line.contains("log ");
    assert_eq!(failure.trace.iter().filter(is_peer).count(), stores.min(3));
    let operations = (1..1_000).map(OperationId::new).filter(|id| {
        let state = soak_run
            .sim
            .conductor()
            .operation_state(verification_client(RegionId::new(1)), *id);
        state == Some(&OperationState::Open)
    });
    assert!(operations.count() <= 1, "writes to one region pile up");
}

/// Returns each region's voter stores and its expected unavailability, if any.
fn voters_and_reasons(soak_run: &SoakRun) -> Vec<(Vec<StoreId>, Option<ExpectedUnavailable>)> {
    let newest = soak_run.newest().into_values();
    let of_region = |newest: LatestRegion| {
        let peers = newest.region.peers.iter();
        (
            peers.map(|peer| peer.store).collect(),
            newest.expected_unavailable,
        )
    };
    newest.map(of_region).collect()
}

/// Runs seven stores without faults. Also returns a pair of stores on which some regions, but not
/// all, have two voters.
fn spread() -> (SoakRun, [StoreId; 2]) {
    let mut plan = Plan::draw(5, Profile::MultiRaft);
    plan.set_dialect(Preset::TinyKv);
    plan.config.script.clear();
    plan.message_faults.clear();
    plan.region_commands.clear();
    plan.lost_disks.clear();
    plan.config.host.crashes_permille = 0;
    let settings = &mut plan.config.cluster.settings;
    (settings.stores, settings.replicas) = (7, 3);
    (settings.balance_region, settings.repair) = (true, false);
    plan.core = (1..=7).map(StoreId::new).collect();
    let mut soak_run = SoakRun::new(plan);
    soak_run.run_faults().expect("nothing is broken");
    soak_run.heal();
    assert_eq!(soak_run.settle_regions(), Ok(End::Converged));
    let voters = voters_and_reasons(&soak_run);
    let both = |pair: &[StoreId; 2]| {
        let has_both = |(voters, _): &&(Vec<StoreId>, _)| pair.iter().all(|it| voters.contains(it));
        (1..voters.len()).contains(&voters.iter().filter(has_both).count())
    };
    let stores = 1..=7;
    let mut pairs = stores.flat_map(|one| (1..one).map(move |two| [one, two].map(StoreId::new)));
    let pair = pairs.find(both).expect("regions are on many stores");
    (soak_run, pair)
}

#[test]
fn only_regions_without_quorum_are_excused() {
    for (loss, expected_unavailable) in LOSSES {
        let (mut soak_run, pair) = spread();
        for store in pair {
            soak_run.lose(store, loss);
        }
        for (voters, found) in voters_and_reasons(&soak_run) {
            let has_lost = pair.iter().all(|store| voters.contains(store));
            assert_eq!(
                found,
                has_lost.then_some(expected_unavailable),
                "{loss:?} {voters:?}"
            );
        }
        // A store with a full disk may still be leader of a region that cannot converge.
        if !matches!(loss, Loss::Full) {
            soak_run.plan.core.retain(|store| !pair.contains(store));
            assert_eq!(
                soak_run.settle_regions(),
                Ok(End::Excused(expected_unavailable)),
                "{loss:?}"
            );
        }
    }
}

#[test]
fn excused_region_does_not_mask_stuck_region() {
    let (mut soak_run, pair) = spread();
    for store in pair {
        soak_run.lose(store, Loss::Crashed);
    }
    let (name, value) = ("loss_permille".to_owned(), 1_000);
    soak_run.act(Action::Set { name, value });
    let end = soak_run.settle_regions();
    assert!(matches!(end, Err(Reason::Stuck { .. })), "{end:?}");
}

#[test]
fn missing_peer_without_fault_is_not_excused() {
    let (soak_run, _) = spread();
    let newest = soak_run.newest().into_values().next().expect("a region");
    let peers = newest.region.peers.iter().map(|peer| peer.id);
    let mut membership = Membership {
        members: ConfState::of_voters(peers.collect()),
        region: newest.region,
    };
    membership.region.id = RegionId::new(1_000);
    let reason = soak_run.expected_unavailable_of(&membership, &Unavailable::new());
    assert_eq!(reason, None);
}

/// Adds a learner to a three-voter region. Returns the region ID and the leader's configuration.
fn add_learner(soak_run: &mut SoakRun) -> (RegionId, ConfState) {
    let led = soak_run
        .region_leaders()
        .into_iter()
        .next()
        .expect("a region");
    let (region, mut stores) = (led.region.id, soak_run.store_ids());
    stores.retain(|store| led.region.peer_on(*store).is_none());
    let (name, value) = ("via_learner".to_owned(), 1);
    soak_run.act(Action::Set { name, value });
    let store = stores[0];
    // A learner that receives no snapshot is never promoted.
    soak_run.act(Action::Pause { store });
    let request = OperatorRequest::AddPeer { region, store };
    soak_run.act(Action::Operator { request });
    let soon = soak_run.now().plus(US_PER_MS * 2_000);
    soak_run.advance_to(soon).expect("nothing is broken");
    let mut groups = soak_run.groups_on(led.store);
    let (_, raft) = groups.find(|(of, _)| of.id == region).expect("it leads");
    let members = raft.conf_state().clone();
    assert_eq!((members.voters.len(), members.learners.len()), (3, 1));
    (region, members)
}

#[test]
fn membership_outlives_stores_and_excludes_learners() {
    let (mut soak_run, _) = spread();
    let (region, members) = add_learner(&mut soak_run);
    let known = soak_run.memberships_of_scheduler().into_iter();
    let mut known = known.filter(|known| known.region.id == region);
    assert_eq!(known.next().map(|known| known.members), Some(members));
    let homes = soak_run.newest().remove(&region).expect("it is there");
    for peer in homes.region.peers {
        soak_run.plan.core.retain(|store| *store != peer.store);
        soak_run.lose(peer.store, Loss::Crashed);
    }
    let newest = soak_run.newest().remove(&region).expect("disks name it");
    assert_eq!(newest.region.peers.len(), 4);
    let reason = newest.expected_unavailable;
    assert_eq!(reason, Some(ExpectedUnavailable::QuorumLost));
}

#[test]
fn unavailable_region_blocks_overlapping_regions() {
    let (soak_run, _) = spread();
    let led = soak_run
        .region_leaders()
        .into_iter()
        .next()
        .expect("a region");
    let mut other = led.region.clone();
    other.id = RegionId::new(1_000);
    let mut unavailable = Unavailable::new();
    let condition = soak_run.condition_for(led.store, &other, &unavailable);
    assert_eq!(condition, Condition::Available);
    unavailable.insert(led.region.id, ExpectedUnavailable::QuorumLost);
    let condition = soak_run.condition_for(led.store, &other, &unavailable);
    assert_eq!(condition, Condition::Unreachable);
    let condition = soak_run.condition_for(led.store, &led.region, &unavailable);
    assert_eq!(condition, Condition::Available);
}

#[test]
fn each_fault_appears_in_some_but_not_all_plans() {
    let comes = |plan: &Plan, is_it: fn(&Action) -> bool| {
        let mut script = plan.config.script.iter();
        script
            .any(|(_, script_step)| matches!(script_step, ScriptStep::Act(action) if is_it(action)))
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
        let plans: Vec<Plan> = (0..200).map(|seed| Plan::draw(seed, profile)).collect();
        for (nth, kind) in kinds.iter().enumerate() {
            let count = plans.iter().filter(|plan| comes(plan, *kind)).count();
            assert!((20..190).contains(&count), "{profile:?}, {nth}: {count}");
        }
        for kind in FaultKind::OF_MESSAGES {
            let count = plans
                .iter()
                .filter(|plan| plan.message_faults.contains(&kind));
            assert!((20..190).contains(&count.count()), "{profile:?}, {kind:?}");
        }
    }
}
