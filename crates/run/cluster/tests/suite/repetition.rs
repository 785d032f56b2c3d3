//! Tests of recordings that no longer replay, and whose actions are repeated.

use cluster::{
    ExternalInput, MAX_INSTANT, Recording, RuleRegistries, Segment,
    replay::{Continuation, Goal, Playback, SeekError, repeat, replay_segment},
    simulator::{HostConfig, Simulation},
};
use frames::{action::Action, steps::Subject};
use types::{
    ENGINE_VERSION,
    disk::{DiskImage, RowKey},
    id::{RegionId, StoreId},
    io::Stop,
    release::OtherRelease,
    time::VirtualTime,
};

use crate::support::{cluster_with_leader, crash, seconds, start_store, wait_for_leader, write};

/// Writes `first`, crashes the leader, reloads and writes `second`. Also returns the crashed store.
fn run_with_reload() -> (Simulation, StoreId) {
    let (mut sim, leader) = cluster_with_leader(5);
    write(&mut sim, "first", "1");
    sim.run_ms(500);
    crash(&mut sim, leader);
    sim.reload();
    let image = sim.disk(leader).expect("no disk").image();
    sim.conductor_mut().on_disk_read(leader, image);
    wait_for_leader(&mut sim, &[]);
    write(&mut sim, "second", "2");
    sim.run_ms(2_000);
    (sim, leader)
}

fn recording_of(sim: &mut Simulation) -> Recording {
    Recording::decode(sim.recording()).expect("invalid recording")
}

/// Makes `segment` look like the run of an engine with more events.
fn change_engine(segment: &mut Segment) {
    for recorded in &mut segment.inputs {
        recorded.at.seq *= 2;
    }
    segment.end.seq *= 2;
    segment.end.run_hash ^= 1;
}

fn has_key(image: &DiskImage, wanted: &str) -> bool {
    image.rows.iter().any(|row| matches!(&row.key, RowKey::Data { key, .. } if key == wanted))
}

fn actions(segment: &Segment) -> Vec<(VirtualTime, Action)> {
    let recording = Recording { segments: vec![segment.clone()] };
    let actions = Playback::new(recording, RuleRegistries::default()).actions();
    actions.into_iter().map(|timed| (timed.at, timed.action)).collect()
}

#[test]
fn repetition_replays_and_has_every_action_or_names_it() {
    for seed in 0..12 {
        let mut config = soak::random_config(seed, seconds(5));
        config.host = HostConfig::unreliable(seed);
        let mut sim = Simulation::new(config);
        sim.run_until(seconds(5));
        let mut segment = recording_of(&mut sim).segments.remove(0);
        let (recorded, end) = (actions(&segment), segment.end.now);
        change_engine(&mut segment);

        let repetition = repeat(&mut segment, RuleRegistries::default()).expect("not repeated");
        replay_segment(&segment, &RuleRegistries::default()).expect("diverged");
        let mut found = actions(&segment);
        found.extend(repetition.skipped.into_iter().map(|timed| (timed.at, timed.action)));
        assert_eq!((found.len(), segment.end.now), (recorded.len(), end), "seed {seed}");
        assert!(recorded.iter().all(|action| found.contains(action)), "seed {seed}");
    }
}

#[test]
fn repetition_names_an_action_that_has_become_impossible() {
    let (mut sim, leader) = cluster_with_leader(3);
    crash(&mut sim, leader);
    start_store(&mut sim, leader);
    sim.run_ms(100);
    let mut segment = recording_of(&mut sim).segments.remove(0);
    segment.inputs.retain(|done| !matches!(done.input, ExternalInput::Act(Action::Crash { .. })));
    let restart = actions(&segment).pop().expect("no action").1;

    let repetition = repeat(&mut segment, RuleRegistries::default()).expect("not repeated");
    let skipped: Vec<_> = repetition.skipped.into_iter().map(|timed| timed.action).collect();
    assert_eq!(skipped, [restart]);
}

