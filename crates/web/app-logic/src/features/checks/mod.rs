//! The results of the invariant and linearizability checks.

pub mod verdicts;
pub mod violation;

use crate::features::why::Why;

/// A kind of result whose details the user can open.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// An invariant violation.
    Invariant,
    /// The linearizability of the clients' history.
    History,
    /// The answer to a *Why?* query.
    Why,
}

/// The results that the side panel can show in place of the inspector.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Findings {
    /// The current *Why?* query, if any.
    pub why: Option<Why>,
    /// The verdict whose details are open, if any.
    pub verdict: Option<Verdict>,
    /// The recovery reports that the user has dismissed. They reappear when they change.
    pub dismissed_reports: Vec<types::recovery::RecoveryReport>,
}
