//! Invariant violations, with their location and time.

use types::raft::{LogIndex, Term};

pub use types::verdict::{Invariant, Violation};

/// A failed check. The checker adds the store and the time to turn it into a [`Violation`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct FailedCheck {
    pub(crate) invariant: Invariant,
    pub(crate) term: Term,
    pub(crate) index: LogIndex,
    pub(crate) message: String,
}

pub(crate) type CheckResult = Result<(), FailedCheck>;

pub(crate) fn failure(
    invariant: Invariant,
    term: Term,
    index: LogIndex,
    message: impl Into<String>,
) -> FailedCheck {
    FailedCheck { invariant, term, index, message: message.into() }
}

/// Formats an optional value, such as a vote, for a failure message.
pub(crate) fn or_none(value: Option<impl ToString>) -> String {
    value.map_or("none".to_owned(), |value| value.to_string())
}