#[test]
fn repetition_starts_from_the_disks_of_its_segment() {
    let (mut sim, crashed) = run_with_reload();
    let mut recording = recording_of(&mut sim);
    recording.segments.iter_mut().for_each(change_engine);
    let mut playback = Playback::new(recording, RuleRegistries::default());
    playback.repeat_last_segment().expect("not repeated");
    playback.seek(Goal::End).expect("diverged");
    assert!(playback.frame(None).expect("no frame").repetition.is_some());
    for store in sim.conductor().stores() {
        let disk = playback.disk(store).expect("no disk");
        assert_eq!((has_key(&disk, "first"), has_key(&disk, "second")), (true, store != crashed));
    }
}

#[test]
fn only_a_changed_segment_is_repeated() {
    let (mut sim, _) = run_with_reload();
    // A link has no output hashes, so only the end shows the difference.
    let mut recording = Recording::decode(&recording_of(&mut sim).encode()).expect("invalid");
    for is_changed in [false, true] {
        recording.segments[0].end.run_hash ^= u64::from(is_changed);
        let mut playback = Playback::new(recording.clone(), RuleRegistries::default());
        for (goal, is_repeated) in [(Goal::Time(VirtualTime::ZERO), is_changed), (Goal::End, false)]
        {
            playback.seek(goal).expect("diverged");
            assert_eq!(playback.frame(None).expect("no frame").repetition.is_some(), is_repeated);
        }
    }
}

#[test]
fn steps_are_listed_in_a_changed_segment() {
    let mut recording = recording_of(&mut run_with_reload().0);
    let (near, action) = actions(&recording.segments[0]).remove(0);
    change_engine(&mut recording.segments[0]);
    let mut playback = Playback::new(recording, RuleRegistries::default());
    let steps = playback.steps(&Subject::Action { action, near, repeats: 0 }, RegionId::new(1));
    assert!(steps.expect("no steps").steps.len() > 3);
}

#[test]
fn run_of_newer_engine_is_not_repeated() {
    let mut recording = recording_of(&mut run_with_reload().0);
    change_engine(&mut recording.segments[0]);
    recording.segments[0].engine_version = ENGINE_VERSION + 1;
    let mut playback = Playback::new(recording, RuleRegistries::default());
    let newer = SeekError::Unrepeatable(OtherRelease::Newer.into());
    assert_eq!(playback.seek(Goal::Time(VirtualTime::ZERO)), Err(newer));
}

#[test]
fn forged_time_does_not_keep_a_repetition_busy() {
    let (mut sim, leader) = cluster_with_leader(5);
    crash(&mut sim, leader);
    let mut segment = recording_of(&mut sim).segments.remove(0);
    segment.inputs.last_mut().expect("no inputs").at.now = MAX_INSTANT;
    segment.end.now = MAX_INSTANT;
    let repetition = repeat(&mut segment, RuleRegistries::default()).expect("not repeated");
    assert_eq!(repetition.skipped[0].action, Action::Crash { store: leader });
}

/// With an empty disk, the store could vote twice in a term.
#[test]
fn store_without_a_recorded_disk_does_not_start() {
    let (mut sim, crashed) = run_with_reload();
    start_store(&mut sim, crashed);
    sim.run_ms(100);
    let mut segment = recording_of(&mut sim).segments.remove(1);
    segment.inputs.retain(|recorded| match recorded.input {
        ExternalInput::Loaded { store, .. } | ExternalInput::DiskRead { store, .. } => {
            store != crashed
        }
        _ => true,
    });
    repeat(&mut segment, RuleRegistries::default()).expect("not repeated");
    assert!(segment.inputs.iter().any(|recorded| {
        matches!(recorded.input, ExternalInput::LoadFailed(store, Stop::CorruptRow { .. })
            if store == crashed)
    }));
}

#[test]
fn copy_has_the_disk_of_a_store_that_was_down_at_the_reload() {
    let (mut sim, crashed) = run_with_reload();
    let run = Continuation::new(recording_of(&mut sim), RuleRegistries::default());
    let mut copy = run.advance(MAX_INSTANT).expect("diverged").finish();
    assert!(has_key(&copy.host.open_disk(crashed).image(), "first"));
}
