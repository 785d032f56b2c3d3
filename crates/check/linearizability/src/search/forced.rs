//! Forced moves, which the search makes without trying alternatives. This is safe because, if the
//! current order can be completed at all, it can be completed starting with such a move.

use crate::problem::{Effect, NEVER, Precondition};
use crate::search::Search;
use crate::search::dead_end::Visibility;
use crate::search::moves::{Move, View};
use crate::value::ValueId;

impl Search<'_> {
    /// Makes all forced moves. Returns `false` if the order cannot be completed or the
    /// configuration was already visited.
    pub(super) fn make_forced_moves(&mut self) -> bool {
        loop {
            if !self.place_reads_and_unread_writes() {
                return false;
            }
            if self.remaining.required_reads == 0 || self.is_budget_exhausted() {
                return true;
            }
            if let View::Visible(segment) = self.view {
                match self.value_visibility() {
                    Visibility::Readable => return self.mark_visited(),
                    Visibility::Unread if !segment.awaited => {}
                    Visibility::Unread | Visibility::TooLate => return false,
                }
            } else {
                if !self.mark_visited() {
                    return false;
                }
                let Some(write) = self.find_write_with_ready_readers() else {
                    return true;
                };
                let is_viable = self.make_move(Move::Place(write), true)
                    && self.place_reads_and_unread_writes();
                if !is_viable {
                    return false;
                }
            }
            if !self.make_move(Move::EndSegment, true) {
                return false;
            }
        }
    }

    /// Places all read-only calls and all calls whose effects cannot be read. Returns `false` at a
    /// dead end.
    fn place_reads_and_unread_writes(&mut self) -> bool {
        loop {
            if !self.place_reads() {
                return false;
            }
            let Some(write) = self.find_unread_write() else {
                return true;
            };
            if !self.make_move(Move::Hide(write), true) {
                return false;
            }
        }
    }

    /// Places all reads that match the current value. Returns `false` at a dead end.
    fn place_reads(&mut self) -> bool {
        let View::Visible(_) = self.view else {
            return true;
        };
        let mut at = self.remaining.first();
        while let Some(index) = at
            && self.call(index).from <= self.earliest_return_time()
        {
            self.count_step();
            let call = self.call(index);
            let is_required_read = call.is_read() && call.is_required();
            let can_place = is_required_read
                && self.has_predecessors_placed(index)
                && self.matches_response(call);
            if can_place && !self.make_move(Move::Place(index), true) {
                return false;
            }
            at = self.remaining.next_in_invocation_order(index);
        }
        true
    }

    /// Returns the earliest-returning call if its effect cannot be read and it can be hidden.
    fn find_unread_write(&self) -> Option<usize> {
        let first = self.remaining.first_to_return()?;
        (self.has_predecessors_placed(first) && self.can_hide(first) && self.is_unread(first))
            .then_some(first)
    }

    /// Whether no remaining call can read what this call writes.
    pub(super) fn is_unread(&self, index: usize) -> bool {
        let Effect::Set(id) = self.call(index).effect else {
            return false;
        };
        let values = &self.problem.values;
        let is_unread = !self.can_be_read(values.state_of(id), self.overwrite_time(index));
        if is_unread {
            self.record_blocking_overwriter(index);
        }
        is_unread
    }

    /// Returns the time by which the value written by call `index` has been overwritten, or
    /// `NEVER`. Calls invoked later cannot read that value.
    fn overwrite_time(&self, index: usize) -> u64 {
        self.overwriters[index].map_or(NEVER, |end| self.call(end).until)
    }

    /// Records the call that overwrites the value written by call `index`, if any, as a cause of
    /// backtracking. See `record_blocking_return`.
    fn record_blocking_overwriter(&self, index: usize) {
        if let Some(end) = self.overwriters[index] {
            self.record_blocking_return(end);
        }
    }

    /// Finds a put or delete that can be placed now, directly followed by all calls that could read
    /// its value. Placing them early is safe, because it cannot prevent any other call from being
    /// placed.
    fn find_write_with_ready_readers(&self) -> Option<usize> {
        self.open_calls().take_while(|_| !self.is_budget_exhausted()).find(|&index| {
            self.count_step();
            let call = self.call(index);
            match call.effect {
                Effect::Set(id) if call.is_blind() => {
                    self.has_predecessors_placed(index) && self.can_place_all_readers(index, id)
                }
                _ => false,
            }
        })
    }

    /// Whether all calls that could read the value `id` from the call `write` can be placed
    /// directly after `write`.
    fn can_place_all_readers(&self, write: usize, id: ValueId) -> bool {
        let values = &self.problem.values;
        if values.can_extend_to_named_value(values.state_of(id)) {
            return false;
        }
        let overwrite_time = self.overwrite_time(write);
        let is_in_time = |&call: &usize| self.call(call).from <= overwrite_time;
        let calls_needing = self.remaining.calls_needing(id).take_while(is_in_time);
        let failed_cas = self
            .remaining
            .failed_cas_calls()
            .take_while(is_in_time)
            .filter(|&call| values.has_appends() || self.reads_value(call, id));
        let mut readers = calls_needing.chain(failed_cas).peekable();
        if readers.peek().is_none() {
            return false;
        }
        let barrier = self.earliest_return_time();
        let blocker = self.remaining.in_return_order().find(|&call| {
            self.count_step();
            call != write
                && !self.can_follow_write(call, write, id)
                && !self.is_open_unread_write(call, barrier)
        });
        let deadline = blocker.map_or(NEVER, |call| self.call(call).until);
        let are_all_placeable = readers.all(|call| {
            self.count_step();
            self.can_follow_write(call, write, id) && self.call(call).from <= deadline
        });
        if are_all_placeable {
            self.record_blocking_overwriter(write);
        }
        are_all_placeable
    }

    /// Whether `call` reads the key, and its response is consistent with the value `id`.
    fn reads_value(&self, call: usize, id: ValueId) -> bool {
        match self.call(call).precondition {
            Precondition::Anything => false,
            Precondition::Is(wanted) => wanted == id,
            Precondition::IsNot(excluded) => excluded != id,
        }
    }

    /// Whether `call` is a read that can be placed among the readers that directly follow `write`,
    /// which writes the value `id`.
    fn can_follow_write(&self, call: usize, write: usize, id: ValueId) -> bool {
        let will_be_placed = |&other: &usize| {
            self.placed[other].is_some() || other == write || self.reads_value(other, id)
        };
        self.reads_value(call, id)
            && self.call(call).is_read()
            && self.call(call).after.iter().all(will_be_placed)
    }

    /// Whether call `index` is a put or delete that was invoked by `barrier`, can be placed now,
    /// and writes a value that no call can read.
    fn is_open_unread_write(&self, index: usize, barrier: u64) -> bool {
        let call = self.call(index);
        let is_placeable = call.from <= barrier && self.has_predecessors_placed(index);
        call.is_blind() && is_placeable && self.is_unread(index)
    }
}
