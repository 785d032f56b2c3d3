//! The checks of 6.824's tester that correspond to no rule of Raft, such as its resource limits.
//! The tester's message is the only evidence for them.

use i18n::Message;
use log_check::trace::{Code, find_line};
use serde::{Deserialize, Serialize};

use crate::Program;

/// A check of the tester that a run has failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum TesterCheck {
    /// The number of RPCs for an election, for some entries, or for an idle second.
    Rpcs,
    /// The bytes that are sent to replicate large entries.
    Bytes,
    /// The size of the persisted Raft state.
    LogSize,
    /// The time per operation of the key-value service.
    Latency,
    /// The contents of a snapshot that Raft delivers to the service.
    Snapshot,
}

/// Parts of the tester's messages, in all years of the course.
const MESSAGES: [(TesterCheck, &str); 9] = [
    (TesterCheck::Bytes, "too many RPC bytes"),
    (TesterCheck::Rpcs, "too many RPCs"),
    (TesterCheck::Rpcs, "too many or few RPCs"),
    (TesterCheck::LogSize, "Log size too large"),
    (TesterCheck::LogSize, "logs were not trimmed"),
    (TesterCheck::Latency, "Operations completed too slowly"),
    (
        TesterCheck::Snapshot,
        "snapshot doesn't match SnapshotIndex",
    ),
    (TesterCheck::Snapshot, "nil snapshot"),
    (TesterCheck::Snapshot, "snapshot decode error"),
];

impl TesterCheck {
    /// The check that the tester's failure message `reason` is about, if any.
    pub(crate) fn from_reason(reason: &str) -> Option<Self> {
        let found = MESSAGES.iter().find(|(_, text)| reason.contains(text));
        found.map(|(check, _)| *check)
    }

    pub(crate) const fn key(self) -> &'static str {
        match self {
            Self::Rpcs => "tester-rpcs",
            Self::Bytes => "tester-bytes",
            Self::LogSize => "tester-log-size",
            Self::Latency => "tester-latency",
            Self::Snapshot => "tester-snapshot",
        }
    }

    pub(crate) fn advice(self) -> Message {
        Message::new(format!("{}-advice", self.key()))
    }

    /// The student's code that most often needs the fix.
    pub(crate) fn find_hint(self, program: &Program) -> Option<Code> {
        let patterns: &[&str] = match self {
            Self::Rpcs => &["heartbeat = time.", "sleep( heartbeat", "func ticker("],
            Self::Bytes => &["appendentriesargs{"],
            Self::LogSize => &["if maxraftstate", "func ) snapshot("],
            Self::Latency => &["func *raft) start("],
            Self::Snapshot => &["snapshotvalid true"],
        };
        find_line(&program.files, patterns)
    }
}
