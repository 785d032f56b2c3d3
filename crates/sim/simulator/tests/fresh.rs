//! Tests that the simulation is deterministic: two native runs with the same seed must have the
//! same hashes. The seeds are derived from the Git commit hash. The hashes are written to
//! `target/fresh-seeds.txt` for the WebAssembly tests to compare against.

// Tests may read environment variables.
#![allow(clippy::disallowed_methods)]

use std::process::Command;

use simulator::fresh;

/// Derives a seed from the Git commit hash. Set `FRESH_SEED=n` to reproduce a run.
fn commit_derived_seed() -> u64 {
    let from_env = std::env::var("FRESH_SEED").ok();
    if let Some(seed) = from_env.and_then(|seed| seed.parse().ok()) {
        return seed;
    }
    let head = Command::new("git").args(["rev-parse", "HEAD"]).output();
    let hash = head.map(|output| String::from_utf8_lossy(&output.stdout).into_owned());
    let digits: String = hash.unwrap_or_default().chars().take(12).collect();
    // Fall back to a fixed seed outside a Git repository.
    u64::from_str_radix(&digits, 16).unwrap_or(1)
}

#[test]
fn commit_derived_seeds_are_deterministic() {
    let first = commit_derived_seed();
    let (runs, again) = std::thread::scope(|scope| {
        let again = scope.spawn(|| fresh::run_seeds(first));
        (fresh::run_seeds(first), again.join().expect("thread panicked"))
    });
    assert_eq!(runs, again, "from seed {first}");
    let text = fresh::format_runs(&runs);
    assert_eq!(fresh::parse(&text), Some(runs));
    let target = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../target");
    std::fs::create_dir_all(target).expect("failed to create target dir");
    // Replace the file atomically, because `cargo xtask test` may be reading it.
    let partial = format!("{target}/fresh-seeds.{}", std::process::id());
    std::fs::write(&partial, text).expect("failed to write seeds");
    std::fs::rename(partial, format!("{target}/fresh-seeds.txt")).expect("failed to rename seeds");
}

#[test]
fn parse_rejects_invalid_run_list() {
    for bad in ["x", "1", "1 ff", "1 ff xyz", "x 1 1"] {
        assert_eq!(fresh::parse(bad), None, "{bad:?}");
    }
}
