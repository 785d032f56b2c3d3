//! Regression scenarios for availability bugs. The tests in this directory check the results.

use cluster::{
    HistoryEvent, WorkloadPlan,
    simulator::{Simulation, SimulationConfig},
};
use frames::{
    OperationState,
    action::{Action, ActionOutcome},
};
use types::{
    id::{OperationId, StoreId},
    raft::{LogIndex, Role, Term},
    scheduler::{OperatorRequest, OperatorStep},
    settings::Settings,
    store::{AdminCommand, AdminRequest, Command},
    view::PeerView,
};

/// How long a run waits for an expected event, in virtual milliseconds.
pub(crate) const TIMEOUT_MS: u64 = 300_000;
const MINUTE_MS: u64 = 60_000;

/// A cluster with default settings, except for `overrides`.
pub(crate) fn new_cluster(seed: u64, overrides: &[(&str, &str)]) -> Simulation {
    cluster_with_workload(seed, overrides, None)
}

fn cluster_with_workload(
    seed: u64,
    overrides: &[(&str, &str)],
    workload: Option<WorkloadPlan>,
) -> Simulation {
    let mut config = SimulationConfig::without_faults(seed);
    for (name, value) in overrides {
        let settings: &mut Settings = &mut config.cluster.settings;
        settings.set(name, value).expect("invalid setting");
    }
    config.cluster.workload = workload;
    let mut sim = Simulation::new(config);
    sim.conductor_mut().stop_recording();
    sim
}

pub(crate) fn act(sim: &mut Simulation, action: Action) {
    let text = format!("{action:?}");
    assert_eq!(sim.act(action), Ok(ActionOutcome::Done), "{text}");
}

pub(crate) fn change_setting(sim: &mut Simulation, name: &str, value: u64) {
    let name = name.to_owned();
    act(sim, Action::Set { name, value });
}

/// Returns the first region's peer on store `id`, if that store is running.
pub(crate) fn first_region_peer(sim: &Simulation, id: StoreId) -> Option<PeerView> {
    let store = sim.server(id)?.store()?;
    store.view().peers.into_iter().next()
}

fn running_store_ids(sim: &Simulation) -> Vec<StoreId> {
    let running = sim.conductor().running_stores().into_iter().map(|(id, _)| id);
    running.filter(|id| *id != StoreId::SCHEDULER).collect()
}

/// The running store that is the leader of the first region. If there are several, returns the one
/// with the highest term.
pub(crate) fn leader(sim: &Simulation) -> Option<StoreId> {
    let leads = running_store_ids(sim).into_iter().filter_map(|id| {
        let view = first_region_peer(sim, id)?;
        (view.role == Role::Leader).then_some((view.hard_state.term, id))
    });
    leads.max().map(|(_, id)| id)
}

pub(crate) fn wait_for_leader(sim: &mut Simulation) -> StoreId {
    assert!(sim.run_until_condition(10_000, |sim| leader(sim).is_some()));
    leader(sim).expect("condition was met")
}

fn submit(sim: &mut Simulation, command: Command) -> OperationId {
    match sim.act(Action::Submit { command, via: None }) {
        Ok(ActionOutcome::Submitted(id)) => id,
        other => panic!("command was rejected: {other:?}"),
    }
}

fn operation_state(sim: &mut Simulation, id: OperationId) -> OperationState {
    let operations = sim.conductor_mut().frame().operations;
    let operation = operations.into_iter().find(|operation| operation.id == id);
    operation.expect("operation not in frame").state
}

/// Repeats a write of `bytes` bytes until it is acknowledged. Returns the virtual milliseconds that
/// this took, or `None` after `timeout_ms`.
pub(crate) fn write_until_acknowledged(
    sim: &mut Simulation,
    key: &str,
    bytes: usize,
    timeout_ms: u64,
) -> Option<u64> {
    let start = sim.conductor().now();
    let elapsed_ms = |sim: &Simulation| sim.conductor().now().since(start) / 1_000;
    while elapsed_ms(sim) < timeout_ms {
        let id = submit(sim, Command::put(key.to_owned(), vec![b'x'; bytes]));
        let settled = |sim: &mut Simulation| operation_state(sim, id) != OperationState::Open;
        sim.run_until_condition(timeout_ms - elapsed_ms(sim), settled);
        if matches!(operation_state(sim, id), OperationState::Done { .. }) {
            return Some(elapsed_ms(sim));
        }
    }
    None
}

