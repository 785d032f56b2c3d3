use cluster::{
    Recording, RecordingError,
    replay::{Divergence, replay},
    simulator::{HostConfig, Simulation, SimulationConfig},
};
use frames::action::Action;
use types::{
    ENGINE_VERSION,
    id::{ClientId, StoreId},
    store::Command,
};

use crate::support::{
    check_replay, cluster_with_leader, crash, seconds, start_store, wait_for_leader, write,
};

fn run_random_cluster(seed: u64, host: HostConfig) -> Simulation {
    let until = seconds(10);
    let mut config = soak::random_config(seed, until);
    config.host = host;
    let mut sim = Simulation::new(config);
    sim.run_until(until);
    sim
}

#[test]
fn replay_matches_original_hashes() {
    for seed in 0..60 {
        check_replay(&mut run_random_cluster(seed, HostConfig::new(seed)));
    }
}

#[test]
#[ignore = "slow: a long search"]
fn replay_matches_original_run_on_unreliable_host() {
    for seed in 0..100 {
        check_replay(&mut run_random_cluster(seed, HostConfig::unreliable(seed)));
    }
}

#[test]
fn replay_includes_externally_submitted_operations() {
    let (mut sim, _) = cluster_with_leader(7);
    sim.conductor_mut().set_client_loss(300);
    for nth in 0..40 {
        let client = ClientId::new(50 + nth % 4);
        let command = Command::put(format!("k{nth}"), "v");
        sim.conductor_mut().submit_as_client(client, command);
        sim.run_ms(20);
    }
    assert!(sim.conductor().lost_client_message_count() > 0);
    check_replay(&mut sim);
}

#[test]
fn reading_frames_and_recording_does_not_change_run() {
    for seed in 0..10 {
        let unobserved = run_random_cluster(seed, HostConfig::new(seed));
        let until = seconds(10);
        let mut sim = Simulation::new(soak::random_config(seed, until));
        for half in 1..=20 {
            sim.run_until(types::time::VirtualTime::new(half * 500_000));
            sim.recording();
            sim.conductor_mut().frame();
        }
        assert_eq!(sim.segment_end(), unobserved.segment_end(), "seed {seed}");
        check_replay(&mut sim);
    }
}

#[test]
fn recording_taken_at_any_time_can_be_replayed() {
    let mut config = soak::random_config(5, seconds(10));
    config.host = HostConfig::unreliable(5);
    let mut sim = Simulation::new(config);
    for moment in 1..40 {
        sim.run_until(types::time::VirtualTime::new(moment * 123_457));
        check_replay(&mut sim);
    }
}

#[test]
fn every_segment_can_be_replayed_after_reload() {
    for seed in 0..20 {
        let mut config = SimulationConfig::without_faults(seed);
        config.host = HostConfig::unreliable(seed);
        config.host.crashes_permille = 0;
        let mut sim = Simulation::new(config);
        let leader = wait_for_leader(&mut sim, &[]);
        write(&mut sim, "key", "value");
        crash(&mut sim, leader);
        sim.run_ms(333);
        let before = sim.conductor().now();
        sim.reload();
        assert!(sim.conductor().now() >= before);
        let second = wait_for_leader(&mut sim, &[]);
        assert_ne!(leader, second, "crashed store should stay down");
        assert_eq!(crate::support::read(&mut sim, "key").as_deref(), Some("value"));
        start_store(&mut sim, leader);
        sim.run_ms(2_000);
        let segments = check_replay(&mut sim);
        assert_eq!(segments.len(), 2, "seed {seed}");
    }
}

#[test]
fn reload_keeps_partition_and_abandons_operations() {
    let (mut sim, leader) = cluster_with_leader(7);
    crate::support::isolate(&mut sim, &[leader]);
    let put = crate::support::put("key", "value");
    let id = crate::support::submit(&mut sim, put, Some(leader));
    sim.run_ms(100);
    let cut = sim.conductor_mut().frame().cut;
    sim.reload();
    assert_eq!(sim.conductor_mut().frame().cut, cut);
    let state = crate::support::operation_state(&mut sim, id);
    assert!(matches!(state, frames::OperationState::Unknown { .. }));
    let next = crate::support::submit(&mut sim, crate::support::get("key"), None);
    assert!(next > id, "operation IDs should keep increasing");
}

