//! The calls not yet placed in the order, indexed by several queues for fast lookup.

use std::collections::BTreeMap;

use crate::problem::{Call, NEVER, Precondition, Problem};
use crate::queue::Queues;
use crate::value::ValueId;

/// The calls that the search has not yet placed in the order.
#[derive(Debug)]
pub(crate) struct Remaining {
    /// All calls in invocation order, in two queues: required and optional.
    all: Queues,
    /// Calls with a return time, in return order. Each must precede all calls invoked after it
    /// returned.
    returns: Queues,
    /// Mandatory calls whose response requires the key to hold a specific value, in return order.
    readers: Queues,
    /// The calls in `readers`, with one queue per value.
    readers_of: Queues,
    /// For each value, the calls whose response requires the key to hold it, in invocation order.
    calls_needing: Queues,
    /// Failed compare-and-sets (`Precondition::IsNot`), in invocation order.
    failed_cas: Queues,
    /// For each value, the calls that write it, in invocation order.
    writers_of: Queues,
    /// One queue per combination of precondition and effect, in return order.
    equivalents: Queues,
    /// For each call, the index of its queue in `equivalents`.
    group: Vec<usize>,
    /// The number of remaining mandatory calls that read the key.
    pub(crate) required_reads: usize,
}

const MAIN_QUEUE: usize = 0;
const OPTIONAL_QUEUE: usize = 1;

/// An order of the calls, from which queues are built.
struct CallOrder<'a> {
    calls: &'a [Call<'a>],
    indices: Vec<usize>,
}

impl<'a> CallOrder<'a> {
    fn by_invocation(calls: &'a [Call<'a>]) -> Self {
        Self { calls, indices: (0..calls.len()).collect() }
    }

    /// Returns a new order. Calls with equal keys keep their current order.
    fn sorted_by_key<K: Ord>(&self, key: impl Fn(&Call) -> K) -> Self {
        let mut indices = self.indices.clone();
        indices.sort_by_key(|&call| key(&self.calls[call]));
        Self { calls: self.calls, indices }
    }

    /// Builds `count` queues. `queue_of` selects the queue of a call, if it belongs in one.
    fn queues(&self, count: usize, queue_of: impl Fn(&Call) -> Option<usize>) -> Queues {
        let members =
            self.indices.iter().filter_map(|&call| Some((queue_of(&self.calls[call])?, call)));
        Queues::new(self.calls.len(), count, members)
    }

    /// Builds only `MAIN_QUEUE`.
    fn queue(&self, is_member: impl Fn(&Call) -> bool) -> Queues {
        self.queues(1, |call| is_member(call).then_some(MAIN_QUEUE))
    }
}

impl Remaining {
    pub(crate) fn new(problem: &Problem) -> Self {
        let calls = &problem.calls;
        let value_count = problem.values.id_count();
        let by_invocation = CallOrder::by_invocation(calls);
        // Among equivalent calls that return together, one that blocks another is tried first.
        let by_preference =
            by_invocation.sorted_by_key(|call| (call.until, !call.precedes, call.returned));
        let by_return =
            by_preference.sorted_by_key(|call| (call.until, !call.is_mandatory(), call.returned));
        let (group, group_count) = group_equivalent_calls(calls);
        Self {
            all: by_invocation.queues(2, |call| {
                Some(if call.is_required() { MAIN_QUEUE } else { OPTIONAL_QUEUE })
            }),
            returns: by_return.queue(|call| call.until != NEVER),
            readers: by_return.queue(|call| mandatory_value(call).is_some()),
            readers_of: by_return
                .queues(value_count, |call| mandatory_value(call).map(ValueId::index)),
            calls_needing: by_invocation
                .queues(value_count, |call| required_value(call).map(ValueId::index)),
            failed_cas: by_invocation.queue(is_failed_cas),
            writers_of: by_invocation
                .queues(value_count, |call| call.effect.written_value().map(ValueId::index)),
            equivalents: Queues::new(
                calls.len(),
                group_count,
                by_preference.indices.iter().map(|&call| (group[call], call)),
            ),
            group,
            required_reads: calls.iter().filter(|call| is_mandatory_read(call)).count(),
        }
    }

    pub(crate) fn remove(&mut self, index: usize, call: &Call) {
        for queues in self.all_queues_mut() {
            queues.remove(index);
        }
        self.required_reads -= usize::from(is_mandatory_read(call));
    }

