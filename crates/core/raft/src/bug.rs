//! Fail points: places where a bug can be injected. To read the correct protocol, take every
//! `injects(Bug::…)` to be false.

use types::raft::{Message, MessageBody, Role};

use crate::peer::Peer;

/// A mistake that is made on purpose if it is in [`crate::Rules::bugs`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Bug {
    /// Votes from an earlier term are kept and counted, although the voters may since have voted
    /// for another candidate.
    StaleVotesCounted,
    /// A deposed leader sends its entries once more, with the new term.
    AppendAfterStepDown,
    /// A follower caps its commit index at the end of its log, and not at the end of the append.
    FollowerCommitsLastIndex,
    /// A follower panics on an append that follows a compacted entry.
    PrevIndexUnderflow,
    /// A follower panics instead of rejecting an append that starts beyond its log.
    PanicOnMissingEntry,
    /// A learner's acknowledgments count toward the quorum.
    LearnersCountedInQuorum,
    /// A leader's lease lasts as long as the voters wait, with no margin for clock drift.
    LeaseIgnoresClockDrift,
    /// A leadership transfer never times out, and blocks all proposals.
    TransferNeverAborted,
    /// Committed entries that do not fit in a Ready are never applied.
    CommittedEntriesSkipped,
    /// A peer ignores the membership in a snapshot.
    SnapshotMembershipIgnored,
}

// The mistakes that take more than a line. A correct peer never calls these functions.
impl Peer {
    /// See [`Bug::StaleVotesCounted`].
    pub(crate) fn count_stale_vote(&mut self, message: &Message) {
        if let MessageBody::RequestVoteResponse { granted: true, .. } = message.body
            && matches!(self.role, Role::Candidate | Role::Follower)
        {
            self.count_vote(message.from, true);
        }
    }

    /// See [`Bug::AppendAfterStepDown`].
    pub(crate) fn send_after_stepping_down(&mut self) {
        for at in 0..self.followers.len() {
            let follower = &self.followers[at];
            self.followers[at] = self.new_progress(follower.id(), follower.matched().next());
            self.send_append(at, true);
        }
    }
}
