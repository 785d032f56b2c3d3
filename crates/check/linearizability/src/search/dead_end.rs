//! Detects configurations that cannot be extended to a complete order.

use crate::problem::{Effect, NEVER, Precondition};
use crate::search::Search;
use crate::search::moves::{Move, ValueSegment, View};
use crate::value::{KeyState, ValueId};

/// Whether a remaining call can read the key's value, either unchanged or after appends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Visibility {
    Readable,
    Unread,
    /// A call needs to read this value, but the value is overwritten before that call is invoked.
    TooLate,
}

impl Search<'_> {
    /// Whether the move `mv` made it impossible for a remaining read to observe the value that it
    /// returned. Only the earliest-returning read and the reads of the value that `mv` replaced or
    /// hid are checked.
    pub(super) fn makes_read_unsatisfiable(&self, mv: Move, before: View) -> bool {
        let values = &self.problem.values;
        let replaced = match before {
            View::Visible(segment) => values.id_of_state(segment.state),
            View::Hidden => None,
        };
        let hidden = match mv {
            Move::Hide(call) => self.call(call).effect.written_value(),
            Move::Place(_) | Move::EndSegment => None,
        };
        let next_read =
            self.remaining.first_reader().map(|call| match self.call(call).precondition {
                Precondition::Is(id) => id,
                _ => unreachable!("a reader must require a value"),
            });
        [replaced, hidden, next_read].into_iter().flatten().any(|id| self.is_value_unreachable(id))
    }

    /// Whether a remaining call must read the value `id`, but no write can produce that value
    /// before the call returns.
    fn is_value_unreachable(&self, id: ValueId) -> bool {
        let Some(reader) = self.remaining.first_reader_of(id) else {
            return false;
        };
        if let View::Visible(segment) = self.view
            && self.problem.values.can_become(segment.state, id)
        {
            return false;
        }
        let is_unreachable = !self.can_be_written(id, self.call(reader).until);
        if is_unreachable {
            self.record_blocking_return(reader);
        }
        is_unreachable
    }

    /// Whether a remaining call that was invoked no later than `until` can write the value `id`, or
    /// a prefix that appends can extend to that value.
    fn can_be_written(&self, id: ValueId, until: u64) -> bool {
        let writes = |id: ValueId| {
            self.count_step();
            let writer = self.remaining.first_writer_of(id);
            writer.is_some_and(|writer| self.call(writer).from <= until)
        };
        let mut origins = std::iter::successors(Some(id), |id| self.origins[id.index()]);
        origins.any(writes)
            || (self.problem.values.can_become(KeyState::Absent, id) && writes(ValueId::ABSENT))
    }

    /// Determines whether any remaining call can still read the key's current value. A reader
    /// cannot do so if another call must overwrite the value before the reader is invoked.
    pub(super) fn value_visibility(&self) -> Visibility {
        let View::Visible(ValueSegment { state, .. }) = self.view else {
            return Visibility::Unread;
        };
        let waiting_reader = self.find_waiting_reader(state);
        if waiting_reader.is_none()
            && self.remaining.first_reader().is_some_and(|call| self.can_read(call, state))
        {
            return Visibility::Readable;
        }
        let overwriter = self.find_first_overwriter(state);
        let deadline = overwriter.map_or(NEVER, |call| self.call(call).until);
        let visibility = match waiting_reader {
            Some(reader) if self.call(reader).from > deadline => Visibility::TooLate,
            Some(_) => Visibility::Readable,
            None if self.has_reader_by(deadline, state) => Visibility::Readable,
            None => Visibility::Unread,
        };
        if visibility != Visibility::Readable {
            for call in waiting_reader.into_iter().chain(overwriter) {
                self.record_blocking_return(call);
            }
        }
        visibility
    }

    /// Whether `call` could read the value `state`, either unchanged or extended by appends.
    fn can_read(&self, call: usize, state: KeyState) -> bool {
        let values = &self.problem.values;
        match self.call(call).precondition {
            Precondition::Anything => false,
            Precondition::Is(id) => values.can_become(state, id),
            Precondition::IsNot(excluded) => {
                values.id_of_state(state) != Some(excluded) || values.has_appends()
            }
        }
    }

    /// Finds a reader that needs the value `state` and returns before any remaining call could
    /// write that value again.
    fn find_waiting_reader(&self, state: KeyState) -> Option<usize> {
        let id = self.problem.values.id_of_state(state)?;
        let reader = self.remaining.first_reader_of(id)?;
        (!self.can_be_written(id, self.call(reader).until)).then_some(reader)
    }

    /// Finds the earliest-returning call by whose return the value `state` must be gone.
    fn find_first_overwriter(&self, state: KeyState) -> Option<usize> {
        self.remaining.in_return_order().find(|&call| {
            self.count_step();
            let appends = matches!(self.call(call).effect, Effect::Append(_));
            !appends && !self.can_precede_last_write(call) && !self.can_read(call, state)
        })
    }

    /// Whether a remaining call that was invoked by `deadline` could read the value `state`.
    fn has_reader_by(&self, deadline: u64, state: KeyState) -> bool {
        let is_in_time = |&call: &usize| self.call(call).from <= deadline;
        let required = self.remaining.iter().take_while(is_in_time);
        let optional = self.remaining.optional_calls().take_while(is_in_time);
        required.chain(optional).any(|call| {
            self.count_step();
            self.can_read(call, state)
        })
    }

    /// Whether some call read a value that no write can produce before that call returns.
    pub(super) fn has_unsatisfiable_read(&self) -> bool {
        let values = &self.problem.values;
        values.all_ids().take_while(|_| !self.is_budget_exhausted()).any(|id| {
            self.count_step();
            let Some(reader) = self.remaining.first_reader_of(id) else {
                return false;
            };
            let is_written =
                id == self.problem.first || self.remaining.first_writer_of(id).is_some();
            if !is_written && values.is_unreachable_by_append(id) {
                self.record_blocking_return(reader);
                return true;
            }
            self.is_value_unreachable(id)
        })
    }
}