    /// Reinserts a call. Calls must be reinserted in the reverse order of [`Self::remove`].
    pub(crate) fn reinsert(&mut self, index: usize, call: &Call) {
        for queues in self.all_queues_mut() {
            queues.reinsert(index);
        }
        self.required_reads += usize::from(is_mandatory_read(call));
    }

    fn all_queues_mut(&mut self) -> [&mut Queues; 8] {
        [
            &mut self.all,
            &mut self.returns,
            &mut self.readers,
            &mut self.readers_of,
            &mut self.calls_needing,
            &mut self.failed_cas,
            &mut self.writers_of,
            &mut self.equivalents,
        ]
    }

    /// Returns the required call with the earliest invocation time.
    pub(crate) fn first(&self) -> Option<usize> {
        self.all.first(MAIN_QUEUE)
    }

    /// Returns the optional call with the earliest invocation time.
    pub(crate) fn first_optional(&self) -> Option<usize> {
        self.all.first(OPTIONAL_QUEUE)
    }

    /// Returns the successor of `call` in invocation order. The successor is required if `call` is
    /// required, and optional otherwise.
    pub(crate) fn next_in_invocation_order(&self, call: usize) -> Option<usize> {
        self.all.successor(call)
    }

    /// Iterates over the non-optional calls in invocation order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = usize> {
        self.all.iter(MAIN_QUEUE)
    }

    /// Iterates over the optional calls in invocation order.
    pub(crate) fn optional_calls(&self) -> impl Iterator<Item = usize> {
        self.all.iter(OPTIONAL_QUEUE)
    }

    pub(crate) fn first_to_return(&self) -> Option<usize> {
        self.returns.first(MAIN_QUEUE)
    }

    pub(crate) fn next_in_return_order(&self, call: usize) -> Option<usize> {
        self.returns.successor(call)
    }

    pub(crate) fn in_return_order(&self) -> impl Iterator<Item = usize> {
        self.returns.iter(MAIN_QUEUE)
    }

    /// Returns the earliest-returning mandatory call that requires the key to hold a specific
    /// value.
    pub(crate) fn first_reader(&self) -> Option<usize> {
        self.readers.first(MAIN_QUEUE)
    }

    /// Returns the earliest-returning mandatory call that requires the key to hold the value `id`.
    pub(crate) fn first_reader_of(&self, id: ValueId) -> Option<usize> {
        self.readers_of.first(id.index())
    }

    /// Iterates over the calls that require the key to hold the value `id`, in invocation order.
    pub(crate) fn calls_needing(&self, id: ValueId) -> impl Iterator<Item = usize> {
        self.calls_needing.iter(id.index())
    }

    /// Iterates over the failed compare-and-sets (`Precondition::IsNot`) in invocation order.
    pub(crate) fn failed_cas_calls(&self) -> impl Iterator<Item = usize> {
        self.failed_cas.iter(MAIN_QUEUE)
    }

    /// Returns the earliest-invoked call that writes the value `id`.
    pub(crate) fn first_writer_of(&self, id: ValueId) -> Option<usize> {
        self.writers_of.first(id.index())
    }

    /// Iterates over the calls that have the same precondition and effect as `call` and precede it
    /// in return order.
    pub(crate) fn earlier_equivalents(&self, call: usize) -> impl Iterator<Item = usize> {
        self.equivalents.iter(self.group[call]).take_while(move |&other| other != call)
    }
}

/// Returns the value that the key must hold for `call` to be placed, if any. Returns `None` for
/// optional reads, because the search never places them.
fn required_value(call: &Call) -> Option<ValueId> {
    match call.precondition {
        Precondition::Is(id) if call.is_required() || !call.is_read() => Some(id),
        _ => None,
    }
}

/// Like [`required_value`], but only for calls that every linearization must contain.
fn mandatory_value(call: &Call) -> Option<ValueId> {
    required_value(call).filter(|_| call.is_mandatory())
}

fn is_mandatory_read(call: &Call) -> bool {
    call.is_mandatory() && !call.is_blind()
}

fn is_failed_cas(call: &Call) -> bool {
    call.is_required() && matches!(call.precondition, Precondition::IsNot(_))
}

/// Groups calls by precondition and effect. Returns each call's group and the number of groups.
fn group_equivalent_calls(calls: &[Call]) -> (Vec<usize>, usize) {
    let mut indices = BTreeMap::new();
    let groups = calls.iter().map(|call| {
        let next = indices.len();
        *indices.entry((call.precondition, call.effect)).or_insert(next)
    });
    (groups.collect(), indices.len())
}
