//! Making and undoing search moves.

use crate::problem::{Effect, Problem};
use crate::search::Search;
use crate::value::KeyState;

/// Whether the calls placed next can read the key's current value.
#[derive(Debug, Clone, Copy)]
pub(super) enum View {
    /// Later calls can read the key's value.
    Visible(ValueSegment),
    /// No call may read the key until the next blind write (a put or a delete).
    Hidden,
}

/// The part of the order since the last blind write (a put or a delete), and the value that it
/// produced.
#[derive(Debug, Clone, Copy)]
pub(super) struct ValueSegment {
    pub(super) state: KeyState,
    /// The index of the move that placed the blind write at the start of this segment.
    pub(super) start: usize,
    /// The latest invocation time at which a put, append or delete can still be placed just before
    /// the segment's first write, where its effect is never read.
    pub(super) reach: Option<u64>,
    /// The sum of the hashes of the unplaced blind calls that can be placed before the segment's
    /// first write.
    pub(super) covered: u128,
    /// Whether a later call must read the current value before this segment can end. Orders in
    /// which no call reads it are explored with `Move::Hide` instead.
    pub(super) awaited: bool,
}

impl ValueSegment {
    /// Returns the segment that holds the key's initial value, before any call is placed.
    pub(super) fn initial(problem: &Problem) -> Self {
        Self {
            state: problem.values.state_of(problem.first),
            start: 0,
            reach: None,
            covered: 0,
            awaited: false,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Move {
    /// Appends a call to the order.
    Place(usize),
    /// Ends the current segment, so that no read can be placed until after the next blind write.
    EndSegment,
    /// Places a put, append or delete just before an overwriting put or delete, so that its effect
    /// is never read. The overwriting call is the next one if the view is `Hidden`, and the most
    /// recent one otherwise.
    Hide(usize),
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Frame {
    pub(super) mv: Move,
    /// Whether the move had no alternative.
    pub(super) forced: bool,
    /// The value of `Search::view` before the move, which undoing the move restores.
    pub(super) before: View,
}

impl Search<'_> {
    /// Makes a move, and returns `false` if it made some read unsatisfiable. The move is made in
    /// either case.
    pub(super) fn make_move(&mut self, mv: Move, forced: bool) -> bool {
        self.count_move();
        let before = self.view;
        self.view = match mv {
            Move::Place(call) => View::Visible(self.segment_after_placing(call)),
            Move::EndSegment => View::Hidden,
            Move::Hide(call) => match before {
                View::Hidden => View::Hidden,
                View::Visible(segment) => View::Visible(ValueSegment {
                    covered: segment.covered.wrapping_sub(self.call_hashes[call]),
                    // An unforced `Hide` is only useful if a later call reads the value.
                    awaited: segment.awaited || !forced,
                    ..segment
                }),
            },
        };
        if let Move::Place(call) | Move::Hide(call) = mv {
            self.placed[call] = Some(self.frames.len());
            if self.call(call).is_required() {
                self.sum = self.sum.wrapping_add(self.call_hashes[call]);
                self.done += 1;
            } else {
                self.optional.push(call);
            }
            self.remaining.remove(call, &self.problem.calls[call]);
        }
        self.frames.push(Frame { mv, forced, before });
        !self.makes_read_unsatisfiable(mv, before)
    }

    fn segment_after_placing(&self, index: usize) -> ValueSegment {
        let call = self.call(index);
        let values = &self.problem.values;
        match (self.view, call.effect) {
            (View::Hidden, Effect::Set(id)) => ValueSegment {
                state: values.state_of(id),
                start: self.frames.len(),
                reach: Some(self.earliest_return_time()),
                covered: self.hash_pending_blind_calls(index),
                awaited: true,
            },
            (View::Hidden, _) => unreachable!("{call:?} is not a blind write"),
            (View::Visible(segment), effect) => {
                let covered = if call.is_required() && self.can_precede_last_write(index) {
                    segment.covered.wrapping_sub(self.call_hashes[index])
                } else {
                    segment.covered
                };
                let state = match effect {
                    Effect::Nothing => segment.state,
                    Effect::Set(id) => values.state_of(id),
                    Effect::Append(piece) => values.state_after_append(segment.state, piece),
                };
                ValueSegment {
                    state,
                    covered,
                    awaited: call.is_blind() || !call.is_required(),
                    ..segment
                }
            }
        }
    }

    /// Returns a hash of the set of required puts, appends and deletes that could be placed next,
    /// excluding the call `except`.
    fn hash_pending_blind_calls(&self, except: usize) -> u128 {
        let mut sum = 0_u128;
        for index in self.open_calls() {
            self.count_step();
            let call = self.call(index);
            let is_required_write = call.is_blind() && call.is_required();
            if index != except && is_required_write && self.has_predecessors_placed(index) {
                sum = sum.wrapping_add(self.call_hashes[index]);
            }
        }
        sum
    }

    /// Whether a call can be placed where no call reads its effect.
    pub(super) fn can_hide(&self, call: usize) -> bool {
        match self.view {
            View::Hidden => self.call(call).is_blind(),
            View::Visible(_) => self.can_precede_last_write(call),
        }
    }

    /// Whether call `index` is a put, append or delete that can be placed right before the write
    /// that started the current segment.
    pub(super) fn can_precede_last_write(&self, index: usize) -> bool {
        let View::Visible(ValueSegment { start, reach, .. }) = self.view else {
            return false;
        };
        let call = self.call(index);
        let was_placed = |&before: &usize| self.placed[before].is_some_and(|moves| moves < start);
        call.is_blind()
            && reach.is_some_and(|reach| call.from <= reach)
            && call.after.iter().all(was_placed)
    }

    /// Undoes the last move.
    pub(super) fn undo_move(&mut self) -> Option<Frame> {
        let frame = self.frames.pop()?;
        self.count_move();
        if let Move::Place(call) | Move::Hide(call) = frame.mv {
            self.remaining.reinsert(call, &self.problem.calls[call]);
            if self.call(call).is_required() {
                self.sum = self.sum.wrapping_sub(self.call_hashes[call]);
                self.done -= 1;
            } else {
                self.optional.pop();
            }
            self.placed[call] = None;
        }
        self.view = frame.before;
        self.best.record_backtrack(self.frames.len());
        Some(frame)
    }
}
