//! Tests of client commands and automatic workloads.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use cluster::{
    ClientLoop, History, HistoryEvent, KeyChoice, MAX_WORKLOAD_KEYS, SavedCluster, WorkloadPlan,
    simulator::{Simulation, SimulationConfig},
};
use frames::{
    OperationState,
    action::{Action, ActionError, ActionOutcome},
};
use linearizability::{Budget, Verdict};
use types::{
    id::StoreId,
    raft::Preset,
    settings::{Override, Settings},
    store::{
        AdminCommand, Change, ColumnFamily, Command, CommandResult, MAX_BATCH_BYTES,
        MAX_BATCH_CHANGES, MAX_VALUE_BYTES, ReplyError,
    },
};

use crate::support::{
    act, check_replay, cluster_with_leader, converge, crash, isolate, operation_state, peer, put,
    read, region_count, seconds, send_admin_command, split_command, start_store, store, store_ids,
    submit, wait_for_leader, wait_for_result,
};

fn to_bytes(text: &str) -> Bytes {
    Bytes::copy_from_slice(text.as_bytes())
}

fn append(key: &str, value: &str) -> Command {
    let (key, value) = (to_bytes(key), to_bytes(value));
    Command::Append { key, value }
}

fn cas(key: &str, expected: Option<&str>, new: &str) -> Command {
    Command::CompareAndSet {
        key: to_bytes(key),
        expected: expected.map(to_bytes),
        new: to_bytes(new),
    }
}

fn cas_result(swapped: bool, found: Option<&str>) -> CommandResult {
    let found = found.map(to_bytes);
    CommandResult::CompareAndSet { swapped, found }
}

/// A workload with every kind of operation on a few keys.
const MIXED_WORKLOAD: WorkloadPlan = WorkloadPlan {
    clients: 4,
    keys: 5,
    key_choice: KeyChoice::Zipf,
    client_loop: ClientLoop::Closed,
    think_ms_max: 100,
    put_permille: 150,
    delete_permille: 50,
    append_permille: 200,
    scan_permille: 50,
    compare_and_set_permille: 250,
    batch_permille: 150,
    family_permille: 200,
    replica_read_permille: 0,
    until: None,
};

fn three_store_config(workload: Option<WorkloadPlan>) -> SimulationConfig {
    let mut config = SimulationConfig::without_faults(3);
    config.cluster.settings.stores = 3;
    config.cluster.workload = workload;
    config
}

#[test]
fn append_and_cas_survive_full_restart() {
    let mut sim = Simulation::new(three_store_config(None));
    wait_for_leader(&mut sim, &[]);
    for (command, result) in [
        (append("list", "a"), CommandResult::Append),
        (append("list", "b"), CommandResult::Append),
        (cas("lock", Some("x"), "me"), cas_result(false, None)),
        (cas("lock", None, "me"), cas_result(true, None)),
        (cas("lock", None, "you"), cas_result(false, Some("me"))),
        (cas("list", Some("ab"), "c"), cas_result(true, Some("ab"))),
        (append("list", "d"), CommandResult::Append),
    ] {
        let id = submit(&mut sim, command, None);
        assert_eq!(wait_for_result(&mut sim, id), result, "{id}");
    }
    converge(&mut sim);
    for store in store_ids(&sim) {
        crash(&mut sim, store);
    }
    for store in store_ids(&sim) {
        start_store(&mut sim, store);
    }
    wait_for_leader(&mut sim, &[]);
    assert_eq!(read(&mut sim, "list").as_deref(), Some("cd"));
    assert_eq!(read(&mut sim, "lock").as_deref(), Some("me"));
    converge(&mut sim);
    check_replay(&mut sim);
}

#[test]
fn oversized_append_fails_without_effect() {
    let (mut sim, _) = cluster_with_leader(1);
    let max = usize::try_from(MAX_VALUE_BYTES).expect("size fits in usize");
    let id = submit(&mut sim, put("k", &"x".repeat(max)), None);
    assert_eq!(wait_for_result(&mut sim, id), CommandResult::Put);
    let id = submit(&mut sim, append("k", "y"), None);
    sim.run_ms(2_000);
    let (bytes, limit) = (MAX_VALUE_BYTES + 1, MAX_VALUE_BYTES);
    match operation_state(&mut sim, id) {
        OperationState::Failed { error, .. } => {
            assert_eq!(error, ReplyError::ValueTooLong { bytes, limit });
        }
        other => panic!("{other:?}"),
    }
    assert_eq!(read(&mut sim, "k").map(|value| value.len()), Some(max));
    let longer = "x".repeat(max + 1);
    for command in [append("k", &longer), cas("k", Some(&longer), ""), cas("k", None, &longer)] {
        let result = sim.act(Action::Submit { command, via: None });
        assert_eq!(result, Err(ActionError::TooLong { bytes, limit }));
    }
    for command in [append("", "v"), cas("", None, "v")] {
        let result = sim.act(Action::Submit { command, via: None });
        assert_eq!(result, Err(ActionError::EmptyKey));
    }
}

