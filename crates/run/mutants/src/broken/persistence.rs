//! Injected bugs that act on state before it is persisted.

use raft::rules::{PersistCheck, Release, decide_message_release};
use types::raft::{LogIndex, MessageKind};

/// Releases messages of `kind` without waiting for the disk. Other messages are unaffected.
fn release_immediately(check: &PersistCheck, kind: MessageKind) -> Release {
    if check.kind == kind { Release::Immediate } else { decide_message_release(check) }
}

/// A voter sends its vote before persisting it, so it can vote again in the same term after a
/// crash.
pub(super) fn vote_before_persist(check: &PersistCheck) -> Release {
    release_immediately(check, MessageKind::RequestVoteResponse)
}

/// A candidate requests votes before persisting its log, so the requests refer to entries that it
/// can lose in a crash.
pub(super) fn request_vote_before_persist(check: &PersistCheck) -> Release {
    release_immediately(check, MessageKind::RequestVote)
}

/// A follower acknowledges entries before persisting them, so committed entries can be lost in a
/// crash.
pub(super) fn ack_before_persist(check: &PersistCheck) -> Release {
    release_immediately(check, MessageKind::AppendResponse)
}

/// A peer treats all entries up to `written` as persisted when a disk write completes, even if some
/// of them were replaced while the write was in flight.
pub(super) fn trust_stale_write_completion(written: LogIndex, _intact: LogIndex) -> LogIndex {
    written
}

/// A store applies entries before persisting them.
pub(super) fn apply_before_persist(commit: LogIndex, _durable: LogIndex) -> LogIndex {
    commit
}
