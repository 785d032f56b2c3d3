//! Finds the operation after which a written value can no longer be read.

use crate::problem::{Call, Effect, Precondition};
use crate::value::ValueId;

/// The earliest-returning calls in a set: one write, and two reads with distinct values.
#[derive(Debug, Clone, Copy, Default)]
struct EarliestCalls {
    first_write: Option<usize>,
    reads: [Option<(ValueId, usize)>; 2],
}

impl EarliestCalls {
    fn add(&mut self, calls: &[Call], index: usize) {
        let call = &calls[index];
        let earlier = |other: usize| call.until < calls[other].until;
        match (call.precondition, call.effect) {
            (_, Effect::Set(_)) if self.first_write.is_none_or(earlier) => {
                self.first_write = Some(index);
            }
            (Precondition::Is(id), Effect::Nothing) => {
                let [first, second] = self.reads;
                let is_known = first.is_some_and(|(other, _)| other == id);
                if first.is_none_or(|(_, other)| earlier(other)) {
                    let second = if is_known { second } else { first };
                    self.reads = [Some((id, index)), second];
                } else if !is_known && second.is_none_or(|(_, other)| earlier(other)) {
                    self.reads[1] = Some((id, index));
                }
            }
            _ => {}
        }
    }

    /// Returns the earliest-returning call that proves `id` was overwritten: any write, or a read
    /// of another value. Assumes that `id` was written before all added calls.
    fn earliest_overwriter(&self, calls: &[Call], id: ValueId) -> Option<usize> {
        let other = |(read, _): &&(ValueId, usize)| *read != id;
        let read = self.reads.iter().flatten().find(other);
        let overwriters = [self.first_write, read.map(|&(_, index)| index)];
        overwriters.into_iter().flatten().min_by_key(|&index| calls[index].until)
    }
}

/// For each write that returned, finds the call after which the written value can no longer be
/// read. For example, in `put 1, put 2, get`, the value 1 cannot be read after `put 2`.
pub(crate) fn find_overwriters(calls: &[Call]) -> Vec<Option<usize>> {
    let mut overwriters = vec![None; calls.len()];
    let mut writes: Vec<(usize, ValueId)> = Vec::new();
    for (index, call) in calls.iter().enumerate() {
        if let Effect::Set(id) = call.effect
            && call.is_mandatory()
        {
            writes.push((index, id));
        }
    }
    writes.sort_by_key(|&(index, _)| calls[index].until);
    let mut first = EarliestCalls::default();
    let mut later = calls.len();
    for (write, id) in writes.into_iter().rev() {
        while later > 0 && calls[later - 1].from > calls[write].until {
            later -= 1;
            if calls[later].is_mandatory() {
                first.add(calls, later);
            }
        }
        overwriters[write] = first.earliest_overwriter(calls, id);
    }
    overwriters
}
