//! Checks one key: finds a linearization, or the first response that cannot be linearized.

use crate::operation::History;
use crate::problem::Problem;
use crate::search::{Partial, SearchResult, search};
use crate::verdict::{Budget, KeyOrder, Report, Verdict};

/// The search steps and cache space that a check has used so far.
#[derive(Debug, Default)]
pub(crate) struct Usage {
    /// Total steps across all searches.
    pub(crate) steps: u64,
    /// Peak number of configurations cached by a single search.
    pub(crate) cache_size: usize,
}

impl Usage {
    pub(crate) fn into_report(self, verdict: Verdict) -> Report {
        Report { verdict, steps: self.steps, cache_size: self.cache_size }
    }
}

/// The linearizability checker for one key.
pub(crate) struct KeyChecker<'a> {
    pub(crate) history: &'a History,
    pub(crate) key: &'a [u8],
    /// The positions of the key's operations in the history, sorted by `Operation::sort_key`.
    pub(crate) operations: &'a [usize],
    /// The budget for this key. Its step limit is cumulative: it includes the steps spent on
    /// earlier keys.
    pub(crate) limits: Budget,
    pub(crate) usage: &'a mut Usage,
}

impl KeyChecker<'_> {
    pub(crate) fn check_key(&mut self) -> Verdict {
        let returns = Problem::return_order(self.history, self.operations);
        match self.search_prefix(&returns, returns.len()) {
            SearchResult::Order(order) => {
                Verdict::Linearizable { witness: vec![KeyOrder { key: self.key.to_vec(), order }] }
            }
            SearchResult::NoOrder { failing_cut, best } => {
                self.find_first_violation(&returns, failing_cut, best)
            }
            SearchResult::OutOfBudget { best } => self.search_growing_prefixes(&returns, best),
        }
    }

    /// Searches for a linearization of the history prefix that contains the first `cut` responses.
    /// Uses at most half of the remaining steps, so that prefixes of other lengths can still be
    /// tried.
    fn search_prefix(&mut self, returns: &[usize], cut: usize) -> SearchResult {
        let problem = Problem::new(self.history, self.operations, returns, cut);
        let remaining = self.limits.steps.saturating_sub(self.usage.steps);
        let limits = Budget { steps: self.usage.steps + remaining / 2, ..self.limits };
        search(&problem, limits, self.usage)
    }

    /// Checks increasingly long prefixes of the history until one is not linearizable, starting
    /// just past `best`, the longest prefix linearized so far. This is the fallback when the search
    /// of the full history exceeds its budget.
    fn search_growing_prefixes(&mut self, returns: &[usize], mut best: Partial) -> Verdict {
        let mut step = 1;
        while best.returns + step < returns.len() {
            let cut = best.returns + step;
            match self.search_prefix(returns, cut) {
                SearchResult::Order(order) => best = Partial::new(cut, order),
                SearchResult::NoOrder { failing_cut, best: other } => {
                    return self.find_first_violation(returns, failing_cut, best.longer_of(other));
                }
                SearchResult::OutOfBudget { .. } => break,
            }
            step *= 2;
        }
        Verdict::Unknown { key: self.key.to_vec(), budget: self.limits }
    }

    /// Finds the first response that cannot be linearized, given that the prefix with `failing_cut`
    /// responses is not linearizable. The last response of that prefix is usually the cause, so the
    /// search alternates between dropping only that response and bisecting.
    fn find_first_violation(
        &mut self,
        returns: &[usize],
        mut failing_cut: usize,
        mut best: Partial,
    ) -> Verdict {
        let mut bisect = false;
        while failing_cut - best.returns > 1 {
            let cut = if bisect {
                best.returns + (failing_cut - best.returns) / 2
            } else {
                failing_cut - 1
            };
            bisect = !bisect;
            match self.search_prefix(returns, cut) {
                SearchResult::Order(order) => best = Partial::new(cut, order),
                SearchResult::NoOrder { failing_cut: earlier, best: other } => {
                    failing_cut = earlier;
                    best = best.longer_of(other);
                }
                SearchResult::OutOfBudget { best: other } => {
                    best = best.longer_of(other);
                    break;
                }
            }
        }
        Verdict::NotLinearizable {
            key: self.key.to_vec(),
            blocked: returns[failing_cut - 1],
            longest: failing_cut - best.returns == 1,
            prefix: best.order,
        }
    }
}
