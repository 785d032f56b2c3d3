//! Rules about commands, clients and replies.

use types::raft::{LogIndex, LogPosition};

/// The input of [`check_session`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SessionCheck {
    /// The sequence number of the client's last executed operation, if any.
    pub last: Option<u64>,
    /// The sequence number of the current operation.
    pub seq: u64,
}

/// The result of [`check_session`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SessionVerdict {
    /// The operation has not been executed yet.
    New,
    /// The operation is a duplicate of the last executed one.
    Repeated,
    /// A later operation has already been executed.
    Older,
}

/// Compares an operation with its client's last one to detect duplicates (MIT 6.824, lab 3). Every
/// replica does this at apply time. Checking before the proposal is not enough, because another
/// leader may have the same operation in its log.
#[must_use]
pub fn check_session(check: &SessionCheck) -> SessionVerdict {
    match check.last {
        Some(last) if last == check.seq => SessionVerdict::Repeated,
        Some(last) if last > check.seq => SessionVerdict::Older,
        _ => SessionVerdict::New,
    }
}

/// The input of [`decide_reply`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ReplyCheck {
    /// The log position at which the request was proposed.
    pub proposed_at: LogPosition,
    /// The entry that was just applied.
    pub at: LogPosition,
}

/// The result of [`decide_reply`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReplyVerdict {
    /// The applied entry contains the request, so the client receives its result.
    Result,
    /// The request can no longer be committed.
    Stale,
    /// The request may still be committed.
    Pending,
}

/// Decides how to reply to a pending request when an entry is applied. For example, if the request
/// was proposed as entry 7 of term 3:
///
/// * Entry 7 of term 3 is applied: this is the request. Both index *and* term must match, or the
///   client could receive another request's result.
/// * Entry 7 of term 4 is applied: another leader has overwritten the request.
/// * Entry 6 of term 4 is applied: terms never decrease, so the request is lost.
/// * Entry 6 of term 3 is applied: the client waits.
///
/// Every request eventually gets exactly one reply. Without it, the client would hang.
#[must_use]
pub fn decide_reply(check: &ReplyCheck) -> ReplyVerdict {
    let ReplyCheck { proposed_at, at } = *check;
    if proposed_at == at {
        ReplyVerdict::Result
    } else if proposed_at.index <= at.index || proposed_at.term < at.term {
        ReplyVerdict::Stale
    } else {
        ReplyVerdict::Pending
    }
}

/// Whether a replica may serve a follower read. The read index often arrives before the entries up
/// to it, and serving the read then would miss acknowledged writes (thesis, section 6.4, step 4).
#[must_use]
pub fn is_read_index_applied(read_index: LogIndex, applied: LogIndex) -> bool {
    read_index <= applied
}
