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
    /// The sender's term. A response that grants a pre-vote carries the term of the request
    /// instead.
    pub term: Term,
    pub body: MessageBody,
}

/// Identifies a read request. The caller chooses the ID, and requests with the same ID are treated
/// as the same read.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize,
)]
pub struct ReadId(pub u64);

/// A snapshot of the state machine, which replaces the log up to `last` (paper, section 7).
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Snapshot {
    /// The last entry included in the snapshot.
    pub last: LogPosition,
    /// The membership as of the entry at `last`.
    pub conf_state: ConfState,
    /// The hash of the log up to `last`, or zero if tracing is disabled.
    pub prefix_hash: u64,
    /// The state machine data, opaque to the Raft core. Empty if the host transfers it separately.
    pub data: Bytes,
}

/// The payload of a message. Names follow the paper and TinyKV.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum MessageBody {
    /// Asks whether the receiver would grant its vote in the message's term. That term is one above
    /// the sender's own (thesis, section 9.6).
    PreVote {
        /// The sender's last entry.
        last: LogPosition,
        /// The last entry that the sender knows to be committed. If the receiver has this entry, it
        /// can commit it, too (raft-rs: `maybe_commit_by_vote`). For example, a leader that removed
        /// itself may be the only peer that knows that the removal is committed.
        commit: LogPosition,
    },
    /// The response to [`MessageBody::PreVote`].
    PreVoteResponse {
        granted: bool,
        /// The sender's last committed entry, as in [`MessageBody::PreVote`].
        commit: LogPosition,
    },
    /// Asks for a vote (paper, section 5.2).
    RequestVote {
        /// The candidate's last entry.
        last: LogPosition,
        /// Whether the election is part of a leadership transfer. If so, the receiver may vote even
        /// though the current leader's lease is still valid (thesis, section 4.2.3).
        transfer: bool,
        /// The sender's last committed entry, as in [`MessageBody::PreVote`].
        commit: LogPosition,
    },
    /// The response to [`MessageBody::RequestVote`].
    RequestVoteResponse {
        granted: bool,
        /// The sender's last committed entry, as in [`MessageBody::PreVote`].
        commit: LogPosition,
    },
    /// Replicates entries (paper, section 5.3).
    Append {
        /// The position of the entry before `entries`. The receiver rejects the append unless its
        /// log contains that entry.
        prev: LogPosition,
        /// The entries to append. If empty, the message only checks `prev` and updates the commit
        /// index.
        entries: Entries,
        /// The leader's commit index.
        commit: LogIndex,
    },
    /// The response to [`MessageBody::Append`].
    AppendResponse { result: AppendResult },
    /// Resets the receiver's election timer.
    Heartbeat {
        /// The leader's commit index, capped at the receiver's match index.
        commit: LogIndex,
        /// The sequence number of this round of heartbeats, which the leader uses to confirm reads
        /// and renew its lease. Zero if neither is needed.
        round: u64,
    },
    /// The response to [`MessageBody::Heartbeat`].
    HeartbeatResponse {
        /// The follower's commit index. If it is lower than the leader's, the leader sends its
        /// commit index again.
        commit: LogIndex,
        /// The follower's last index.
        last: LogIndex,
        /// The round number of the heartbeat being acknowledged.
        round: u64,
    },
    /// Carries a snapshot to a follower that needs entries that the leader has already compacted
    /// (paper, section 7). The follower responds with [`MessageBody::AppendResponse`].
    Snapshot {
        /// The snapshot, boxed to keep the size of the enum small.
        snapshot: Box<Snapshot>,
    },
    /// Asks a follower to start an election immediately (thesis, section 3.10).
    TimeoutNow,
    /// Asks the leader to transfer leadership to `transferee`. Sent by a follower.
    TransferLeader { transferee: PeerId },
    /// Asks the leader for a read index: the index that the sender must apply before it serves a
    /// linearizable read (thesis, section 6.4).
    ReadIndex { id: ReadId },
    /// The response to [`MessageBody::ReadIndex`]. The requesting peer must apply the log up to
    /// `index` before it serves the read.
    ReadIndexResponse { id: ReadId, index: LogIndex },
}

/// The result of an append.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum AppendResult {
    /// The follower's log matches the leader's up to `index`, the last index that the append
    /// covered. The follower may have later entries, but they can still conflict with the leader's.
    Matched { index: LogIndex },
    /// The follower's log does not contain the entry at the append's `prev` position.
    Rejected {
        /// The `prev.index` of the rejected append, used to detect stale responses.
        refused: LogIndex,
        /// The highest position at which the logs can still match: the follower's last entry with a
        /// term of at most `prev.term` (paper, end of section 5.3).
        hint: LogPosition,
    },
    /// The append's term was lower than the follower's. The response carries the follower's term.
    Stale,
}

impl MessageBody {
    /// The message type without its payload.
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

/// The type of a message between peers. There is one variant for each [`MessageBody`] variant,
/// followed by the message types that are handled outside the Raft core.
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
    /// Notifies a peer that it was removed from its group.
    Tombstone,
    /// Asks for a chunk of a snapshot.
    ChunkRequest,
    /// Carries a chunk of a snapshot.
    Chunk,
    /// Declines a chunk request, because the chunk was already sent or the snapshot is no longer
    /// available.
    ChunkRefused,
    /// The leader of an idle region asks a follower to stop its timers.
    HibernateRequest,
    /// The follower agrees to stop its timers.
    HibernateResponse,
    /// Tells a hibernating peer to restart its timers.
    WakeUp,
    /// Coordinates a merge among the peers of its source region.
    Merge,
}

impl MessageKind {
    pub const ALL: [Self; Self::VARIANTS.len()] =
        *Self::VARIANTS.first_chunk().expect("same length");

    /// The stable name used in scenarios, documentation and tests.
    #[must_use]
    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    /// Whether this is a Raft response message.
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
