//! The resource limits that 6.824's tests enforce. Exceeding one violates no rule of Raft, so the
//! tester's message is the only evidence.

use i18n::Message;
use log_check::trace::{Code, find_line};
use serde::{Deserialize, Serialize};

use crate::Program;

/// A limit of the tester that a run has exceeded.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Limit {
    /// The number of RPCs for an election, for some entries, or for an idle second.
    Rpcs,
    /// The bytes that are sent to replicate large entries.
    Bytes,
    /// The size of the persisted Raft state.
    LogSize,
    /// The time per operation of the key-value service.
    Latency,
}

/// Parts of the tester's messages, in all years of the course.
const MESSAGES: [(Limit, &str); 6] = [
    (Limit::Bytes, "too many RPC bytes"),
    (Limit::Rpcs, "too many RPCs"),
    (Limit::Rpcs, "too many or few RPCs"),
    (Limit::LogSize, "Log size too large"),
    (Limit::LogSize, "logs were not trimmed"),
    (Limit::Latency, "Operations completed too slowly"),
];

impl Limit {
    /// The limit that the tester's failure message `reason` is about, if any.
    pub(crate) fn from_reason(reason: &str) -> Option<Self> {
        let found = MESSAGES.iter().find(|(_, text)| reason.contains(text));
        found.map(|(limit, _)| *limit)
    }

    pub(crate) const fn key(self) -> &'static str {
        match self {
            Self::Rpcs => "limit-rpcs",
            Self::Bytes => "limit-bytes",
            Self::LogSize => "limit-log-size",
            Self::Latency => "limit-latency",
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
        };
        find_line(&program.files, patterns)
    }
}
