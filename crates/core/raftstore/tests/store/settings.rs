//! Tests for changing options while a store is running.

use types::{
    io::{Input, StoreOptions},
    raft::Preset,
    scheduler::OperatorStep,
    store::{AdminCommand, AdminRequest, ReadMode},
};

use crate::harness::{R1, TestEnv, config, peer};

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
    let slow = StoreOptions {
        tick_us: 7_000,
        heartbeat_ticks: 3,
        election_ticks: 40,
        ..base_options()
    };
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
    assert!(
        samples.iter().all(|ticks| (40..80).contains(ticks)),
        "{samples:?}"
    );
    let elections = env.node(last).view().hard_state.term.get() - term.get();
    let expected = 200_000 / 560..=200_000 / 280;
    assert!(expected.contains(&elections), "{elections}");
}

#[test]
fn timing_changes_are_ignored_with_lease_reads() {
    let leased = StoreOptions {
        read_mode: ReadMode::Lease,
        ..base_options()
    };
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
    let mit = StoreOptions {
        dialect: Preset::Mit6824.dialect(),
        ..base_options()
    };
    let mut env = TestEnv::with_options(4, 3, mit);
    env.write(R1, "a", "1");
    for command in [
        AdminCommand::Step(OperatorStep::AddPeer { peer: peer(4) }),
        AdminCommand::Step(OperatorStep::RemovePeer { peer: peer(3) }),
        AdminCommand::ChangeJointly(vec![OperatorStep::RemovePeer { peer: peer(2) }]),
    ] {
        for n in 1..=3 {
            let request = AdminRequest {
                region: R1,
                command: command.clone(),
            };
            env.deliver(n, Input::Admin(request));
        }
        env.run_ms(500);
        let view = env.node(1).view();
        assert_eq!(view.region.epoch.conf_ver, 1, "{command:?}");
    }
    env.assert_consistent();
}
