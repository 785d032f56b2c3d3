//! Messages between the peers of a group.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantArray};

use super::{ConfState, Entries, LogIndex, LogPosition, Term};
use crate::id::PeerId;

/// A message between two peers of one group.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Message {
    pub from: PeerId,
    pub to: PeerId,
    /// The sender's term. A granted pre-vote has the term of the request.
    pub term: Term,
    pub body: MessageBody,
}

/// The id of a read. The reader chooses it. Two requests with the same id are the same read.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize,
)]
pub struct ReadId(pub u64);

/// The state machine at an index. It replaces the log up to there (paper, section 7).
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Snapshot {
    /// The last entry that it covers.
    pub last: LogPosition,
    /// The membership at that index.
    pub conf_state: ConfState,
    /// The hash of the log up to `last`; zero if facts are turned off.
    pub prefix_hash: u64,
    /// The state machine. The Raft core does not read it. It is empty if the host transfers the
    /// data in another way.
    pub data: Bytes,
}

/// The content of a message. The names are those of the paper and of TinyKV.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum MessageBody {
    /// Asks whether the receiver would grant its vote in the message's term. That term is one above
    /// the sender's own (thesis, section 9.6).
    PreVote {
        /// The last entry of the sender.
        last: LogPosition,
        /// The last entry that the sender knows to be committed. If the receiver has this entry, it
        /// can commit it, too (raft-rs: `maybe_commit_by_vote`). For example, a leader that removed
        /// itself may be the only peer that knows that the removal is committed.
        commit: LogPosition,
    },
    /// Answers [`MessageBody::PreVote`].
    PreVoteResponse {
        granted: bool,
        /// The sender's last committed entry, as in [`MessageBody::PreVote`].
        commit: LogPosition,
    },
    /// Asks for a vote (paper, section 5.2).
    RequestVote {
        /// The last entry of the candidate.
        last: LogPosition,
        /// Whether the leader transfers its leadership to the candidate. Then the receiver ignores
        /// the leader's lease (thesis, section 4.2.3).
        transfer: bool,
        /// The sender's last committed entry, as in [`MessageBody::PreVote`].
        commit: LogPosition,
    },
    /// Answers [`MessageBody::RequestVote`].
    RequestVoteResponse {
        granted: bool,
        /// The sender's last committed entry, as in [`MessageBody::PreVote`].
        commit: LogPosition,
    },
    /// Replicates entries (paper, section 5.3).
    Append {
        /// The entry before `entries`. The receiver must have it.
        prev: LogPosition,
        /// Can be empty. Then the message only checks `prev` and sends `commit`.
        entries: Entries,
        /// The leader's commit index.
        commit: LogIndex,
    },
    /// Answers [`MessageBody::Append`].
    AppendResponse { result: AppendResult },
    /// Resets the receiver's election timer.
    Heartbeat {
        /// The leader's commit index, but at most the receiver's match index.
        commit: LogIndex,
        /// The number of this round of heartbeats; zero if no read or lease waits for it.
        round: u64,
    },
    /// Answers [`MessageBody::Heartbeat`].
    HeartbeatResponse {
        /// The follower's commit index. If it is too low, the leader sends its own again.
        commit: LogIndex,
        /// The follower's last index.
        last: LogIndex,
        /// The round of the answered heartbeat.
        round: u64,
    },
    /// Replaces entries that the leader has already compacted (paper, section 7). The answer is a
    /// [`MessageBody::AppendResponse`].
    Snapshot {
        /// Boxed, so that other messages stay small.
        snapshot: Box<Snapshot>,
    },
    /// Asks a follower to start an election at once (thesis, section 3.10).
    TimeoutNow,
    /// Asks the leader to transfer its leadership to this peer. Followers forward it.
    TransferLeader { transferee: PeerId },
    /// Asks the leader for an index at which a read is up to date (thesis, section 6.4).
    ReadIndex { id: ReadId },
    /// Answers [`MessageBody::ReadIndex`]. The reader must apply this index first.
    ReadIndexResponse { id: ReadId, index: LogIndex },
}

/// The result of an append.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum AppendResult {
    /// The follower's log matches the leader's up to this index: the last entry of the message. The
    /// follower's last index can be higher, but later entries may conflict.
    Matched { index: LogIndex },
    /// The follower does not have the entry `prev`.
    Rejected {
        /// `prev.index`, to recognise late answers.
        refused: LogIndex,
        /// The highest position at which the logs can still match: the follower's last entry with a
        /// term of at most `prev.term` (paper, end of section 5.3).
        hint: LogPosition,
    },
    /// The append had a lower term than the follower. The answer has the follower's term.
    Stale,
}

impl MessageBody {
    /// The kind, without the content.
    #[must_use]
    pub const fn kind(&self) -> MessageKind {
        match self {
            Self::PreVote { .. } => MessageKind::PreVote,
            Self::PreVoteResponse { .. } => MessageKind::PreVoteResponse,
            Self::RequestVote { .. } => MessageKind::RequestVote,
            Self::RequestVoteResponse { .. } => MessageKind::RequestVoteResponse,
            Self::Append { .. } => MessageKind::Append,
            Self::AppendResponse { .. } => MessageKind::AppendResponse,
            Self::Heartbeat { .. } => MessageKind::Heartbeat,
            Self::HeartbeatResponse { .. } => MessageKind::HeartbeatResponse,
            Self::Snapshot { .. } => MessageKind::Snapshot,
            Self::TimeoutNow => MessageKind::TimeoutNow,
            Self::TransferLeader { .. } => MessageKind::TransferLeader,
            Self::ReadIndex { .. } => MessageKind::ReadIndex,
            Self::ReadIndexResponse { .. } => MessageKind::ReadIndexResponse,
        }
    }
}

/// The kinds of [`MessageBody`], followed by those of the messages outside the Raft core.
#[derive(
    Debug,
    Clone,
    Copy,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Serialize,
    Deserialize,
    VariantArray,
    IntoStaticStr,
)]
#[strum(serialize_all = "kebab-case", const_into_str)]
pub enum MessageKind {
    PreVote,
    PreVoteResponse,
    RequestVote,
    RequestVoteResponse,
    Append,
    AppendResponse,
    Heartbeat,
    HeartbeatResponse,
    Snapshot,
    TimeoutNow,
    TransferLeader,
    ReadIndex,
    ReadIndexResponse,
    /// Tells a peer that it was removed from its group.
    Tombstone,
    /// Asks for a chunk of a snapshot.
    ChunkRequest,
    /// Carries a chunk of a snapshot.
    Chunk,
    /// The requested chunk was already sent, or the sender does not have the snapshot.
    ChunkRefused,
    /// The leader of an idle region asks a follower to stop its timers.
    HibernateRequest,
    /// The follower agrees to stop its timers.
    HibernateResponse,
    /// Tells a hibernating peer to restart its timers.
    WakeUp,
}

impl MessageKind {
    pub const ALL: [Self; Self::VARIANTS.len()] =
        *Self::VARIANTS.first_chunk().expect("all of them");

    /// The name in scenarios, documents and tests. It never changes.
    #[must_use]
    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    /// Whether it answers another message.
    #[must_use]
    pub const fn is_response(self) -> bool {
        matches!(
            self,
            Self::PreVoteResponse
                | Self::RequestVoteResponse
                | Self::AppendResponse
                | Self::HeartbeatResponse
                | Self::ReadIndexResponse
        )
    }
}
