//! Injected bugs that act on state before it is persisted.

use raft::rules::{PersistCheck, Release, release};
use types::raft::{LogIndex, MessageKind};

/// Releases messages of `kind` without waiting for the disk. Other messages are unaffected.
fn at_once(promise: &PersistCheck, kind: MessageKind) -> Release {
    if promise.kind == kind {
        Release::AtOnce
    } else {
        release(promise)
    }
}

/// A voter loses its unpersisted vote in a crash and votes again.
pub(super) fn vote_given_before_it_is_durable(promise: &PersistCheck) -> Release {
    at_once(promise, MessageKind::RequestVoteResponse)
}

/// A candidate advertises unpersisted entries, which it can lose in a crash.
pub(super) fn vote_asked_before_it_is_durable(promise: &PersistCheck) -> Release {
    at_once(promise, MessageKind::RequestVote)
}

/// Entries that a quorum acknowledged are lost in a crash.
pub(super) fn entries_accepted_before_they_are_durable(promise: &PersistCheck) -> Release {
    at_once(promise, MessageKind::AppendResponse)
}

/// A leader counts its own unpersisted entries toward a commit.
pub(super) fn own_entries_count_before_they_are_durable(
    _durable: LogIndex,
    last: LogIndex,
) -> LogIndex {
    last
}

/// A delayed write completion marks newer, unwritten entries as persisted.
pub(super) fn late_write_marks_newer_entries(written: LogIndex, _intact: LogIndex) -> LogIndex {
    written
}

/// A store applies entries before persisting them.
pub(super) fn applied_before_it_is_durable(commit: LogIndex, _durable: LogIndex) -> LogIndex {
    commit
}

/// Entries that commit while an earlier batch is being handed to the host are never applied.
pub(super) fn entries_skipped_when_handed_over(given: LogIndex, commit: LogIndex) -> LogIndex {
    given.max(commit)
}
