//! Injected bugs that panic, modeled on indexing errors in student implementations.
//!
//! The bugs that have a demo only simulate the panic, so that the replay worker survives it.

use raft::{Bug, CORRECT, Rules, rules};
use types::raft::{ConfState, LogIndex};

/// Returns `index - base`. Panics on underflow, like the student code it imitates.
fn offset_or_panic(index: LogIndex, base: LogIndex) -> u64 {
    let offset = index.get().checked_sub(base.get());
    offset.expect("index out of range")
}

/// A follower panics with an out-of-bounds log access if the previous log index of an append is
/// already compacted.
pub(super) static INDEX_INTO_COMPACTED_LOG: Rules = Rules {
    check_log_consistency: |check| {
        offset_or_panic(check.prev.index, check.truncated);
        rules::check_log_consistency(check)
    },
    ..CORRECT
};

/// A follower panics on a negative offset if the previous log index of an append precedes the first
/// entry in its log.
pub(super) static PREV_OFFSET_UNDERFLOW: Rules =
    Rules { bugs: &[Bug::PrevIndexUnderflow], ..CORRECT };

/// A follower panics instead of rejecting an append whose previous log index is beyond the end of
/// its log.
pub(super) static MISSING_TERM_IS_FATAL: Rules =
    Rules { bugs: &[Bug::PanicOnMissingEntry], ..CORRECT };

/// A restarted peer starts with an empty membership instead of loading it from disk.
pub(super) static MEMBERSHIP_NOT_LOADED: Rules =
    Rules { membership_at_startup: |_, _| ConfState::default(), ..CORRECT };

/// A leader panics on a negative offset when a follower with an empty log rejects an append.
pub(super) static NEXT_OFFSET_UNDERFLOW: Rules = Rules {
    next_index_after_rejection: |refusal| {
        offset_or_panic(refusal.possible_match, refusal.matched.next());
        rules::next_index_after_rejection(refusal)
    },
    ..CORRECT
};