#[test]
fn batch_enforces_count_and_size_limits() {
    let (mut sim, _) = cluster_with_leader(1);
    let change = |key: u64, bytes: u64| Change {
        cf: ColumnFamily::Lock,
        key: key.to_string().into(),
        value: Some(vec![b'x'; usize::try_from(bytes).expect("value fits")].into()),
    };
    let batch = |sizes: &[u64]| {
        let changes = (10..).zip(sizes).map(|(key, bytes)| change(key, *bytes));
        let changes = changes.collect();
        let command = Command::Batch { changes };
        Action::Submit { command, via: None }
    };
    let limit = MAX_BATCH_CHANGES;
    for changes in [0, limit + 1] {
        let sizes = vec![1; usize::try_from(changes).expect("value fits")];
        let result = sim.act(batch(&sizes));
        assert_eq!(result, Err(ActionError::BadBatch { changes, limit }));
    }
    let (limit, half) = (MAX_BATCH_BYTES, MAX_BATCH_BYTES / 2);
    let result = sim.act(batch(&[half, half]));
    let bytes = limit + 4;
    assert_eq!(result, Err(ActionError::BatchTooLong { bytes, limit }));
    let Ok(ActionOutcome::Submitted(id)) = sim.act(batch(&[half, half - 4])) else {
        panic!("a batch at the size limit was rejected");
    };
    assert_eq!(wait_for_result(&mut sim, id), CommandResult::Batch);
}

/// Asserts that the client history is linearizable, and returns it.
fn check_linearizable(sim: &mut Simulation) -> History {
    let seed = sim.conductor().settings().seed;
    let history = sim.conductor_mut().take_history();
    let converted = history.convert().expect("incomplete history");
    let checked = linearizability::History::new(converted).expect("invalid history");
    let verdict = linearizability::check(&checked, Budget::default()).verdict;
    assert!(matches!(verdict, Verdict::Linearizable { .. }), "seed {seed}: {verdict:?}");
    history
}

#[test]
fn histories_under_faults_are_linearizable() {
    let mut kinds = Vec::new();
    for seed in 0..20 {
        let mut config = soak::random_config(seed, seconds(10));
        config.cluster.workload = Some(WorkloadPlan {
            client_loop: match seed % 2 {
                0 => ClientLoop::Closed,
                _ => ClientLoop::Open { open_max: 3 },
            },
            ..MIXED_WORKLOAD
        });
        let mut sim = Simulation::new(config);
        sim.run_until(seconds(12));
        for event in check_linearizable(&mut sim).events {
            if let HistoryEvent::Invoked { command, .. } = event {
                let kind = std::mem::discriminant(&command);
                match kinds.iter_mut().find(|(known, _)| *known == kind) {
                    Some((_, count)) => *count += 1,
                    None => kinds.push((kind, 1)),
                }
            }
        }
        check_replay(&mut sim);
    }
    assert_eq!(kinds.len(), 7, "some command kinds were not used");
    assert!(kinds.iter().all(|(_, count)| *count > 100), "{kinds:?}");
}

#[test]
fn workload_generates_successful_and_failed_cas() {
    let mut sim = Simulation::new(three_store_config(Some(MIXED_WORKLOAD)));
    sim.run_until(seconds(30));
    let history = check_linearizable(&mut sim);
    let swaps = |wanted: bool| {
        let is_match = |event: &&HistoryEvent| {
            matches!(
                event,
                HistoryEvent::Returned {
                    state: OperationState::Done {
                        result: CommandResult::CompareAndSet { swapped, .. },
                        ..
                    },
                    ..
                } if *swapped == wanted
            )
        };
        history.events.iter().filter(is_match).count()
    };
    let (swapped, failed) = (swaps(true), swaps(false));
    assert!(swapped > 30 && failed > 30, "{swapped} swapped, {failed} failed");
}

/// Returns the peak number of concurrent operations of any one client.
fn peak_concurrency(history: &History) -> usize {
    let mut open: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
    let mut max = 0;
    for event in &history.events {
        match event {
            HistoryEvent::Invoked { client, operation, .. } => {
                let open = open.entry(*client).or_default();
                open.insert(*operation);
                max = max.max(open.len());
            }
            HistoryEvent::Returned { client, operation, .. } => {
                open.entry(*client).or_default().remove(operation);
            }
        }
    }
    max
}

