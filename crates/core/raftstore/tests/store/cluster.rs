//! Basic tests of a three-store cluster.

use raftstore::{audit, image::MemoryDisk};
use types::{
    raft::{LogIndex, Term},
    store::{Command, CommandResult},
    view::FactBody,
};

use harness::store::{TestEnv, get, pair, put, to_bytes};

fn run_workload(env: &mut TestEnv) -> u64 {
    let leader = env.wait_for_leader();
    for n in 0..20 {
        let reply = env.call(leader, put(&format!("k{}", n % 7), &format!("v{n}")));
        assert_eq!(reply.result, Ok(CommandResult::Put));
    }
    leader
}

#[test]
fn bootstrapped_cluster_elects_leader_and_serves_commands() {
    let mut env = TestEnv::new(3);
    let leader = env.wait_for_leader();
    assert_eq!(env.node(leader).view().hard_state.term, Term::new(6));
    assert_eq!(env.call(leader, put("a", "1")).result, Ok(CommandResult::Put));
    assert_eq!(env.call(leader, put("b", "")).result, Ok(CommandResult::Put));
    assert_eq!(env.call(leader, put("c", "3")).result, Ok(CommandResult::Put));
    let value = Some(to_bytes(""));
    assert_eq!(env.call(leader, get("b")).result, Ok(CommandResult::Get { value }));
    let delete = Command::delete(to_bytes("a"));
    assert_eq!(env.call(leader, delete).result, Ok(CommandResult::Delete));
    let value = None;
    assert_eq!(env.call(leader, get("a")).result, Ok(CommandResult::Get { value }));
    let scan = Command::scan(to_bytes(""), to_bytes(""), 10);
    let pairs = vec![(to_bytes("b"), to_bytes("")), (to_bytes("c"), to_bytes("3"))];
    assert_eq!(env.call(leader, scan).result, Ok(CommandResult::Scan { pairs }));
    env.run_ms(1_000);
    for n in 1..=3 {
        let view = env.node(n).view();
        assert_eq!(view.applied, LogIndex::new(13));
        assert_eq!(view.flushed, view.applied);
        assert_eq!(view.data, [pair("b", ""), pair("c", "3")]);
        let outline = env.node(n).store.as_ref().expect("store should be up").outline();
        assert_eq!(
            outline.peers,
            [types::view::PeerView { log: Vec::new(), data: Vec::new(), ..view }]
        );
    }
    assert_eq!(audit::check(&env.disk_images()).findings, []);
}

#[test]
fn crashed_store_recovers_and_catches_up() {
    for keep_write in [false, true] {
        let mut env = TestEnv::new(3);
        let leader = run_workload(&mut env);
        env.node(leader).disk_stalls = true;
        env.submit(leader, put("open", "write"));
        env.crash(leader, keep_write);
        env.node(leader).disk_stalls = false;
        let next = env.wait_for_leader();
        assert_ne!(next, leader);
        env.call(next, put("meanwhile", "1"));
        env.start(leader);
        env.run_ms(1_000);
        let view = env.node(leader).view();
        assert_eq!(view.data, env.node(next).view().data);
        assert!(view.data.contains(&pair("k0", "v14")));
        assert!(view.data.contains(&pair("meanwhile", "1")));
        assert_eq!(audit::check(&env.disk_images()).findings, []);
    }
}

#[test]
fn full_cluster_restart_loses_no_data() {
    let mut env = TestEnv::new(3);
    run_workload(&mut env);
    for n in 1..=3 {
        env.crash(n, false);
    }
    for n in 1..=3 {
        env.start(n);
    }
    let leader = env.wait_for_leader();
    let value = Some(to_bytes("v19"));
    assert_eq!(env.call(leader, get("k5")).result, Ok(CommandResult::Get { value }));
}

#[test]
fn store_boots_after_crash_at_any_write() {
    let mut env = TestEnv::new(3);
    run_workload(&mut env);
    env.run_ms(500);
    let final_images = env.disk_images();
    for n in 1..=3_u64 {
        let writes = env.node(n).writes.clone();
        let mut disk = MemoryDisk::new();
        for write in writes {
            disk.apply(&write);
            let mut disks = final_images.clone();
            disks[n as usize - 1].1 = disk.image();
            assert_eq!(audit::check(&disks).findings, []);
            let mut output = types::io::Output::default();
            let store = raftstore::Store::boot(
                &harness::store::config(n, 3, 9),
                &disk.image(),
                types::time::StoreTime::new(5),
                types::event::EventId::default(),
                &mut output,
            );
            let store = store.expect("store should boot from every write prefix");
            let view = &store.view().peers[0];
            assert_eq!(view.applied, view.hard_state.commit);
        }
    }
}

#[test]
fn disk_round_trips_through_image() {
    let mut env = TestEnv::new(3);
    run_workload(&mut env);
    let disk = &env.node(1).disk;
    let again = MemoryDisk::from_image(&disk.image()).expect("image should be valid");
    assert_eq!(&again, disk);
    assert_eq!(raftstore::image::hash(&disk.image()), disk.hash());
    let mut keys = disk.rows().keys().map(raftstore::rows::tinykv_key);
    assert!(keys.any(|key| key == to_bytes("default_k0")));
}

#[test]
fn replicas_have_same_data_hash_at_same_index() {
    let mut env = TestEnv::new(3);
    run_workload(&mut env);
    env.run_ms(500);
    let mut hashes = std::collections::BTreeMap::new();
    let mut compared = 0;
    for (_, fact) in &env.facts {
        if let FactBody::Applied { to, data_hash } = fact.body {
            let first = *hashes.entry(to).or_insert(data_hash);
            assert_eq!(first, data_hash, "at {to}");
            compared += 1;
        }
    }
    assert!(compared > 50, "{compared}");
}

#[test]
fn same_inputs_produce_identical_outputs() {
    let run = || {
        let mut env = TestEnv::new(3);
        run_workload(&mut env);
        let hashes = [1, 2, 3].map(|n| {
            let store = env.node(n).store.as_ref().expect("store is down");
            store.state_hash()
        });
        (env.trace, hashes)
    };
    let (one, other) = (run(), run());
    assert!(one.0.len() > 100);
    assert_eq!(one, other);
}

#[test]
fn view_does_not_change_state() {
    let mut env = TestEnv::new(3);
    run_workload(&mut env);
    let store = env.node(1).store.as_ref().expect("store is down");
    let (before, copy) = (store.state_hash(), store.clone());
    let _ = store.view();
    assert_eq!(store.state_hash(), before);
    assert_eq!(copy.state_hash(), before);
}

#[test]
fn single_peer_becomes_leader_after_first_write() {
    let mut env = TestEnv::new(1);
    env.settle();
    assert_eq!(env.leader(), Some(1));
    assert_eq!(env.call(1, put("a", "1")).result, Ok(CommandResult::Put));
}