#[test]
fn truncated_recording_is_replayed_up_to_last_complete_chunk() {
    let mut sim = run_random_cluster(3, HostConfig::unreliable(3));
    let mut chunked = Simulation::new({
        let mut config = soak::random_config(3, seconds(10));
        config.host = HostConfig::unreliable(3);
        config
    });
    let mut ends = Vec::new();
    for second in 1..=10 {
        chunked.run_until(seconds(second));
        ends.push((chunked.recording().len(), chunked.segment_end()));
    }
    let bytes = chunked.recording().to_vec();
    for (length, end) in &ends {
        for missing in [0, 1, 7, 30] {
            let cut = bytes.len().min(length + missing);
            let recording = Recording::decode(&bytes[..cut]).expect("decoding failed");
            let replayed = replay(&recording).expect("replay diverged");
            let known = ends.iter().any(|(_, end)| replayed.segments == [end.clone()]);
            assert!(known && (missing > 0 || replayed.segments == [end.clone()]));
        }
    }
    check_replay(&mut sim);
}

#[test]
fn replay_trusts_the_hash_and_not_the_version() {
    let mut recording = sample_recording(1);
    recording.segments[0].engine_version = ENGINE_VERSION + 1;
    assert!(replay(&recording).is_ok());
}

#[test]
fn replay_reports_first_divergence() {
    let mut recording = sample_recording(2);
    let answer = &mut recording.segments[0].outputs[40];
    answer.hash ^= 1;
    let (seq, store) = (answer.seq, answer.store);
    match replay(&recording) {
        Err(Divergence::Output { event, store: found, .. }) => {
            assert_eq!((event.seq, found), (seq, store));
        }
        other => panic!("{other:?}"),
    }
}

#[test]
fn recording_with_missing_input_fails_to_replay() {
    let inputs = sample_recording(3).segments[0].inputs.len();
    for left_out in 0..inputs {
        let mut recording = sample_recording(3);
        let recorded = recording.segments[0].inputs.remove(left_out);
        assert!(replay(&recording).is_err(), "without {recorded:?}");
    }
}

#[test]
fn corrupted_recording_is_rejected() {
    assert!(matches!(Recording::decode(b"GIF89a"), Err(RecordingError::NotARecording { at: 0 })));
    assert!(Recording::decode(b"").is_err());
    let mut sim = run_random_cluster(4, HostConfig::unreliable(4));
    let bytes = sim.recording().to_vec();
    for at in (0..bytes.len()).step_by(61) {
        let mut corrupted = bytes.clone();
        corrupted[at] ^= 0x55;
        // A corrupted length can look like a truncated recording. Any other change is detected.
        if let Ok(recording) = Recording::decode(&corrupted) {
            assert!(recording.segments.is_empty() || replay(&recording).is_err(), "byte {at}");
        }
    }
}

#[test]
fn invalid_external_input_diverges_without_panic() {
    use cluster::{ClientInput, ExternalInput};
    let unknown = StoreId::new(77);
    let inputs = [
        ExternalInput::Act(Action::Crash { store: unknown }),
        ExternalInput::OutputReceived(unknown),
        ExternalInput::StoreLate(unknown),
        ExternalInput::LateOutput(StoreId::new(1)),
        ExternalInput::DiskDone(unknown, types::id::WriteSeq::new(5)),
        ExternalInput::Client(ClientInput::Drive {
            client: ClientId::new(7),
            command: Command::get(""),
            via: Some(unknown),
        }),
        ExternalInput::Loaded {
            store: unknown,
            last_write: types::id::WriteSeq::new(5),
            image: None,
        },
        ExternalInput::Loaded {
            store: StoreId::new(1),
            last_write: types::id::WriteSeq::ZERO,
            image: Some(types::disk::DiskImage::default()),
        },
    ];
    for input in inputs {
        let mut recording = sample_recording(5);
        let inputs = &mut recording.segments[0].inputs;
        let mut last = inputs.last().expect("no inputs recorded").clone();
        last.input = input;
        inputs.push(last.clone());
        assert!(replay(&recording).is_err(), "{last:?}");
    }
}

fn sample_recording(seed: u64) -> Recording {
    let (mut sim, leader) = cluster_with_leader(seed);
    write(&mut sim, "key", "value");
    crash(&mut sim, leader);
    sim.run_ms(500);
    start_store(&mut sim, leader);
    sim.run_ms(1_000);
    Recording::decode(sim.recording()).expect("invalid recording")
}
