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
    /// A call must read this value, but is invoked only after the value must be overwritten.
    TooLate,
}

impl Search<'_> {
    /// Whether a move made some read unsatisfiable. Checks the reads of the value that the move
    /// replaced or hid, and the earliest-returning read.
    pub(super) fn loses_needed_value(&self, play: Move, before: View) -> bool {
        let values = &self.problem.values;
        let held = match before {
            View::Clear(segment) => values.name_of(segment.held),
            View::Hidden => None,
        };
        let hidden = match play {
            Move::Hide(call) => match self.call(call).effect {
                Effect::Set(name) => Some(name),
                _ => None,
            },
            _ => None,
        };
        let first = self
            .left
            .first_reader()
            .map(|call| match self.call(call).needs {
                Precondition::Is(name) => name,
                _ => unreachable!("a reader needs a value"),
            });
        [held, hidden, first]
            .into_iter()
            .flatten()
            .any(|name| self.is_unreachable(name))
    }

    /// Whether a remaining call must read `name` but the key cannot take that value before the call
    /// returns.
    fn is_unreachable(&self, name: ValueId) -> bool {
        let Some(reader) = self.left.first_reader_of(name) else {
            return false;
        };
        if let View::Clear(segment) = self.view
            && self.problem.values.may_become(segment.held, name)
        {
            return false;
        }
        let is_unreachable = !self.can_be_written(name, self.call(reader).until);
        if is_unreachable {
            self.blame(reader);
        }
        is_unreachable
    }

    /// Whether a remaining call invoked by `until` can write `name`, or a value that appends can
    /// extend to it.
    fn can_be_written(&self, name: ValueId, until: u64) -> bool {
        let writes = |name: ValueId| {
            self.step();
            let writer = self.left.first_writer_of(name);
            writer.is_some_and(|writer| self.call(writer).from <= until)
        };
        let mut origins = std::iter::successors(Some(name), |name| self.origins[name.number()]);
        origins.any(writes)
            || self.problem.values.may_become(KeyState::Absent, name) && writes(ValueId::ABSENT)
    }

    /// Determines whether any call can still read the key's current value. A call that returned
    /// before the reader was invoked may have to overwrite the value first.
    pub(super) fn visibility(&self) -> Visibility {
        let View::Clear(ValueSegment { held, .. }) = self.view else {
            return Visibility::Unread;
        };
        let values = &self.problem.values;
        let name = values.name_of(held);
        // A call that must read the current value, because it cannot be rewritten in time.
        let waits = name.and_then(|name| {
            let reader = self.left.first_reader_of(name)?;
            (!self.can_be_written(name, self.call(reader).until)).then_some(reader)
        });
        let calls = &self.problem.calls;
        let sees = |call: usize| match calls[call].needs {
            Precondition::Anything => false,
            Precondition::Is(name) => values.may_become(held, name),
            Precondition::IsNot(refused) => name != Some(refused) || values.has_appends(),
        };
        if waits.is_none() && self.left.first_reader().is_some_and(sees) {
            return Visibility::Readable;
        }
        let in_the_way = self.left.returns().find(|&call| {
            self.step();
            let appends = matches!(calls[call].effect, Effect::Append(_));
            !appends && !self.is_covered(call) && !sees(call)
        });
        let end = in_the_way.map_or(NEVER, |call| calls[call].until);
        let visibility = match waits {
            Some(reader) if calls[reader].from > end => Visibility::TooLate,
            Some(_) => Visibility::Readable,
            None => {
                let near = |&call: &usize| calls[call].from <= end;
                let optional = self.left.optional().take_while(near);
                let mut all = self.left.iter().take_while(near).chain(optional);
                if all.any(|call| {
                    self.step();
                    sees(call)
                }) {
                    Visibility::Readable
                } else {
                    Visibility::Unread
                }
            }
        };
        if !matches!(visibility, Visibility::Readable) {
            waits
                .into_iter()
                .chain(in_the_way)
                .for_each(|call| self.blame(call));
        }
        visibility
    }

    /// Whether a call read a value that no call writes in time.
    pub(super) fn is_impossible(&self) -> bool {
        let values = &self.problem.values;
        let mut names = values.all().take_while(|_| !self.is_budget_exhausted());
        names.any(|name| {
            self.step();
            let Some(reader) = self.left.first_reader_of(name) else {
                return false;
            };
            let is_written =
                name == self.problem.first || self.left.first_writer_of(name).is_some();
            if !is_written && values.is_written(name) {
                self.blame(reader);
                return true;
            }
            self.is_unreachable(name)
        })
    }
}
