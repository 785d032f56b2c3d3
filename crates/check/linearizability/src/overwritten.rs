//! Finds the operation after which a written value can no longer be read.

use crate::problem::{Call, Effect, Precondition};
use crate::value::ValueId;

/// The earliest-returning write among some calls, and the earliest-returning reads of two distinct
/// values.
#[derive(Debug, Clone, Copy, Default)]
struct First {
    change: Option<usize>,
    reads: [Option<(ValueId, usize)>; 2],
}

impl First {
    fn add(&mut self, calls: &[Call], number: usize) {
        let call = &calls[number];
        let earlier = |other: usize| call.until < calls[other].until;
        match (call.needs, call.effect) {
            (_, Effect::Set(_)) if self.change.is_none_or(earlier) => self.change = Some(number),
            (Precondition::Is(name), Effect::Nothing) => {
                let [first, second] = self.reads;
                let is_known = first.is_some_and(|(other, _)| other == name);
                if first.is_none_or(|(_, other)| earlier(other)) {
                    let second = if is_known { second } else { first };
                    self.reads = [Some((name, number)), second];
                } else if !is_known && second.is_none_or(|(_, other)| earlier(other)) {
                    self.reads[1] = Some((name, number));
                }
            }
            _ => {}
        }
    }

    /// Returns the earliest-returning call that proves `name` was overwritten: any write, or a read
    /// of another value. Assumes that `name` was written before all added calls.
    fn end(&self, calls: &[Call], name: ValueId) -> Option<usize> {
        let other = |(read, _): &&(ValueId, usize)| *read != name;
        let read = self.reads.iter().flatten().find(other);
        let ends = [self.change, read.map(|&(_, number)| number)];
        ends.into_iter()
            .flatten()
            .min_by_key(|&number| calls[number].until)
    }
}

/// For each required write, returns the call after which its value can no longer be read. For
/// example, in `put 1, put 2, get`, that call for the first put is the second put.
pub(crate) fn ends(calls: &[Call]) -> Vec<Option<usize>> {
    let mut ends = vec![None; calls.len()];
    let mut writes: Vec<(usize, ValueId)> = Vec::new();
    for (number, call) in calls.iter().enumerate() {
        if let Effect::Set(name) = call.effect
            && call.is_mandatory()
        {
            writes.push((number, name));
        }
    }
    writes.sort_by_key(|&(number, _)| calls[number].until);
    let mut first = First::default();
    let mut later = calls.len();
    for (write, name) in writes.into_iter().rev() {
        while later > 0 && calls[later - 1].from > calls[write].until {
            later -= 1;
            if calls[later].is_mandatory() {
                first.add(calls, later);
            }
        }
        ends[write] = first.end(calls, name);
    }
    ends
}
