//! Finds the operation after which a written value can no longer be read.

use crate::problem::{Call, Effect, Precondition};
use crate::value::ValueId;

/// A call, by its index, and the value that it reads or writes.
#[derive(Debug, Clone, Copy)]
struct Access {
    call: usize,
    value: ValueId,
}

/// The earliest-returning calls in a set: one write, and two reads with distinct values.
#[derive(Debug, Clone, Copy, Default)]
struct EarliestCalls {
    first_write: Option<usize>,
    first_read: Option<Access>,
    /// The earliest read whose value differs from that of `first_read`.
    other_read: Option<Access>,
}

impl EarliestCalls {
    fn add(&mut self, calls: &[Call], index: usize) {
        let call = &calls[index];
        let returns_before = |other: usize| call.until < calls[other].until;
        match (call.precondition, call.effect) {
            (_, Effect::Set(_)) if self.first_write.is_none_or(returns_before) => {
                self.first_write = Some(index);
            }
            (Precondition::Is(value), Effect::Nothing) => {
                let read = Access { call: index, value };
                let is_same_value = self.first_read.is_some_and(|first| first.value == value);
                if self.first_read.is_none_or(|first| returns_before(first.call)) {
                    if !is_same_value {
                        self.other_read = self.first_read;
                    }
                    self.first_read = Some(read);
                } else if !is_same_value
                    && self.other_read.is_none_or(|other| returns_before(other.call))
                {
                    self.other_read = Some(read);
                }
            }
            _ => {}
        }
    }

    /// Returns the earliest-returning call that proves `id` was overwritten: any write, or a read
    /// of another value. Assumes that `id` was written before all added calls.
    fn earliest_overwriter(&self, calls: &[Call], id: ValueId) -> Option<usize> {
        let read = [self.first_read, self.other_read]
            .into_iter()
            .flatten()
            .find(|read| read.value != id)
            .map(|read| read.call);
        [self.first_write, read].into_iter().flatten().min_by_key(|&index| calls[index].until)
    }
}

/// For each write that returned, finds the call after which the written value can no longer be
/// read. For example, in `put 1, put 2, get`, the value 1 cannot be read after `put 2`.
pub(crate) fn find_overwriters(calls: &[Call]) -> Vec<Option<usize>> {
    let mut overwriters = vec![None; calls.len()];
    let mut writes: Vec<Access> = Vec::new();
    for (index, call) in calls.iter().enumerate() {
        if let Effect::Set(id) = call.effect
            && call.is_mandatory()
        {
            writes.push(Access { call: index, value: id });
        }
    }
    writes.sort_by_key(|write| calls[write.call].until);
    // `later_calls` summarizes `calls[later..]`: those invoked after the current write returned.
    let mut later_calls = EarliestCalls::default();
    let mut later = calls.len();
    for write in writes.into_iter().rev() {
        while later > 0 && calls[later - 1].from > calls[write.call].until {
            later -= 1;
            if calls[later].is_mandatory() {
                later_calls.add(calls, later);
            }
        }
        overwriters[write.call] = later_calls.earliest_overwriter(calls, write.value);
    }
    overwriters
}
