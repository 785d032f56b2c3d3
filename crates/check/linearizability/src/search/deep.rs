//! Depth-first search.

use crate::search::Search;
use crate::search::moves::Move;

impl Search<'_> {
    /// Returns whether an order exists, or `None` if the budget ran out.
    pub(super) fn deep(&mut self) -> Option<bool> {
        if self.is_impossible() {
            return Some(false);
        }
        let mut last = None;
        let mut is_alive = self.settle();
        loop {
            if self.is_budget_exhausted() {
                return None;
            }
            if self.left.looks == 0 {
                return Some(true);
            }
            let next = if is_alive { self.next(last) } else { None };
            if let Some(play) = next {
                is_alive = self.make_move(play, false) && self.settle();
                last = None;
            } else {
                last = self.back();
                is_alive = true;
                if last.is_none() {
                    return Some(false);
                }
            }
        }
    }

    /// Undoes moves up to and including the last one that had alternatives, and returns it.
    fn back(&mut self) -> Option<Move> {
        self.save_if_longer();
        while let Some(frame) = self.undo() {
            if !frame.forced {
                return Some(frame.play);
            }
        }
        None
    }
}
