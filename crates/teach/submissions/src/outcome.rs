//! The result of checking one link.

use types::{id::StoreId, permission::Permission, raft::Term, time::VirtualTime};

/// The result for one link.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome {
    /// The link contains a valid run of the exercise.
    Played(Played),
    /// The link cannot have come from an embed of the exercise.
    Refused(Refusal),
    /// The link could not be checked.
    Unchecked(Unchecked),
}

/// A run of the exercise, up to the point where its result is decided.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Played {
    pub ending: Ending,
    /// When the goal was reached or broken; otherwise the end of the run.
    pub at: VirtualTime,
    /// The student's own actions until then, as lines of a scenario.
    pub actions: Vec<String>,
    /// The hash of these actions and their timing.
    pub fingerprint: u64,
    /// Whether one of them injects a bug.
    pub injects_bug: bool,
    /// The running leaders at that time.
    pub leaders: Vec<(StoreId, Term)>,
}

/// How a run of the exercise ends. Conditions are given as source text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Ending {
    Reached,
    /// These conditions with `always` stopped holding.
    Violated(Vec<String>),
    /// These conditions were still unmet when the run ended.
    Unmet(Vec<String>),
}

/// Why a link is not a valid run of the exercise.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Refusal {
    /// The first setting that differs.
    Setting {
        name: &'static str,
        found: String,
        wanted: String,
    },
    /// The run resumed a saved cluster, or its prepared part differs.
    OtherStart,
    /// The run ends within the prepared part.
    EndsEarly,
    /// `allow` does not permit this action.
    Forbidden {
        at: VirtualTime,
        action: String,
        permission: Permission,
    },
    /// Replaying the actions does not reproduce the recorded run.
    OtherRun,
}

/// Why a link has no result.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Unchecked {
    NoLink,
    SeveralLinks,
    /// The run cannot be decoded. Contains its length in characters.
    Damaged(usize),
    /// The run requires this engine version.
    OtherEngine(u32),
    /// The run has too many events or actions, or the check timed out.
    TooLong,
    /// The engine panicked or ran out of memory.
    Failed,
}
