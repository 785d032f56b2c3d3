//! `cargo xtask replay FILE`: replays a recording natively and verifies every hash.

use std::path::PathBuf;

use anyhow::{Context, Result};
use clap::Args;
use cluster::replay::{Replayed, SegmentEnd, replay_nodes};
use cluster::{Recording, Server};
use mutants::RULE_REGISTRIES;

/// Options of `replay`.
#[derive(Debug, Args)]
pub(crate) struct Replay {
    /// A recording downloaded from the page.
    file: PathBuf,
}

/// Replays a recording and fails at the first divergence.
pub(crate) fn run(options: &Replay) -> Result<()> {
    let replayed = again(options)?;
    for end in &replayed.segments {
        print(end);
    }
    println!("every output of every store matches the recording");
    Ok(())
}

fn again(options: &Replay) -> Result<Replayed> {
    let file = options.file.display();
    let bytes = std::fs::read(&options.file).with_context(|| format!("cannot read {file}"))?;
    let recording = Recording::decode(&bytes).with_context(|| format!("cannot read {file}"))?;
    replay_nodes::<Server>(&recording, &RULE_REGISTRIES)
        .with_context(|| format!("the replay of {file} does not match the recording"))
}

fn print(end: &SegmentEnd) {
    println!(
        "segment {}: {} events, clock at {}, run {:016x}, conductor {:016x}",
        end.event.segment, end.event.seq, end.now, end.run, end.conductor
    );
    for store in &end.stores {
        println!(
            "  {} (life {}): state {:016x}",
            store.store, store.incarnation, store.state
        );
    }
}

#[cfg(test)]
mod tests {
    use cluster::Server;
    use cluster::sim::Simulation;
    use types::time::VirtualTime;

    use super::*;

    fn with_file<T>(name: &str, bytes: &[u8], use_it: impl FnOnce(Replay) -> T) -> T {
        let file = std::env::temp_dir().join(format!("xtask-{}-{name}", std::process::id()));
        std::fs::write(&file, bytes).expect("the temporary folder takes files");
        let used = use_it(Replay { file: file.clone() });
        std::fs::remove_file(file).expect("it was just written");
        used
    }

    fn story() -> Simulation<Server> {
        let until = VirtualTime::new(8_000_000);
        let mut story = Simulation::new(simulator::random_config(11, until));
        story.run_ms(5_000);
        story.reload();
        story.run_ms(5_000);
        story
    }

    #[test]
    fn replays_run_with_faults_and_reload() {
        let mut story = story();
        let end = story.end();
        let bytes = story.recording().to_vec();
        let replayed = with_file("story", &bytes, |options| again(&options)).expect("equal");
        assert_eq!(replayed.segments.len(), 2);
        assert_eq!(replayed.segments.last(), Some(&end));
    }

    #[test]
    fn detects_corrupted_recording() {
        let mut bytes = story().recording().to_vec();
        let middle = bytes.len() / 2;
        bytes[middle] ^= 1;
        let result = with_file("changed", &bytes, |options| run(&options));
        assert!(result.is_err());
    }

    #[test]
    fn rejects_invalid_file() {
        let result = with_file("other", b"not one", |options| run(&options));
        let error = result.expect_err("no recording");
        assert!(
            format!("{error:#}").contains("not a recording"),
            "{error:#}"
        );
    }
}
