//! Tests for the options and limits of a store, at startup and while it is running.

use std::{cell::RefCell, rc::Rc};

use raftstore::{RuleRegistry, Rules};
use types::{
    io::{Input, StoreOptions},
    raft::{MessageBody, Preset},
    scheduler::{FromScheduler, OperatorStep},
    store::{AdminCommand, AdminRequest, ReadMode},
};

use harness::store::{R1, TestEnv, config, peer, put, request, unwrap_raft};

fn base_options() -> StoreOptions {
    config(1, 1, 1).options
}

fn set_options(env: &mut TestEnv, options: StoreOptions) {
    for n in 1..=3 {
        env.deliver(n, Input::Options(options));
    }
}

/// Samples the randomized election timeouts of a leaderless peer.
fn sample_timeouts(env: &mut TestEnv, n: u64) -> Vec<u32> {
    let sample = |_| {
        env.run_ms(20_000);
        env.node(n).view().election.1
    };
    (0..10).map(sample).collect()
}

#[test]
fn timeouts_and_tick_length_change_at_runtime() {
    let mut env = TestEnv::with_options(3, 3, base_options());
    env.write(R1, "a", "1");
    let before = env.node(1).view();
    assert!((10..20).contains(&before.election.1), "{before:?}");
    let slow =
        StoreOptions { tick_us: 7_000, heartbeat_ticks: 3, election_ticks: 40, ..base_options() };
    set_options(&mut env, slow);
    let view = env.node(1).view();
    assert_eq!(view.heartbeat.1, 3);
    assert!((40..80).contains(&view.election.1), "{view:?}");
    env.write(R1, "a", "2");
    assert_eq!(env.read(R1, "a").as_deref(), Some("2"));
    // Crash all peers but one. The remaining peer starts an election every 280 to 553 ms.
    let leader = env.wait_for_leader_of(R1);
    let last = if leader == 1 { 2 } else { 1 };
    for n in (1..=3).filter(|n| *n != last) {
        env.crash(n, false);
    }
    let term = env.node(last).view().hard_state.term;
    let samples = sample_timeouts(&mut env, last);
    assert!(samples.iter().all(|ticks| (40..80).contains(ticks)), "{samples:?}");
    let elections = env.node(last).view().hard_state.term.get() - term.get();
    let expected = 200_000 / 560..=200_000 / 280;
    assert!(expected.contains(&elections), "{elections}");
}

#[test]
fn timing_changes_are_ignored_with_lease_reads() {
    let leased = StoreOptions { read_mode: ReadMode::Lease, ..base_options() };
    let mut env = TestEnv::with_options(3, 3, leased);
    env.write(R1, "a", "1");
    let other = StoreOptions {
        tick_us: 1_000,
        heartbeat_ticks: 1,
        election_ticks: 3,
        read_mode: ReadMode::Log,
        region_max_bytes: 7,
        ..leased
    };
    set_options(&mut env, other);
    let view = env.node(1).view();
    assert_eq!(view.heartbeat.1, base_options().heartbeat_ticks);
    assert!((10..20).contains(&view.election.1), "{view:?}");
    // Reads still use the lease, so nothing is appended to the log.
    let last = env.node(1).view().last;
    assert_eq!(env.read(R1, "a").as_deref(), Some("1"));
    assert_eq!(env.node(1).view().last, last);
}

#[test]
fn fixed_membership_rejects_conf_changes() {
    let mit = StoreOptions { dialect: Preset::Mit6824.dialect(), ..base_options() };
    let mut env = TestEnv::with_options(4, 3, mit);
    env.write(R1, "a", "1");
    for command in [
        AdminCommand::Step(OperatorStep::AddPeer { peer: peer(4) }),
        AdminCommand::Step(OperatorStep::RemovePeer { peer: peer(3) }),
        AdminCommand::ChangeJointly(vec![OperatorStep::RemovePeer { peer: peer(2) }]),
    ] {
        for n in 1..=3 {
            let request = AdminRequest { region: R1, command: command.clone() };
            env.deliver(n, Input::Admin(request));
        }
        env.run_ms(500);
        let view = env.node(1).view();
        assert_eq!(view.region.epoch.conf_ver, 1, "{command:?}");
    }
    env.assert_consistent();
}

#[test]
fn dialect_changes_are_ignored_at_runtime() {
    let mut env = TestEnv::with_options(4, 3, base_options());
    env.write(R1, "a", "1");
    let mit = StoreOptions { dialect: Preset::Mit6824.dialect(), ..base_options() };
    set_options(&mut env, mit);
    env.run_step(R1, OperatorStep::AddPeer { peer: peer(4) });
    assert!(env.region_on(1, R1).epoch.conf_ver > 1);
}

