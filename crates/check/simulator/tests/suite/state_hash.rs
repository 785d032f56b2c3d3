//! The state hash covers the whole state.

use std::collections::{BTreeMap, BTreeSet};

use cluster::{
    WorkloadPlan, parts,
    sim::{CrashPoint, HostConfig, SimulationConfig},
};
use rand_core::{Rng as _, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use types::action::{Action, MessageAction};

use crate::support::{Sim, act, crash, frame, put, seconds, set, store, submit, wait_for_leader};

fn busy(seed: u64) -> SimulationConfig {
    let mut config = simulator::random_config(seed, seconds(12));
    config.host = HostConfig::unreliable(seed);
    config
}

/// The parts of the state that differ after `step`.
fn changed(sim: &Sim, step: impl FnOnce(&mut Sim)) -> Vec<String> {
    let before: BTreeMap<String, Vec<u8>> = named(sim);
    let mut other = sim.clone();
    step(&mut other);
    assert_ne!(sim.state_hash(), other.state_hash());
    let after = named(&other).into_iter();
    let differs = |(name, bytes): &(String, Vec<u8>)| before.get(name) != Some(bytes);
    after.filter(differs).map(|(name, _)| name).collect()
}

fn named(sim: &Sim) -> BTreeMap<String, Vec<u8>> {
    let parts = sim.parts().into_iter();
    parts.map(|part| (part.name, part.bytes)).collect()
}

/// The name of a part without the store that it belongs to.
fn kind(part: &str) -> String {
    let (kind, store) = part.rsplit_once(" of ").unwrap_or((part, ""));
    let is_of_store = store.starts_with('S');
    let kind = if is_of_store { kind } else { part };
    kind.to_owned()
}

fn ask(sim: &mut Sim) {
    submit(sim, put("key", "value"), None);
}

/// Runs until a round is open that waits for an answer of a store.
fn open_round(sim: &mut Sim) {
    for _ in 0..1_000 {
        let until = sim.conductor().now().plus(1_000_000);
        drop(sim.conductor_mut().next(until));
        if sim.conductor().is_round_open() {
            return;
        }
        sim.run_ms(1);
    }
    panic!("the clock always waits");
}

/// Takes single events until a store begins or ends a write.
fn step_until_writes_change(sim: &mut Sim) {
    let writes = |sim: &Sim| {
        let mut parts = named(sim);
        parts.retain(|name, _| kind(name) == "writes");
        parts
    };
    let before = writes(sim);
    for _ in 0..1_000 {
        sim.step();
        if writes(sim) != before {
            return;
        }
    }
    panic!("nobody writes anything");
}

/// A change, and the part of the state that must show it.
type ScriptStep = (&'static str, fn(&mut Sim));

/// Only this part shows the change.
const OF_ONE_PART: [ScriptStep; 6] = [
    ("general", |sim| set(sim, "latency_ms_max", 77)),
    ("network", |sim| {
        let ways = vec![(store(1), store(2))];
        act(sim, Action::Block { ways });
    }),
    ("stores", |sim| {
        act(sim, Action::Pause { store: store(2) });
    }),
    ("host", |sim| sim.crash_at(store(2), CrashPoint::AfterWrite)),
    ("script", Sim::end_faults),
    ("disk", |sim| {
        let (store, nth) = (store(5), 3);
        act(sim, Action::CorruptRow { store, nth });
    }),
];

/// Other parts show the change, too.
const OF_MORE: [ScriptStep; 7] = [
    ("memory", |sim| sim.run_ms(200)),
    ("queue", |sim| {
        let message = frame(sim).messages.remove(0);
        let action = Action::Message {
            id: message.id,
            duplicate: message.duplicate,
            action: MessageAction::Delay { ms: 50 },
        };
        act(sim, action);
    }),
    ("clients", ask),
    // The latency of the request is random.
    ("random numbers", ask),
    // Whether an open write survives is random.
    ("random numbers of the host", |sim| crash(sim, store(1))),
    ("writes", step_until_writes_change),
    ("round", open_round),
];

#[test]
fn each_change_shows_in_its_part_of_the_state() {
    let mut config = SimulationConfig::without_faults(3);
    let at_end = Action::Heal.into();
    config.script = vec![(seconds(60), at_end)];
    config.cluster.workload = Some(WorkloadPlan::default());
    let mut sim = Sim::new(config);
    wait_for_leader(&mut sim, &[]);
    crash(&mut sim, store(5));
    let is_talking = |sim: &mut Sim| !frame(sim).messages.is_empty();
    assert!(sim.run_while_not(1_000, is_talking));
    let mut shown = BTreeSet::new();
    for (part, step) in OF_ONE_PART {
        let changed = changed(&sim, step);
        let changed: Vec<String> = changed.iter().map(|name| kind(name)).collect();
        assert_eq!(changed, [part]);
        shown.insert(part.to_owned());
    }
    for (part, step) in OF_MORE {
        let changed = changed(&sim, step);
        assert!(
            changed.iter().any(|name| kind(name) == part),
            "{part}: {changed:?}"
        );
        shown.insert(part.to_owned());
    }
    let all = sim.parts().into_iter().map(|part| kind(&part.name));
    assert_eq!(shown, all.collect(), "every part is looked at");
}

#[test]
fn every_bit_of_the_state_changes_the_hash() {
    let mut sim = Sim::new(busy(5));
    sim.run_until(seconds(4));
    let mut parts = sim.parts();
    let before = parts::hash(&parts);
    assert_eq!(before, sim.state_hash());
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(5);
    for at in 0..parts.len() {
        let length = parts[at].bytes.len() as u64;
        assert!(length > 0, "{} is empty", parts[at].name);
        for _ in 0..10 {
            let byte = usize::try_from(rng.next_u64() % length).expect("a small part");
            let bit = 1 << (rng.next_u64() % 8);
            parts[at].bytes[byte] ^= bit;
            assert_ne!(parts::hash(&parts), before, "{}", parts[at].name);
            parts[at].bytes[byte] ^= bit;
        }
    }
    assert_eq!(parts::hash(&parts), before);
}
