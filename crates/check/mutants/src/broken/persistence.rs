//! Messages and commits that must wait for the disk.

use raft::rules::{PersistCheck, Release, release};
use types::raft::{LogIndex, MessageKind};

/// Messages of `kind` do not wait for the disk. All others do.
fn at_once(promise: &PersistCheck, kind: MessageKind) -> Release {
    if promise.kind == kind {
        Release::AtOnce
    } else {
        release(promise)
    }
}

/// A voter forgets its vote in a crash and votes again.
pub(super) fn vote_given_before_it_is_durable(promise: &PersistCheck) -> Release {
    at_once(promise, MessageKind::RequestVoteResponse)
}

/// A candidate claims entries that it loses in a crash.
pub(super) fn vote_asked_before_it_is_durable(promise: &PersistCheck) -> Release {
    at_once(promise, MessageKind::RequestVote)
}

/// Entries that a quorum acknowledged are lost in a crash.
pub(super) fn entries_accepted_before_they_are_durable(promise: &PersistCheck) -> Release {
    at_once(promise, MessageKind::AppendResponse)
}

/// A leader commits entries that its own disk does not have yet.
pub(super) fn own_entries_count_before_they_are_durable(
    _durable: LogIndex,
    last: LogIndex,
) -> LogIndex {
    last
}

/// A write that finishes late marks newer entries as saved, although they are not.
pub(super) fn late_write_marks_newer_entries(written: LogIndex, _intact: LogIndex) -> LogIndex {
    written
}

/// A store applies entries that its own disk does not have yet.
pub(super) fn applied_before_it_is_durable(commit: LogIndex, _durable: LogIndex) -> LogIndex {
    commit
}

/// Entries that commit while others are handed over are never applied.
pub(super) fn entries_skipped_when_handed_over(given: LogIndex, commit: LogIndex) -> LogIndex {
    given.max(commit)
}
