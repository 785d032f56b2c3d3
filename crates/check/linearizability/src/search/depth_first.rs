//! Depth-first search.

use crate::search::Search;
use crate::search::moves::Move;

impl Search<'_> {
    /// Returns whether an order exists, or `None` if the budget ran out.
    pub(super) fn search_depth_first(&mut self) -> Option<bool> {
        if self.has_unsatisfiable_read() {
            return Some(false);
        }
        let mut last = None;
        let mut is_viable = self.make_forced_moves();
        loop {
            if self.is_budget_exhausted() {
                return None;
            }
            if self.remaining.required_reads == 0 {
                return Some(true);
            }
            let next = if is_viable { self.next_move(last) } else { None };
            if let Some(mv) = next {
                is_viable = self.make_move(mv, false) && self.make_forced_moves();
                last = None;
            } else {
                last = self.backtrack();
                is_viable = true;
                if last.is_none() {
                    return Some(false);
                }
            }
        }
    }

    /// Undoes moves up to and including the last one that had alternatives, and returns it.
    fn backtrack(&mut self) -> Option<Move> {
        self.save_prefix_if_longer();
        while let Some(frame) = self.undo_move() {
            if !frame.forced {
                return Some(frame.mv);
            }
        }
        None
    }
}
