use std::sync::Arc;

use cluster::{
    ClusterConfig, Conductor, HostEffect, Next, StoreRequest,
    simulator::{HostConfig, Simulation},
};
use frames::PendingIo;
use types::{
    id::{StoreId, WriteSeq},
    io::Output,
    settings::Settings,
    time::{StoreTime, VirtualTime},
    view::FactBody,
};

use crate::support::{check_replay, cluster_with_leader, frame, put, seconds, submit};

#[test]
fn step_processes_exactly_one_event() {
    let (mut sim, _) = cluster_with_leader(1);
    for _ in 0..500 {
        let before = sim.conductor().event();
        sim.step();
        assert_eq!(sim.conductor().event(), before.next());
    }
    sim.run_ms(500);
    check_replay(&mut sim);
}

#[test]
fn step_delivers_at_most_one_input() {
    let mut conductor = new_conductor();
    conductor.take_effects();
    for id in 1..=3 {
        conductor.on_disk_loaded(StoreId::new(id), WriteSeq::ZERO, Some(<_>::default()));
    }
    for _ in 0..3 {
        let before = conductor.event();
        match conductor.step_one() {
            Next::Round(round) => {
                assert_eq!(conductor.event(), before.next());
                assert_eq!(round.deliveries.len(), 1);
                conductor.submit_output(round.deliveries[0].store, empty_output());
            }
            other => panic!("{other:?}"),
        }
    }
    assert!(matches!(conductor.next(seconds(1)), Next::Idle { next_at: None }));
}

#[test]
fn hashes_do_not_change_unless_events_are_processed() {
    let until = seconds(5);
    let mut config = soak::random_config(9, until);
    config.host = HostConfig::unreliable(9);
    let mut sim = Simulation::new(config);
    sim.run_until(until);
    let end = sim.segment_end();
    sim.conductor_mut().frame();
    sim.recording();
    assert_eq!(sim.segment_end(), end);
    sim.run_until(until);
    assert_eq!(sim.segment_end(), end, "the clock should not advance");
}

#[test]
fn stores_boot_in_one_round_after_disks_load() {
    let mut conductor = new_conductor();
    let effects = conductor.take_effects();
    let load = |id| HostEffect::Load {
        store: StoreId::new(id),
        incarnation: types::id::Incarnation::new(1),
        image: true,
    };
    assert_eq!(effects, [load(1), load(2), load(3)]);
    let pending = |id| PendingIo::Load { store: StoreId::new(id) };
    assert_eq!(conductor.next(seconds(9)), Next::Held(vec![pending(1), pending(2), pending(3)]));
    for id in [3, 1] {
        conductor.on_disk_loaded(StoreId::new(id), WriteSeq::ZERO, Some(<_>::default()));
    }
    assert_eq!(conductor.next(seconds(9)), Next::Held(vec![pending(2)]));
    assert_eq!(conductor.now(), VirtualTime::ZERO);
    conductor.on_load_late(StoreId::new(2));
    let Next::Round(round) = conductor.next(seconds(9)) else {
        panic!("expected a round that boots two stores");
    };
    let stores: Vec<u64> = round.deliveries.iter().map(|delivery| delivery.store.get()).collect();
    assert_eq!(stores, [1, 3]);
    let boots =
        |delivery: &cluster::Delivery| matches!(delivery.request, StoreRequest::Boot { .. });
    assert!(round.deliveries.iter().all(boots));
}

#[test]
fn outputs_are_processed_in_store_order() {
    let run = |order: [u64; 3]| {
        let mut conductor = booting_conductor();
        for id in order {
            assert!(conductor.is_round_open());
            assert!(conductor.submit_output(StoreId::new(id), output_with_write()));
        }
        assert!(!conductor.is_round_open());
        (conductor.run_hash(), conductor.state_hash())
    };
    assert_eq!(run([1, 2, 3]), run([3, 1, 2]));
}

#[test]
fn early_write_completion_does_not_change_state_hash() {
    let mut conductor = booting_conductor();
    for id in 1..=3 {
        conductor.submit_output(StoreId::new(id), output_with_write());
    }
    let before = conductor.state_hash();
    conductor.on_write_done(StoreId::new(2), WriteSeq::new(1));
    assert_eq!(conductor.state_hash(), before);
    let Next::Held(pending) = conductor.next(seconds(1)) else {
        panic!("expected to wait for two disks");
    };
    assert!(!pending.contains(&PendingIo::Disk { store: StoreId::new(2), seq: WriteSeq::new(1) }));
}

#[test]
fn unexpected_output_is_dropped() {
    let mut conductor = booting_conductor();
    let store = StoreId::new(2);
    conductor.act(frames::action::Action::Crash { store }).expect("crash was rejected");
    assert!(!conductor.submit_output(store, output_with_write()));
    assert!(conductor.submit_output(StoreId::new(1), empty_output()));
    assert!(
        !conductor.submit_output(StoreId::new(1), empty_output()),
        "a second output should be dropped"
    );
}

#[test]
fn wakeup_in_past_does_not_stall_clock() {
    let mut conductor = booting_conductor();
    for id in 1..=3 {
        let wake_at = Some(StoreTime::ZERO);
        conductor.submit_output(StoreId::new(id), Output { wake_at, ..Output::default() });
    }
    assert!(matches!(conductor.next(VirtualTime::ZERO), Next::Idle { next_at: Some(_) }));
}

fn new_conductor() -> Conductor {
    let settings = Settings { stores: 3, ..Settings::default() };
    Conductor::create(ClusterConfig { settings, workload: None })
}

/// Returns a conductor that is waiting for the first outputs of its three stores.
fn booting_conductor() -> Conductor {
    let mut conductor = new_conductor();
    conductor.take_effects();
    for id in 1..=3 {
        conductor.on_disk_loaded(StoreId::new(id), WriteSeq::ZERO, Some(<_>::default()));
    }
    assert!(matches!(conductor.next(VirtualTime::ZERO), Next::Round(_)));
    conductor
}

/// Returns an output with no messages, writes or timers.
fn empty_output() -> Output {
    Output::default()
}

/// Returns an output with a disk write.
fn output_with_write() -> Output {
    Output {
        write: Some(Arc::new(types::disk::DiskWrite { seq: WriteSeq::new(1), ops: Vec::new() })),
        ..Output::default()
    }
}

#[test]
fn idle_cluster_reports_only_timer_resets() {
    let (mut sim, _) = cluster_with_leader(7);
    sim.run_until(seconds(10));
    frame(&mut sim);
    sim.run_until(seconds(40));
    let facts = frame(&mut sim).facts;
    assert!(!facts.is_empty());
    for report in facts {
        let is_reset = matches!(report.fact.body, FactBody::TimerReset { .. });
        assert!(is_reset, "{report:?}");
    }
    assert!(sim.conductor().is_idle());
    submit(&mut sim, put("key", "value"), None);
    assert!(!sim.conductor().is_idle());
    sim.run_ms(5_000);
    assert!(sim.conductor().is_idle());
}
