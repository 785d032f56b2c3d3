//! The state and strategies of the search for a linearization.

mod breadth_first;
mod choice;
mod configuration;
mod dead_end;
mod depth_first;
mod forced;
mod moves;
mod order;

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
pub(crate) enum SearchResult {
    /// An order that contains all required operations.
    Order(Vec<usize>),
    /// No valid order exists.
    NoOrder {
        /// The number of returns in a prefix of the history that is known not to be linearizable.
        failing_cut: usize,
        best: Partial,
    },
    /// The budget ran out before a result was found.
    OutOfBudget { best: Partial },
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
    pub(crate) fn longer_of(self, other: Self) -> Self {
        if other.returns > self.returns { other } else { self }
    }
}

/// A search strategy.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Strategy {
    /// Depth-first. Fast when many orders exist, even with a hundred concurrent calls.
    DepthFirst,
    /// Breadth-first. Faster at proving that no order exists when many calls are optional.
    BreadthFirst,
}

/// Base step limit for the first search attempt, to which `STEP_LIMIT_PER_CALL` is added for each
/// call. Each later attempt switches strategy and multiplies the limit by [`STEP_GROWTH_FACTOR`].
const INITIAL_STEP_LIMIT: u64 = 1_000_000;
const STEP_LIMIT_PER_CALL: u64 = 100;
const STEP_GROWTH_FACTOR: u64 = 4;

/// Searches for a linearization of `problem`. The limit `limits.steps` is cumulative: the steps
/// already recorded in `usage` count toward it.
pub(crate) fn search(problem: &Problem, limits: Budget, usage: &mut Usage) -> SearchResult {
    search_with_strategies(&[Strategy::DepthFirst, Strategy::BreadthFirst], problem, limits, usage)
}

/// Alternates between `strategies`, with a growing step limit, until one finishes or the budget
/// runs out.
pub(crate) fn search_with_strategies(
    strategies: &[Strategy],
    problem: &Problem,
    limits: Budget,
    usage: &mut Usage,
) -> SearchResult {
    let mut best = Partial::default();
    let mut share = STEP_LIMIT_PER_CALL * problem.calls.len() as u64 + INITIAL_STEP_LIMIT;
    for strategy in strategies.iter().cycle() {
        let steps = limits.steps.min(usage.steps.saturating_add(share));
        let mut search = Search::new(problem, Budget { steps, ..limits }, usage.steps);
        let found = match strategy {
            Strategy::DepthFirst => search.search_depth_first(),
            Strategy::BreadthFirst => search.search_breadth_first(),
        };
        usage.steps = search.steps.get();
        usage.cache_size = usage.cache_size.max(search.seen.len());
        if found == Some(true) {
            return SearchResult::Order(search.build_complete_order());
        }
        best = best.longer_of(search.longest_prefix());
        if found == Some(false) {
            let failing_cut = search.blamed.get() + 1;
            return SearchResult::NoOrder { failing_cut, best };
        }
        if usage.steps > limits.steps {
            break;
        }
        share = share.saturating_mul(STEP_GROWTH_FACTOR);
    }
    SearchResult::OutOfBudget { best }
}

/// The cost of one move, in steps. One step examines one call.
const STEPS_PER_MOVE: u64 = 4;

struct Search<'a> {
    problem: &'a Problem<'a>,
    /// For each value, the longest prefix that some call writes and that appends can extend to the
    /// value. See [`Values::origins`](crate::value::Values::origins).
    origins: Vec<Option<ValueId>>,
    /// For each write, the call after which the written value can no longer be read. See
    /// [`overwritten::find_overwriters`].
    overwriters: Vec<Option<usize>>,
    remaining: Remaining,
    view: View,
    frames: Vec<Frame>,
    /// For each call, the index of the move that placed it, or `None` if it is not placed.
    placed: Vec<Option<usize>>,
    seen: Seen,
    /// The placed calls that are optional.
    optional: OptionalCalls,
    /// A pseudo-random hash for each call, from which `sum` is computed.
    call_hashes: Vec<u128>,
    /// A hash of the set of required calls placed so far, computed as the sum of their
    /// `call_hashes`.
    sum: u128,
    /// Number of placed non-optional calls.
    done: usize,
    best: Best,
    /// The index, in return order, of the latest-returning call that forced the search to
    /// backtrack.
    blamed: Cell<usize>,
    steps: Cell<u64>,
    max_steps: u64,
}

