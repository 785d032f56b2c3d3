//! Enumerates the moves that the search can branch on.

use crate::problem::{Effect, NEVER};
use crate::search::Search;
use crate::search::moves::{Move, ValueSegment, View};

impl Search<'_> {
    /// Returns the move to try after `last`. Moves are tried in this order: placing calls whose
    /// effects are read (in invocation order), ending the segment, hiding calls whose effects are
    /// never read, and placing optional calls.
    pub(super) fn next_move(&self, last: Option<Move>) -> Option<Move> {
        let next_place = match last {
            None => self.find_place_move(self.remaining.first()),
            Some(Move::Place(call)) => {
                self.find_place_move(self.remaining.next_in_invocation_order(call))
            }
            Some(Move::EndSegment | Move::Hide(_)) => None,
        };
        if let Some(Move::Place(call)) = last
            && !self.call(call).is_required()
        {
            // Optional calls come last, so all other moves have been tried.
            return next_place;
        }
        next_place
            .or_else(|| self.next_unread_move(last))
            .or_else(|| self.find_place_move(self.remaining.first_optional()))
    }

    /// Returns the `EndSegment` or `Hide` move to try after `last`.
    fn next_unread_move(&self, last: Option<Move>) -> Option<Move> {
        let can_end = matches!(self.view, View::Visible(segment) if !segment.awaited);
        match last {
            None | Some(Move::Place(_)) if can_end => Some(Move::EndSegment),
            Some(Move::Hide(call)) => {
                self.find_hide_move(self.remaining.next_in_return_order(call))
            }
            _ => self.find_hide_move(self.remaining.first_to_return()),
        }
    }

    /// Returns a `Place` move for the first call that can be placed next and whose effect another
    /// call could read. Scans in invocation order, starting at call `at`.
    fn find_place_move(&self, mut at: Option<usize>) -> Option<Move> {
        let barrier = self.earliest_return_time();
        while let Some(call) = at
            && self.call(call).from <= barrier
        {
            self.count_step();
            if self.has_predecessors_placed(call)
                && self.has_readable_effect(call)
                && !self.has_earlier_equivalent(call)
            {
                return Some(Move::Place(call));
            }
            at = self.remaining.next_in_invocation_order(call);
        }
        None
    }

    /// Returns a `Hide` move for the first call that can be placed where its effect is never read.
    /// Scans in return order, starting at call `at`.
    ///
    /// Only calls that block other calls qualify. The earliest-returning call always qualifies. A
    /// call that returns at the same instant qualifies if another call by its client must follow
    /// it.
    fn find_hide_move(&self, mut at: Option<usize>) -> Option<Move> {
        let first = self.remaining.first_to_return();
        let barrier = self.earliest_return_time();
        while let Some(call) = at
            && self.call(call).until == barrier
        {
            self.count_step();
            let blocks_others = at == first || self.call(call).precedes;
            if blocks_others && self.has_predecessors_placed(call) && self.can_hide(call) {
                return Some(Move::Hide(call));
            }
            at = self.remaining.next_in_return_order(call);
        }
        None
    }

    /// Whether a pending call can be placed here and another call could read its effect.
    fn has_readable_effect(&self, index: usize) -> bool {
        let call = self.call(index);
        let values = &self.problem.values;
        match (self.view, call.effect) {
            (View::Hidden, Effect::Set(_)) => call.is_blind() && !self.is_unread(index),
            (View::Visible(ValueSegment { state, .. }), Effect::Append(piece)) => {
                self.can_be_read(values.state_after_append(state, piece), NEVER)
            }
            (View::Visible(_), Effect::Set(id)) => {
                let can_succeed = !call.is_blind() && self.matches_response(call);
                can_succeed && (call.is_required() || self.can_be_read(values.state_of(id), NEVER))
            }
            _ => false,
        }
    }

    /// Whether another pending call has the same effect and returns earlier. The two are
    /// interchangeable, so the search tries only the earlier one.
    fn has_earlier_equivalent(&self, index: usize) -> bool {
        let call = self.call(index);
        let barrier = self.earliest_return_time();
        let is_optional = !call.is_required() || self.can_precede_last_write(index);
        let better = self.remaining.earlier_equivalents(index).find(|&other_call| {
            self.count_step();
            let other = self.call(other_call);
            let is_placeable = other.from <= barrier && self.has_predecessors_placed(other_call);
            let is_as_urgent = other.until < call.until || !call.precedes;
            let is_other_optional =
                || !other.is_mandatory() || self.can_precede_last_write(other_call);
            is_placeable && is_as_urgent && (is_optional || !is_other_optional())
        });
        if let Some(other_call) = better
            && self.call(other_call).returned > call.returned
        {
            // A prefix that ends between the two returns requires this call but not the other, so
            // this pruning is valid only for prefixes that include both.
            self.record_blocking_return(other_call);
        }
        better.is_some()
    }
}
