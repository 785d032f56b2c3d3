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

/// Where a call belongs in the order.
struct Placement {
    call: usize,
    /// The index of the move that placed the call or, for a hidden call, the write that hides it.
    move_index: usize,
    /// Whether the call comes just before the call that this move placed.
    is_hidden: bool,
}

/// Returns the order produced by `frames`, as positions in the history.
fn frames_to_order(problem: &Problem, frames: &[Frame]) -> Vec<usize> {
    let mut placements = Vec::with_capacity(frames.len());
    for (move_index, frame) in frames.iter().enumerate() {
        placements.push(match (frame.mv, frame.before) {
            (Move::EndSegment, _) => continue,
            (Move::Place(call), _) | (Move::Hide(call), View::Hidden) => {
                Placement { call, move_index, is_hidden: false }
            }
            (Move::Hide(call), View::Visible(segment)) => {
                Placement { call, move_index: segment.start, is_hidden: true }
            }
        });
    }
    placements.sort_by_key(|placement| (placement.move_index, !placement.is_hidden));
    placements.iter().map(|placement| problem.calls[placement.call].position).collect()
}