impl<'a> Search<'a> {
    fn new(problem: &'a Problem<'a>, limits: Budget, steps: u64) -> Self {
        let calls = &problem.calls;
        let remaining = Remaining::new(problem);
        let is_written = |id| remaining.first_writer_of(id).is_some();
        Self {
            problem,
            origins: problem.values.origins(is_written),
            overwriters: overwritten::find_overwriters(calls),
            remaining,
            view: View::Visible(ValueSegment::initial(problem)),
            frames: Vec::with_capacity(calls.len()),
            placed: vec![None; calls.len()],
            seen: Seen::new(limits.cache_size),
            optional: OptionalCalls::new(),
            call_hashes: (0..calls.len()).map(configuration::call_hash).collect(),
            sum: 0,
            done: 0,
            best: Best::default(),
            blamed: Cell::new(0),
            steps: Cell::new(steps),
            max_steps: limits.steps,
        }
    }

    fn count_step(&self) {
        self.steps.set(self.steps.get() + 1);
    }

    fn count_move(&self) {
        self.steps.set(self.steps.get() + STEPS_PER_MOVE);
    }

    fn is_budget_exhausted(&self) -> bool {
        self.steps.get() > self.max_steps
    }

    /// Records that the search backtracked because it could not place `call`. If the whole search
    /// fails, the history up to the latest return recorded here is not linearizable.
    fn record_blocking_return(&self, call: usize) {
        let returned = self.call(call).returned.unwrap_or(0);
        self.blamed.set(self.blamed.get().max(returned));
    }

    fn call(&self, call: usize) -> &'a Call<'a> {
        &self.problem.calls[call]
    }

    /// The earliest return time of the remaining calls. Calls invoked later cannot be placed yet.
    fn earliest_return_time(&self) -> u64 {
        self.remaining.first_to_return().map_or(NEVER, |call| self.call(call).until)
    }

    /// Iterates over the remaining required calls that were invoked early enough to be placed next.
    fn open_calls(&self) -> impl Iterator<Item = usize> {
        let barrier = self.earliest_return_time();
        self.remaining.iter().take_while(move |&call| self.call(call).from <= barrier)
    }

    /// Whether the call's predecessors from the same client have all been placed.
    fn has_predecessors_placed(&self, call: usize) -> bool {
        self.call(call).after.iter().all(|&before| self.placed[before].is_some())
    }

    /// Whether the key's current value is consistent with the call's response.
    fn matches_response(&self, call: &Call) -> bool {
        let View::Visible(ValueSegment { state, .. }) = self.view else {
            return call.is_blind();
        };
        let id = self.problem.values.id_of_state(state);
        match call.precondition {
            Precondition::Anything => true,
            Precondition::Is(wanted) => id == Some(wanted),
            Precondition::IsNot(excluded) => id != Some(excluded),
        }
    }

    /// Whether a remaining call that was invoked no later than `until` could read the value
    /// `state`, either unchanged or extended by appends.
    fn can_be_read(&self, state: KeyState, until: u64) -> bool {
        let values = &self.problem.values;
        let is_in_time = |call: usize| self.call(call).from <= until;
        let first_reader =
            values.id_of_state(state).and_then(|id| self.remaining.calls_needing(id).next());
        values.can_extend_to_named_value(state)
            || first_reader.is_some_and(is_in_time)
            || self.remaining.failed_cas_calls().next().is_some_and(is_in_time)
    }
}
