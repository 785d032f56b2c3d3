//! Measures memory use over ten minutes of load, while a replay keeps up with the live run, as it
//! does in the web app. This is a separate test binary because it counts all allocations.

use std::alloc::System;

use cluster::{
    Recording, RuleRegistries,
    replay::{Goal, Playback},
    simulator::{Simulation, SimulationConfig},
};
use frames::{action::Action, workload::Workload};
use stats_alloc::{INSTRUMENTED_SYSTEM, StatsAlloc};

#[global_allocator]
static ALLOCATOR: &StatsAlloc<System> = &INSTRUMENTED_SYSTEM;

/// How often the replay is advanced to the end of the live run, in virtual seconds.
const REPLAY_INTERVAL_SECONDS: u64 = 5;

fn allocated_bytes() -> usize {
    let stats = ALLOCATOR.stats();
    stats.bytes_allocated - stats.bytes_deallocated
}

#[test]
#[ignore = "slow: a long search"]
fn memory_is_bounded_under_sustained_writes() {
    let mut sim = Simulation::new(SimulationConfig::without_faults(1));
    let writers = Workload { per_second: 50, write_percent: 100, ..Workload::default() };
    sim.run_ms(2_000);
    sim.act(Action::Workload(Some(writers))).unwrap();
    let recording = Recording::decode(&sim.conductor_mut().take_chunk()).unwrap();
    let mut playback = Playback::new(recording, RuleRegistries::default());
    let (mut early, mut late) = (0, 0);
    for chunk in 1..=600 / REPLAY_INTERVAL_SECONDS {
        sim.run_ms(REPLAY_INTERVAL_SECONDS * 1_000);
        drop((sim.take_observed(), sim.conductor_mut().take_history()));
        let bytes = sim.conductor_mut().take_chunk();
        playback = playback.append_chunks(chunk as u32, &bytes).unwrap();
        playback.seek(Goal::End).unwrap();
        playback.discard_compared_hashes();
        let peak = match chunk * REPLAY_INTERVAL_SECONDS {
            ..=120 => &mut early,
            _ => &mut late,
        };
        *peak = allocated_bytes().max(*peak);
    }
    let done = sim.conductor_mut().frame().load.done;
    assert!((29_000..31_000).contains(&done), "{done}");
    // Allow 10% slack, since usage depends on the log length at each keyframe.
    assert!(late <= early + early / 10, "{early} bytes, later {late}");
}