#[test]
fn open_loop_client_caps_pending_operations() {
    let run = |client_loop, latency_ms| {
        let mut config = three_store_config(Some(WorkloadPlan {
            client_loop,
            think_ms_max: 40,
            ..MIXED_WORKLOAD
        }));
        config.cluster.settings.latency_ms_min = latency_ms;
        config.cluster.settings.latency_ms_max = latency_ms;
        let mut sim = Simulation::new(config);
        sim.run_until(seconds(20));
        check_linearizable(&mut sim)
    };
    let slow = run(ClientLoop::Open { open_max: 6 }, 100);
    assert!(slow.shed > 100, "{} shed", slow.shed);
    assert_eq!(peak_concurrency(&slow), 6);
    let fast = run(ClientLoop::Open { open_max: 6 }, 1);
    assert!(fast.shed < slow.shed, "{} shed", fast.shed);
    let closed = run(ClientLoop::Closed, 100);
    assert_eq!((closed.shed, peak_concurrency(&closed)), (0, 1));
    assert!(slow.events.len() > 2 * closed.events.len());
}

#[test]
fn history_includes_ui_client_only_when_enabled() {
    let history = |records: bool| {
        let mut sim = Simulation::new(three_store_config(None));
        if records {
            sim.conductor_mut().enable_ui_client_history();
        }
        let id = submit(&mut sim, put("k", "v"), None);
        wait_for_result(&mut sim, id);
        (check_linearizable(&mut sim).events.len(), sim.segment_end())
    };
    let ((without, end), (with, other_end)) = (history(false), history(true));
    assert_eq!((without, with), (0, 2));
    assert_eq!(end, other_end);
}

#[test]
fn saved_cluster_rejects_invalid_workload() {
    let saved = |workload| SavedCluster::fresh(Settings::default(), Some(workload)).encode();
    assert!(SavedCluster::decode(&saved(MIXED_WORKLOAD)).is_ok());
    for invalid in [
        WorkloadPlan { keys: MAX_WORKLOAD_KEYS + 1, ..MIXED_WORKLOAD },
        WorkloadPlan { scan_permille: u32::MAX, append_permille: u32::MAX, ..MIXED_WORKLOAD },
        WorkloadPlan { client_loop: ClientLoop::Open { open_max: u32::MAX }, ..MIXED_WORKLOAD },
    ] {
        assert!(SavedCluster::decode(&saved(invalid)).is_err(), "{invalid:?}");
    }
}

/// Creates a three-store cluster with a scheduler, in which store 1 leads the region.
fn cluster_led_by_s1(settings: Settings) -> Simulation {
    let mut config = three_store_config(None);
    config.cluster.settings = Settings { seed: 3, stores: 3, scheduler: true, ..settings };
    let mut sim = Simulation::new(config);
    let first = store(1);
    let leader = wait_for_leader(&mut sim, &[]);
    if leader != first {
        let to = peer(&sim, first).peer;
        let command = AdminCommand::TransferLeader { to };
        send_admin_command(&mut sim, leader, command);
        assert!(sim.run_until_condition(5_000, |sim| current_leader(sim) == Some(first)));
    }
    sim
}

fn current_leader(sim: &Simulation) -> Option<StoreId> {
    crate::support::leader(sim, &[])
}

#[test]
fn client_switches_from_isolated_leader_after_split() {
    for (key, other) in [("a", "z"), ("z", "a")] {
        let mut sim = cluster_led_by_s1(Settings::default());
        let first = store(1);
        let id = submit(&mut sim, put(key, "old"), None);
        assert_eq!(wait_for_result(&mut sim, id), CommandResult::Put);
        isolate(&mut sim, &[first]);
        let second = wait_for_leader(&mut sim, &[first]);
        // This write goes to the isolated leader and times out, so the client looks for another
        // leader.
        submit(&mut sim, put(key, "lost"), None);
        send_admin_command(&mut sim, second, split_command("m"));
        assert!(sim.run_until_condition(5_000, |sim| region_count(sim, second) == 2));
        sim.run_ms(5_000);
        assert_eq!(current_leader(&sim), Some(second));
        for key in [key, other] {
            let id = submit(&mut sim, put(key, "new"), None);
            let is_done = |sim: &mut Simulation| {
                matches!(operation_state(sim, id), OperationState::Done { .. })
            };
            assert!(
                sim.run_until_condition(500, is_done),
                "{key}: {:?}",
                operation_state(&mut sim, id)
            );
        }
    }
}

