//! What a message asks of its receiver, and what the receiver decided.

use serde::{Deserialize, Serialize};
use types::{
    event::OutputId,
    id::StoreId,
    raft::{LogIndex, LogPosition, Term},
};

use super::MessageFrame;

/// The maximum length of [`Frame::delivered`](super::Frame::delivered).
pub const MAX_FRAME_DELIVERIES: usize = 24;

/// The arguments and results of the RPCs in the paper's Figures 2 and 13. A field is `None` if the
/// message does not have it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct MessageFields {
    /// `prevLogIndex`, `lastLogIndex` or `lastIncludedIndex`, depending on the kind of message.
    pub log_index: Option<LogIndex>,
    /// The term of the entry at `log_index`.
    pub log_term: Option<Term>,
    /// The term of the first of `entries`, which can be earlier than that of the message.
    pub entry_term: Option<Term>,
    pub leader_commit: Option<LogIndex>,
    /// `success` or `voteGranted`.
    pub success: Option<bool>,
}

/// What a message means for its receiver, judged when it is sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Significance {
    /// A heartbeat that changes no leadership and confirms no read, or a reply that has no news.
    /// An append without entries counts as a heartbeat.
    Routine,
    /// A heartbeat's reply with a higher term than the leader's.
    Deposing,
    Notable,
}

/// A message that has reached its receiver.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeliveredMessage {
    pub message: MessageFrame,
    /// `None` until the receiver reports a decision or replies. It may do neither.
    pub decision: Option<Decision>,
    /// The reply, once the receiver has sent it.
    pub reply: Option<OutputId>,
}

/// Why a receiver accepted or rejected a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Decision {
    /// An append or a heartbeat was accepted.
    Accepted,
    /// An append was accepted, and its entries replaced those starting at `from`.
    Overwrote {
        from: LogIndex,
    },
    SnapshotInstalled,
    /// The request's term is lower than the receiver's `own`.
    StaleTerm {
        own: Term,
    },
    /// The log lacks the entry before the new ones. `own` is the receiver's entry at that index, or
    /// its last entry if its log is shorter.
    Mismatch {
        own: LogPosition,
    },
    VoteGranted {
        own_last: LogPosition,
    },
    /// `vote` is `None` if the store of that peer is unknown.
    AlreadyVoted {
        vote: Option<StoreId>,
    },
    /// The candidate's log is less up to date than the receiver's.
    LogBehind {
        own_last: LogPosition,
    },
    /// The receiver follows a leader, or has started too recently to rule one out.
    LeaderActive,
}
