//! Membership changes (thesis, chapter 4). As in etcd, a change takes effect when its entry is
//! applied.

use types::codec;
use types::id::PeerId;
use types::raft::{
    ConfChange, ConfState, Entry, EntryKind, LogIndex, LogPosition, RaftFact, Role, RoleReason,
    TransferEnd,
};

use crate::Bug;
use crate::error::{ConfChangeError, ProposeError};
use crate::membership::{Membership, VoterSets};
use crate::peer::Peer;
use crate::progress::Progress;
use crate::rules::ChangeCheck;

/// Decodes the membership change in `entry`. Returns `None` if the entry is of another kind or
/// cannot be decoded.
#[must_use]
pub fn decode_conf_change(entry: &Entry) -> Option<ConfChange> {
    match entry.kind {
        EntryKind::ConfChange => codec::decode(&entry.data).ok(),
        EntryKind::Normal | EntryKind::NoOp => None,
    }
}

impl Peer {
    /// Appends a membership change. Fails if an earlier change has not been applied yet.
    pub(crate) fn propose_conf_change(
        &mut self,
        change: &ConfChange,
    ) -> Result<LogPosition, ProposeError> {
        self.check_accepts_proposals()?;
        let check = ChangeCheck { pending: self.pending_change, applied: self.applied };
        if !(self.rules.may_propose_conf_change)(&check) {
            return Err(ProposeError::ChangePending { index: check.pending });
        }
        self.membership.with_change(change)?;
        Ok(self.append_conf_change(change))
    }

    fn append_conf_change(&mut self, change: &ConfChange) -> LogPosition {
        if self.is_bug_free {
            assert!(
                self.applied >= self.pending_change,
                "{} appends {change:?} with applied {} and a change pending at {}",
                self.id,
                self.applied,
                self.pending_change
            );
        }
        let data = codec::encode(change).into();
        let position = self.append_as_leader(EntryKind::ConfChange, data);
        self.pending_change = position.index;
        position
    }

    pub(crate) fn apply_conf_change(
        &mut self,
        change: &ConfChange,
    ) -> Result<ConfState, ConfChangeError> {
        if self.applied < self.log.truncated().index {
            return Err(ConfChangeError::BehindSnapshot);
        }
        let membership = self.membership.with_change(change)?;
        self.set_membership(membership);
        Ok(self.membership.state().clone())
    }

    pub(crate) fn set_membership(&mut self, membership: Membership) {
        let learners = &membership.state().learners;
        assert!(
            learners.iter().all(|&learner| !membership.is_voter(learner)),
            "a learner is also a voter in {membership:?}"
        );
        self.membership = membership;
        self.voter_sets = self.voter_sets_of(self.id);
        self.report_membership();
        match self.role {
            Role::Leader => self.sync_followers_with_membership(),
            Role::Candidate | Role::PreCandidate if !self.membership.is_voter(self.id) => {
                self.become_follower(self.term(), None, RoleReason::Removed);
            }
            Role::Candidate | Role::PreCandidate | Role::Follower => {}
        }
    }

    /// Returns the voter sets that `member` counts toward. A learner counts toward none (thesis,
    /// section 4.2.1).
    pub(crate) fn voter_sets_of(&self, member: PeerId) -> VoterSets {
        let mut voter_sets = self.membership.voter_sets(member);
        if self.rules.injects(Bug::LearnersCountedInQuorum) {
            voter_sets.incoming |= !voter_sets.outgoing && self.membership.contains(member);
        }
        voter_sets
    }

    pub(crate) fn new_progress(&self, member: PeerId, next: LogIndex) -> Progress {
        Progress::new(member, next, self.voter_sets_of(member))
    }

    /// Updates the leader's progress tracking for the new membership. The commit index may advance,
    /// because a smaller group has a smaller quorum.
    fn sync_followers_with_membership(&mut self) {
        self.assert_leader("track followers");
        let next = self.log.last_index().next();
        let members = self.membership.members();
        self.followers.retain(|follower| members.binary_search(&follower.id()).is_ok());
        for member in members.into_iter().filter(|&member| member != self.id) {
            let voter_sets = self.voter_sets_of(member);
            match self.followers.binary_search_by_key(&member, Progress::id) {
                Ok(at) => self.followers[at].voter_sets = voter_sets,
                Err(at) => self.followers.insert(at, Progress::new(member, next, voter_sets)),
            }
        }
        self.snapshots_wanted.retain(|to| self.membership.contains(*to));
        self.reads.suspend_lease();
        if self.transfer.is_some_and(|transfer| !self.membership.is_voter(transfer.to)) {
            self.end_transfer(TransferEnd::Removed);
        }
        self.advance_commit();
        self.confirm_reads_and_extend_lease();
        if self.config.step_down_on_removal && !self.membership.is_voter(self.id) {
            self.become_follower(self.term(), None, RoleReason::Removed);
        }
    }

    /// Proposes to leave the joint configuration if `auto_leave` is set and the change that created
    /// it has been applied. The proposal is deferred while the leader rejects proposals, for
    /// example during a leadership transfer, when a new entry would keep the transferee from
    /// catching up. In the same situation, etcd drops the proposal and retries later.
    pub(crate) fn maybe_leave_joint(&mut self) {
        let is_due = self.membership.state().auto_leave
            && self.applied >= self.pending_change
            && self.check_accepts_proposals().is_ok();
        if is_due {
            self.append_conf_change(&ConfChange::leave_joint());
        }
    }

    pub(crate) fn report_follower_progress(&mut self, at: usize) {
        self.report_fact(|peer| {
            let follower = &peer.followers[at];
            RaftFact::Progressed {
                peer: follower.id(),
                matched: follower.matched(),
                next: follower.next(),
                kind: follower.kind(),
            }
        });
    }
}