#[test]
fn peers_start_with_configured_timeouts() {
    let slow = StoreOptions { heartbeat_ticks: 3, election_ticks: 40, ..base_options() };
    let mut env = TestEnv::with_options(3, 3, slow);
    let view = env.node(1).view();
    assert!((40..80).contains(&view.election.1), "{view:?}");

    env.write(R1, "a", "1");
    let follower = peer(env.wait_for_leader_of(R1) % 3 + 1);
    let heartbeats = Rc::new(RefCell::new(0));
    let counter = Rc::clone(&heartbeats);
    env.intercept = Some(Box::new(move |message| {
        let is_heartbeat = matches!(unwrap_raft(message).body, MessageBody::Heartbeat { .. });
        *counter.borrow_mut() += u32::from(is_heartbeat && message.to == follower);
        true
    }));
    env.run_ms(30 * slow.tick_us / 1_000);
    assert_eq!(*heartbeats.borrow(), 10);
}

#[test]
fn peers_start_with_injected_raft_rules() {
    static NO_CAMPAIGN: Rules = Rules {
        raft: &raft::Rules { may_campaign: |_| false, ..raft::CORRECT },
        ..raftstore::CORRECT
    };
    let mut env = TestEnv::new(1);
    env.write(R1, "a", "1");
    env.rules = Some((RuleRegistry::new(|_| Some(&NO_CAMPAIGN)), "no-campaign"));
    env.restart(1);
    env.run_ms(2_000);
    assert_eq!(env.leader(), None);
}

/// The peer may have renewed the leader's lease just before it crashed.
#[test]
fn restarted_peer_ignores_vote_requests_with_lease_reads() {
    let leased = StoreOptions { read_mode: ReadMode::Lease, ..base_options() };
    let mut env = TestEnv::with_options(3, 3, leased);
    env.write(R1, "a", "1");
    env.run_ms(1_000);
    let voter = env.wait_for_leader_of(R1) % 3 + 1;
    env.restart(voter);
    let before = env.node(voter).view();
    let body =
        MessageBody::RequestVote { last: before.last, transfer: false, commit: before.truncated };
    let term = before.hard_state.term;
    let message = TestEnv::store_message(voter % 3 + 1, voter, term.get() + 1, body);
    env.deliver(voter, Input::Message(message));
    assert_eq!(env.node(voter).view().hard_state.term, term);
}

#[test]
fn flow_control_limits_append_size_and_bytes_in_flight() {
    let mut env = TestEnv::new(3);
    env.write(R1, "a", "1");
    let leader = env.wait_for_leader_of(R1);
    let follower = peer(leader % 3 + 1);
    let counts = Rc::new(RefCell::new(Vec::new()));
    let recorded = Rc::clone(&counts);
    env.intercept = Some(Box::new(move |message| {
        if let MessageBody::Append { entries, .. } = &unwrap_raft(message).body
            && message.to == follower
            && !entries.is_empty()
        {
            recorded.borrow_mut().push(entries.len());
        }
        true
    }));
    let value = "v".repeat(20 << 10);
    let writes = (1..=20).map(|seq| Input::Request(request(seq, put("a", &value))));
    env.deliver_all(leader, writes.collect());
    // Three entries fit in 64 KiB, and the fifth append fills the window of 256 KiB.
    assert_eq!(*counts.borrow(), [3; 5]);
}

#[test]
fn log_is_not_compacted_unless_limit_is_reached() {
    // TinyKV uses the entry limit, which zero disables. 6.824 uses the size limit.
    for preset in [Preset::TinyKv, Preset::Mit6824] {
        let options = StoreOptions {
            dialect: preset.dialect(),
            log_gc_entries: 0,
            max_raft_state_bytes: 10_000,
            ..base_options()
        };
        let mut env = TestEnv::with_options(3, 3, options);
        let truncated = env.node(1).view().truncated;
        for key in ["a", "b", "c"] {
            env.write(R1, key, "1");
        }
        assert_eq!(env.node(1).view().truncated, truncated, "{preset:?}");
    }
}

#[test]
fn fixed_membership_rejects_scheduler_steps() {
    let mut options = base_options();
    options.dialect.fixed_membership = true;
    let mut env = TestEnv::with_options(4, 3, options);
    env.write(R1, "a", "1");
    let leader = env.wait_for_leader_of(R1);
    let before = env.region_on(leader, R1);
    let step = FromScheduler::Step {
        is_automatic: false,
        region: R1,
        epoch: before.epoch,
        step: OperatorStep::AddLearner { peer: peer(4) },
    };
    env.deliver(leader, Input::FromScheduler(step));
    env.run_ms(500);
    assert_eq!(env.region_on(leader, R1), before);
}

#[test]
fn compaction_does_not_trigger_itself() {
    let options = StoreOptions { log_gc_entries: 1, ..base_options() };
    let mut env = TestEnv::with_options(3, 3, options);
    env.write(R1, "a", "1");
    env.run_ms(1_000);
    let last = env.node(1).view().last;
    env.run_ms(1_000);
    assert_eq!(env.node(1).view().last, last);
}
