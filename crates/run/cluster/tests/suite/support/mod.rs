//! Shared test helpers and assertions.

pub(crate) mod invariants;

use cluster::{
    Recording,
    replay::{SegmentEnd, replay},
    simulator::{Simulation, SimulationConfig},
};
use frames::{
    Frame, OperationState,
    action::{Action, ActionOutcome},
};
use types::{
    id::{OperationId, StoreId},
    raft::{LogIndex, Role},
    scheduler::OperatorStep,
    store::{AdminCommand, AdminRequest, Command, CommandResult},
    time::VirtualTime,
    view::PeerView,
};

pub(crate) const fn seconds(seconds: u64) -> VirtualTime {
    VirtualTime::new(seconds * 1_000_000)
}

pub(crate) const fn store(id: u64) -> StoreId {
    StoreId::new(id)
}

/// Creates a cluster with default settings.
pub(crate) fn default_cluster(seed: u64) -> Simulation {
    Simulation::new(SimulationConfig::without_faults(seed))
}

/// Creates a cluster with default settings and waits for a leader.
pub(crate) fn cluster_with_leader(seed: u64) -> (Simulation, StoreId) {
    let mut sim = default_cluster(seed);
    let leader = wait_for_leader(&mut sim, &[]);
    (sim, leader)
}

/// Runs until there is a leader on a store other than `excluded`.
pub(crate) fn wait_for_leader(sim: &mut Simulation, excluded: &[StoreId]) -> StoreId {
    let found = sim.run_until_condition(10_000, |sim| leader(sim, excluded).is_some());
    assert!(found, "no leader after 10 s at {}", sim.conductor().now());
    leader(sim, excluded).expect("no leader")
}

/// Returns the running leader with the highest term, ignoring the stores in `excluded`.
pub(crate) fn leader(sim: &Simulation, excluded: &[StoreId]) -> Option<StoreId> {
    let running = sim.conductor().running_stores().into_iter();
    let stores = running.filter(|(id, _)| *id != StoreId::SCHEDULER);
    let leaders = stores.filter_map(|(id, _)| {
        let view = peer(sim, id);
        (view.role == Role::Leader && !excluded.contains(&id)).then_some((view.hard_state.term, id))
    });
    leaders.max().map(|(_, id)| id)
}

/// Returns the state of the first peer on a running store.
pub(crate) fn peer(sim: &Simulation, id: StoreId) -> PeerView {
    let view = sim.server(id).expect("store is down").store().expect("no store").view();
    view.peers.into_iter().next().expect("no peer")
}

pub(crate) fn commit_index(sim: &Simulation, id: StoreId) -> LogIndex {
    peer(sim, id).hard_state.commit
}

pub(crate) fn act(sim: &mut Simulation, action: Action) {
    let description = format!("{action:?}");
    assert_eq!(sim.act(action), Ok(ActionOutcome::Done), "{description}");
}

pub(crate) fn crash(sim: &mut Simulation, store: StoreId) {
    act(sim, Action::Crash { store });
}

pub(crate) fn start_store(sim: &mut Simulation, store: StoreId) {
    act(sim, Action::Start { store });
}

/// Sends an admin command to a store's peer of the first region.
pub(crate) fn send_admin_command(sim: &mut Simulation, store: StoreId, command: AdminCommand) {
    let region = sim.conductor().region().id;
    let request = AdminRequest { region, command };
    act(sim, Action::Admin { store, request });
}

/// Builds a command that splits a region at `key`.
pub(crate) fn split_command(key: &str) -> AdminCommand {
    let key = Some(key.to_owned().into());
    AdminCommand::Step(OperatorStep::Split { key })
}

/// Returns the number of regions on a running store.
pub(crate) fn region_count(sim: &Simulation, store: StoreId) -> usize {
    let running = sim.server(store).and_then(|server| server.store());
    running.map_or(0, |running| running.groups().count())
}

/// Changes a setting of the running cluster.
pub(crate) fn change_setting(sim: &mut Simulation, name: &str, value: u64) {
    let name = name.to_owned();
    act(sim, Action::Set { name, value });
}

/// Partitions the `isolated` stores from all others.
pub(crate) fn isolate(sim: &mut Simulation, isolated: &[StoreId]) {
    let (left, right) = store_ids(sim).into_iter().partition(|id| isolated.contains(id));
    let groups = vec![left, right];
    act(sim, Action::Partition { groups });
}

pub(crate) fn store_ids(sim: &Simulation) -> Vec<StoreId> {
    (1..=sim.conductor().settings().stores).map(StoreId::new).collect()
}

