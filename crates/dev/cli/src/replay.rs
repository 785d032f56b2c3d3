//! `cargo xtask replay FILE`: replays a recording natively and verifies every hash.

use std::path::PathBuf;

use anyhow::{Context, Result, ensure};
use clap::Args;
use cluster::Recording;
use cluster::replay::{Replayed, SegmentEnd, replay_with_registries};
use mutants::RULE_REGISTRIES;
use types::ENGINE_VERSION;

/// Options of `replay`.
#[derive(Debug, Args)]
pub(crate) struct Replay {
    /// A recording downloaded from the page.
    file: PathBuf,
}

/// Replays a recording and fails at the first divergence.
pub(crate) fn run(options: &Replay) -> Result<()> {
    let replayed = replay_file(options)?;
    for end in &replayed.segments {
        print_segment_end(end);
    }
    println!("every output of every store matches the recording");
    Ok(())
}

fn replay_file(options: &Replay) -> Result<Replayed> {
    let file = options.file.display();
    let bytes = std::fs::read(&options.file).with_context(|| format!("cannot read {file}"))?;
    // Check the version first, because another engine's records may not decode.
    let engine = Recording::engine_version(&bytes).unwrap_or(ENGINE_VERSION);
    ensure!(
        engine == ENGINE_VERSION,
        "{file} was recorded by engine {engine}, but this is engine {ENGINE_VERSION}; \
         replay it with that version"
    );
    let recording = Recording::decode(&bytes).with_context(|| format!("cannot read {file}"))?;
    replay_with_registries(&recording, &RULE_REGISTRIES)
        .with_context(|| format!("the replay of {file} does not match the recording"))
}

fn print_segment_end(end: &SegmentEnd) {
    println!(
        "segment {}: {} events, clock at {}, run {:016x}, conductor {:016x}",
        end.event.segment, end.event.seq, end.now, end.run, end.conductor
    );
    for store in &end.stores {
        println!(
            "  {} (incarnation {}): state {:016x}",
            store.store, store.incarnation, store.state
        );
    }
}

#[cfg(test)]
mod tests {
    use cluster::simulator::Simulation;
    use types::time::VirtualTime;

    use super::*;

    fn with_temp_file<T>(name: &str, bytes: &[u8], f: impl FnOnce(Replay) -> T) -> T {
        let file = std::env::temp_dir().join(format!("xtask-{}-{name}", std::process::id()));
        std::fs::write(&file, bytes).expect("failed to write temp file");
        let result = f(Replay { file: file.clone() });
        std::fs::remove_file(file).expect("failed to remove temp file");
        result
    }

    fn simulate_run_with_reload() -> Simulation {
        let until = VirtualTime::new(8_000_000);
        let mut sim = Simulation::new(soak::random_config(11, until));
        sim.run_ms(5_000);
        sim.reload();
        sim.run_ms(5_000);
        sim
    }

    #[test]
    fn replays_run_with_faults_and_reload() {
        let mut sim = simulate_run_with_reload();
        let end = sim.segment_end();
        let bytes = sim.recording().to_vec();
        let replayed = with_temp_file("recording", &bytes, |options| replay_file(&options))
            .expect("replay should match");
        assert_eq!(replayed.segments.len(), 2);
        assert_eq!(replayed.segments.last(), Some(&end));
    }

    #[test]
    fn replay_detects_corrupted_recording() {
        let mut bytes = simulate_run_with_reload().recording().to_vec();
        let middle = bytes.len() / 2;
        bytes[middle] ^= 1;
        let result = with_temp_file("changed", &bytes, |options| run(&options));
        assert!(result.is_err());
    }

    #[test]
    fn rejects_invalid_file() {
        let result = with_temp_file("other", b"not one", |options| run(&options));
        let error = result.expect_err("must fail");
        assert!(format!("{error:#}").contains("not a recording"), "{error:#}");
    }
}
