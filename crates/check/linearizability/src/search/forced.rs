//! Forced moves: if the current order can be completed, some completion starts with such a move.

use crate::problem::{Effect, NEVER, Precondition};
use crate::search::Search;
use crate::search::dead_end::Visibility;
use crate::search::moves::{Move, View};
use crate::value::ValueId;

impl Search<'_> {
    /// Makes all forced moves. Returns `false` at a dead end or an already visited configuration.
    pub(super) fn settle(&mut self) -> bool {
        loop {
            if !self.pass() {
                return false;
            }
            if self.left.looks == 0 || self.is_budget_exhausted() {
                return true;
            }
            if let View::Clear(segment) = self.view {
                match self.visibility() {
                    Visibility::Readable => return self.visit(),
                    Visibility::Unread if !segment.awaited => {}
                    Visibility::Unread | Visibility::TooLate => return false,
                }
            } else if !self.visit() {
                return false;
            } else if let Some(write) = self.write_with_readers() {
                if !(self.make_move(Move::Place(write), true) && self.pass()) {
                    return false;
                }
            } else {
                return true;
            }
            if !self.make_move(Move::EndSegment, true) {
                return false;
            }
        }
    }

    /// Places all read-only calls and all calls whose effects cannot be read. Returns `false` at a
    /// dead end.
    fn pass(&mut self) -> bool {
        loop {
            if !self.read() {
                return false;
            }
            let Some(idle) = self.unread_return() else {
                return true;
            };
            if !self.make_move(Move::Hide(idle), true) {
                return false;
            }
        }
    }

    /// Places all reads that match the current value. Returns `false` at a dead end.
    fn read(&mut self) -> bool {
        let View::Clear(_) = self.view else {
            return true;
        };
        let mut at = self.left.first();
        while let Some(number) = at
            && self.call(number).from <= self.barrier()
        {
            self.step();
            let call = self.call(number);
            if call.is_read()
                && call.counts()
                && self.is_next_of_client(number)
                && self.fits(call)
                && !self.make_move(Move::Place(number), true)
            {
                return false;
            }
            at = self.left.after(number);
        }
        true
    }

    /// Returns the earliest-returning call if its effect cannot be read and it can be hidden.
    fn unread_return(&self) -> Option<usize> {
        let first = self.left.first_return()?;
        (self.is_next_of_client(first) && self.may_hide(first) && self.is_unread(first))
            .then_some(first)
    }

    /// Whether no remaining call can read what this call writes.
    pub(super) fn is_unread(&self, number: usize) -> bool {
        let Effect::Set(name) = self.call(number).effect else {
            return false;
        };
        let values = &self.problem.values;
        let is_unread = !self.may_be_read(values.held(name), self.unreadable_from(number));
        if is_unread {
            self.blame_end(number);
        }
        is_unread
    }

    /// Returns the time after which newly invoked calls cannot read this call's write.
    fn unreadable_from(&self, number: usize) -> u64 {
        self.ends[number].map_or(NEVER, |end| self.call(end).until)
    }

    fn blame_end(&self, number: usize) {
        if let Some(end) = self.ends[number] {
            self.blame(end);
        }
    }

    /// Finds a blind write that can be placed now together with all its possible readers. Doing so
    /// loses no solution, because they then block no other call.
    fn write_with_readers(&self) -> Option<usize> {
        let barrier = self.barrier();
        let open = self.left.iter();
        let mut open = open.take_while(|&call| self.call(call).from <= barrier);
        let is_in_budget = |_: &usize| !self.is_budget_exhausted();
        open.by_ref().take_while(is_in_budget).find(|&number| {
            self.step();
            let call = self.call(number);
            match call.effect {
                Effect::Set(name) if call.is_blind() => {
                    self.is_next_of_client(number) && self.has_all_readers(number, name)
                }
                _ => false,
            }
        })
    }

    /// Whether every call that can read `name` from this write can be placed directly after it.
    fn has_all_readers(&self, write: usize, name: ValueId) -> bool {
        let values = &self.problem.values;
        if values.may_grow(values.held(name)) {
            return false;
        }
        let unreadable_from = self.unreadable_from(write);
        let is_near = |&call: &usize| self.call(call).from <= unreadable_from;
        let sees = |call: usize| match self.call(call).needs {
            Precondition::Anything => false,
            Precondition::Is(wanted) => wanted == name,
            Precondition::IsNot(refused) => refused != name,
        };
        let needing = self.left.needing(name).take_while(is_near);
        let refusing = self.left.refusing().take_while(is_near);
        let refusing = refusing.filter(|&call| values.has_appends() || sees(call));
        let mut viewers = needing.chain(refusing).peekable();
        if viewers.peek().is_none() {
            return false;
        }
        let joins = |call: usize| {
            let is_there =
                |&other: &usize| self.placed[other].is_some() || other == write || sees(other);
            sees(call) && self.call(call).is_read() && self.call(call).after.iter().all(is_there)
        };
        let barrier = self.barrier();
        let hides = |call: usize| {
            let other = self.call(call);
            other.is_blind()
                && other.from <= barrier
                && self.is_next_of_client(call)
                && self.is_unread(call)
        };
        let in_the_way = self.left.returns().find(|&call| {
            self.step();
            call != write && !joins(call) && !hides(call)
        });
        let open = in_the_way.map_or(NEVER, |call| self.call(call).until);
        let has_all_readers = viewers.all(|call| {
            self.step();
            joins(call) && self.call(call).from <= open
        });
        if has_all_readers {
            self.blame_end(write);
        }
        has_all_readers
    }
}
