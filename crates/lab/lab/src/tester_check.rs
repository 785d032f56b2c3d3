//! The checks of the courses' testers that correspond to no rule of Raft, such as resource limits.
//! The tester's message is the only evidence for them.

use i18n::{Key, key};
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
    /// The index that `Start` returns.
    StartIndex,
    /// The length of a TinyKV log.
    Compaction,
    /// The peers of a TinyKV region after a membership change.
    Membership,
    /// The number of TinyKV regions.
    Split,
}

/// Parts of the failure messages of 6.824's testers.
const MIT_MESSAGES: &[(TesterCheck, &str)] = &[
    (TesterCheck::Bytes, "too many RPC bytes"),
    (TesterCheck::Rpcs, "too many RPCs"),
    (TesterCheck::Rpcs, "too many or few RPCs"),
    (TesterCheck::LogSize, "Log size too large"),
    (TesterCheck::LogSize, "logs were not trimmed"),
    (TesterCheck::Latency, "Operations completed too slowly"),
    (TesterCheck::Latency, "Two few gets"),
    (TesterCheck::Snapshot, "doesn't match SnapshotIndex"),
    (TesterCheck::Snapshot, "nil snapshot"),
    (TesterCheck::Snapshot, "snapshot decode error"),
    (TesterCheck::StartIndex, "got index "),
];
const TINYKV_MESSAGES: &[(TesterCheck, &str)] = &[
    (TesterCheck::Compaction, "logs were not trimmed"),
    (TesterCheck::Compaction, "unexpected truncated state"),
    (TesterCheck::Membership, "have peer: "),
    (TesterCheck::Membership, "no peer: "),
    (TesterCheck::Split, "region is not split"),
];

impl TesterCheck {
    /// The check that the tester's failure message `reason` is about, if any.
    pub(crate) fn from_reason(program: &Program, reason: &str) -> Option<Self> {
        let messages = if program.is_tinykv() { TINYKV_MESSAGES } else { MIT_MESSAGES };
        messages.iter().find(|(_, text)| reason.contains(text)).map(|(check, _)| *check)
    }

    /// The key of the title.
    pub(crate) const fn key(self) -> Key {
        match self {
            Self::Rpcs => key!("tester-rpcs"),
            Self::Bytes => key!("tester-bytes"),
            Self::LogSize => key!("tester-log-size"),
            Self::Latency => key!("tester-latency"),
            Self::Snapshot => key!("tester-snapshot"),
            Self::StartIndex => key!("tester-start-index"),
            Self::Compaction => key!("tester-compaction"),
            Self::Membership => key!("tester-membership"),
            Self::Split => key!("tester-split"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn same_message_means_a_different_check_in_each_course() {
        let check = |course: &str| {
            let program = Program { course: course.to_owned(), ..Program::default() };
            TesterCheck::from_reason(&program, "test_test.go:3: logs were not trimmed (9 > 8*1)")
        };
        assert_eq!(check(""), Some(TesterCheck::LogSize));
        assert_eq!(check("tinykv"), Some(TesterCheck::Compaction));
    }
}
