//! The steps of a simulation's script: actions, and crashes at exact places.

use serde::Serialize;
use types::{action::Action, id::StoreId};

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub enum ScriptStep {
    Act(Action),
    /// Crashes the store the next time that it reaches this point. The store starts again a little
    /// later. A store has at most one crash point, so this replaces an earlier one.
    CrashAt {
        store: StoreId,
        point: CrashPoint,
    },
}

impl From<Action> for ScriptStep {
    fn from(action: Action) -> Self {
        Self::Act(action)
    }
}

/// A moment in a store's work at which a crash is dangerous, because a step is only half done.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub enum CrashPoint {
    /// The store has started to write entries, a vote or a snapshot. The write is lost.
    BeforeWrite,
    /// The write is durable, but the messages that wait for it are not sent.
    AfterWrite,
    /// The write is durable and the messages are sent. Entries that were applied meanwhile are only
    /// in memory.
    AfterMessages,
    /// The disk says that a snapshot replaces the log, but the snapshot's data is not installed
    /// yet.
    InSnapshotInstall,
    /// The store has applied a split in memory. The write with both regions may survive or not. No
    /// message that depends on it is sent.
    BetweenSplitSteps,
}

impl CrashPoint {
    pub const ALL: [Self; 5] = [
        Self::BeforeWrite,
        Self::AfterWrite,
        Self::AfterMessages,
        Self::InSnapshotInstall,
        Self::BetweenSplitSteps,
    ];

    /// The name in files and reports.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::BeforeWrite => "crash-before-write",
            Self::AfterWrite => "crash-after-write",
            Self::AfterMessages => "crash-after-messages",
            Self::InSnapshotInstall => "crash-in-snapshot-install",
            Self::BetweenSplitSteps => "crash-between-split-steps",
        }
    }
}
