//! Converts a sequence of moves into an order of operations.

use crate::problem::Problem;
use crate::search::moves::{Frame, Move, View};
use crate::search::{Partial, Search};

/// The sequence of moves that linearized the longest prefix of the history so far.
#[derive(Debug, Default)]
pub(super) struct Best {
    returns: usize,
    frames: Vec<Frame>,
    /// The length of the common prefix of `frames` and the search's current moves.
    common_len: usize,
}

impl Best {
    /// Records that the search backtracked to its first `moves` moves.
    pub(super) fn record_backtrack(&mut self, moves: usize) {
        self.common_len = self.common_len.min(moves);
    }
}

impl Search<'_> {
    /// Saves the current moves if they linearize a longer prefix than the best so far. Call this
    /// before backtracking.
    pub(super) fn save_prefix_if_longer(&mut self) {
        let Some(first) = self.remaining.first_to_return() else {
            return;
        };
        self.record_blocking_return(first);
        let Some(returns) = self.call(first).returned else {
            return;
        };
        let best = &mut self.best;
        if returns > best.returns {
            best.returns = returns;
            best.frames.truncate(best.common_len);
            best.frames.extend_from_slice(&self.frames[best.common_len..]);
            best.common_len = best.frames.len();
        }
    }

    pub(super) fn longest_prefix(&self) -> Partial {
        Partial {
            returns: self.best.returns,
            order: frames_to_order(self.problem, &self.best.frames),
        }
    }

    /// Returns the full linearization: the calls placed so far, followed by the remaining required
    /// calls, whose effects are never read.
    pub(super) fn build_complete_order(&self) -> Vec<usize> {
        let mut order = frames_to_order(self.problem, &self.frames);
        let unseen = self.remaining.iter().map(|call| self.call(call));
        order.extend(unseen.filter(|call| call.is_mandatory()).map(|call| call.position));
        order
    }
}

/// Returns the order produced by `frames`, as positions in the history.
fn frames_to_order(problem: &Problem, frames: &[Frame]) -> Vec<usize> {
    let mut places = Vec::with_capacity(frames.len());
    for (index, frame) in frames.iter().enumerate() {
        let place = match (frame.mv, frame.before) {
            (Move::EndSegment, _) => continue,
            (Move::Place(call), _) | (Move::Hide(call), View::Hidden) => (index, true, call),
            (Move::Hide(call), View::Visible(segment)) => (segment.start, false, call),
        };
        places.push(place);
    }
    places.sort_by_key(|&(index, is_at_end, _)| (index, is_at_end));
    let position = |(_, _, call): (usize, bool, usize)| problem.calls[call].position;
    places.into_iter().map(position).collect()
}
