//! Reruns the seeds generated for this commit, and checks that the hashes match the native run.

use simulator::fresh::{self, Run, SEED_COUNT};
use wasm_bindgen_test::wasm_bindgen_test;

#[wasm_bindgen_test]
#[ignore = "requires hashes from a native run"]
fn fresh_seeds_match_native_hashes() {
    let text = option_env!("FRESH_RUNS").unwrap_or_default();
    let runs = fresh::parse(text).expect("failed to parse the runs");
    assert_eq!(
        runs.len() as u64,
        SEED_COUNT,
        "no native hashes: use `cargo xtask test --all`, and see target/logs/fresh.log"
    );
    for run in runs {
        assert_eq!(Run::from_seed(run.seed), run);
    }
}