/// Counts the workload's acknowledged writes since the last call.
fn take_acknowledged_write_count(sim: &mut Simulation) -> u64 {
    let history = sim.conductor_mut().take_history();
    let mut open = std::collections::BTreeSet::new();
    let mut writes = 0;
    for event in &history.events {
        match event {
            HistoryEvent::Invoked { client, operation, command, .. } if command.is_write() => {
                open.insert((*client, *operation));
            }
            HistoryEvent::Returned {
                client,
                operation,
                state: OperationState::Done { .. },
                ..
            } => writes += u64::from(open.remove(&(*client, *operation))),
            _ => {}
        }
    }
    writes
}

/// Measurements of a store catching up over a slow link.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct CatchUp {
    /// Milliseconds until the store applied everything committed before its restart.
    pub(crate) caught_up_ms: Option<u64>,
    /// Writes acknowledged in the minute after the restart.
    pub(crate) writes_per_minute: u64,
    /// Number of new terms in the minute after the restart.
    pub(crate) terms: u64,
}

/// The number and size of the values written while a store is down.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Missed {
    pub(crate) values: usize,
    pub(crate) bytes: usize,
}

/// Crashes one of three stores, writes values, and restarts the store with every link limited to
/// 100 bytes per millisecond.
pub(crate) fn restart_over_slow_links(
    seed: u64,
    overrides: &[(&str, &str)],
    missed: Missed,
) -> CatchUp {
    let overrides = [&[("stores", "3")], overrides].concat();
    let mut sim = cluster_with_workload(seed, &overrides, Some(WorkloadPlan::default()));
    let leader = wait_for_leader(&mut sim);
    let store = running_store_ids(&sim).into_iter().find(|id| *id != leader);
    let store = store.expect("no follower");
    act(&mut sim, Action::Crash { store });
    for nth in 0..missed.values {
        let written =
            write_until_acknowledged(&mut sim, &format!("big{nth}"), missed.bytes, TIMEOUT_MS);
        assert!(written.is_some(), "seed {seed}: write timed out");
    }
    change_setting(&mut sim, "bytes_per_ms", 100);
    act(&mut sim, Action::Start { store });
    let start = sim.conductor().now();
    let goal = running_store_ids(&sim).into_iter().filter_map(|id| first_region_peer(&sim, id));
    let goal = goal.map(|view| view.hard_state.commit).max();
    let goal = goal.unwrap_or(LogIndex::ZERO);
    let term = |sim: &Simulation| -> Term {
        let views = running_store_ids(sim).into_iter().filter_map(|id| first_region_peer(sim, id));
        let terms = views.map(|view| view.hard_state.term);
        terms.max().unwrap_or(Term::ZERO)
    };
    let first = term(&sim);
    take_acknowledged_write_count(&mut sim);
    let is_caught_up = |sim: &mut Simulation| {
        first_region_peer(sim, store).is_some_and(|view| view.applied >= goal)
    };
    let mut caught_up_ms = None;
    if sim.run_until_condition(MINUTE_MS, is_caught_up) {
        caught_up_ms = Some(sim.conductor().now().since(start) / 1_000);
    }
    sim.run_until(start.plus(MINUTE_MS * 1_000));
    let (writes_per_minute, terms) =
        (take_acknowledged_write_count(&mut sim), term(&sim).get() - first.get());
    if caught_up_ms.is_none() && sim.run_until_condition(TIMEOUT_MS - MINUTE_MS, is_caught_up) {
        caught_up_ms = Some(sim.conductor().now().since(start) / 1_000);
    }
    CatchUp { caught_up_ms, writes_per_minute, terms }
}

