//! Rules for when state must be persisted (paper, figure 2: "updated on stable storage before
//! responding to RPCs").

use types::raft::{HardState, LogIndex, MessageKind};

/// The input of [`decide_message_release`], which describes an outgoing message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PersistCheck {
    pub kind: MessageKind,
    /// Whether the message grants a vote or acknowledges entries.
    pub accepts: bool,
    /// The hard state in memory, which the message relies on.
    pub current: HardState,
    /// The hard state on disk.
    pub durable: HardState,
}

/// When a message may be sent. See [`decide_message_release`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Release {
    /// Send immediately, without waiting for the Ready to be persisted.
    Immediate,
    /// Send after this Ready and all earlier ones are persisted.
    AfterPersist,
}

/// Decides whether a message must wait for the disk write. Vote requests, granted votes and append
/// acknowledgments always wait. Rejections wait if the term or vote is not persisted yet. Without
/// the wait, the peer could contradict these messages after a crash. All other messages are sent
/// immediately.
#[must_use]
pub fn decide_message_release(check: &PersistCheck) -> Release {
    let state_is_durable =
        check.durable.term == check.current.term && check.durable.vote == check.current.vote;
    match check.kind {
        MessageKind::Append
        | MessageKind::Heartbeat
        | MessageKind::HeartbeatResponse
        | MessageKind::PreVote
        | MessageKind::PreVoteResponse
        | MessageKind::Snapshot
        | MessageKind::TimeoutNow
        | MessageKind::TransferLeader
        | MessageKind::ReadIndex
        | MessageKind::ReadIndexResponse
        | MessageKind::Tombstone
        | MessageKind::ChunkRequest
        | MessageKind::Chunk
        | MessageKind::ChunkRefused
        | MessageKind::HibernateRequest
        | MessageKind::HibernateResponse
        | MessageKind::WakeUp
        | MessageKind::Merge => Release::Immediate,
        MessageKind::RequestVote => Release::AfterPersist,
        MessageKind::RequestVoteResponse | MessageKind::AppendResponse => {
            if check.accepts || !state_is_durable {
                Release::AfterPersist
            } else {
                Release::Immediate
            }
        }
    }
}

/// Returns the last log index that is durable once a disk write completes. `written` is the last
/// index in the write, and `intact` is the last index in the write that a newer leader has not
/// overwritten.
///
/// Example: entries 5 to 9 are being written when a new leader replaces 7 to 9. When the first
/// write is done, only 5 and 6 are durable.
#[must_use]
pub fn durable_index(written: LogIndex, intact: LogIndex) -> LogIndex {
    written.min(intact)
}

/// Returns the highest index that may be applied. An entry must be both committed and persisted
/// locally before it is applied. Otherwise a crash could leave the applied index beyond the log.
#[must_use]
pub fn max_apply_index(commit: LogIndex, durable: LogIndex) -> LogIndex {
    commit.min(durable)
}
