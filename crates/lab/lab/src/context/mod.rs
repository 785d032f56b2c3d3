//! The details of a failure besides its cause: where it became visible, and what preceded it.

use i18n::{Message, key, message};
use serde::{Deserialize, Serialize};
use trace_check::{Code, Stall, Symptom};

use crate::{Cause, PrecedingEvent};

/// The details of a failed run besides the [`Cause`].
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FailureContext {
    /// The location to show if the cause has none.
    pub(crate) fallback: Option<Fallback>,
    /// The state of the cluster at the end of a test that failed without a violation.
    pub end: Option<EndState>,
    /// The latest restart, snapshot and injected delays before the failure, oldest first.
    pub lead_up: Vec<PrecedingEvent>,
}

/// How a run without a violation ended.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct EndState {
    pub text: Message,
    /// The entry of *My test fails* that describes this state, if there is one.
    pub symptom: Option<Symptom>,
}

/// A line at which a failure became visible, and which need not be responsible for it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Fallback {
    /// The line that sent the requests of a flood.
    Sender(Code),
    /// The line at which the tester failed.
    Tester(Code),
}

impl EndState {
    pub(crate) fn of_stall(stall: &Stall) -> Self {
        let text = message!("end-stall", title = stall.title(), detail = stall.detail());
        Self { text, symptom: stall.symptom() }
    }

    pub(crate) const fn without_symptom(text: Message) -> Self {
        Self { text, symptom: None }
    }
}

impl FailureContext {
    /// Returns a labeled location for a `cause` that has none of its own.
    #[must_use]
    pub fn fallback_location(&self, cause: &Cause) -> Option<(&Code, Message)> {
        let (key, code) = match self.fallback.as_ref().filter(|_| cause.code().is_none())? {
            Fallback::Sender(code) => (key!("location-sender"), code),
            Fallback::Tester(code) => (key!("location-tester"), code),
        };
        Some((code, message!(key, function = code.function.as_str())))
    }
}

#[cfg(test)]
mod tests;
