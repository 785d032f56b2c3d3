//! Majorities of one group of voters, and of the two voter sets of a joint configuration (paper,
//! section 6). There, each set needs a majority of its own.

use serde::Serialize;
use types::id::PeerId;
use types::raft::{ConfState, LogIndex};
use types::sort;

/// How many voters are a majority; at least 1, so an empty group elects no leader.
#[must_use]
pub const fn majority(voters: usize) -> usize {
    voters / 2 + 1
}

/// The highest value that a majority has reached, given each voter's value: a match index, or the
/// last round of heartbeats that it answered. Zero without voters. Sorts `values`.
///
/// # Example
///
/// ```
/// use types::raft::LogIndex;
/// // Two of three voters have the entries up to 7.
/// let mut matched = [7, 3, 9].map(LogIndex::new);
/// assert_eq!(raft::quorum::reached(&mut matched), LogIndex::new(7));
/// ```
#[must_use]
pub fn reached<T: Copy + Ord + Default>(values: &mut [T]) -> T {
    sort::by(values, |a, b| b.cmp(a));
    values
        .get(majority(values.len()) - 1)
        .copied()
        .unwrap_or_default()
}

/// What a joint configuration has reached: the lower of both results (paper, section 6: "agreement
/// requires separate majorities from both").
#[must_use]
pub fn jointly_reached<T: Ord>(incoming: T, outgoing: T) -> T {
    incoming.min(outgoing)
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum VoteResult {
    Won,
    /// A majority can no longer say yes.
    Lost,
    /// The missing votes decide.
    Open,
}

/// The result of an election, given the numbers of voters, granted votes and refused votes.
#[must_use]
pub const fn vote_result(voters: usize, yes: usize, no: usize) -> VoteResult {
    if yes >= majority(voters) {
        VoteResult::Won
    } else if no + majority(voters) > voters {
        VoteResult::Lost
    } else {
        VoteResult::Open
    }
}

/// In a joint configuration, a candidate must win both elections.
#[must_use]
pub const fn joint_vote_result(incoming: VoteResult, outgoing: VoteResult) -> VoteResult {
    match (incoming, outgoing) {
        (VoteResult::Won, VoteResult::Won) => VoteResult::Won,
        (VoteResult::Lost, _) | (_, VoteResult::Lost) => VoteResult::Lost,
        _ => VoteResult::Open,
    }
}

/// One voter set, and which of its members have an entry.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Half {
    /// Voters whose log matches the leader's up to the index.
    pub have: Vec<PeerId>,
    /// Voters that are not known to have the entry.
    pub lack: Vec<PeerId>,
    /// How many are a majority.
    pub needed: usize,
}

impl Half {
    fn new(voters: &[PeerId], index: LogIndex, matched: impl Fn(PeerId) -> LogIndex) -> Self {
        let (have, lack) = voters.iter().partition(|&&voter| matched(voter) >= index);
        Self {
            have,
            lack,
            needed: majority(voters.len()),
        }
    }

    #[must_use]
    pub fn is_reached(&self) -> bool {
        self.have.len() >= self.needed
    }
}

/// Why an entry is on a quorum, or why it is not.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct EntryQuorum {
    /// The voter set, or the new one in a joint configuration.
    pub incoming: Half,
    /// The old voter set, in a joint configuration.
    pub outgoing: Option<Half>,
}

impl EntryQuorum {
    /// Checks the entry at `index`. `matched` returns each voter's match index.
    pub fn new(
        conf_state: &ConfState,
        index: LogIndex,
        matched: impl Fn(PeerId) -> LogIndex,
    ) -> Self {
        let outgoing = &conf_state.outgoing;
        Self {
            incoming: Half::new(&conf_state.voters, index, &matched),
            outgoing: (!outgoing.is_empty()).then(|| Half::new(outgoing, index, &matched)),
        }
    }

    /// Whether a quorum has the entry.
    #[must_use]
    pub fn is_reached(&self) -> bool {
        self.incoming.is_reached() && self.outgoing.as_ref().is_none_or(Half::is_reached)
    }
}

#[cfg(test)]
#[path = "quorum/tests.rs"]
mod tests;
