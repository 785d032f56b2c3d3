//! Tests of what a reload adds to a recording and to a link, and of what a frame carries.

use cluster::{
    Recording, RuleRegistries,
    replay::{self, Goal, Playback},
    simulator::Simulation,
};
use frames::{MAX_FRAME_VALUE_BYTES, action::Action, workload::Workload};
use types::{
    codec,
    disk::RowKey,
    id::{RegionId, StoreId},
};

use crate::support::{
    act, check_replay, cluster_with_leader, crash, frame, read, start_store, wait_for_leader, write,
};

const MAX_LINK_BYTES: usize = 5_900;

fn reload(sim: &mut Simulation) {
    sim.reload();
    sim.run_ms(1_000);
}

fn recording_of(sim: &mut Simulation) -> Recording {
    Recording::decode(sim.recording()).expect("invalid recording")
}

#[test]
fn reload_of_unchanged_cluster_adds_little() {
    let (mut sim, leader) = cluster_with_leader(1);
    for key in 0..200 {
        write(&mut sim, &format!("k{key}"), &format!("{key:04096}"));
    }
    crash(&mut sim, leader);
    reload(&mut sim);
    let size = sim.recording().len();
    assert!(size < 5 * 200 * 4_096, "the five disks share their rows, but there are {size} bytes");
    for _ in 0..5 {
        let before = sim.recording().len();
        reload(&mut sim);
        let added = sim.recording().len() - before;
        assert!(added < size / 100, "{added} bytes were added to {size}");
    }
    // The second image of this store in the segment is not the one that later ones refer to.
    act(&mut sim, Action::CorruptRow { store: leader, nth: 300 });
    start_store(&mut sim, leader);
    wait_for_leader(&mut sim, &[leader]);
    write(&mut sim, "k7", "changed");
    reload(&mut sim);
    check_replay(&mut sim);

    let recording = recording_of(&mut sim);
    assert_eq!(recording.segments[3].saved.operations.len(), frames::MAX_FRAME_OPERATIONS);
    let encoded = recording.encode();
    assert!(encoded.len() < sim.recording().len());
    let decoded = Recording::decode(&encoded).expect("invalid recording");
    for (found, expected) in decoded.segments.iter().zip(&recording.segments) {
        assert!(found.saved == expected.saved && found.inputs == expected.inputs);
    }
}

/// Runs the default workload. Each reload finds disks that are ahead of the recording.
fn run_with_reloads() -> Recording {
    let (mut sim, _) = cluster_with_leader(2);
    write(&mut sim, "first", "1");
    act(&mut sim, Action::Workload(Some(Workload::default())));
    sim.run_ms(45_000);
    let mut ends = Vec::new();
    for _ in 0..3 {
        ends.push(recording_of(&mut sim).segments.pop().expect("no segment"));
        let saved = sim.conductor().saved_state();
        sim.run_ms(900);
        sim.reload_from(saved);
        sim.run_ms(1_000);
    }
    let mut recording = recording_of(&mut sim);
    recording.segments.splice(..ends.len(), ends);
    recording
}

fn link_to_end(recording: Recording, max_bytes: usize) -> Vec<u8> {
    let mut playback = Playback::new(recording, RuleRegistries::default());
    playback.seek(Goal::End).expect("diverged");
    playback.link_to_position(max_bytes).expect("no position")
}

#[test]
fn reload_does_not_cost_the_link() {
    let recording = run_with_reloads();
    let plain = link_to_end(recording.clone(), usize::MAX);
    assert!(plain.len() > MAX_LINK_BYTES, "{}", plain.len());
    assert_eq!(link_to_end(recording.clone(), 100), plain);

    let link = link_to_end(recording.clone(), MAX_LINK_BYTES);
    assert!(link.len() < 1_500, "{}", link.len());
    let opened = replay::decode_link(&link, RuleRegistries::default()).expect("invalid link");
    assert_eq!(replay::replay(&opened), replay::replay(&recording));
    assert!(Recording::decode_any(&link).is_err(), "this reader would start from empty disks");
}

#[test]
fn link_without_disks_is_repeated_after_a_fix() {
    let registries = RuleRegistries::default();
    let link = link_to_end(run_with_reloads(), MAX_LINK_BYTES);
    let bytes = Recording::decompress_link(&link, 1 << 20).expect("invalid link");
    let mut stripped = replay::decode_without_disks(&bytes).expect("invalid link");
    let header = &bytes[..bytes.len() - stripped.encode().len()];
    stripped.segments[0].end.run_hash ^= 1;

    let changed = [header, &stripped.encode()].concat();
    let opened = replay::decode_link(&changed, registries).expect("invalid link");
    assert!(replay::replay_segment(&opened.segments[3], &registries).is_err());
    let mut playback = Playback::new(opened, registries);
    playback.repeat_last_segment().expect("not repeated");
    playback.seek(Goal::End).expect("diverged");
    assert!(playback.frame(None).is_some_and(|frame| frame.repetition.is_some()));
    let rows = playback.disk(StoreId::new(1)).expect("no disk").rows;
    assert!(rows.iter().any(|row| matches!(&row.key, RowKey::Data { key, .. } if key == "first")));
}

#[test]
fn frame_for_the_page_has_short_values() {
    let (mut sim, _) = cluster_with_leader(3);
    for key in ["a", "b"] {
        write(&mut sim, key, &key.repeat(200_000));
        read(&mut sim, key);
    }
    write(&mut sim, "c", &"c".repeat(200_000));
    sim.run_ms(1_000);
    let short = frame(&mut sim).with_short_values();
    let size = codec::encode(&short).len();
    assert!(size < 16 * MAX_FRAME_VALUE_BYTES, "{size}");

    let mut playback = Playback::new(recording_of(&mut sim), RuleRegistries::default());
    let subject = short.subject_of(&short.operations[2]);
    assert!(playback.steps(&subject, RegionId::new(1)).is_ok());
}
