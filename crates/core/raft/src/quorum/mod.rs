//! Quorum calculations for simple and joint configurations (paper, section 6). A joint
//! configuration requires a separate majority of each voter set.

use serde::Serialize;
use types::id::PeerId;
use types::raft::{ConfState, LogIndex};

/// The size of a majority of `voters`. At least 1, so an empty group cannot elect a leader.
#[must_use]
pub const fn majority(voters: usize) -> usize {
    voters / 2 + 1
}

/// Returns the highest value that a majority has reached, given each voter's match index or last
/// acknowledged heartbeat round. Returns zero if there are no voters. Sorts `values` in place.
///
/// # Example
///
/// ```
/// use types::raft::LogIndex;
/// // Two of three voters have the entries up to 7.
/// let mut matched = [7, 3, 9].map(LogIndex::new);
/// assert_eq!(raft::quorum::quorum_index(&mut matched), LogIndex::new(7));
/// ```
#[must_use]
pub fn quorum_index<T: Copy + Ord + Default>(values: &mut [T]) -> T {
    values.sort_unstable_by(|a, b| b.cmp(a));
    values.get(majority(values.len()) - 1).copied().unwrap_or_default()
}

/// Returns the quorum index of a joint configuration, which is the lower of the quorum indexes of
/// its two voter sets (paper, section 6: "agreement requires separate majorities from both").
#[must_use]
pub fn joint_quorum_index<T: Ord>(incoming: T, outgoing: T) -> T {
    incoming.min(outgoing)
}

/// The result of an election, given the votes so far (paper, section 5.2).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum VoteResult {
    Won,
    /// Too many voters rejected the candidate for it to win.
    Lost,
    /// The result depends on the outstanding votes.
    Open,
}

/// The result of an election, given the numbers of voters, granted votes and rejections.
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

/// Returns the election result in a joint configuration. A candidate must win in both voter sets.
#[must_use]
pub const fn joint_vote_result(incoming: VoteResult, outgoing: VoteResult) -> VoteResult {
    match (incoming, outgoing) {
        (VoteResult::Won, VoteResult::Won) => VoteResult::Won,
        (VoteResult::Lost, _) | (_, VoteResult::Lost) => VoteResult::Lost,
        _ => VoteResult::Open,
    }
}

/// The replication status of an entry within one voter set.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Half {
    /// Voters that are known to have the entry.
    pub have: Vec<PeerId>,
    /// Voters that are not known to have the entry.
    pub lack: Vec<PeerId>,
    /// The size of a majority of this set.
    pub needed: usize,
}

impl Half {
    fn new(voters: &[PeerId], index: LogIndex, matched: impl Fn(PeerId) -> LogIndex) -> Self {
        let (have, lack) = voters.iter().partition(|&&voter| matched(voter) >= index);
        Self { have, lack, needed: majority(voters.len()) }
    }

    /// Whether a majority of this voter set has the entry.
    #[must_use]
    pub fn is_reached(&self) -> bool {
        self.have.len() >= self.needed
    }
}

/// The replication status of an entry, which shows whether a quorum has it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct EntryQuorum {
    /// The status in the current voter set. In a joint configuration, this is the new set.
    pub incoming: Half,
    /// The status in the old voter set, or `None` if the configuration is not joint.
    pub outgoing: Option<Half>,
}

impl EntryQuorum {
    /// Computes which voters have the entry at `index`. `matched` returns each voter's match index.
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
mod tests;
