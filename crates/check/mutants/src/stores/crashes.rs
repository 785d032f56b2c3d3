//! Injected bugs that panic, modeled on indexing errors in student implementations.

use raft::{CORRECT, Rules, rules};
use types::raft::{ConfState, LogIndex};

/// Returns `index - base`. Panics on underflow, like the student code it imitates.
fn offset_or_panic(index: LogIndex, base: LogIndex) -> u64 {
    let offset = index.get().checked_sub(base.get());
    offset.expect("index out of range")
}

/// A delayed append whose `prev` is already compacted causes an out-of-bounds log access.
pub(super) static INDEX_INTO_COMPACTED_LOG: Rules = Rules {
    check_prev: |check| {
        offset_or_panic(check.prev.index, check.truncated);
        rules::check_prev(check)
    },
    ..CORRECT
};

/// A `prev` just before the first entry produces a negative offset.
pub(super) static PREV_OFFSET_UNDERFLOW: Rules = Rules {
    check_prev: |check| {
        offset_or_panic(check.prev.index, check.truncated.next());
        rules::check_prev(check)
    },
    ..CORRECT
};

/// A `prev` beyond the end of the log has no term, which is treated as a fatal error.
pub(super) static MISSING_TERM_IS_FATAL: Rules = Rules {
    check_prev: |check| {
        assert!(check.own_term.is_some(), "the entry is unavailable");
        rules::check_prev(check)
    },
    ..CORRECT
};

/// A restarted peer starts with an empty membership instead of loading it from disk.
pub(super) static MEMBERSHIP_NOT_LOADED: Rules = Rules {
    members_at_start: |_, _| ConfState::default(),
    ..CORRECT
};

/// A rejection by a follower with an empty log produces a negative offset.
pub(super) static NEXT_OFFSET_UNDERFLOW: Rules = Rules {
    next_after_rejection: |refusal| {
        offset_or_panic(refusal.possible_match, refusal.matched.next());
        rules::next_after_rejection(refusal)
    },
    ..CORRECT
};
