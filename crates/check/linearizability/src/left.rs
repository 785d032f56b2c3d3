//! The calls that are not placed in the order yet, in several queues for fast lookups.

use std::collections::BTreeMap;

use crate::problem::{Call, Effect, NEVER, Needs, Problem};
use crate::queue::Queues;
use crate::value::Name;

/// The remaining calls.
#[derive(Debug)]
pub(crate) struct Left {
    /// All calls in the order of their invocations: one queue for those that must have happened,
    /// one for those without an answer.
    all: Queues,
    /// The calls that must come before others, in the order of their returns.
    returns: Queues,
    /// The calls that must be placed and need a specific value, in the order of their returns.
    readers: Queues,
    /// The calls of `readers`, with a queue for each value.
    readers_of: Queues,
    /// For each value, the calls that need it, in the order of their invocations.
    needing: Queues,
    /// The failed compare-and-sets (`Needs::IsNot`), in the order of their invocations.
    refusing: Queues,
    /// The calls that set a value, with a queue for each value, in the order of invocations.
    writers_of: Queues,
    /// Calls with the same need and effect share a queue, in the order of their returns.
    equivalents: Queues,
    /// The queue of each call in `equivalents`.
    kind: Vec<usize>,
    /// The number of calls that must be placed and read the key.
    pub(crate) looks: usize,
}

const ONLY: usize = 0;
const OPTIONAL: usize = 1;

impl Left {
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
        let needing = in_line(&numbers, names, &|call| needs(call).map(Name::number));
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
        let is_reader = |call: &Call| needs(call).filter(|_| call.must());
        Self {
            all,
            returns: in_line(&numbers, 1, &|call| (call.until != NEVER).then_some(ONLY)),
            readers: in_line(&numbers, 1, &|call| is_reader(call).map(|_| ONLY)),
            readers_of: in_line(&numbers, names, &|call| is_reader(call).map(Name::number)),
            needing,
            refusing,
            writers_of,
            equivalents,
            kind,
            looks: calls.iter().filter(|call| looks(call)).count(),
        }
    }

    pub(crate) fn take(&mut self, number: usize, call: &Call) {
        for queues in self.queues() {
            queues.take(number);
        }
        self.looks -= usize::from(looks(call));
    }

    /// Puts a call back. Calls must come back in the reverse order of [`Self::take`].
    pub(crate) fn put_back(&mut self, number: usize, call: &Call) {
        for queues in self.queues() {
            queues.put_back(number);
        }
        self.looks += usize::from(looks(call));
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

    /// The calls that are not optional, in the order of their invocations.
    pub(crate) fn iter(&self) -> impl Iterator<Item = usize> {
        self.all.iter(ONLY)
    }

    /// The optional calls, in the order of their invocations.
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

    /// Of the calls that must be placed and need a specific value, the first to return.
    pub(crate) fn first_reader(&self) -> Option<usize> {
        self.readers.first(ONLY)
    }

    /// Of the calls that must be placed and need this value, the first to return.
    pub(crate) fn first_reader_of(&self, name: Name) -> Option<usize> {
        self.readers_of.first(name.number())
    }

    /// The calls that need this value, in the order of their invocations.
    pub(crate) fn needing(&self, name: Name) -> impl Iterator<Item = usize> {
        self.needing.iter(name.number())
    }

    /// The failed compare-and-sets (`Needs::IsNot`), in the order of their invocations.
    pub(crate) fn refusing(&self) -> impl Iterator<Item = usize> {
        self.refusing.iter(ONLY)
    }

    /// The earliest invoked call that sets this value.
    pub(crate) fn first_writer_of(&self, name: Name) -> Option<usize> {
        self.writers_of.first(name.number())
    }

    /// The calls with the same need and effect as `call` that precede it in the order of returns.
    pub(crate) fn more_urgent(&self, call: usize) -> impl Iterator<Item = usize> {
        let equivalents = self.equivalents.iter(self.kind[call]);
        equivalents.take_while(move |&other| other != call)
    }
}

/// The value that a call needs. Optional reads need none: they are never placed.
fn needs(call: &Call) -> Option<Name> {
    match call.needs {
        Needs::Is(name) if call.counts() || !call.is_read() => Some(name),
        _ => None,
    }
}

fn looks(call: &Call) -> bool {
    call.must() && !call.is_blind()
}

fn refuses(call: &Call) -> bool {
    call.counts() && matches!(call.needs, Needs::IsNot(_))
}

/// Groups the calls by need and effect. Returns the group of each call, and the number of groups.
fn kinds(calls: &[Call]) -> (Vec<usize>, usize) {
    let mut numbers = BTreeMap::new();
    let kinds = calls.iter().map(|call| {
        let next = numbers.len();
        *numbers.entry((call.needs, call.effect)).or_insert(next)
    });
    (kinds.collect(), numbers.len())
}
