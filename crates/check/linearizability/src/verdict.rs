//! The result of a linearizability check.

use serde::{Deserialize, Serialize};

/// Resource limits for checking a history.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Budget {
    /// Maximum steps for the whole history. One step examines one operation. A native build runs
    /// tens of millions of steps per second.
    pub steps: u64,
    /// Maximum number of visited search states to cache, at up to 100 bytes each. Once the cache is
    /// full, the search continues more slowly until it runs out of steps.
    pub cache_size: usize,
}

impl Default for Budget {
    /// Allows a few seconds of CPU time and at most 200 MiB.
    fn default() -> Self {
        Self { steps: 200_000_000, cache_size: 1 << 21 }
    }
}

/// A linearization of one key.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct KeyOrder {
    /// The key that the operations access.
    pub key: Vec<u8>,
    /// Positions of operations in the history, in the order in which they took effect. An operation
    /// without a response is omitted unless another operation depends on its effect.
    pub order: Vec<usize>,
}

/// Whether a history is linearizable.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Verdict {
    /// At least one order of the operations is consistent with every response.
    Linearizable {
        /// A valid order for each key.
        witness: Vec<KeyOrder>,
    },
    /// No order of the operations is consistent with every response.
    NotLinearizable {
        /// A key whose history is not linearizable.
        key: Vec<u8>,
        /// The longest linearizable prefix, as positions in the history. It contains all operations
        /// that returned before `blocked`, and any pending ones that they depend on.
        prefix: Vec<usize>,
        /// The position of the operation whose return makes the history non-linearizable.
        blocked: usize,
        /// Whether `prefix` is known to be the longest. If `false`, the budget ran out, and the
        /// first violation may be an operation that returned before `blocked`.
        longest: bool,
    },
    /// The budget ran out before a result was found.
    Unknown {
        /// The first undecided key. Every other key is linearizable or also undecided.
        key: Vec<u8>,
        /// The budget that was exhausted.
        budget: Budget,
    },
}

/// A verdict and the resources used to reach it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// The outcome of the check.
    pub verdict: Verdict,
    /// Total search steps taken.
    pub steps: u64,
    /// Peak number of visited states that a single search kept in its cache.
    pub cache_size: usize,
}
