//! Requests, repair and balancing work while some peers are unusable.

use cluster::simulator::{Simulation, SimulationConfig};
use frames::action::Action;
use types::{
    admin::{AdminError, AdminState},
    id::{PeerId, RegionId, StoreId},
    raft::Preset,
    scheduler::{OperatorRequest, OperatorStep},
    settings::Settings,
    store::{AdminCommand, PeerMeta},
};

use crate::{
    admin::change_voters_command,
    support::{
        act, change_setting, crash, frame, isolate, put, send_admin_command, split_command, store,
        submit, write,
    },
};

const R1: RegionId = RegionId::new(1);
const S1: StoreId = store(1);

/// Ways to make a store unusable. Only the first two stop its heartbeats to the scheduler.
const FAULTS: [fn(&mut Simulation, StoreId); 5] = [
    crash,
    |sim, store| act(sim, Action::Pause { store }),
    |sim, store| isolate(sim, &[store]),
    |sim, store| act(sim, Action::Block { links: vec![(store, S1)] }),
    fill_disk,
];

fn fill_disk(sim: &mut Simulation, store: StoreId) {
    act(sim, Action::FillDisk { store, full: true });
}

/// Starts a cluster with a scheduler and the given settings, led by S1.
fn cluster(overrides: &[(&str, &str)]) -> Simulation {
    let mut settings = Settings { preset: Preset::Raft, scheduler: true, ..Settings::default() };
    for (name, value) in overrides {
        settings.set(name, value).expect("invalid setting");
    }
    let mut config = SimulationConfig::without_faults(1);
    config.cluster.settings = settings;
    let mut sim = Simulation::new(config);
    sim.conductor_mut().enable_invariant_checks();
    sim.run_ms(100);
    send_admin_command(&mut sim, S1, AdminCommand::Campaign);
    sim.run_ms(1_200);
    sim
}

fn repairing_cluster(more: &[(&str, &str)]) -> Simulation {
    cluster(&[&[("replicas", "3"), ("repair", "on"), ("store_down_ms", "10000")], more].concat())
}

fn split(sim: &mut Simulation, key: &str) {
    send_admin_command(sim, S1, split_command(key));
    sim.run_ms(500);
}

fn request(sim: &mut Simulation, request: OperatorRequest) {
    act(sim, Action::Operator { request });
}

/// The state of the last request, once it has ended or `ms` have passed.
fn result_within(sim: &mut Simulation, ms: u64) -> AdminState {
    let state = |sim: &mut Simulation| frame(sim).admin.pop().expect("no request").state;
    sim.run_until_condition(ms, |sim| state(sim) != AdminState::Pending);
    assert_eq!(sim.conductor().violation(), None);
    state(sim)
}

/// The stores of each region's peers, sorted.
fn placement(sim: &mut Simulation) -> Vec<Vec<u64>> {
    let mut placement = Vec::new();
    for shown in frame(sim).regions {
        let mut stores: Vec<u64> = shown.region.peers.iter().map(|peer| peer.store.get()).collect();
        stores.sort_unstable();
        placement.push(stores);
    }
    placement
}

#[test]
fn leader_is_removed_while_first_follower_is_unusable() {
    for (nth, fault) in FAULTS.iter().enumerate() {
        for wait_ms in [0, 60_000] {
            let mut sim = cluster(&[]);
            fault(&mut sim, store(2));
            sim.run_ms(wait_ms);
            request(&mut sim, OperatorRequest::RemovePeer { region: R1, store: S1 });
            assert_eq!(result_within(&mut sim, 3_000), AdminState::Done, "fault {nth}, {wait_ms}");
        }
    }
}

#[test]
fn leader_is_drained_while_first_follower_is_cut_off() {
    let mut sim = cluster(&[("replicas", "3"), ("repair", "on")]);
    isolate(&mut sim, &[store(2)]);
    sim.run_ms(2_000);
    request(&mut sim, OperatorRequest::TakeOffline { store: S1 });
    sim.run_ms(3_000);
    assert_eq!(placement(&mut sim), [[2, 3, 4]]);
}

#[test]
fn repair_moves_on_from_unusable_target() {
    for (nth, fault) in FAULTS.iter().enumerate() {
        let mut sim = repairing_cluster(&[]);
        fault(&mut sim, store(4));
        crash(&mut sim, store(3));
        sim.run_ms(20_000);
        assert_eq!(placement(&mut sim), [[1, 2, 5]], "fault {nth}");
    }
}

