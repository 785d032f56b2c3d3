//! Exhaustive search of a Raft group of three real [`raft::RawNode`]s, with [Stateright].
//!
//! The search visits every order of message deliveries, duplicates, disk writes, timeouts,
//! proposals and crashes that the [`Bounds`] of a [`Model`] allow, and checks Raft's safety
//! invariants in every state. A lost message is one that is never delivered, so the search also
//! covers every loss.
//!
//! The entry point is [`search`]. See `docs/internals/checking.md`.
//!
//! [Stateright]: https://www.stateright.rs

mod history;
mod host;
mod interner;
mod model;
mod reduction;
mod state_space;
mod transitions;
mod violation;

use std::fmt;

use raft::Rules;
use stateright::{Checker as _, Model as _};

pub use crate::model::{Bounds, LARGE, Model, SMALL, Start};
use crate::state_space::{SAFETY, StateSpace};
pub use crate::violation::Violation;

/// The result of a [`search`].
#[derive(Debug)]
pub struct Report {
    /// The number of distinct states that the search reached.
    pub states: usize,
    /// The number of steps to the most distant of them.
    pub depth: usize,
    pub counterexample: Option<Counterexample>,
}

/// A shortest run that violates an invariant.
#[derive(Debug)]
pub struct Counterexample {
    pub violation: Violation,
    /// A description of each step after the model's [`Start`].
    pub steps: Vec<String>,
}

impl fmt::Display for Counterexample {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.violation)?;
        for (number, step) in (1..).zip(&self.steps) {
            write!(f, "\n{number:>3}. {step}")?;
        }
        Ok(())
    }
}

/// Searches the states of `model` until an invariant is violated or all of them are visited. All
/// peers use `rules`.
#[must_use]
pub fn search(model: Model, rules: &'static Rules) -> Report {
    // With one thread, the search is strictly breadth-first, so it finds a shortest counterexample.
    let checker = StateSpace::new(model, rules).checker().threads(1).spawn_bfs().join();
    Report {
        states: checker.unique_state_count(),
        // Stateright counts the initial state as depth 1.
        depth: checker.max_depth() - 1,
        counterexample: checker.discovery(SAFETY).map(|path| checker.model().explain(path)),
    }
}
