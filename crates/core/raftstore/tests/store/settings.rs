//! Tests for changing options while a store is running.

use types::{
    io::{Input, StoreOptions},
    raft::Preset,
    scheduler::OperatorStep,
    store::{AdminCommand, AdminRequest, ReadMode},
};

use crate::harness::{Loop, R1, config, peer};

fn options() -> StoreOptions {
    config(1, 1, 1).options
}

fn set(all: &mut Loop, options: StoreOptions) {
    for n in 1..=3 {
        all.deliver(n, Input::Options(options));
    }
}

/// Samples the randomized election timeouts of a leaderless peer.
fn timeouts(all: &mut Loop, n: u64) -> Vec<u32> {
    let draw = |_| {
        all.run_ms(20_000);
        all.node(n).view().election.1
    };
    (0..10).map(draw).collect()
}

#[test]
fn timeouts_and_tick_length_change_at_runtime() {
    let mut all = Loop::with(3, 3, options());
    all.write(R1, "a", "1");
    let before = all.node(1).view();
    assert!((10..20).contains(&before.election.1), "{before:?}");
    let slow = StoreOptions {
        tick_us: 7_000,
        heartbeat_ticks: 3,
        election_ticks: 40,
        ..options()
    };
    set(&mut all, slow);
    let view = all.node(1).view();
    assert_eq!(view.heartbeat.1, 3);
    assert!((40..80).contains(&view.election.1), "{view:?}");
    all.write(R1, "a", "2");
    assert_eq!(all.read(R1, "a").as_deref(), Some("2"));
    // The last running peer campaigns every 280 to 553 ms.
    let leader = all.elect_in(R1);
    let last = if leader == 1 { 2 } else { 1 };
    for n in (1..=3).filter(|n| *n != last) {
        all.crash(n, false);
    }
    let term = all.node(last).view().hard_state.term;
    let drawn = timeouts(&mut all, last);
    assert!(
        drawn.iter().all(|ticks| (40..80).contains(ticks)),
        "{drawn:?}"
    );
    let elections = all.node(last).view().hard_state.term.get() - term.get();
    let expected = 200_000 / 560..=200_000 / 280;
    assert!(expected.contains(&elections), "{elections}");
}

#[test]
fn lease_reads_prevent_timing_changes() {
    let leased = StoreOptions {
        read_mode: ReadMode::Lease,
        ..options()
    };
    let mut all = Loop::with(3, 3, leased);
    all.write(R1, "a", "1");
    let other = StoreOptions {
        tick_us: 1_000,
        heartbeat_ticks: 1,
        election_ticks: 3,
        read_mode: ReadMode::Log,
        region_max_bytes: 7,
        ..leased
    };
    set(&mut all, other);
    let view = all.node(1).view();
    assert_eq!(view.heartbeat.1, options().heartbeat_ticks);
    assert!((10..20).contains(&view.election.1), "{view:?}");
    // Reads still use the lease, so nothing is appended to the log.
    let last = all.node(1).view().last;
    assert_eq!(all.read(R1, "a").as_deref(), Some("1"));
    assert_eq!(all.node(1).view().last, last);
}

#[test]
fn fixed_membership_rejects_conf_changes() {
    let mit = StoreOptions {
        dialect: Preset::Mit6824.dialect(),
        ..options()
    };
    let mut all = Loop::with(4, 3, mit);
    all.write(R1, "a", "1");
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
            all.deliver(n, Input::Admin(request));
        }
        all.run_ms(500);
        let view = all.node(1).view();
        assert_eq!(view.region.epoch.conf_ver, 1, "{command:?}");
    }
    all.assert_consistent();
}
