//! Tests that a seed produces the same run on every machine.

#![allow(clippy::disallowed_methods, reason = "the test can regenerate the golden file")]

use soak::golden::{FILE, Golden, SEEDS};

/// Set this environment variable to regenerate the golden file instead of comparing against it.
const UPDATE_ENV_VAR: &str = "UPDATE_GOLDEN";

#[test]
fn run_hashes_match_golden_file() {
    let half = SEEDS.end() / 2;
    let actual = std::thread::scope(|scope| {
        let first = scope.spawn(|| Golden::compute(*SEEDS.start()..=half));
        let second = Golden::compute(half + 1..=*SEEDS.end());
        let mut actual = first.join().expect("worker thread panicked");
        actual.runs.extend(second.runs);
        actual
    });
    if std::env::var_os(UPDATE_ENV_VAR).is_some() {
        let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../tests/golden/run-hashes.txt");
        std::fs::write(path, actual.to_text()).expect("failed to write golden file");
        return;
    }
    let golden = Golden::parse(FILE).expect("invalid golden file");
    assert!(
        golden == actual,
        "the engine differs from the golden file of version {}. If this is intended, bump \
         ENGINE_VERSION (now {}) once per release and run this test with {UPDATE_ENV_VAR}=1",
        golden.version,
        actual.version
    );
}

#[test]
fn parse_rejects_invalid_golden_file() {
    for bad in
        ["", "engine version x\n", "1 ff\n", "engine version 1\n1 xyz\n", "engine version 1\n1\n"]
    {
        assert_eq!(Golden::parse(bad), None, "{bad:?}");
    }
}

/// Links made on a hosted site open in the permanent copy of its minor version, which must
/// therefore have the same engine.
#[test]
fn new_engine_requires_new_minor_version() {
    let release = concat!(env!("CARGO_PKG_VERSION_MAJOR"), ".", env!("CARGO_PKG_VERSION_MINOR"));
    assert_eq!((release, types::ENGINE_VERSION), ("0.1", 26), "change both together");
}