#[test]
fn new_write_is_not_deduplicated_after_reload() {
    let mut sim = cluster_led_by_s1(Settings { sessions: Override::On, ..Settings::default() });
    let saved = sim.conductor().saved_state();
    let id = submit(&mut sim, put("k", "before"), None);
    assert_eq!(wait_for_result(&mut sim, id), CommandResult::Put);
    sim.reload_from(saved);
    wait_for_leader(&mut sim, &[]);
    for value in ["after", "and again"] {
        let id = submit(&mut sim, put("k", value), None);
        assert_eq!(wait_for_result(&mut sim, id), CommandResult::Put);
        assert_eq!(read(&mut sim, "k").as_deref(), Some(value));
    }
}

#[test]
fn scan_crosses_region_boundaries() {
    let mut sim = cluster_led_by_s1(Settings::default());
    for key in ["a", "f", "n", "t", "z"] {
        let id = submit(&mut sim, put(key, key), None);
        assert_eq!(wait_for_result(&mut sim, id), CommandResult::Put);
    }
    for (nth, key) in [(2, "t"), (3, "f")] {
        send_admin_command(&mut sim, store(1), split_command(key));
        let is_split = |sim: &mut Simulation| region_count(sim, store(1)) == nth;
        assert!(sim.run_until_condition(5_000, is_split));
    }
    for (start, end, limit, expected) in [
        ("", "", 10, "afntz"),
        ("", "", 3, "afn"),
        ("b", "u", 10, "fnt"),
        ("f", "t", 10, "fn"),
        ("u", "", 10, "z"),
    ] {
        let id = submit(&mut sim, Command::scan(to_bytes(start), to_bytes(end), limit), None);
        let pair = |key: char| (to_bytes(&key.to_string()), to_bytes(&key.to_string()));
        let pairs = expected.chars().map(pair).collect();
        assert_eq!(wait_for_result(&mut sim, id), CommandResult::Scan { pairs });
    }
    check_replay(&mut sim);
}

/// Writes to `key` and returns whether the write is acknowledged within a second.
fn can_write(sim: &mut Simulation, key: &str) -> bool {
    let id = submit(sim, put(key, "v"), None);
    let is_done =
        |sim: &mut Simulation| matches!(operation_state(sim, id), OperationState::Done { .. });
    sim.run_until_condition(1_000, is_done)
}

#[test]
fn client_finds_leader_while_follower_is_paused() {
    for seed in 0..10 {
        for paused in 1..=5 {
            let (mut sim, leader) = cluster_with_leader(seed);
            let paused = store(paused);
            if paused == leader {
                continue;
            }
            act(&mut sim, Action::Pause { store: paused });
            assert!(can_write(&mut sim, "k"), "seed {seed}, {paused} is paused");
        }
    }
}

#[test]
fn client_finds_new_leader_after_pause_or_partition() {
    for seed in 0..10 {
        for is_paused in [true, false] {
            let (mut sim, old) = cluster_with_leader(seed);
            assert!(can_write(&mut sim, "k"));
            if is_paused {
                act(&mut sim, Action::Pause { store: old });
            } else {
                isolate(&mut sim, &[old]);
            }
            wait_for_leader(&mut sim, &[old]);
            sim.run_ms(500);
            assert!(can_write(&mut sim, "k"), "seed {seed}, paused: {is_paused}");
        }
    }
}

#[test]
fn put_to_isolated_leader_does_not_block_session() {
    for seed in 0..10 {
        let mut config = SimulationConfig::without_faults(seed);
        config.cluster.settings.preset = Preset::Mit6824;
        config.cluster.settings.replicas = config.cluster.settings.stores;
        let mut sim = Simulation::new(config);
        assert!(sim.conductor().settings().has_sessions());
        let old = wait_for_leader(&mut sim, &[]);
        isolate(&mut sim, &[old]);
        let stuck = submit(&mut sim, put("k", "lost"), Some(old));
        wait_for_leader(&mut sim, &[old]);
        let time_limit = sim.conductor().settings().client_timeout_ms;
        let next = submit(&mut sim, put("k", "v"), None);
        let is_done = |sim: &mut Simulation| {
            matches!(operation_state(sim, next), OperationState::Done { .. })
        };
        assert!(sim.run_until_condition(time_limit + 1_000, is_done), "seed {seed}");
        assert!(matches!(operation_state(&mut sim, stuck), OperationState::Unknown { .. }));
        assert!(can_write(&mut sim, "k"), "seed {seed}");
        converge(&mut sim);
        assert!(can_write(&mut sim, "k"), "seed {seed}: after healing");
        let stuck = operation_state(&mut sim, stuck);
        assert!(matches!(stuck, OperationState::Failed { .. }), "seed {seed}: {stuck:?}");
    }
}
