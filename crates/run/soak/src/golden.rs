//! Golden run hashes, which are identical on every platform. The native test and the browser test
//! read the same file.

use std::fmt::Write as _;

pub const FILE: &str = include_str!("../../../../tests/golden/run-hashes.txt");
/// Duration of each single-region run.
pub const VIRTUAL_SECONDS: u64 = 30;
pub const SEEDS: std::ops::RangeInclusive<u64> = 1..=106;
/// The seed that runs a heavy workload instead of random faults, which never enable batching.
const BATCHED_SEED: u64 = 100;
/// The seeds from this one on run a multi-region cluster with all faults of the soak test.
pub const FIRST_MULTI_REGION_SEED: u64 = 101;

const VERSION_PREFIX: &str = "engine version";

/// The parsed golden file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Golden {
    /// The [`types::ENGINE_VERSION`] that produced the hashes.
    pub version: u32,
    /// Pairs of a seed and its run hash.
    pub runs: Vec<(u64, u64)>,
}

impl Golden {
    /// Parses a version line followed by one line per seed. Returns `None` if the text is
    /// malformed.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let mut lines = text.lines();
        let version = lines.next()?.strip_prefix(VERSION_PREFIX)?.trim().parse().ok()?;
        let parse_line = |line: &str| {
            let (seed, hash) = line.split_once(' ')?;
            Some((seed.parse().ok()?, u64::from_str_radix(hash, 16).ok()?))
        };
        let runs = lines.map(parse_line).collect::<Option<_>>()?;
        Some(Self { version, runs })
    }

    #[must_use]
    pub fn to_text(&self) -> String {
        let mut text = format!("{VERSION_PREFIX} {}\n", self.version);
        for (seed, hash) in &self.runs {
            writeln!(text, "{seed} {hash:016x}").expect("writing to a String cannot fail");
        }
        text
    }

    /// Computes the hashes of `seeds` with the current build.
    #[must_use]
    pub fn compute(seeds: impl Iterator<Item = u64>) -> Self {
        let run = |seed| match seed {
            BATCHED_SEED => (seed, crate::runs::batched_run_hash(seed)),
            FIRST_MULTI_REGION_SEED.. => {
                let (run_hash, state_hash) = crate::store::run_and_state_hashes(seed);
                (seed, run_hash ^ state_hash)
            }
            _ => (seed, crate::run_hash(seed, VIRTUAL_SECONDS)),
        };
        Self { version: types::ENGINE_VERSION, runs: seeds.map(run).collect() }
    }
}
