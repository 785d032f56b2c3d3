//! Tests that the cluster stays available when one store, disk or link fails.

mod scenarios;
mod slow_snapshot;

use std::ops::Range;

use cluster::simulator::{Simulation, SimulationConfig};
use scenarios::{
    Missed, SplitBy, fill_leader_disk, leader, limit_leader_to_one_follower,
    restart_over_slow_links, split_during_move,
};
use types::{settings::TABLE, time::VirtualTime};

const SEEDS: Range<u64> = 1..3;
/// Additional seeds that only the nightly job runs.
const EXTRA_SEEDS: Range<u64> = 3..6;

mod restart_over_slow_link {
    use super::*;

    /// Asserts that the follower catches up within `timeout_ms`, that no election starts, and
    /// that clients make progress.
    fn assert_catches_up(
        seeds: Range<u64>,
        overrides: &[(&str, &str)],
        missed: Missed,
        timeout_ms: u64,
    ) {
        for seed in seeds {
            let found = restart_over_slow_links(seed, overrides, missed);
            let context = format!("seed {seed}, {overrides:?}, {missed:?}: {found:?}");
            let in_time = found.caught_up_ms.is_some_and(|ms| ms < timeout_ms);
            assert!(in_time, "{context}");
            assert_eq!(found.terms, 0, "{context}");
            assert!(found.writes_per_minute > 400, "{context}");
        }
    }

    const MANY_MISSED_VALUES: Missed = Missed { values: 60, bytes: 3_000 };

    fn check_log_catch_up(seeds: &Range<u64>) {
        for preset in ["tinykv", "mit6824", "etcd"] {
            let overrides = [("preset", preset), ("max_raft_state_bytes", "0")];
            assert_catches_up(seeds.clone(), &overrides, MANY_MISSED_VALUES, 10_000);
        }
    }

    fn check_snapshot_catch_up(seeds: &Range<u64>) {
        for bytes in ["1048576", "20000"] {
            let overrides = [("log_gc_entries", "10"), ("snapshot_chunk_bytes", bytes)];
            assert_catches_up(seeds.clone(), &overrides, MANY_MISSED_VALUES, 30_000);
        }
    }

    fn check_large_value_catch_up(seeds: &Range<u64>) {
        let one = Missed { values: 1, bytes: 1 << 20 };
        for preset in ["tinykv", "mit6824", "etcd"] {
            let overrides = [("preset", preset), ("max_raft_state_bytes", "0")];
            assert_catches_up(seeds.clone(), &overrides, one, 60_000);
            for limit in ["1000", "100000"] {
                let overrides =
                    [("preset", preset), ("log_gc_entries", "1"), ("max_raft_state_bytes", limit)];
                assert_catches_up(seeds.clone(), &overrides, one, 60_000);
            }
        }
    }

    #[test]
    fn follower_catches_up_from_log() {
        check_log_catch_up(&SEEDS);
    }

    #[test]
    fn follower_catches_up_from_single_or_chunked_snapshot() {
        check_snapshot_catch_up(&SEEDS);
    }

    #[test]
    fn follower_catches_up_with_one_megabyte_value() {
        check_large_value_catch_up(&(1..2));
    }

    mod nightly {
        use super::*;

        #[test]
        #[ignore = "slow: more seeds"]
        fn follower_catches_up_on_many_seeds() {
            check_log_catch_up(&EXTRA_SEEDS);
            check_snapshot_catch_up(&EXTRA_SEEDS);
            check_large_value_catch_up(&(2..6));
        }
    }
}

#[test]
fn leader_with_full_disk_is_replaced_by_stable_leader() {
    check_full_leader_disk(&SEEDS);
}

#[test]
fn leader_connected_to_only_one_follower_is_replaced() {
    check_partially_connected_leader(&SEEDS);
}

#[test]
fn split_during_replica_move_leaves_no_extra_replica() {
    check_split_during_move(&(1..2));
}

