//! The end of a linearization, kept for violation reports.

use serde::{Deserialize, Serialize};

/// Maximum number of operations in a report.
const MAX_ORDER_LEN: usize = 12;

/// The most recent operations of a sequence, and the number of operations before them.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(super) struct Order {
    pub(super) newest: Vec<u64>,
    pub(super) earlier: u64,
}

impl Order {
    pub(super) fn push(&mut self, id: u64) {
        if self.newest.len() == MAX_ORDER_LEN {
            self.newest.remove(0);
            self.earlier += 1;
        }
        self.newest.push(id);
    }

    pub(super) fn append(&mut self, later: &Self) {
        self.earlier += later.earlier;
        for &id in &later.newest {
            self.push(id);
        }
    }
}
