//! Arithmetic errors that end the process, as they did for students. The rule panics.

use raft::{CORRECT, Rules, rules};
use types::raft::{ConfState, LogIndex};

/// How far `index` is after `base`. Panics if `base` is larger, which the students did not expect.
fn offset(index: LogIndex, base: LogIndex) -> u64 {
    let offset = index.get().checked_sub(base.get());
    offset.expect("index out of range")
}

/// A late append with a `prev` before the compacted entries reads outside of the log.
pub(super) static INDEXES_BEHIND_ITS_LOG: Rules = Rules {
    check_prev: |check| {
        offset(check.prev.index, check.truncated);
        rules::check_prev(check)
    },
    ..CORRECT
};

/// A `prev` right before the first entry gives an index below zero.
pub(super) static SUBTRACTS_BELOW_ITS_BASE: Rules = Rules {
    check_prev: |check| {
        offset(check.prev.index, check.truncated.next());
        rules::check_prev(check)
    },
    ..CORRECT
};

/// A `prev` after the end of the log has no term, and that counts as an error.
pub(super) static MISSING_TERM_IS_FATAL: Rules = Rules {
    check_prev: |check| {
        assert!(check.own_term.is_some(), "the entry is unavailable");
        rules::check_prev(check)
    },
    ..CORRECT
};

/// A restarted peer gets no list of members, and does not read it from its disk.
pub(super) static MEMBERS_NOT_READ: Rules = Rules {
    members_at_start: |_, _| ConfState::default(),
    ..CORRECT
};

/// A follower with an empty log computes an index below its first one.
pub(super) static NEXT_BELOW_ITS_BASE: Rules = Rules {
    next_after_refusal: |refusal| {
        offset(refusal.agreeable, refusal.matched.next());
        rules::next_after_refusal(refusal)
    },
    ..CORRECT
};