fn check_full_leader_disk(seeds: &Range<u64>) {
    for preset in ["tinykv", "mit6824", "etcd"] {
        for reads in ["log", "lease"] {
            for seed in seeds.clone() {
                let overrides = [("preset", preset), ("read_mode", reads)];
                let (served_ms, stays) = fill_leader_disk(seed, &overrides);
                let context = format!("seed {seed}, {overrides:?}: {served_ms:?}");
                assert!(served_ms.is_some_and(|ms| ms < 10_000), "{context}");
                assert!(stays, "{context}");
            }
        }
    }
}

fn check_partially_connected_leader(seeds: &Range<u64>) {
    for preset in ["tinykv", "mit6824", "etcd"] {
        for seed in seeds.clone() {
            let overrides = [("preset", preset), ("read_mode", "lease")];
            let served_ms = limit_leader_to_one_follower(seed, &overrides);
            let in_time = served_ms.is_some_and(|ms| ms < 30_000);
            assert!(in_time, "seed {seed}, {preset}: {served_ms:?}");
        }
    }
}

fn check_split_during_move(seeds: &Range<u64>) {
    for by in [SplitBy::Leader, SplitBy::Scheduler] {
        for via_learner in ["off", "on"] {
            for after_ms in [10, 54, 100, 150, 200, 270, 500] {
                let overrides = [("via_learner", via_learner)];
                for seed in seeds.clone() {
                    let found = split_during_move(seed, after_ms, by, &overrides);
                    let context = format!("{seed} {by:?} {via_learner} {after_ms}: {found:?}");
                    assert!(found.iter().all(|peers| *peers == 3), "{context}");
                }
            }
        }
    }
}

/// Advances the RNG `state` and returns a pseudorandom number less than `below`. The sequence is
/// the same on every platform.
fn random_below(state: &mut u64, below: u64) -> u64 {
    *state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
    (*state >> 33) % below
}

#[test]
fn leader_is_elected_unless_settings_trigger_warning() {
    let names = [
        "stores",
        "preset",
        "tick_ms",
        "heartbeat_ticks",
        "election_ticks",
        "latency_ms_max",
        "latency_shape",
        "loss_permille",
        "reorder_permille",
        "duplicate_permille",
        "bytes_per_ms",
        "disk_ms_max",
        "read_mode",
    ];
    let (mut state, mut unwarned, mut warned) = (7, 0, 0);
    for nth in 0..400 {
        let mut config = SimulationConfig::without_faults(nth);
        let settings = &mut config.cluster.settings;
        for name in names {
            if random_below(&mut state, 3) > 0 {
                continue;
            }
            let spec = TABLE.iter().find(|spec| spec.name == name);
            let spec = spec.expect("unknown setting");
            // Use a log-uniform distribution, so that small values are as likely as large ones.
            let bits = 64 - (spec.max() - spec.min()).leading_zeros();
            let bits = random_below(&mut state, u64::from(bits) + 1);
            let value = spec.min() + random_below(&mut state, 1 << bits);
            // Ignore the error: a value that conflicts with other settings is simply not applied.
            drop(settings.set(name, &value.min(spec.max()).to_string()));
        }
        if settings.election_warning().is_some() {
            warned += 1;
            continue;
        }
        unwarned += 1;
        let settings = *settings;
        let mut sim = Simulation::new(config);
        sim.conductor_mut().stop_recording();
        let mut has_leader = false;
        while !has_leader && sim.conductor().now() < VirtualTime::new(60_000_000) {
            sim.run_ms(5);
            has_leader = leader(&sim).is_some();
        }
        assert!(has_leader, "run {nth}: {settings:?}");
    }
    assert!(unwarned > 100 && warned > 50, "{unwarned} without a warning, {warned} with one");
}

mod snapshot_over_slow_link {
    use types::time::ClockRate;

    use super::{
        random_below,
        slow_snapshot::{Transfer, measure_catch_up},
    };

    /// Extra time that a catch-up may take, to allow for latency, disk writes and the next
    /// heartbeat.
    const SLACK_MS: u64 = 1_000;
    /// The bandwidth of the slowest link, in bytes per millisecond.
    const MIN_BYTES_PER_MS: u64 = 5;

