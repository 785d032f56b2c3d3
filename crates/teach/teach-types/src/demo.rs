//! Bug demos: the scenarios in `www/scenarios/bugs`, each named after the bug that it injects.

use frames::FactFrame;
use serde::{Deserialize, Serialize};
use types::time::VirtualTime;

include!(concat!(env!("OUT_DIR"), "/bug_demos.rs"));

/// One run of a bug demo.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Demo {
    /// One of [`BUG_DEMOS`].
    pub bug: String,
    /// The seed of another schedule, or `None` for the seed in the demo's file.
    pub seed: Option<u64>,
}

impl Demo {
    /// The demo of `bug`, as its file describes it.
    #[must_use]
    pub fn new(bug: &str) -> Self {
        Self { bug: bug.to_owned(), seed: None }
    }
}

/// The first difference between two runs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Difference {
    /// When the runs diverge.
    pub at: VirtualTime,
    /// What happened in each run at that time, if anything.
    pub facts: [Option<FactFrame>; 2],
}
