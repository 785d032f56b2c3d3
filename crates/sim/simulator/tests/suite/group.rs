//! Tests of standalone Raft groups, which run in the simulator without the raftstore layer.

use bytes::Bytes;
use cluster::{
    Recording,
    replay::replay_nodes,
    sim::{HostConfig, Simulation, SimulationConfig},
};
use frames::action::Action;
use raft::{CORRECT, Rules};
use simulator::group::{
    GroupNode, GroupSetup,
    trial::{Reason, Trial, run},
};
use types::{
    id::{PeerId, StoreId},
    raft::{ConfChange, ConfState, LogIndex, Preset, Role, SingleChange, VoteVerdict},
    store::{AdminCommand, AdminRequest, ColumnFamily, Command},
};

use crate::support::{invariants::Invariants, seconds};

type Group = Simulation<GroupNode>;

#[test]
fn raw_group_is_safe_and_replayable_under_faults() {
    let mut applied = 0;
    for seed in 0..40 {
        let until = seconds(10);
        let mut config = simulator::random_config(seed, until);
        if seed % 2 == 0 {
            config.host = HostConfig::unreliable(seed);
        }
        config.host.observe = true;
        let mut sim = Group::new(config);
        let mut invariants = Invariants::new(&sim);
        sim.run_until(until);
        invariants.check_invariants(&mut sim);
        applied += sim.node(StoreId::new(1)).map_or(0, |node| node.data().len());
        let recording = Recording::decode(sim.recording()).expect("invalid recording");
        let replayed = replay_nodes::<GroupNode>(&recording, &GroupSetup::default());
        let replayed = replayed.expect("replay diverged");
        assert_eq!(replayed.segments, [sim.segment_end()], "seed {seed}");
    }
    assert!(applied > 20, "{applied} keys were applied, too few");
}

#[test]
fn raw_group_converges_after_healing() {
    for seed in 0..10 {
        let until = seconds(8);
        let mut config = simulator::random_config(seed, until);
        config.cluster.workload = None;
        let mut sim = Group::new(config);
        sim.run_until(until);
        assert!(sim.act(Action::Heal).is_ok());
        sim.run_ms(10_000);
        let stores = 1..=sim.conductor().settings().stores;
        let nodes: Vec<&GroupNode> = stores.filter_map(|id| sim.node(StoreId::new(id))).collect();
        let leaders = nodes.iter().filter(|node| node.raft().role() == Role::Leader).count();
        assert_eq!(leaders, 1, "seed {seed}");
        let commit = nodes[0].raft().commit();
        assert!(nodes.iter().all(|node| node.raft().commit() == commit), "seed {seed}");
    }
}

/// Creates four stores, of which the first three are the voters of a Raft group.
fn three_voter_group(preset: Preset) -> (Group, GroupSetup) {
    let mut config = SimulationConfig::without_faults(7);
    config.cluster.settings.stores = 4;
    config.cluster.settings.preset = preset;
    let mut setup = GroupSetup {
        first_voters: Some(3),
        log_start: GroupSetup::TINYKV_LOG_START,
        ..GroupSetup::default()
    };
    setup.host_options.reads_by_index = true;
    let mut sim = Group::with_setup(config, setup.clone());
    let elected = sim.run_until_condition(10_000, |sim| leader(sim).is_some());
    assert!(elected, "no leader after 10 s");
    (sim, setup)
}

fn running_nodes(sim: &Group) -> impl Iterator<Item = (StoreId, &GroupNode)> {
    let stores = (1..=sim.conductor().settings().stores).map(StoreId::new);
    stores.filter_map(|store| Some((store, sim.node(store)?)))
}

/// The leader with the highest term.
fn leader(sim: &Group) -> Option<StoreId> {
    let leaders = running_nodes(sim).filter(|(_, node)| node.raft().role() == Role::Leader);
    let newest = leaders.max_by_key(|(_, node)| node.raft().term());
    newest.map(|(store, _)| store)
}

fn send_admin_command(sim: &mut Group, store: StoreId, command: AdminCommand) {
    let region = sim.conductor().region().id;
    let request = AdminRequest { region, command };
    assert!(sim.act(Action::Admin { store, request }).is_ok());
}

fn change_membership(sim: &mut Group, change: SingleChange) {
    let leader = leader(sim).expect("no leader");
    let change = ConfChange::single(change);
    send_admin_command(sim, leader, AdminCommand::ChangePeers { change });
}

fn submit_put_and_run(sim: &mut Group, key: &str, value: &str) {
    let command = Command::put(key.to_owned(), value.to_owned());
    assert!(sim.act(Action::Submit { command, via: None }).is_ok());
    sim.run_ms(500);
}

fn stored_value(sim: &Group, store: StoreId, key: &str) -> Option<Bytes> {
    let key = (ColumnFamily::Default, Bytes::copy_from_slice(key.as_bytes()));
    sim.node(store)?.data().get(&key).cloned()
}

fn conf_state_with_voters(ids: &[u64]) -> ConfState {
    ConfState::from_voters(ids.iter().copied().map(PeerId::new).collect())
}

