//! The calls not yet placed in the order, indexed by several queues for fast lookup.

use std::collections::BTreeMap;

use crate::problem::{Call, Effect, NEVER, Precondition, Problem};
use crate::queue::Queues;
use crate::value::ValueId;

/// The remaining calls.
#[derive(Debug)]
pub(crate) struct Remaining {
    /// All calls in invocation order, in two queues: required and optional.
    all: Queues,
    /// Calls that must precede others, in return order.
    returns: Queues,
    /// Required calls that need a specific value, in return order.
    readers: Queues,
    /// The calls in `readers`, with one queue per value.
    readers_of: Queues,
    /// For each value, the calls that need it, in invocation order.
    needing: Queues,
    /// Failed compare-and-sets (`Precondition::IsNot`), in invocation order.
    refusing: Queues,
    /// For each value, the calls that write it, in invocation order.
    writers_of: Queues,
    /// One queue per combination of precondition and effect, in return order.
    equivalents: Queues,
    /// The queue of each call in `equivalents`.
    kind: Vec<usize>,
    /// The number of required calls that read the key.
    pub(crate) looks: usize,
}

const ONLY: usize = 0;
const OPTIONAL: usize = 1;

impl Remaining {
    pub(crate) fn new(problem: &Problem) -> Self {
        let calls = &problem.calls;
        let names = problem.values.names();
        let mut numbers: Vec<usize> = (0..calls.len()).collect();
        let in_line = |numbers: &[usize], queues, queue_of: &dyn Fn(&Call) -> Option<usize>| {
            let members = numbers.iter().filter_map(|&call| {
                let queue = queue_of(&calls[call])?;
                Some((queue, call))
            });
            Queues::new(calls.len(), queues, members)
        };
        let all = in_line(&numbers, 2, &|call| {
            Some(if call.counts() { ONLY } else { OPTIONAL })
        });
        let needing = in_line(&numbers, names, &|call| needs(call).map(ValueId::number));
        let refusing = in_line(&numbers, 1, &|call| refuses(call).then_some(ONLY));
        let writers_of = in_line(&numbers, names, &|call| match call.effect {
            Effect::Set(name) => Some(name.number()),
            _ => None,
        });
        let (kind, kinds) = kinds(calls);
        numbers.sort_by_key(|&call| {
            (
                calls[call].until,
                !calls[call].precedes,
                calls[call].returned,
            )
        });
        let members = numbers.iter().map(|&call| (kind[call], call));
        let equivalents = Queues::new(calls.len(), kinds, members);
        numbers.sort_by_key(|&call| {
            (
                calls[call].until,
                calls[call].returned.is_none(),
                calls[call].returned,
            )
        });
        let is_reader = |call: &Call| needs(call).filter(|_| call.is_mandatory());
        Self {
            all,
            returns: in_line(&numbers, 1, &|call| (call.until != NEVER).then_some(ONLY)),
            readers: in_line(&numbers, 1, &|call| is_reader(call).map(|_| ONLY)),
            readers_of: in_line(&numbers, names, &|call| {
                is_reader(call).map(ValueId::number)
            }),
            needing,
            refusing,
            writers_of,
            equivalents,
            kind,
            looks: calls.iter().filter(|call| reads_value(call)).count(),
        }
    }

    pub(crate) fn take(&mut self, number: usize, call: &Call) {
        for queues in self.queues() {
            queues.take(number);
        }
        self.looks -= usize::from(reads_value(call));
    }

    /// Reinserts a call. Calls must be reinserted in the reverse order of [`Self::take`].
    pub(crate) fn put_back(&mut self, number: usize, call: &Call) {
        for queues in self.queues() {
            queues.put_back(number);
        }
        self.looks += usize::from(reads_value(call));
    }

    fn queues(&mut self) -> [&mut Queues; 8] {
        [
            &mut self.all,
            &mut self.returns,
            &mut self.readers,
            &mut self.readers_of,
            &mut self.needing,
            &mut self.refusing,
            &mut self.writers_of,
            &mut self.equivalents,
        ]
    }

    /// The earliest invoked call that is not optional.
    pub(crate) fn first(&self) -> Option<usize> {
        self.all.first(ONLY)
    }

    /// The earliest invoked optional call.
    pub(crate) fn first_optional(&self) -> Option<usize> {
        self.all.first(OPTIONAL)
    }

    /// The next invocation in the same queue.
    pub(crate) fn after(&self, call: usize) -> Option<usize> {
        self.all.after(call)
    }

    /// Iterates over the non-optional calls in invocation order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = usize> {
        self.all.iter(ONLY)
    }

    /// Iterates over the optional calls in invocation order.
    pub(crate) fn optional(&self) -> impl Iterator<Item = usize> {
        self.all.iter(OPTIONAL)
    }

    pub(crate) fn first_return(&self) -> Option<usize> {
        self.returns.first(ONLY)
    }

    pub(crate) fn return_after(&self, call: usize) -> Option<usize> {
        self.returns.after(call)
    }

    pub(crate) fn returns(&self) -> impl Iterator<Item = usize> {
        self.returns.iter(ONLY)
    }

    /// Returns the earliest-returning required call that needs a specific value.
    pub(crate) fn first_reader(&self) -> Option<usize> {
        self.readers.first(ONLY)
    }

    /// Returns the earliest-returning required call that needs the value `name`.
    pub(crate) fn first_reader_of(&self, name: ValueId) -> Option<usize> {
        self.readers_of.first(name.number())
    }

    /// Iterates over the calls that need the value `name`, in invocation order.
    pub(crate) fn needing(&self, name: ValueId) -> impl Iterator<Item = usize> {
        self.needing.iter(name.number())
    }

    /// Iterates over the failed compare-and-sets (`Precondition::IsNot`) in invocation order.
    pub(crate) fn refusing(&self) -> impl Iterator<Item = usize> {
        self.refusing.iter(ONLY)
    }

    /// The earliest invoked call that sets this value.
    pub(crate) fn first_writer_of(&self, name: ValueId) -> Option<usize> {
        self.writers_of.first(name.number())
    }

    /// Iterates over the calls that are equivalent to `call` and precede it in return order.
    pub(crate) fn earlier_equivalents(&self, call: usize) -> impl Iterator<Item = usize> {
        let equivalents = self.equivalents.iter(self.kind[call]);
        equivalents.take_while(move |&other| other != call)
    }
}

/// The value that a call needs. Optional reads need none: they are never placed.
fn needs(call: &Call) -> Option<ValueId> {
    match call.needs {
        Precondition::Is(name) if call.counts() || !call.is_read() => Some(name),
        _ => None,
    }
}

fn reads_value(call: &Call) -> bool {
    call.is_mandatory() && !call.is_blind()
}

fn refuses(call: &Call) -> bool {
    call.counts() && matches!(call.needs, Precondition::IsNot(_))
}

/// Groups calls by precondition and effect. Returns each call's group and the number of groups.
fn kinds(calls: &[Call]) -> (Vec<usize>, usize) {
    let mut numbers = BTreeMap::new();
    let kinds = calls.iter().map(|call| {
        let next = numbers.len();
        *numbers.entry((call.needs, call.effect)).or_insert(next)
    });
    (kinds.collect(), numbers.len())
}
