//! Entries, messages, memberships and facts of a Raft group.

use std::fmt;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::id::{PeerId, number};

mod entries;
mod fact;
mod membership;
mod message;

pub use entries::Entries;
pub use fact::{
    AppendRefusal, CommitEvidence, JointCount, ProgressKind, RaftFact, ReadEvidence, RoleReason,
    TransferEnd, TransferReason, VoteVerdict,
};
pub use membership::{ConfChange, ConfState, SingleChange, Transition};
pub use message::{AppendResult, Message, MessageBody, MessageKind, ReadId, Snapshot};

number! {
    /// A term (paper, section 5.1).
    Term, "T"
}
number! {
    /// A log index. The first entry has index 1. In a TinyKV region it has index 6, because a new
    /// region's log starts as if it had been compacted up to index 5.
    LogIndex, ""
}

/// The type of an entry's payload.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum EntryKind {
    /// A state machine command.
    Normal,
    /// An empty entry. A leader appends one at the start of its term (paper, section 8), and when a
    /// client's region epoch is newer than its own. It also appends one when the user forces a
    /// snapshot. This ensures that the snapshot is ahead of the follower's log.
    NoOp,
    /// A membership change.
    ConfChange,
}

/// A log entry.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// The term of the leader that created the entry.
    pub term: Term,
    pub index: LogIndex,
    pub kind: EntryKind,
    /// The payload, shared between clones.
    pub data: Bytes,
}

impl Entry {
    #[must_use]
    pub const fn position(&self) -> LogPosition {
        LogPosition { index: self.index, term: self.term }
    }
}

/// The index and term of an entry. By the Log Matching property, they also identify the whole log
/// up to that entry (paper, section 5.3).
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize,
)]
pub struct LogPosition {
    pub index: LogIndex,
    pub term: Term,
}

impl fmt::Display for LogPosition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}@{}", self.index, self.term)
    }
}

/// A peer's persistent state other than the log (paper, figure 2). Persisting `commit` is not
/// required for safety, but it lets a restarted peer apply entries immediately.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct HardState {
    /// The latest term that this peer has seen.
    pub term: Term,
    /// The candidate that this peer voted for in `term`, if any.
    pub vote: Option<PeerId>,
    /// The highest index known to be committed.
    pub commit: LogIndex,
}

/// The role of a peer in its current term (paper, section 5.1).
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize,
)]
pub enum Role {
    #[default]
    Follower,
    /// A peer that is checking whether it could win an election before incrementing its term
    /// (thesis, section 9.6).
    PreCandidate,
    Candidate,
    Leader,
}

/// The metadata of a log entry, without its payload.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntryBrief {
    pub index: LogIndex,
    pub term: Term,
    pub kind: EntryKind,
}

impl From<&Entry> for EntryBrief {
    fn from(entry: &Entry) -> Self {
        Self { index: entry.index, term: entry.term, kind: entry.kind }
    }
}

/// A course or library whose variant of Raft a cluster can use. See [`Preset::dialect`].
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize,
)]
pub enum Preset {
    /// TinyKV: a no-op entry after an election, heartbeats without a log check, no pre-vote.
    #[default]
    TinyKv,
    /// MIT 6.824 (2021): no no-op entry, heartbeats as empty appends, fixed membership, per-peer
    /// log compaction, and client sessions.
    Mit6824,
    /// etcd: pre-vote and check quorum.
    Etcd,
    /// TinyKV's variant with the paper's start: term 0, an empty log, and regions that are numbered
    /// consecutively.
    Raft,
}

/// The options in which Raft variants differ. Each option has a setting of the same name, which
/// applies when a cluster is created.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Dialect {
    /// Whether a new leader appends an empty entry (paper, section 8). TinyKV requires it, MIT
    /// 6.824 forbids it.
    pub no_op_on_election: bool,
    /// Whether heartbeats are empty appends, which also run the log consistency check (paper,
    /// figure 2; MIT 6.824). Otherwise they are a separate message type (TinyKV, etcd).
    pub heartbeat_as_append: bool,
    /// Whether pre-vote is enabled, so that a peer checks that it could win an election before
    /// incrementing its term (thesis, section 9.6).
    pub pre_vote: bool,
    /// Whether check quorum is enabled, so that a leader steps down when it loses contact with a
    /// quorum. Followers then also ignore vote requests while their leader is active (thesis,
    /// sections 4.2.3 and 6.2).
    pub check_quorum: bool,
    /// Whether a leader that is no longer a voter steps down (etcd: `StepDownOnRemoval`).
    pub step_down_on_removal: bool,
    /// Whether membership changes are disabled (MIT 6.824).
    pub fixed_membership: bool,
    /// Whether each peer compacts its own log, based on the log's size in bytes (MIT 6.824:
    /// `maxraftstate`). Otherwise the leader decides for all peers, depending on the number of
    /// entries (TinyKV: `CompactLog`).
    pub own_compaction: bool,
    /// Whether a cluster starts with term 0 and an empty log (paper, figure 2). Otherwise it starts
    /// as if it had truncated its log up to index 5 with term 5 (TinyKV: `RaftInitLogIndex`).
    pub empty_log_at_start: bool,
}

impl Preset {
    /// All presets, in the order of the values of the `preset` setting.
    pub const ALL: [Self; 4] = [Self::TinyKv, Self::Mit6824, Self::Etcd, Self::Raft];
    /// The presets whose protocols differ. [`Preset::Raft`] only starts differently from TinyKV.
    pub const PROTOCOLS: [Self; 3] = [Self::TinyKv, Self::Mit6824, Self::Etcd];

    /// The options that this preset selects. Settings can override each of them.
    #[must_use]
    pub const fn dialect(self) -> Dialect {
        let is_mit = matches!(self, Self::Mit6824);
        let is_etcd = matches!(self, Self::Etcd);
        Dialect {
            no_op_on_election: !is_mit,
            heartbeat_as_append: is_mit,
            pre_vote: is_etcd,
            check_quorum: is_etcd,
            step_down_on_removal: is_etcd,
            fixed_membership: is_mit,
            own_compaction: is_mit,
            empty_log_at_start: !matches!(self, Self::TinyKv),
        }
    }

    /// The preset's name in saved files and share links. It must not change.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::TinyKv => "tinykv",
            Self::Mit6824 => "mit6824",
            Self::Etcd => "etcd",
            Self::Raft => "raft",
        }
    }
}