#[test]
fn added_peer_gets_snapshot_and_persists_membership() {
    let (mut sim, setup) = three_voter_group(Preset::TinyKv);
    let newcomer = StoreId::new(4);
    submit_put_and_run(&mut sim, "a", "1");
    assert_eq!(
        sim.node(newcomer).expect("node is down").raft().conf_state(),
        &ConfState::default()
    );
    change_membership(&mut sim, SingleChange::AddVoter(PeerId::new(4)));
    sim.run_ms(1_000);
    let node = sim.node(newcomer).expect("node is down");
    assert_eq!(node.raft().conf_state(), &conf_state_with_voters(&[1, 2, 3, 4]));
    let truncated = node.raft().log().truncated().index;
    assert!(truncated > LogIndex::new(5), "expected a snapshot, but the log starts at {truncated}");
    submit_put_and_run(&mut sim, "b", "2");
    assert!(sim.act(Action::Crash { store: newcomer }).is_ok());
    assert!(sim.act(Action::Start { store: newcomer }).is_ok());
    sim.run_ms(1_000);
    let node = sim.node(newcomer).expect("node is down");
    assert_eq!(node.raft().conf_state(), &conf_state_with_voters(&[1, 2, 3, 4]));
    assert_eq!(node.raft().log().truncated().index, truncated);
    assert_eq!(stored_value(&sim, newcomer, "a"), Some(Bytes::from_static(b"1")));
    assert_eq!(stored_value(&sim, newcomer, "b"), Some(Bytes::from_static(b"2")));
    let recording = Recording::decode(sim.recording()).expect("invalid recording");
    let replayed = replay_nodes::<GroupNode>(&recording, &setup).expect("replay diverged");
    assert_eq!(replayed.segments, [sim.segment_end()]);
}

#[test]
fn compaction_survives_restart() {
    let (mut sim, _) = three_voter_group(Preset::Etcd);
    for nth in 0..6 {
        submit_put_and_run(&mut sim, "a", &nth.to_string());
    }
    let store = leader(&sim).expect("no leader");
    let applied = sim.node(store).expect("node is down").raft().applied_index();
    send_admin_command(&mut sim, store, AdminCommand::CompactLog { keep: 2 });
    sim.run_ms(200);
    let truncated = |sim: &Group| {
        let log = sim.node(store).expect("node is down").raft().log();
        log.truncated().index.get()
    };
    assert_eq!(truncated(&sim), applied.get() - 2);
    assert!(sim.act(Action::Crash { store }).is_ok());
    assert!(sim.act(Action::Start { store }).is_ok());
    sim.run_ms(2_000);
    assert_eq!(truncated(&sim), applied.get() - 2);
    assert_eq!(stored_value(&sim, store, "a"), Some(Bytes::from_static(b"5")));
}

#[test]
fn removed_leader_is_replaced_in_tinykv_and_etcd_dialects() {
    for preset in [Preset::TinyKv, Preset::Etcd] {
        let (mut sim, _) = three_voter_group(preset);
        let removed = leader(&sim).expect("no leader");
        change_membership(&mut sim, SingleChange::Remove(PeerId::new(removed.get())));
        let replaced = sim
            .run_until_condition(10_000, |sim| leader(sim).is_some_and(|leader| leader != removed));
        assert!(replaced, "{preset:?}: no new leader after 10 s");
        submit_put_and_run(&mut sim, "a", "1");
        let store = leader(&sim).expect("no leader");
        assert_eq!(stored_value(&sim, store, "a"), Some(Bytes::from_static(b"1")));
        assert_eq!(stored_value(&sim, removed, "a"), None);
    }
}

#[test]
fn admin_can_transfer_leadership() {
    let (mut sim, _) = three_voter_group(Preset::Etcd);
    let before = leader(&sim).expect("no leader");
    let to = PeerId::new(before.get() % 3 + 1);
    send_admin_command(&mut sim, before, AdminCommand::TransferLeader { to });
    let soon = sim.run_until_condition(300, |sim| leader(sim) == Some(StoreId::new(to.get())));
    assert!(soon, "leader is {:?}", leader(&sim));
}

#[test]
fn follower_read_appends_no_log_entry() {
    let (mut sim, _) = three_voter_group(Preset::Etcd);
    submit_put_and_run(&mut sim, "a", "1");
    let leader = leader(&sim).expect("no leader");
    let last = sim.node(leader).expect("node is down").raft().log().last_index();
    let follower = StoreId::new(leader.get() % 3 + 1);
    let key = Bytes::from_static(b"a");
    let command = Command::get(key);
    let via = Some(follower);
    assert!(sim.act(Action::Submit { command, via }).is_ok());
    sim.run_ms(500);
    let operation = sim.conductor_mut().frame().operations.pop();
    let operation = operation.expect("operation not in frame");
    let state = format!("{:?}", operation.state);
    assert!(state.starts_with("Done") && state.contains("b\"1\""), "{state}");
    assert_eq!(operation.asked, via);
    let now = sim.node(leader).expect("node is down").raft().log().last_index();
    assert_eq!(now, last);
}

#[test]
fn random_group_run_is_deterministic() {
    for preset in Preset::PROTOCOLS {
        let trial = Trial::new(3, preset);
        let first = run(&trial).expect("trial failed");
        assert_eq!(run(&trial), Ok(first));
    }
}

#[test]
fn always_granting_votes_is_detected_in_random_group_run() {
    static GRANTS_EVERY_VOTE: Rules = Rules { decide_vote: |_| VoteVerdict::Granted, ..CORRECT };
    let broken = |seed| Trial { rules: &GRANTS_EVERY_VOTE, ..Trial::new(seed, Preset::TinyKv) };
    let failure = (0..20).find_map(|seed| run(&broken(seed)).err());
    let failure = failure.expect("bug was not detected");
    assert!(matches!(failure.reason, Reason::Violation(_)), "{failure}");
    assert_eq!(failure.to_string().lines().count(), 1);
}
