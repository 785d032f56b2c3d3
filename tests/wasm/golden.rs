//! Reruns the simulation seeds in the golden file and compares their hashes.

use std::ops::RangeBounds;

use soak::golden::{FILE, FIRST_MULTI_REGION_SEED, Golden, SEEDS};
use wasm_bindgen_test::wasm_bindgen_test;

fn check_seeds(seeds: impl RangeBounds<u64>) {
    let mut golden = Golden::parse(FILE).expect("failed to parse the golden file");
    assert_eq!(golden.version, types::ENGINE_VERSION);
    assert!(golden.runs.iter().map(|(seed, _)| *seed).eq(SEEDS));
    golden.runs.retain(|(seed, _)| seeds.contains(seed));
    let actual = Golden::compute(golden.runs.iter().map(|(seed, _)| *seed));
    assert_eq!(actual.runs, golden.runs);
}

#[wasm_bindgen_test]
fn hashes_match_golden_file() {
    check_seeds(..=25);
}

#[wasm_bindgen_test]
#[ignore = "slow: long runs"]
fn multi_region_hashes_match_golden_file() {
    check_seeds(FIRST_MULTI_REGION_SEED..);
}

mod nightly {
    use super::*;

    #[wasm_bindgen_test]
    #[ignore = "slow: more seeds"]
    fn hashes_match_golden_file_on_many_seeds() {
        check_seeds(26..FIRST_MULTI_REGION_SEED);
    }
}
