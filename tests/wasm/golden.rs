//! Reruns the seeds in the golden file. They are split across several tests to show which part is
//! slow.

use simulator::golden::{FILE, Golden, SEEDS};
use wasm_bindgen_test::wasm_bindgen_test;

/// Checks one batch of 25 seeds against the golden file.
fn compare(part: usize) {
    let golden = Golden::parse(FILE).expect("the golden file can be read");
    assert_eq!(golden.version, cluster::ENGINE_VERSION);
    assert!(golden.runs.iter().map(|(seed, _)| *seed).eq(SEEDS));
    let expected = &golden.runs[part * 25..(part + 1) * 25];
    let here = Golden::run(expected.iter().map(|(seed, _)| *seed));
    assert_eq!(here.runs, expected);
}

#[wasm_bindgen_test]
fn seeds_1_to_25_match_golden_hashes() {
    compare(0);
}

#[wasm_bindgen_test]
fn seeds_26_to_50_match_golden_hashes() {
    compare(1);
}

#[wasm_bindgen_test]
fn seeds_51_to_75_match_golden_hashes() {
    compare(2);
}

#[wasm_bindgen_test]
fn seeds_76_to_100_match_golden_hashes() {
    compare(3);
}
