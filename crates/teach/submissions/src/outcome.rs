//! What the check finds in one link.

use types::{id::StoreId, permission::Permission, raft::Term, time::VirtualTime};

/// The result for one link.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome {
    /// It is a run of the exercise.
    Played(Played),
    /// An embed of the exercise cannot have made it.
    Refused(Refusal),
    /// Nothing can be said about it.
    Unchecked(Unchecked),
}

/// A run of the exercise, up to the moment that decides it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Played {
    pub ending: Ending,
    /// When the goal was reached or broken; otherwise the end of the run.
    pub at: VirtualTime,
    /// The student's own actions until then, as lines of a scenario.
    pub actions: Vec<String>,
    /// The hash of these actions and their moments.
    pub fingerprint: u64,
    /// Whether one of them injects a bug.
    pub injects_bug: bool,
    /// The running stores that lead then.
    pub leaders: Vec<(StoreId, Term)>,
}

/// How a run of the exercise ends. Conditions are as the goal writes them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Ending {
    Reached,
    /// These conditions with `always` stopped holding.
    Broke(Vec<String>),
    /// The run ends without these conditions.
    Lacks(Vec<String>),
}

/// Why a link is no run of the exercise.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Refusal {
    /// The first setting that differs.
    Setting {
        name: &'static str,
        found: String,
        wanted: String,
    },
    /// Its cluster is older, or the prepared part is another one.
    OtherStart,
    /// It ends within the prepared part.
    EndsEarly,
    /// `allow` does not name this action.
    Forbidden {
        at: VirtualTime,
        action: String,
        permission: Permission,
    },
    /// Its actions lead to another run than it claims.
    OtherRun,
}

/// Why a link has no result.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Unchecked {
    NoLink,
    SeveralLinks,
    /// Its run cannot be decoded. It has so many characters.
    Damaged(usize),
    /// It needs this version of the engine.
    OtherEngine(u32),
    /// It has too many events or actions, or its check takes too long.
    TooLong,
    /// The engine panicked or ran out of memory.
    Failed,
}
