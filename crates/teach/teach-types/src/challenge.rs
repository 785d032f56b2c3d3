//! Challenges: scenarios with a goal that the user must reach.

use serde::{Deserialize, Serialize};

use crate::lesson::Text;

/// The texts of a challenge. All of them are optional.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Challenge {
    /// The rule that the injected bug removes. Only a challenge with a rule can be replayed on
    /// correct Raft.
    pub rule: Option<Text>,
    /// A description of each condition of the goal, in the same order, or empty to show the
    /// conditions themselves.
    pub progress: Vec<Text>,
    /// Revealed one at a time, so the last one gives away the most.
    pub hints: Vec<Text>,
    /// Shown once the goal is reached.
    pub explanation: Option<Text>,
}

/// A challenge's entry in the [`Index`](crate::lesson::Index).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ChallengeEntry {
    /// The file name in `scenarios/challenges`, without `.toml`.
    pub id: String,
    pub title: Text,
    /// The number of moves in the stored solution.
    pub moves: usize,
}

/// How the user's moves end when Raft has all its rules.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CorrectRun {
    /// The 0-based positions of the goal's conditions that hold at the end.
    pub met_conditions: Vec<usize>,
    /// Whether all invariants hold and the history is linearizable.
    pub passes_checks: bool,
    /// The number of moves that the cluster rejected, for example because a message was never sent.
    pub skipped_moves: usize,
}
