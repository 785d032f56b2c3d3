//! Rules about commands, clients and replies.

use types::{
    id::RegionId,
    raft::{LogPosition, MessageKind},
    store::{PeerMeta, ReplyError},
};

/// The result of the check of region, epoch and key when a committed command is applied. The region
/// may have changed since the command was proposed, so this second check decides. Without it, a key
/// is written to the wrong region after a split (X11, S4-10).
///
/// # Errors
///
/// The error of the check.
pub fn recheck(found: Result<(), ReplyError>) -> Result<(), ReplyError> {
    found
}

/// The input of [`judge_session`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SessionCheck {
    /// The number of the client's last operation that was carried out.
    pub last: Option<u64>,
    /// The number of the present operation.
    pub seq: u64,
}

/// The result of [`judge_session`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SessionVerdict {
    /// The operation was never carried out.
    New,
    /// It is the last one that was carried out.
    Repeated,
    /// A later operation was already carried out.
    Older,
}

/// Compares an operation with the last one of its client (MIT 6.824, lab 3). Every replica does
/// this when it applies the operation. A check before the proposal is not enough, because another
/// leader may have the same operation in its log (X24).
#[must_use]
pub fn judge_session(check: &SessionCheck) -> SessionVerdict {
    match check.last {
        Some(last) if last == check.seq => SessionVerdict::Repeated,
        Some(last) if last > check.seq => SessionVerdict::Older,
        _ => SessionVerdict::New,
    }
}

/// Whether a session remembers the result of an operation. It must remember reads, too. Otherwise a
/// repeated operation is carried out again (S2-7).
#[must_use]
pub fn remembers_result(_is_write: bool) -> bool {
    true
}

/// Why the state of a region is copied.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Carrier {
    /// A snapshot, to another store.
    Snapshot,
    /// A split, to another region.
    Split,
}

/// Whether the sessions are copied together with the data. After a snapshot without them, a
/// repeated operation would count as new (S1-3).
#[must_use]
pub fn carries_sessions(_by: Carrier) -> bool {
    true
}

/// The position of the next entry to apply, among `count` that were committed together. `nth` of
/// them are already applied. Applying from two goroutines can break this order (X28).
#[must_use]
pub fn next_to_apply(nth: usize, _count: usize) -> usize {
    nth
}

/// The input of [`decide_answer`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AnswerCheck {
    /// The place of the request in the log.
    pub place: LogPosition,
    /// The entry that was just applied.
    pub at: LogPosition,
}

/// The result of [`decide_answer`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AnswerVerdict {
    /// The applied entry is the request. The client gets its result.
    Result,
    /// The request is lost, because it can never be committed any more.
    Stale,
    /// The request may still be committed.
    Waits,
    /// The client never gets a reply. Only an injected bug returns this.
    Forgotten,
}

/// Decides what a waiting client is told when an entry is applied. For example, its request is
/// entry 7 of term 3:
///
/// * Entry 7 of term 3 is applied: this is the request. Index *and* term must be equal. Otherwise
///   the client could get the result of another one (S1-4, S2-8).
/// * Entry 7 of term 4 is applied: another leader has overwritten the request.
/// * Entry 6 of term 4 is applied: terms never decrease, so the request is lost, too (S4-5).
/// * Entry 6 of term 3 is applied: the client waits.
///
/// In the end, each client gets exactly one reply (S2-1).
#[must_use]
pub fn decide_answer(check: &AnswerCheck) -> AnswerVerdict {
    let AnswerCheck { place, at } = *check;
    if place == at {
        AnswerVerdict::Result
    } else if place.index <= at.index || place.term < at.term {
        AnswerVerdict::Stale
    } else {
        AnswerVerdict::Waits
    }
}

/// The reply to a request whose result this peer cannot learn any more, because the peer was
/// removed or a snapshot replaced its log. Without a reply, the client would wait for ever (X18).
#[must_use]
pub fn final_reply(region: RegionId) -> Option<ReplyError> {
    Some(ReplyError::Undetermined { region })
}

/// The leader that a follower names to a client. Without it, the client tries one store after the
/// other (S4-6).
#[must_use]
pub fn leader_hint(known: Option<PeerMeta>) -> Option<PeerMeta> {
    known
}

/// Whether a message of Raft is sent. Without some kinds of messages, there is never a leader
/// (S2-6).
#[must_use]
pub fn is_sent(_kind: MessageKind) -> bool {
    true
}