/// Fills the leader's disk. Returns the milliseconds until a write is acknowledged, and whether the
/// new leader then keeps its leadership for a minute.
pub(crate) fn fill_leader_disk(seed: u64, overrides: &[(&str, &str)]) -> (Option<u64>, bool) {
    let overrides = [&[("stores", "3")], overrides].concat();
    let mut sim = new_cluster(seed, &overrides);
    let store = wait_for_leader(&mut sim);
    let written = write_until_acknowledged(&mut sim, "before", 10, TIMEOUT_MS);
    assert!(written.is_some(), "seed {seed}");
    act(&mut sim, Action::FillDisk { store, full: true });
    let served = write_until_acknowledged(&mut sim, "after", 10, TIMEOUT_MS);
    let next = leader(&sim);
    let mut stays = next.is_some_and(|next| next != store);
    for nth in 0..20 {
        sim.run_ms(3_000);
        stays &= write_until_acknowledged(&mut sim, &format!("more{nth}"), 10, 3_000).is_some();
        stays &= leader(&sim) == next;
    }
    (served, stays)
}

/// Blocks links among five stores so that the leader reaches only one follower. That follower and
/// two others still reach each other and form a quorum. Returns the milliseconds until a write is
/// acknowledged.
pub(crate) fn limit_leader_to_one_follower(seed: u64, overrides: &[(&str, &str)]) -> Option<u64> {
    let overrides = [&[("stores", "5")], overrides].concat();
    let mut sim = new_cluster(seed, &overrides);
    let a = wait_for_leader(&mut sim);
    assert!(write_until_acknowledged(&mut sim, "before", 10, TIMEOUT_MS).is_some());
    let others: Vec<StoreId> = running_store_ids(&sim).into_iter().filter(|id| *id != a).collect();
    let (b, c, d) = (others[0], others[1], others[2]);
    let open = [(a, b), (b, c), (b, d), (c, d)];
    let all = running_store_ids(&sim);
    let mut links = Vec::new();
    for &from in &all {
        for &to in &all {
            if from != to && !open.contains(&(from, to)) && !open.contains(&(to, from)) {
                links.push((from, to));
            }
        }
    }
    act(&mut sim, Action::Block { links });
    write_until_acknowledged(&mut sim, "after", 10, TIMEOUT_MS)
}

/// The component that receives the split request while a replica is being moved.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SplitBy {
    Scheduler,
    Leader,
}

/// Moves a replica to the fourth store and splits the region `after_ms` later. Returns each
/// region's replica count after two minutes.
pub(crate) fn split_during_move(
    seed: u64,
    after_ms: u64,
    by: SplitBy,
    overrides: &[(&str, &str)],
) -> Vec<usize> {
    let base = [("stores", "4"), ("scheduler", "on"), ("replicas", "3")];
    let mut sim = new_cluster(seed, &[&base, overrides].concat());
    let leader_store = wait_for_leader(&mut sim);
    for key in ["a", "m", "z"] {
        assert!(write_until_acknowledged(&mut sim, key, 100, TIMEOUT_MS).is_some());
    }
    let region = sim.conductor().region().id;
    let from = first_region_peer(&sim, leader_store).expect("no peer").region.peers;
    let from = from.iter().find(|peer| peer.store != leader_store);
    let request = OperatorRequest::MovePeer {
        region,
        from: from.expect("no follower").store,
        to: StoreId::new(4),
    };
    sim.run_ms(2_000);
    act(&mut sim, Action::Operator { request });
    sim.run_ms(after_ms);
    let key = Some("m".into());
    let action = match by {
        SplitBy::Scheduler => Action::Operator { request: OperatorRequest::Split { region, key } },
        SplitBy::Leader => {
            let store = leader(&sim).unwrap_or(leader_store);
            let command = AdminCommand::Step(OperatorStep::Split { key });
            let request = AdminRequest { region, command };
            Action::Admin { store, request }
        }
    };
    act(&mut sim, action);
    sim.run_ms(2 * MINUTE_MS);
    let scheduler = sim.server(StoreId::SCHEDULER).and_then(|server| server.scheduler());
    let map = scheduler.expect("no scheduler").cluster().map();
    let regions = map.iter_in_key_order();
    regions.map(|known| known.region.peers.len()).collect()
}
