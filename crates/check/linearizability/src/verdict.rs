//! The result of judging a history.

use serde::{Deserialize, Serialize};

/// The limits for judging a history.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Budget {
    /// Steps for the whole history. One step examines one operation. A native machine makes some
    /// tens of millions in a second.
    pub steps: u64,
    /// At most this many configurations are remembered, with up to 100 bytes each. After that a
    /// search continues more slowly, until its steps are spent.
    pub remembered: usize,
}

impl Default for Budget {
    /// A few seconds and at most 200 MiB.
    fn default() -> Self {
        Self {
            steps: 200_000_000,
            remembered: 1 << 21,
        }
    }
}

/// An order for one key.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct KeyOrder {
    /// The key.
    pub key: Vec<u8>,
    /// Positions of operations in the history, in the order in which they took effect. An operation
    /// without an answer is missing if no other needs its effect.
    pub order: Vec<usize>,
}

/// Whether a history can be explained.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Verdict {
    /// An order explains every answer.
    Linearizable {
        /// One such order for each key.
        witness: Vec<KeyOrder>,
    },
    /// No order explains every answer.
    NotLinearizable {
        /// A key without an order.
        key: Vec<u8>,
        /// An order, as positions, of the longest prefix that has one: all operations that returned
        /// before `blocked`, and those that were open then and are needed.
        prefix: Vec<usize>,
        /// The position of the operation that cannot be placed. With its return, there is no order.
        blocked: usize,
        /// Whether `prefix` is certainly the longest one. If not, the budget was spent first, and
        /// an operation that returned before `blocked` may be the first without an order.
        longest: bool,
    },
    /// The budget was spent before there was an answer.
    Unknown {
        /// The first undecided key. All other keys have an order or are undecided, too.
        key: Vec<u8>,
        /// The budget.
        budget: Budget,
    },
}

/// A verdict and what it cost.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// The verdict.
    pub verdict: Verdict,
    /// The steps made.
    pub steps: u64,
    /// The most configurations that one search remembered.
    pub remembered: usize,
}
