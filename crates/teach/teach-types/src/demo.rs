//! The comparison of a run with and without an injected bug.

use frames::FactFrame;
use serde::{Deserialize, Serialize};
use types::time::VirtualTime;

/// The first difference between two runs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Difference {
    /// When the runs diverge.
    pub at: VirtualTime,
    /// What happened in each run at that time, if anything.
    pub facts: [Option<FactFrame>; 2],
}
