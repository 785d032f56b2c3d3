//! Checks one key: finds a linearization, or the first response that cannot be linearized.

use crate::operation::History;
use crate::problem::Problem;
use crate::search::{Found, Partial, search};
use crate::verdict::{Budget, Report, Verdict};

/// The resources used so far.
#[derive(Debug, Default)]
pub(crate) struct Usage {
    /// Total steps across all searches.
    pub(crate) steps: u64,
    /// Peak number of configurations cached by a single search.
    pub(crate) remembered: usize,
}

impl Usage {
    pub(crate) fn report(self, verdict: Verdict) -> Report {
        Report {
            verdict,
            steps: self.steps,
            remembered: self.remembered,
        }
    }
}

/// The result for one key.
pub(crate) enum KeyResult {
    Ordered(Vec<usize>),
    /// The key is not linearizable. See [`Verdict::NotLinearizable`] for the fields.
    Broken {
        prefix: Vec<usize>,
        blocked: usize,
        longest: bool,
    },
    /// The budget ran out before a result was found.
    Open,
}

/// The linearizability checker for one key.
pub(crate) struct KeyChecker<'a> {
    pub(crate) history: &'a History,
    /// The positions of the key's operations in the history, sorted by `Operation::rank`.
    pub(crate) operations: &'a [usize],
    /// The step limit includes the steps spent on earlier keys.
    pub(crate) limits: Budget,
    pub(crate) spent: &'a mut Usage,
}

impl KeyChecker<'_> {
    pub(crate) fn check_key(&mut self) -> KeyResult {
        let returns = Problem::returns(self.history, self.operations);
        match self.search(&returns, returns.len()) {
            Found::Order(order) => KeyResult::Ordered(order),
            Found::Nothing { broken, best } => self.narrow(&returns, broken, best),
            Found::Budget { best } => self.shorten(&returns, best),
        }
    }

    /// Searches for an order of the first `cut` returns, using at most half of the remaining steps
    /// so that other cuts can still be tried.
    fn search(&mut self, returns: &[usize], cut: usize) -> Found {
        let problem = Problem::new(self.history, self.operations, returns, cut);
        let left = self.limits.steps.saturating_sub(self.spent.steps);
        let limits = Budget {
            steps: self.spent.steps + left / 2,
            ..self.limits
        };
        search(&problem, limits, self.spent)
    }

    /// Fallback for when the full search exceeds its budget. Tries growing cuts, starting just past
    /// the best prefix so far, until one is not linearizable.
    fn shorten(&mut self, returns: &[usize], mut best: Partial) -> KeyResult {
        let mut step = 1;
        while best.returns + step < returns.len() {
            let cut = best.returns + step;
            match self.search(returns, cut) {
                Found::Order(order) => best = Partial::new(cut, order),
                Found::Nothing {
                    broken,
                    best: other,
                } => return self.narrow(returns, broken, best.or(other)),
                Found::Budget { .. } => break,
            }
            step *= 2;
        }
        KeyResult::Open
    }

    /// Finds the first return that cannot be linearized. It is among the first `broken` returns and
    /// is usually the last of them, so this alternates between trying `broken - 1` and bisecting.
    fn narrow(&mut self, returns: &[usize], mut broken: usize, mut best: Partial) -> KeyResult {
        let mut halves = false;
        while broken - best.returns > 1 {
            let cut = if halves {
                best.returns + (broken - best.returns) / 2
            } else {
                broken - 1
            };
            halves = !halves;
            match self.search(returns, cut) {
                Found::Order(order) => best = Partial::new(cut, order),
                Found::Nothing {
                    broken: earlier,
                    best: other,
                } => {
                    broken = earlier;
                    best = best.or(other);
                }
                Found::Budget { best: other } => {
                    best = best.or(other);
                    break;
                }
            }
        }
        KeyResult::Broken {
            blocked: returns[broken - 1],
            longest: broken - best.returns == 1,
            prefix: best.order,
        }
    }
}
