//! Reruns the seeds generated for this commit, and checks that the hashes match the native run.

use simulator::fresh::{self, Run, SEED_COUNT};
use wasm_bindgen_test::wasm_bindgen_test;

#[wasm_bindgen_test]
#[ignore = "requires hashes from a native run"]
fn fresh_seeds_match_native_hashes() {
    let file = include_str!(concat!(env!("OUT_DIR"), "/fresh-seeds.txt"));
    let runs = fresh::parse(file).expect("failed to parse the seed file");
    assert_eq!(
        runs.len() as u64,
        SEED_COUNT,
        "run `cargo test -p simulator --test fresh` before this suite is built"
    );
    for run in runs {
        assert_eq!(Run::from_seed(run.seed), run);
    }
}