    #[test]
    #[ignore = "slow: a long search"]
    fn catch_up_completes_under_maximum_clock_drift() {
        let rates = [ClockRate::HALF, ClockRate::NORMAL, ClockRate::DOUBLE];
        for (seed, clocks) in (0..).zip(rates.iter().flat_map(|a| rates.map(|b| (*a, b)))) {
            for preset in ["tinykv", "etcd", "mit6824"] {
                let transfer = Transfer {
                    seed,
                    preset,
                    regions: 1,
                    log_gc_entries: 20,
                    bytes_per_ms: 20,
                    written_percent: 13,
                    clocks,
                };
                let result = measure_catch_up(&transfer);
                let limit_ms = 2 * result.needed_ms + SLACK_MS;
                let is_in_time = result.caught_up_ms.is_some_and(|ms| ms <= limit_ms);
                assert!(is_in_time, "{transfer}, {clocks:?}: {result}");
            }
        }
    }

    /// Asserts that a follower catches up within twice the minimum transfer time. Runs `runs`
    /// simulations, each with a random (log-uniform) bandwidth and a random write load.
    fn check_transfer_time(preset: &'static str, regions: usize, log_gc_entries: u64, runs: u64) {
        let mut state = 32;
        let mut late = Vec::new();
        for seed in 0..runs {
            let scale = 1 << random_below(&mut state, 5);
            let transfer = Transfer {
                seed,
                preset,
                regions,
                log_gc_entries,
                bytes_per_ms: MIN_BYTES_PER_MS * scale
                    + random_below(&mut state, MIN_BYTES_PER_MS * scale),
                written_percent: random_below(&mut state, 45),
                clocks: (ClockRate::NORMAL, ClockRate::NORMAL),
            };
            let result = measure_catch_up(&transfer);
            let is_in_time = |ms: Option<u64>, needed_ms: u64| {
                ms.is_some_and(|ms| ms <= 2 * needed_ms + SLACK_MS)
            };
            // Client writes use part of the bandwidth. Without compaction, the follower receives
            // them all as entries, interleaved with the regions that are still catching up.
            let with_writes_ms = result.needed_ms * 100 / (100 - transfer.written_percent);
            let is_by_snapshot = log_gc_entries > 0;
            let first_ms = if is_by_snapshot { result.needed_ms } else { with_writes_ms };
            let has_arrived = is_in_time(result.took_ms, first_ms);
            let is_caught_up = is_in_time(result.caught_up_ms, with_writes_ms);
            if !has_arrived || !is_caught_up || result.terms > 0 {
                late.push(format!("{transfer}: {result}"));
            }
        }
        assert!(late.is_empty(), "{late:#?}");
    }

    #[test]
    #[ignore = "slow: a long search"]
    fn catch_up_takes_at_most_twice_the_transfer_time() {
        for preset in ["mit6824", "tinykv", "etcd"] {
            check_transfer_time(preset, 1, 10, 12);
        }
    }

    fn check_catch_up_over_shared_link(runs: u64) {
        for preset in ["tinykv", "etcd"] {
            for log_gc_entries in [2, 0] {
                check_transfer_time(preset, 12, log_gc_entries, runs);
            }
        }
    }

    #[test]
    #[ignore = "slow: a long search"]
    fn regions_catch_up_over_shared_link() {
        check_catch_up_over_shared_link(4);
    }

    mod nightly {
        use super::*;

        #[test]
        #[ignore = "slow: more seeds"]
        fn regions_catch_up_over_shared_link_on_many_seeds() {
            check_catch_up_over_shared_link(12);
        }
    }
}

mod nightly {
    use super::*;

    #[test]
    #[ignore = "slow: more seeds"]
    fn cluster_stays_available_on_many_seeds() {
        check_full_leader_disk(&EXTRA_SEEDS);
        check_partially_connected_leader(&EXTRA_SEEDS);
        check_split_during_move(&(2..4));
    }
}
