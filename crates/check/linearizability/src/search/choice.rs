//! The moves between which the search can choose.

use crate::problem::{Effect, NEVER};
use crate::search::Search;
use crate::search::moves::{Move, ValueSegment, View};

impl Search<'_> {
    /// The move to try after `last`. First come the calls whose effects are read, in the order of
    /// their invocations, then the end of the segment, then calls whose effects nobody reads, and
    /// finally the optional ones.
    pub(super) fn next(&self, last: Option<Move>) -> Option<Move> {
        let seen = match last {
            None => self.placeable(self.left.first()),
            Some(Move::Place(last)) => {
                let next = self.placeable(self.left.after(last));
                if !self.call(last).counts() {
                    return next;
                }
                next
            }
            Some(Move::EndSegment | Move::Hide(_)) => None,
        };
        let can_end = matches!(self.view, View::Clear(segment) if !segment.awaited);
        let unseen = || match last {
            None | Some(Move::Place(_)) if can_end => Some(Move::EndSegment),
            Some(Move::Hide(last)) => self.hideable(self.left.return_after(last)),
            _ => self.hideable(self.left.first_return()),
        };
        seen.or_else(unseen)
            .or_else(|| self.placeable(self.left.first_optional()))
    }

    /// The first call, from `at` in its queue, that can be placed so that others read its effect.
    fn placeable(&self, mut at: Option<usize>) -> Option<Move> {
        let barrier = self.barrier();
        while let Some(call) = at
            && self.call(call).from <= barrier
        {
            self.step();
            if self.is_next_of_client(call)
                && self.is_of_use(call)
                && !self.has_more_urgent_equivalent(call)
            {
                return Some(Move::Place(call));
            }
            at = self.left.after(call);
        }
        None
    }

    /// The first call that can be hidden, from `at` in the order of returns. Only calls that block
    /// others matter: the first return, and returns of the same instant that come before another
    /// call of their client.
    fn hideable(&self, mut at: Option<usize>) -> Option<Move> {
        let first = self.left.first_return();
        let barrier = self.barrier();
        while let Some(call) = at
            && self.call(call).until == barrier
        {
            self.step();
            let blocks_others = at == first || self.call(call).precedes;
            if blocks_others && self.is_next_of_client(call) && self.may_hide(call) {
                return Some(Move::Hide(call));
            }
            at = self.left.return_after(call);
        }
        None
    }

    /// Whether an open call can be placed here and another call could read its effect.
    fn is_of_use(&self, number: usize) -> bool {
        let call = self.call(number);
        let values = &self.problem.values;
        match (self.view, call.effect) {
            (View::Hidden, Effect::Set(_)) => call.is_blind() && !self.is_unread(number),
            (View::Clear(ValueSegment { held, .. }), Effect::Append(piece)) => {
                self.may_be_read(values.append(held, piece), NEVER)
            }
            (View::Clear(_), Effect::Set(name)) => {
                let is_seen = || call.counts() || self.may_be_read(values.held(name), NEVER);
                !call.is_blind() && self.fits(call) && is_seen()
            }
            _ => false,
        }
    }

    /// Whether another open call has the same effect and is earlier in the order of returns. The
    /// two can swap places in any order, so the search tries only the earlier one.
    fn has_more_urgent_equivalent(&self, number: usize) -> bool {
        let call = self.call(number);
        let barrier = self.barrier();
        let is_optional = !call.counts() || self.is_covered(number);
        let better = self.left.more_urgent(number).find(|&other_call| {
            self.step();
            let other = self.call(other_call);
            other.from <= barrier
                && (other.until < call.until || !call.precedes)
                && self.is_next_of_client(other_call)
                && (is_optional || other.must() && !self.is_covered(other_call))
        });
        if let Some(other_call) = better
            && self.call(other_call).returned > call.returned
        {
            // In a shorter prefix, only this call must be placed, so they cannot change places.
            self.blame(other_call);
        }
        better.is_some()
    }
}
