//! Tests that a seed produces the same run on every machine.

#![allow(
    clippy::disallowed_methods,
    reason = "it writes the golden file when asked to"
)]

use simulator::golden::{FILE, Golden, SEEDS};

/// Set this environment variable to regenerate the golden file instead of comparing against it.
const UPDATE: &str = "UPDATE_GOLDEN";

#[test]
fn run_hashes_match_golden_file() {
    let half = SEEDS.end() / 2;
    let here = std::thread::scope(|scope| {
        let first = scope.spawn(|| Golden::run(*SEEDS.start()..=half));
        let second = Golden::run(half + 1..=*SEEDS.end());
        let mut here = first.join().expect("a run does not panic");
        here.runs.extend(second.runs);
        here
    });
    if std::env::var_os(UPDATE).is_some() {
        let path = concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../../../tests/golden/run-hashes.txt"
        );
        std::fs::write(path, here.text()).expect("the golden file can be written");
        return;
    }
    let golden = Golden::parse(FILE).expect("the golden file can be read");
    assert!(
        golden.version == here.version || golden.runs != here.runs,
        "ENGINE_VERSION went from {} to {} and no run changed",
        golden.version,
        here.version
    );
    assert!(
        golden == here,
        "runs end in other hashes than those of version {}. When that is meant, raise \
         ENGINE_VERSION (now {}) once per release and run this test with {UPDATE}=1",
        golden.version,
        here.version
    );
}

#[test]
fn parse_rejects_invalid_golden_file() {
    for bad in [
        "",
        "engine version x\n",
        "1 ff\n",
        "engine version 1\n1 xyz\n",
        "engine version 1\n1\n",
    ] {
        assert_eq!(Golden::parse(bad), None, "{bad:?}");
    }
}
