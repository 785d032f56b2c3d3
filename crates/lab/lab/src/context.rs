//! The details of a failure besides its cause: where it became visible, and what preceded and
//! followed it.

use i18n::{Message, key, message};
use serde::{Deserialize, Serialize};
use trace_check::{Code, TraceViolation};

use crate::{Cause, PrecedingEvent};

/// Maximum number of consequences kept for a bug.
const MAX_CONSEQUENCES: usize = 6;

/// The details of a failed run, or of all runs of a bug, besides the [`Cause`].
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FailureContext {
    /// The location to show if the cause has none.
    pub(crate) fallback: Option<Fallback>,
    /// The other failures that followed the cause, oldest first.
    pub consequences: Vec<Cause>,
    /// The latest restart, snapshot and injected delays before the failure, oldest first.
    pub lead_up: Vec<PrecedingEvent>,
}

/// A line at which a failure became visible, and which need not be responsible for it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Fallback {
    /// The line that sent the requests of a flood.
    Sender(Code),
    /// The line at which the tester failed.
    Tester(Code),
}

impl FailureContext {
    /// Creates the context of a run that failed because of `cause`. `violations` are the later
    /// violations, and `others` the ways in which the run then failed.
    pub(crate) fn new(
        cause: &Cause,
        fallback: Option<Fallback>,
        violations: Vec<TraceViolation>,
        others: impl Iterator<Item = Cause>,
        lead_up: Vec<PrecedingEvent>,
    ) -> Self {
        // Only a violation or a broken rule is known to come before the other failures.
        if !matches!(cause, Cause::Rule(_) | Cause::Contract(_)) {
            return Self { fallback, consequences: Vec::new(), lead_up };
        }
        let consequences = violations
            .into_iter()
            .map(Cause::from)
            // The test's failure is shown anyway.
            .chain(others.filter(|other| !matches!(other, Cause::Failed | Cause::UnitTest(_))))
            .collect();
        Self { fallback, consequences, lead_up }
    }

    /// Returns a labeled location for a `cause` that has none of its own.
    #[must_use]
    pub fn fallback_location(&self, cause: &Cause) -> Option<(&Code, Message)> {
        let (key, code) = match self.fallback.as_ref().filter(|_| cause.code().is_none())? {
            Fallback::Sender(code) => (key!("location-sender"), code),
            Fallback::Tester(code) => (key!("location-tester"), code),
        };
        Some((code, message!(key, function = code.function.as_str())))
    }

    /// Describes each consequence in one sentence.
    pub fn describe_consequences(&self) -> impl Iterator<Item = Message> {
        self.consequences
            .iter()
            .map(|cause| message!("failure-followed-by", failure = cause.summary_with_line()))
    }

    /// Whether `cause` is one of the consequences.
    pub(crate) fn leads_to(&self, cause: &Cause) -> bool {
        self.consequences.iter().any(|consequence| consequence.is_same_bug(cause))
    }

    /// Adds the consequences from another run of the same bug.
    pub(crate) fn add_consequences(&mut self, consequences: Vec<Cause>) {
        for cause in consequences {
            if self.consequences.len() < MAX_CONSEQUENCES && !self.leads_to(&cause) {
                self.consequences.push(cause);
            }
        }
    }
}

#[cfg(test)]
mod tests;
