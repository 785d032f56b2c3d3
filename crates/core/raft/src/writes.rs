//! Tracks the disk writes in progress, one per `Ready`.

use std::collections::VecDeque;

use serde::Serialize;
use types::raft::{HardState, LogIndex};

/// The disk write of one `Ready` that has not completed yet.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(crate) struct Write {
    number: u64,
    /// The hard state that is on disk once the write is done.
    pub(crate) hard_state: HardState,
    /// The last log index at the time of this write.
    pub(crate) written: LogIndex,
    /// The last index in this write whose entry has not been overwritten in the in-memory log since
    /// the write started. Entries that overwrite others belong to a later write, even if they have
    /// the same index and term.
    pub(crate) intact: LogIndex,
}

/// All writes in progress, oldest first.
#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct Writes {
    pending: VecDeque<Write>,
}

impl Writes {
    pub(crate) fn is_empty(&self) -> bool {
        self.pending.is_empty()
    }

    pub(crate) fn push_pending(&mut self, number: u64, hard_state: HardState, last: LogIndex) {
        if let Some(newest) = self.pending.back() {
            assert!(newest.number < number, "the write of Ready {number} follows {newest:?}");
        }
        self.pending.push_back(Write { number, hard_state, written: last, intact: last });
    }

    /// Records that the log entries at or after `from` were deleted.
    pub(crate) fn truncate_from(&mut self, from: LogIndex) {
        for write in &mut self.pending {
            write.intact = write.intact.min(from.prev());
        }
    }

    /// Only for [`crate::RawNode::canonical_hash`].
    pub(crate) fn clear_numbers(&mut self) {
        for write in &mut self.pending {
            write.number = 0;
        }
    }

    /// Removes the oldest write if it belongs to Ready `number` or an earlier one.
    pub(crate) fn pop_completed(&mut self, number: u64) -> Option<Write> {
        if self.pending.front()?.number <= number { self.pending.pop_front() } else { None }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn truncation_applies_to_all_pending_writes() {
        let mut writes = Writes::default();
        let hard_state = HardState::default();
        writes.push_pending(1, hard_state, LogIndex::new(5));
        writes.push_pending(2, hard_state, LogIndex::new(9));
        writes.truncate_from(LogIndex::new(4));
        writes.push_pending(3, hard_state, LogIndex::new(9));
        assert_eq!(writes.pop_completed(0), None);
        let intact: Vec<u64> = std::iter::from_fn(|| writes.pop_completed(3))
            .map(|write| write.intact.get())
            .collect();
        assert_eq!(intact, [3, 3, 9]);
        assert!(writes.is_empty());
    }
}
