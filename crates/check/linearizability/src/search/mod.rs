//! The state and strategies of the search for a linearization.

mod choice;
mod configuration;
mod dead_end;
mod deep;
mod forced;
mod moves;
mod order;
mod wide;

use std::cell::Cell;

use crate::key_checker::Usage;
use crate::optional::OptionalCalls;
use crate::overwritten;
use crate::problem::{Call, NEVER, Precondition, Problem};
use crate::remaining::Remaining;
use crate::search::moves::{Frame, ValueSegment, View};
use crate::search::order::Best;
use crate::seen::Seen;
use crate::value::{KeyState, ValueId};
use crate::verdict::Budget;

/// The result of a search. An order is a list of operation positions in the history.
#[derive(Debug)]
pub(crate) enum Found {
    /// An order that contains all required operations.
    Order(Vec<usize>),
    /// No valid order exists.
    Nothing {
        /// The first `broken` returns are already not linearizable.
        broken: usize,
        best: Partial,
    },
    /// The budget ran out before a result was found.
    Budget { best: Partial },
}

/// The longest prefix of the history that a search linearized.
#[derive(Debug, Default)]
pub(crate) struct Partial {
    /// Number of returns in the prefix.
    pub(crate) returns: usize,
    pub(crate) order: Vec<usize>,
}

impl Partial {
    pub(crate) const fn new(returns: usize, order: Vec<usize>) -> Self {
        Self { returns, order }
    }

    /// Returns the longer of the two prefixes.
    pub(crate) fn or(self, other: Self) -> Self {
        if other.returns > self.returns {
            other
        } else {
            self
        }
    }
}

/// A search strategy.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Strategy {
    /// Depth-first. Fast when many orders exist, even with a hundred concurrent calls.
    Deep,
    /// Breadth-first. Faster at proving that no order exists when many calls are optional.
    Wide,
}

/// The first strategy gets this many steps, plus `STEPS_PER_CALL` for each call. Then the
/// strategies alternate, each time with [`STEPS_GROW`] times as many steps.
const STEPS_FIRST: u64 = 1_000_000;
const STEPS_PER_CALL: u64 = 100;
const STEPS_GROW: u64 = 4;

/// Searches for an order. `limits.steps` includes the steps of earlier searches in `spent`.
pub(crate) fn search(problem: &Problem, limits: Budget, spent: &mut Usage) -> Found {
    search_in(&[Strategy::Deep, Strategy::Wide], problem, limits, spent)
}

/// Searches with each of the strategies in turn.
pub(crate) fn search_in(
    ways: &[Strategy],
    problem: &Problem,
    limits: Budget,
    spent: &mut Usage,
) -> Found {
    let mut best = Partial::default();
    let mut share = STEPS_PER_CALL * problem.calls.len() as u64 + STEPS_FIRST;
    for way in ways.iter().cycle() {
        let steps = limits.steps.min(spent.steps.saturating_add(share));
        let mut search = Search::new(problem, Budget { steps, ..limits }, spent.steps);
        let found = match way {
            Strategy::Deep => search.deep(),
            Strategy::Wide => search.wide(),
        };
        spent.steps = search.steps.get();
        spent.remembered = spent.remembered.max(search.seen.len());
        if found == Some(true) {
            return Found::Order(search.whole_order());
        }
        best = best.or(search.partial());
        if found == Some(false) {
            let broken = search.blamed.get() + 1;
            return Found::Nothing { broken, best };
        }
        if spent.steps > limits.steps {
            break;
        }
        share = share.saturating_mul(STEPS_GROW);
    }
    Found::Budget { best }
}

/// The cost of one move, in steps. One step examines one call.
const MOVE_STEPS: u64 = 4;

struct Search<'a> {
    problem: &'a Problem<'a>,
    /// See [`Values::origins`](crate::value::Values::origins).
    origins: Vec<Option<ValueId>>,
    /// For each call, the call after which its value is unreadable. See [`overwritten::ends`].
    ends: Vec<Option<usize>>,
    left: Remaining,
    view: View,
    frames: Vec<Frame>,
    /// For each placed call, the number of moves before it.
    placed: Vec<Option<usize>>,
    seen: Seen,
    /// The placed calls that are optional.
    optional: OptionalCalls,
    /// A random number for each call.
    numbers: Vec<u128>,
    /// The sum of `numbers` over the placed calls that are not optional: a hash of their set.
    sum: u128,
    /// Number of placed non-optional calls.
    done: usize,
    best: Best,
    /// The latest return that made the search backtrack.
    blamed: Cell<usize>,
    steps: Cell<u64>,
    steps_max: u64,
}

impl<'a> Search<'a> {
    fn new(problem: &'a Problem<'a>, limits: Budget, steps: u64) -> Self {
        let calls = &problem.calls;
        let left = Remaining::new(problem);
        let is_written = |name| left.first_writer_of(name).is_some();
        Self {
            problem,
            origins: problem.values.origins(is_written),
            ends: overwritten::ends(calls),
            left,
            view: View::Clear(ValueSegment::first(problem)),
            frames: Vec::with_capacity(calls.len()),
            placed: vec![None; calls.len()],
            seen: Seen::new(limits.remembered),
            optional: OptionalCalls::new(),
            numbers: (0..calls.len()).map(configuration::number).collect(),
            sum: 0,
            done: 0,
            best: Best::default(),
            blamed: Cell::new(0),
            steps: Cell::new(steps),
            steps_max: limits.steps,
        }
    }

    fn step(&self) {
        self.steps.set(self.steps.get() + 1);
    }

    fn count_move(&self) {
        self.steps.set(self.steps.get() + MOVE_STEPS);
    }

    fn is_budget_exhausted(&self) -> bool {
        self.steps.get() > self.steps_max
    }

    /// Records that a configuration was abandoned because `call` must be placed. If the whole
    /// search fails, no prefix containing the latest blamed return is linearizable.
    fn blame(&self, call: usize) {
        let returned = self.call(call).returned.unwrap_or(0);
        self.blamed.set(self.blamed.get().max(returned));
    }

    fn call(&self, call: usize) -> &'a Call<'a> {
        &self.problem.calls[call]
    }

    /// The earliest return time of the remaining calls. Calls invoked later cannot be placed yet.
    fn barrier(&self) -> u64 {
        let first = self.left.first_return();
        first.map_or(NEVER, |call| self.call(call).until)
    }

    /// Whether the call's predecessors from the same client have all been placed.
    fn is_next_of_client(&self, call: usize) -> bool {
        let after = &self.call(call).after;
        after.iter().all(|&before| self.placed[before].is_some())
    }

    /// Whether the key's current value is consistent with the call's response.
    fn fits(&self, call: &Call) -> bool {
        let View::Clear(ValueSegment { held, .. }) = self.view else {
            return call.is_blind();
        };
        let name = self.problem.values.name_of(held);
        match call.needs {
            Precondition::Anything => true,
            Precondition::Is(wanted) => name == Some(wanted),
            Precondition::IsNot(refused) => name != Some(refused),
        }
    }

    /// Whether a remaining call invoked by `until` could read `held`, unchanged or after appends.
    fn may_be_read(&self, held: KeyState, until: u64) -> bool {
        let values = &self.problem.values;
        let is_near = |call: usize| self.call(call).from <= until;
        let needing = values
            .name_of(held)
            .and_then(|name| self.left.needing(name).next());
        values.may_grow(held)
            || needing.is_some_and(is_near)
            || self.left.refusing().next().is_some_and(is_near)
    }
}
