//! Tests that the state hash covers the conductor, the host, the fault script and the stores.

use cluster::{
    WorkloadPlan,
    simulator::{CrashPoint, Simulation, SimulationConfig},
};
use frames::action::{Action, MessageAction};

use crate::support::{
    act, change_setting, crash, frame, put, seconds, store, submit, wait_for_leader,
};

/// The name of a part of the state, and a function that modifies that part.
type Change = (&'static str, fn(&mut Simulation));

const STATE_CHANGES: [Change; 9] = [
    ("settings", |sim| change_setting(sim, "latency_ms_max", 77)),
    ("network", |sim| {
        let links = vec![(store(1), store(2))];
        act(sim, Action::Block { links });
    }),
    ("stores", |sim| {
        act(sim, Action::Pause { store: store(2) });
    }),
    ("host", |sim| sim.crash_at(store(2), CrashPoint::AfterWrite)),
    ("script", Simulation::end_faults),
    ("disk", |sim| {
        let (store, nth) = (store(5), 3);
        act(sim, Action::CorruptRow { store, nth });
    }),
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
    ("clients", |sim| {
        submit(sim, put("key", "value"), None);
    }),
];

#[test]
fn state_hash_covers_every_part_of_simulation() {
    let mut config = SimulationConfig::without_faults(3);
    config.script = vec![(seconds(60), Action::Heal.into())];
    config.cluster.workload = Some(WorkloadPlan::default());
    let mut sim = Simulation::new(config);
    wait_for_leader(&mut sim, &[]);
    crash(&mut sim, store(5));
    assert!(sim.run_until_condition(1_000, |sim| !frame(sim).messages.is_empty()));
    for (part, change) in STATE_CHANGES {
        let mut other = sim.clone();
        assert_eq!(other.state_hash(), sim.state_hash());
        change(&mut other);
        assert_ne!(other.state_hash(), sim.state_hash(), "{part}");
    }
}
