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
        let state = match before {
            View::Visible(segment) => values.id_of_state(segment.state),
            View::Hidden => None,
        };
        let hidden = match mv {
            Move::Hide(call) => match self.call(call).effect {
                Effect::Set(id) => Some(id),
                _ => None,
            },
            _ => None,
        };
        let first = self.remaining.first_reader().map(|call| match self.call(call).precondition {
            Precondition::Is(id) => id,
            _ => unreachable!("a reader must require a value"),
        });
        [state, hidden, first].into_iter().flatten().any(|id| self.is_value_unreachable(id))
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
            || self.problem.values.can_become(KeyState::Absent, id) && writes(ValueId::ABSENT)
    }

    /// Determines whether any remaining call can still read the key's current value. A reader
    /// cannot do so if another call must overwrite the value before the reader is invoked.
    pub(super) fn value_visibility(&self) -> Visibility {
        let View::Visible(ValueSegment { state, .. }) = self.view else {
            return Visibility::Unread;
        };
        let values = &self.problem.values;
        let id = values.id_of_state(state);
        // Find a reader that needs the current value and returns before any remaining call could
        // write that value again.
        let waiting_reader = id.and_then(|id| {
            let reader = self.remaining.first_reader_of(id)?;
            (!self.can_be_written(id, self.call(reader).until)).then_some(reader)
        });
        let calls = &self.problem.calls;
        let can_read = |call: usize| match calls[call].precondition {
            Precondition::Anything => false,
            Precondition::Is(id) => values.can_become(state, id),
            Precondition::IsNot(excluded) => id != Some(excluded) || values.has_appends(),
        };
        if waiting_reader.is_none() && self.remaining.first_reader().is_some_and(can_read) {
            return Visibility::Readable;
        }
        let blocker = self.remaining.in_return_order().find(|&call| {
            self.count_step();
            let appends = matches!(calls[call].effect, Effect::Append(_));
            !appends && !self.can_precede_last_write(call) && !can_read(call)
        });
        let end = blocker.map_or(NEVER, |call| calls[call].until);
        let visibility = match waiting_reader {
            Some(reader) if calls[reader].from > end => Visibility::TooLate,
            Some(_) => Visibility::Readable,
            None => {
                let is_in_time = |&call: &usize| calls[call].from <= end;
                let optional = self.remaining.optional_calls().take_while(is_in_time);
                let mut all = self.remaining.iter().take_while(is_in_time).chain(optional);
                if all.any(|call| {
                    self.count_step();
                    can_read(call)
                }) {
                    Visibility::Readable
                } else {
                    Visibility::Unread
                }
            }
        };
        if !matches!(visibility, Visibility::Readable) {
            waiting_reader
                .into_iter()
                .chain(blocker)
                .for_each(|call| self.record_blocking_return(call));
        }
        visibility
    }

    /// Whether some call read a value that no write can produce before that call returns.
    pub(super) fn has_unsatisfiable_read(&self) -> bool {
        let values = &self.problem.values;
        let mut names = values.all_ids().take_while(|_| !self.is_budget_exhausted());
        names.any(|id| {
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
