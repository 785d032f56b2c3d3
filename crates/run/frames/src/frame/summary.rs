//! Short descriptions of log entries.

use serde::{Deserialize, Serialize};
use types::{
    id::{RegionId, StoreId},
    raft::LogIndex,
};

use super::StoreFrame;

/// The command in a log entry. Long keys and values are cut off with an ellipsis.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum EntrySummary {
    NoOp,
    /// The entry with which a leader checks its peers before it relies on them.
    Probe,
    Put {
        key: String,
        value: String,
    },
    Delete {
        key: String,
    },
    Append {
        key: String,
        value: String,
    },
    CompareAndSet {
        key: String,
        value: String,
    },
    Get {
        key: String,
    },
    Scan {
        start: String,
    },
    Batch {
        changes: usize,
    },
    Split {
        key: String,
        new_region: RegionId,
    },
    Compact {
        to: LogIndex,
    },
    AddVoter(StoreId),
    AddLearner(StoreId),
    Remove(StoreId),
    EnterJoint,
    LeaveJoint,
    /// A change of one peer whose store is unknown.
    ConfChange,
    PrepareMerge {
        target: RegionId,
    },
    CommitMerge {
        source: RegionId,
    },
    RollbackMerge,
}

impl StoreFrame {
    /// The command of the entry at `index`, if the frame has it.
    #[must_use]
    pub fn summary(&self, index: LogIndex) -> Option<&EntrySummary> {
        self.summaries.iter().find(|(at, _)| *at == index).map(|(_, summary)| summary)
    }
}