#[test]
fn repair_replaces_peer_that_stays_unusable() {
    for (nth, fault) in FAULTS.iter().enumerate() {
        let mut sim = repairing_cluster(&[]);
        fault(&mut sim, store(3));
        write(&mut sim, "a", "1");
        sim.run_ms(8_000);
        assert_eq!(placement(&mut sim), [[1, 2, 3]], "fault {nth}");
        sim.run_ms(5_000);
        assert_eq!(placement(&mut sim), [[1, 2, 4]], "fault {nth}");
    }
}

#[test]
fn repair_of_hibernating_region_keeps_its_quorum() {
    let mut sim = repairing_cluster(&[("hibernate_above", "1")]);
    split(&mut sim, "m");
    sim.run_ms(4_000);
    crash(&mut sim, store(3));
    sim.run_ms(8_000);
    crash(&mut sim, store(4));
    sim.run_ms(60_000);
    assert_eq!(placement(&mut sim), [[1, 2, 5]; 2]);
    write(&mut sim, "a", "1");
    write(&mut sim, "z", "1");
}

/// Without a write, the leader learns of the full disk only by testing it.
#[test]
fn removal_is_refused_if_quorum_would_need_full_disk() {
    let peer = PeerMeta { id: PeerId::new(2), store: store(2) };
    for (writes, is_direct) in [(true, false), (true, true), (false, false), (false, true)] {
        let mut sim = cluster(&[("stores", "3")]);
        fill_disk(&mut sim, store(3));
        if writes {
            write(&mut sim, "a", "1");
        }
        sim.run_ms(5_000);
        if is_direct {
            send_admin_command(&mut sim, S1, AdminCommand::Step(OperatorStep::RemovePeer { peer }));
        } else {
            request(&mut sim, OperatorRequest::RemovePeer { region: R1, store: peer.store });
        }
        let AdminState::Failed(error) = result_within(&mut sim, 2_000) else {
            panic!("not refused: writes {writes}, direct {is_direct}");
        };
        assert!(error.to_string().starts_with("too few healthy voters"), "{error}");
        assert_eq!(placement(&mut sim), [[1, 2, 3]]);
        write(&mut sim, "a", "2");
    }
}

#[test]
fn earlier_write_does_not_vouch_for_disk_that_has_just_filled() {
    let mut sim = cluster(&[("stores", "3")]);
    write(&mut sim, "a", "1");
    sim.run_ms(100);
    fill_disk(&mut sim, store(3));
    write(&mut sim, "a", "2");
    request(&mut sim, OperatorRequest::RemovePeer { region: R1, store: store(2) });
    assert_eq!(result_within(&mut sim, 2_000), AdminState::Failed(AdminError::UnsafeChange));
    write(&mut sim, "a", "3");
}

#[test]
fn leader_with_full_disk_does_not_count_itself() {
    let mut sim = cluster(&[("stores", "3")]);
    fill_disk(&mut sim, S1);
    request(&mut sim, OperatorRequest::RemovePeer { region: R1, store: store(3) });
    assert!(matches!(result_within(&mut sim, 5_000), AdminState::Failed(_)));
    write(&mut sim, "a", "1");
}

#[test]
fn leader_with_full_disk_hands_over_although_it_cannot_commit() {
    let mut sim = cluster(&[("stores", "3"), ("preset", "etcd")]);
    act(&mut sim, Action::Block { links: vec![(S1, store(3))] });
    fill_disk(&mut sim, S1);
    write(&mut sim, "a", "1");
}

#[test]
fn leader_with_full_disk_hands_over_although_first_choice_crashed() {
    let mut sim = cluster(&[]);
    fill_disk(&mut sim, S1);
    submit(&mut sim, put("a", "1"), Some(S1));
    sim.run_ms(200);
    crash(&mut sim, store(2));
    sim.run_ms(1_000);
    write(&mut sim, "a", "2");
}

/// Starts to add S4 to R1, which it cannot reach.
fn cluster_with_stuck_learner(repair: &str) -> Simulation {
    let mut sim = cluster(&[("replicas", "3"), ("via_learner", "on"), ("repair", repair)]);
    split(&mut sim, "m");
    isolate(&mut sim, &[store(4)]);
    request(&mut sim, OperatorRequest::AddPeer { region: R1, store: store(4) });
    sim.run_ms(1_000);
    assert_eq!(frame(&mut sim).regions[0].learners.len(), 1);
    sim
}

