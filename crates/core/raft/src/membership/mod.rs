//! Group membership and how configuration changes transform it (paper, section 6; thesis, chapter
//! 4; etcd: `confchange`).
//!
//! Every majority before a change overlaps every majority after it, so two leaders cannot be
//! elected in one term even though peers apply the change at different times. This holds only if at
//! most one change is in progress.

use std::borrow::Cow;

use serde::Serialize;
use types::id::PeerId;
use types::raft::{ConfChange, ConfState, SingleChange, Transition};

use crate::error::{ConfChangeError, ConfigError};

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(crate) struct Membership {
    state: ConfState,
}

/// Which voter sets of a membership contain a peer. A normal membership has only the incoming set.
/// A joint one also has the outgoing set, and a quorum needs a majority of each.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize)]
pub(crate) struct VoterSets {
    pub(crate) incoming: bool,
    pub(crate) outgoing: bool,
}

impl Membership {
    /// Validates a membership loaded from disk or from a snapshot.
    pub(crate) fn new(mut state: ConfState) -> Result<Self, ConfigError> {
        for list in peer_lists(&mut state) {
            list.sort();
            if let Some(pair) = list.windows(2).find(|pair| pair[0] == pair[1]) {
                return Err(ConfigError::RepeatedVoter { voter: pair[0] });
            }
            if list.first() == Some(&PeerId::ZERO) {
                return Err(ConfigError::ZeroPeer);
            }
        }
        if let Some(&peer) = state.learners.iter().find(|&&peer| state.is_voter(peer)) {
            return Err(ConfigError::VotingLearner { peer });
        }
        if let Some(&peer) = state.learners_next.iter().find(|peer| !state.outgoing.contains(peer))
        {
            return Err(ConfigError::VotingLearner { peer });
        }
        if let Some(&peer) = state.learners_next.iter().find(|peer| state.voters.contains(peer)) {
            return Err(ConfigError::VotingLearner { peer });
        }
        if state.auto_leave && !state.is_joint() {
            return Err(ConfigError::AutoLeaveWithoutJoint);
        }
        Ok(Self { state })
    }

    pub(crate) fn state(&self) -> &ConfState {
        &self.state
    }

    pub(crate) fn is_joint(&self) -> bool {
        self.state.is_joint()
    }

    pub(crate) fn is_voter(&self, peer: PeerId) -> bool {
        self.voter_sets(peer) != VoterSets { incoming: false, outgoing: false }
    }

    #[inline]
    pub(crate) fn contains(&self, peer: PeerId) -> bool {
        // A linear search is fast enough, because groups are small and the peer is nearly always a
        // voter.
        let state = &self.state;
        state.voters.contains(&peer)
            || state.outgoing.contains(&peer)
            || state.learners.contains(&peer)
    }

    pub(crate) fn voter_sets(&self, peer: PeerId) -> VoterSets {
        VoterSets {
            incoming: self.state.voters.binary_search(&peer).is_ok(),
            outgoing: self.state.outgoing.binary_search(&peer).is_ok(),
        }
    }

    /// All voters and learners, sorted.
    pub(crate) fn members(&self) -> Vec<PeerId> {
        let state = &self.state;
        let mut members = [&state.voters[..], &state.outgoing, &state.learners].concat();
        members.sort();
        members.dedup();
        members
    }

    /// The voters of both sets, sorted.
    pub(crate) fn voters(&self) -> Cow<'_, [PeerId]> {
        if !self.is_joint() {
            return Cow::Borrowed(&self.state.voters);
        }
        let mut voters = [&self.state.voters[..], &self.state.outgoing].concat();
        voters.sort();
        voters.dedup();
        Cow::Owned(voters)
    }

    /// Returns the membership after applying `change`, or an error if the change is invalid.
    pub(crate) fn with_change(&self, change: &ConfChange) -> Result<Self, ConfChangeError> {
        if change.is_leave_joint() {
            return self.leave_joint();
        }
        if self.is_joint() {
            return Err(ConfChangeError::StillJoint);
        }
        let mut next = self.clone();
        if change.is_enter_joint() {
            next.state.outgoing.clone_from(&self.state.voters);
            next.state.auto_leave = change.transition != Transition::JointExplicit;
        }
        for &single in &change.changes {
            next.apply_single_change(single);
        }
        // Allow an empty group, because TinyKV deletes a group by removing its last voter. Any
        // other group needs a voter.
        let has_members = next.is_joint() || !next.state.learners.is_empty();
        if has_members && next.state.voters.is_empty() {
            return Err(ConfChangeError::NoVoters);
        }
        Ok(next)
    }

    fn leave_joint(&self) -> Result<Self, ConfChangeError> {
        if !self.is_joint() {
            return Err(ConfChangeError::NotJoint);
        }
        let mut next = self.clone();
        next.state.outgoing.clear();
        next.state.auto_leave = false;
        for peer in std::mem::take(&mut next.state.learners_next) {
            insert_sorted(&mut next.state.learners, peer);
        }
        Ok(next)
    }

    /// Applies one step of a membership change. As in TinyKV and etcd, a step with peer ID 0 is
    /// treated as canceled. An outgoing voter cannot also be a learner, so its demotion is deferred
    /// until the group leaves the joint configuration.
    fn apply_single_change(&mut self, change: SingleChange) {
        let state = &mut self.state;
        match change {
            _ if change.peer() == PeerId::ZERO => {}
            SingleChange::AddVoter(peer) => {
                remove_from_list(&mut state.learners, peer);
                remove_from_list(&mut state.learners_next, peer);
                insert_sorted(&mut state.voters, peer);
            }
            SingleChange::AddLearner(peer) => {
                remove_from_list(&mut state.voters, peer);
                if state.outgoing.contains(&peer) {
                    insert_sorted(&mut state.learners_next, peer);
                } else {
                    insert_sorted(&mut state.learners, peer);
                }
            }
            SingleChange::Remove(peer) => {
                remove_from_list(&mut state.voters, peer);
                remove_from_list(&mut state.learners, peer);
                remove_from_list(&mut state.learners_next, peer);
            }
        }
    }
}

fn peer_lists(state: &mut ConfState) -> [&mut Vec<PeerId>; 4] {
    [&mut state.voters, &mut state.learners, &mut state.outgoing, &mut state.learners_next]
}

fn insert_sorted(list: &mut Vec<PeerId>, peer: PeerId) {
    if let Err(at) = list.binary_search(&peer) {
        list.insert(at, peer);
    }
}

fn remove_from_list(list: &mut Vec<PeerId>, peer: PeerId) {
    list.retain(|&other| other != peer);
}

#[cfg(test)]
mod tests;
