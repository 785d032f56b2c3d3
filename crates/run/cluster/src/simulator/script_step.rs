//! Simulation script steps: actions and precisely timed crashes.

use frames::action::Action;
use serde::Serialize;
use types::id::StoreId;

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub enum ScriptStep {
    Act(Action),
    /// Crashes the store the next time it reaches `point`, and restarts it shortly afterward.
    /// Replaces any crash point already set for the store.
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

/// A point at which a crash leaves an operation half done.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub enum CrashPoint {
    /// The store has started to write entries, a vote or a snapshot. The write is lost.
    BeforeWrite,
    /// The write is durable, but the messages that depend on it have not been sent.
    AfterWrite,
    /// The write is durable and the messages are sent. Entries that were applied meanwhile are only
    /// in memory.
    AfterMessages,
    /// The disk records that a snapshot replaces the log, but the snapshot's data is not installed
    /// yet.
    InSnapshotInstall,
    /// The store has applied a split in memory. The write for both regions may or may not survive,
    /// and no message that depends on it has been sent.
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

    /// The name used in files and reports.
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
