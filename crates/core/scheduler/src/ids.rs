//! Allocates region and peer IDs from one counter, reserving them on disk in blocks.

use serde::Serialize;
use types::id::MAX_SAFE;

use crate::rules::Rules;

/// The number of IDs reserved at a time (TinyKV: `allocStep`).
pub const ID_BLOCK_SIZE: u64 = 1_000;
/// The largest ID that an incoming message may introduce. It is half of the ID range, so a message
/// with a huge ID cannot exhaust the allocator.
pub const MAX_OBSERVED_ID: u64 = MAX_SAFE / 2;

/// The ID allocator. It returns only IDs that are reserved on disk, and resumes past the reserved
/// range after a crash, so no ID is allocated twice.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Ids {
    next: u64,
    /// The first ID that is not reserved on disk.
    reserved_to: u64,
    /// The value of `reserved_to` once the pending write is durable.
    pending_reserved_to: u64,
}

impl Ids {
    /// Creates an allocator that starts at `next`. It cannot allocate until the first block is
    /// persisted.
    #[must_use]
    pub const fn starting_at(next: u64) -> Self {
        Self { next, reserved_to: next, pending_reserved_to: next }
    }

    /// The next ID to allocate.
    #[must_use]
    pub const fn next_id(&self) -> u64 {
        self.next
    }

    /// The first ID that is not reserved on disk.
    #[must_use]
    pub const fn reserved_to(&self) -> u64 {
        self.reserved_to
    }

    /// The largest valid ID. Above [`MAX_OBSERVED_ID`], only IDs allocated by this scheduler are
    /// valid.
    #[must_use]
    pub fn max_id(&self) -> u64 {
        self.next.saturating_sub(1).max(MAX_OBSERVED_ID)
    }

    /// Whether the next `count` IDs are reserved on disk.
    #[must_use]
    pub fn can_allocate(&self, rules: &Rules, count: u64) -> bool {
        (rules.can_allocate_ids)(self.next, count, self.reserved_to)
    }

    /// Allocates `count` consecutive IDs and returns the first, or `None` if too few are reserved
    /// on disk.
    pub fn allocate(&mut self, rules: &Rules, count: u64) -> Option<u64> {
        let end = self.next.checked_add(count)?;
        if end > MAX_SAFE || !self.can_allocate(rules, count) {
            return None;
        }
        Some(std::mem::replace(&mut self.next, end))
    }

    /// Advances the counter past `id`, which is already in use.
    pub fn skip_past(&mut self, id: u64) {
        self.next = self.next.max(id.saturating_add(1).min(MAX_OBSERVED_ID + 1));
    }

    /// Starts reserving the next block of IDs if less than half a block remains. Returns the end of
    /// the new block, which the caller must persist.
    pub fn reserve_next_block(&mut self) -> Option<u64> {
        let end = (self.next + ID_BLOCK_SIZE).min(MAX_SAFE);
        let is_low = self.pending_reserved_to.saturating_sub(self.next) < ID_BLOCK_SIZE / 2;
        if !is_low || end <= self.pending_reserved_to {
            return None;
        }
        self.pending_reserved_to = end;
        Some(end)
    }

    /// Marks the pending reservation as durable, which makes its IDs available.
    pub const fn on_durable(&mut self) {
        self.reserved_to = self.pending_reserved_to;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rules::CORRECT;

    #[test]
    fn ids_are_not_allocated_until_block_is_durable() {
        let mut ids = Ids::starting_at(7);
        assert_eq!(ids.allocate(&CORRECT, 1), None);
        assert_eq!(ids.reserve_next_block(), Some(1_007));
        assert_eq!(ids.allocate(&CORRECT, 1), None);
        ids.on_durable();
        assert_eq!(ids.allocate(&CORRECT, 2), Some(7));
        assert_eq!(ids.allocate(&CORRECT, 1), Some(9));
    }

    #[test]
    fn next_block_is_reserved_before_current_runs_out() {
        let mut ids = Ids::starting_at(1);
        assert_eq!(ids.reserve_next_block(), Some(1_001));
        assert_eq!(ids.reserve_next_block(), None);
        ids.on_durable();
        assert_eq!(ids.allocate(&CORRECT, 500), Some(1));
        assert_eq!(ids.reserve_next_block(), None);
        assert_eq!(ids.allocate(&CORRECT, 1), Some(501));
        assert_eq!(ids.reserve_next_block(), Some(1_502));
        assert_eq!(ids.allocate(&CORRECT, 500), None);
        assert_eq!(ids.allocate(&CORRECT, 499), Some(502));
    }

    #[test]
    fn observed_ids_are_skipped_without_overflow() {
        let mut ids = Ids::starting_at(1);
        ids.skip_past(40);
        assert_eq!((ids.next_id(), ids.reserve_next_block()), (41, Some(1_041)));
        ids.skip_past(MAX_SAFE);
        assert_eq!(ids.next_id(), MAX_OBSERVED_ID + 1);
        let mut ids = Ids::starting_at(MAX_SAFE - 1);
        assert_eq!(ids.reserve_next_block(), Some(MAX_SAFE));
        ids.on_durable();
        assert_eq!(ids.allocate(&CORRECT, 2), None);
        assert_eq!(ids.allocate(&CORRECT, 1), Some(MAX_SAFE - 1));
        assert_eq!((ids.allocate(&CORRECT, 1), ids.reserve_next_block()), (None, None));
    }
}
