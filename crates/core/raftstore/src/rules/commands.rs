//! Rules about commands, clients and replies.
//!
//! Pitfall IDs such as X11 refer to `crates/sim/mutants/PITFALLS.md`.

use types::{
    id::RegionId,
    raft::{LogIndex, LogPosition, MessageKind},
    store::{PeerMeta, ReplyError},
};

/// Decides whether to execute a committed request, given the `result` of checking its region, epoch
/// and key again at apply time. The region may have changed since the proposal, so this second
/// check is authoritative. Without it, a key could be written to the wrong region after a split
/// (pitfalls X11 and S4-10).
///
/// # Errors
///
/// Returns the error in `result` unchanged.
pub fn enforce_apply_time_check(result: Result<(), ReplyError>) -> Result<(), ReplyError> {
    result
}

/// The input of [`is_in_scan`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ScanCheck<'a> {
    /// A key of the region that precedes the scan's end key.
    pub key: &'a [u8],
    /// The scan's start key.
    pub start: &'a [u8],
    /// The region's start key.
    pub region_start: &'a [u8],
}

/// Whether a scan returns a key. The start key is inclusive, in every region.
#[must_use]
pub fn is_in_scan(check: &ScanCheck<'_>) -> bool {
    check.key >= check.start
}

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
/// leader may have the same operation in its log (pitfall X24).
#[must_use]
pub fn check_session(check: &SessionCheck) -> SessionVerdict {
    match check.last {
        Some(last) if last == check.seq => SessionVerdict::Repeated,
        Some(last) if last > check.seq => SessionVerdict::Older,
        _ => SessionVerdict::New,
    }
}

/// Whether a session records an operation's result. Reads must be recorded too, or a retried
/// operation would be executed again (pitfall S2-7).
#[must_use]
pub fn should_record_result(_is_write: bool) -> bool {
    true
}

/// The reason for copying a region's state.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CopyReason {
    /// A snapshot copies the state to another store.
    Snapshot,
    /// A split copies the state to another region.
    Split,
    /// A merge copies the source's state to the target.
    Merge,
}

/// Whether sessions are copied along with the data. After a snapshot without sessions, a retried
/// operation would be treated as new (pitfall S1-3).
#[must_use]
pub fn should_copy_sessions(_reason: CopyReason) -> bool {
    true
}

/// Returns the offset of the next entry to apply in a batch of `count` committed entries, `nth` of
/// which are already applied. Entries must be applied in log order. A Go implementation that
/// applies them from two goroutines can reorder them (pitfall X28).
#[must_use]
pub fn next_apply_offset(nth: usize, _count: usize) -> usize {
    nth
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
    /// The client never gets a reply. Only an injected bug returns this.
    NoReply,
}

/// Decides how to reply to a pending request when an entry is applied. For example, if the request
/// was proposed as entry 7 of term 3:
///
/// * Entry 7 of term 3 is applied: this is the request. Both index *and* term must match, or the
///   client could receive another request's result (pitfalls S1-4 and S2-8).
/// * Entry 7 of term 4 is applied: another leader has overwritten the request.
/// * Entry 6 of term 4 is applied: terms never decrease, so the request is lost (pitfall S4-5).
/// * Entry 6 of term 3 is applied: the client waits.
///
/// Every request eventually gets exactly one reply (pitfall S2-1).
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

/// The reply to a request whose result this peer can no longer determine, because the peer was
/// removed or a snapshot replaced its log. Without a reply, the client would wait forever (pitfall
/// X18).
#[must_use]
pub fn unknown_result_reply(region: RegionId) -> Option<ReplyError> {
    Some(ReplyError::Undetermined { region })
}

/// The leader hint that a follower returns to a client. Without it, the client has to try each
/// store in turn (pitfall S4-6).
#[must_use]
pub fn leader_hint(known: Option<PeerMeta>) -> Option<PeerMeta> {
    known
}

/// Whether a replica may serve a follower read. The read index often arrives before the entries up
/// to it, and serving the read then would miss acknowledged writes (thesis, section 6.4, step 4).
#[must_use]
pub fn is_read_index_applied(read_index: LogIndex, applied: LogIndex) -> bool {
    read_index <= applied
}

/// Whether to send a Raft message of the given kind. Always true: if a store dropped some kinds, no
/// leader could be elected (pitfall S2-6).
#[must_use]
pub fn should_send_message(_kind: MessageKind) -> bool {
    true
}
