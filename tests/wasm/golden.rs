//! Reruns the simulation seeds in the golden file and compares their hashes. The seeds are split
//! across several tests to show which ones are slow.

use simulator::golden::{FILE, Golden, SEEDS};
use wasm_bindgen_test::wasm_bindgen_test;

/// Checks one batch of 25 seeds against the golden file.
fn check_seed_batch(batch: usize) {
    let golden = Golden::parse(FILE).expect("failed to parse the golden file");
    assert_eq!(golden.version, types::ENGINE_VERSION);
    assert!(golden.runs.iter().map(|(seed, _)| *seed).eq(SEEDS));
    let expected = &golden.runs[batch * 25..(batch + 1) * 25];
    let actual = Golden::compute(expected.iter().map(|(seed, _)| *seed));
    assert_eq!(actual.runs, expected);
}

#[wasm_bindgen_test]
fn seeds_1_to_25_match_golden_hashes() {
    check_seed_batch(0);
}

#[wasm_bindgen_test]
fn seeds_26_to_50_match_golden_hashes() {
    check_seed_batch(1);
}

#[wasm_bindgen_test]
fn seeds_51_to_75_match_golden_hashes() {
    check_seed_batch(2);
}

#[wasm_bindgen_test]
fn seeds_76_to_100_match_golden_hashes() {
    check_seed_batch(3);
}