pub(crate) fn submit(sim: &mut Simulation, command: Command, via: Option<StoreId>) -> OperationId {
    match sim.act(Action::Submit { command, via }) {
        Ok(ActionOutcome::Submitted(id)) => id,
        other => panic!("command was rejected: {other:?}"),
    }
}

pub(crate) fn put(key: &str, value: &str) -> Command {
    Command::put(key.to_owned(), value.to_owned())
}

pub(crate) fn get(key: &str) -> Command {
    Command::get(key.to_owned())
}

pub(crate) fn frame(sim: &mut Simulation) -> Frame {
    sim.conductor_mut().frame()
}

/// Returns the state of an operation submitted by the web app's client.
pub(crate) fn operation_state(sim: &mut Simulation, id: OperationId) -> OperationState {
    let operations = frame(sim).operations;
    let operation = operations.into_iter().find(|operation| operation.id == id);
    operation.expect("operation not in frame").state
}

/// Runs until an operation finishes, and asserts that it was acknowledged.
pub(crate) fn wait_for_result(sim: &mut Simulation, id: OperationId) -> CommandResult {
    let settled = |sim: &mut Simulation| operation_state(sim, id) != OperationState::Open;
    assert!(sim.run_until_condition(20_000, settled), "{id} is still pending after 20 s");
    match operation_state(sim, id) {
        OperationState::Done { result, .. } => result,
        other => panic!("{id} ended as {other:?}"),
    }
}

/// Writes a value and waits for the acknowledgment, retrying on failure. The client may time out on
/// an unresponsive store, and an unreliable host can require several attempts.
pub(crate) fn write(sim: &mut Simulation, key: &str, value: &str) {
    let mut failures = Vec::new();
    for _ in 0..10 {
        let id = submit(sim, put(key, value), None);
        let settled = |sim: &mut Simulation| operation_state(sim, id) != OperationState::Open;
        assert!(sim.run_until_condition(20_000, settled), "{id} is still pending after 20 s");
        match operation_state(sim, id) {
            OperationState::Done { result, .. } => return assert_eq!(result, CommandResult::Put),
            other => failures.push(other),
        }
    }
    let now = sim.conductor().now();
    panic!("{key} could not be written at {now}: {failures:?}");
}

pub(crate) fn read(sim: &mut Simulation, key: &str) -> Option<String> {
    let id = submit(sim, get(key), None);
    match wait_for_result(sim, id) {
        CommandResult::Get { value } => {
            value.map(|value| String::from_utf8_lossy(&value).into_owned())
        }
        other => panic!("unexpected result for get: {other:?}"),
    }
}

/// Heals all faults, runs until all stores agree, and asserts that a new write succeeds.
pub(crate) fn converge(sim: &mut Simulation) {
    for id in store_ids(sim) {
        sim.set_stuck(id, false);
    }
    act(sim, Action::Heal);
    for name in ["loss_permille", "duplicate_permille", "reorder_permille"] {
        change_setting(sim, name, 0);
    }
    for id in store_ids(sim) {
        // This fails harmlessly for stores that are already running.
        drop(sim.act(Action::Start { store: id }));
    }
    let has_converged = |sim: &mut Simulation| check_agreement(sim).is_ok();
    let agreed = sim.run_until_condition(30_000, has_converged);
    assert!(agreed, "no agreement: {:?}", check_agreement(sim));
    write(sim, "fresh", "value");
}

/// Checks that all stores are running and have identical, fully committed and applied logs.
pub(crate) fn check_agreement(sim: &Simulation) -> Result<(), String> {
    let stores = store_ids(sim);
    if sim.conductor().running_stores().len() != stores.len() {
        return Err(format!("running: {:?}", sim.conductor().running_stores()));
    }
    let first = peer(sim, stores[0]);
    for id in stores {
        let view = peer(sim, id);
        let (commit, applied) = (view.hard_state.commit, view.applied);
        if view.last.index != commit || applied != commit {
            let last = view.last;
            return Err(format!("{id}: last {last}, commit {commit}, applied {applied}"));
        }
        if view.log != first.log || view.data != first.data {
            return Err(format!("{id} differs from the first store"));
        }
    }
    Ok(())
}

/// Replays the recording so far and asserts that it ends with the current hashes.
pub(crate) fn check_replay(sim: &mut Simulation) -> Vec<SegmentEnd> {
    let recording = Recording::decode(sim.recording()).expect("invalid recording");
    let seed = sim.conductor().settings().seed;
    match replay(&recording) {
        Ok(replayed) => {
            assert_eq!(replayed.segments.last(), Some(&sim.segment_end()), "seed {seed}");
            replayed.segments
        }
        Err(divergence) => panic!("seed {seed}: {divergence}"),
    }
}