#[test]
fn merge_succeeds_after_interrupted_move() {
    let interruptions: [fn(&mut Simulation); 2] =
        [|sim| send_admin_command(sim, S1, change_voters_command(&[1, 2, 5])), Simulation::reload];
    for interrupt in interruptions {
        for repair in ["on", "off"] {
            let mut sim = cluster_with_stuck_learner(repair);
            interrupt(&mut sim);
            sim.run_ms(1_000);
            act(&mut sim, Action::Heal);
            sim.run_ms(10_000);
            request(&mut sim, OperatorRequest::Merge { region: R1, target: RegionId::new(2) });
            assert_eq!(result_within(&mut sim, 10_000), AdminState::Done, "repair {repair}");
        }
    }
}

#[test]
fn requested_replica_is_promoted_after_reload() {
    let mut sim = cluster_with_stuck_learner("off");
    sim.reload();
    sim.run_ms(2_000);
    act(&mut sim, Action::Heal);
    sim.run_ms(5_000);
    assert_eq!(placement(&mut sim)[0], [1, 2, 3, 4]);
    assert_eq!(frame(&mut sim).regions[0].learners, []);
}

#[test]
fn snapshot_reaches_follower_that_quorum_needs() {
    for preset in Preset::ALL {
        for chunk_bytes in ["65536", "16"] {
            let mut sim =
                cluster(&[("preset", preset.name()), ("snapshot_chunk_bytes", chunk_bytes)]);
            write(&mut sim, "a", "1");
            crash(&mut sim, store(4));
            crash(&mut sim, store(5));
            send_admin_command(&mut sim, S1, AdminCommand::SendSnapshot { to: PeerId::new(2) });
            assert_eq!(result_within(&mut sim, 2_000), AdminState::Done, "{preset:?}");
            write(&mut sim, "a", "2");
        }
    }
}

#[test]
fn snapshot_for_unusable_follower_is_refused_at_once() {
    let send = AdminCommand::SendSnapshot { to: PeerId::new(2) };
    let mut sim = cluster(&[]);
    crash(&mut sim, store(2));
    send_admin_command(&mut sim, S1, send.clone());
    // The leader has not noticed the crash yet, so it may still send the snapshot.
    let waiting = AdminState::Interrupted(AdminError::StoreDown(store(2)));
    assert_eq!(result_within(&mut sim, 100), waiting);
    for (nth, fault) in FAULTS.iter().enumerate() {
        let mut sim = cluster(&[]);
        fault(&mut sim, store(2));
        write(&mut sim, "a", "1");
        sim.run_ms(1_500);
        send_admin_command(&mut sim, S1, send.clone());
        assert!(matches!(result_within(&mut sim, 100), AdminState::Failed(_)), "fault {nth}");
    }
}

/// The difference between the highest and the lowest count among `stores`.
fn spread(stores: &[u64], occurrences: &[u64]) -> usize {
    let counts = stores.iter().map(|id| occurrences.iter().filter(|other| *other == id).count());
    counts.clone().max().unwrap_or(0) - counts.min().unwrap_or(0)
}

fn leaders(sim: &mut Simulation) -> Vec<u64> {
    frame(sim).regions.iter().map(|shown| shown.leader.expect("no leader").get()).collect()
}

fn cluster_with_eight_regions(overrides: &[(&str, &str)]) -> Simulation {
    let mut sim = cluster(overrides);
    for key in ["w", "t", "q", "n", "k", "h", "e"] {
        split(&mut sim, key);
    }
    sim
}

#[test]
fn balancing_evens_out_few_small_regions_and_stops() {
    for preset in ["raft", "tinykv"] {
        let mut sim =
            cluster_with_eight_regions(&[("preset", preset), ("stores", "7"), ("replicas", "3")]);
        write(&mut sim, "a", &"v".repeat(1_000));
        change_setting(&mut sim, "balance_region", 1);
        change_setting(&mut sim, "balance_leader", 1);
        sim.run_ms(30_000);
        let stores = [1, 2, 3, 4, 5, 6, 7];
        assert_eq!(spread(&stores, &placement(&mut sim).concat()), 1, "{preset}");
        assert_eq!(spread(&stores, &leaders(&mut sim)), 1, "{preset}");
        let settled = frame(&mut sim).regions;
        sim.run_ms(20_000);
        assert_eq!(frame(&mut sim).regions, settled, "{preset}");
    }
}

#[test]
fn leaders_even_out_among_usable_stores() {
    for (nth, fault) in FAULTS.iter().enumerate() {
        let mut sim = cluster_with_eight_regions(&[]);
        fault(&mut sim, store(2));
        change_setting(&mut sim, "balance_leader", 1);
        sim.run_ms(10_000);
        assert!(spread(&[1, 3, 4, 5], &leaders(&mut sim)) <= 1, "fault {nth}");
    }
}
