//! The members of a group, and which membership follows from a change (paper, section 6; thesis,
//! chapter 4; etcd: `confchange`).
//!
//! Every majority before a change shares a peer with every majority after it. So two leaders cannot
//! be elected in one term, although peers apply the change at different times. For this, only one
//! change may be in progress.

use serde::Serialize;
use types::id::PeerId;
use types::raft::{ConfChange, ConfState, SingleChange, Transition};
use types::sort;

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
    /// Checks a membership from a disk or a snapshot.
    pub(crate) fn new(mut state: ConfState) -> Result<Self, ConfigError> {
        for list in lists(&mut state) {
            sort::ascending(list);
            if let Some(pair) = list.windows(2).find(|pair| pair[0] == pair[1]) {
                return Err(ConfigError::RepeatedVoter { voter: pair[0] });
            }
            if list.first() == Some(&PeerId::ZERO) {
                return Err(ConfigError::ZeroPeer);
            }
        }
        let twice = |peer: &&PeerId| state.is_voter(**peer);
        if let Some(&peer) = state.learners.iter().find(twice) {
            return Err(ConfigError::VotingLearner { peer });
        }
        let stray = |peer: &&PeerId| !state.outgoing.contains(peer);
        if let Some(&peer) = state.learners_next.iter().find(stray) {
            return Err(ConfigError::VotingLearner { peer });
        }
        let demoted_twice = |peer: &&PeerId| state.voters.contains(peer);
        if let Some(&peer) = state.learners_next.iter().find(demoted_twice) {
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
        self.voter_sets(peer)
            != VoterSets {
                incoming: false,
                outgoing: false,
            }
    }

    pub(crate) fn contains(&self, peer: PeerId) -> bool {
        // A linear search: groups are small, and the peer is nearly always a voter.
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
        sort::ascending(&mut members);
        members.dedup();
        members
    }

    /// The voters of both sets, sorted.
    pub(crate) fn voters(&self) -> Vec<PeerId> {
        let mut voters = [&self.state.voters[..], &self.state.outgoing].concat();
        sort::ascending(&mut voters);
        voters.dedup();
        voters
    }

    /// The membership after `change`, or an error if the change does not fit this one.
    pub(crate) fn after(&self, change: &ConfChange) -> Result<Self, ConfChangeError> {
        if change.is_leave_joint() {
            return self.leave_joint();
        }
        if self.is_joint() {
            return Err(ConfChangeError::StillJoint);
        }
        let mut next = self.clone();
        if change.enters_joint() {
            next.state.outgoing.clone_from(&self.state.voters);
            next.state.auto_leave = change.transition != Transition::JointExplicit;
        }
        for &single in &change.changes {
            next.take_step(single);
        }
        // TinyKV removes the last voter to delete a group. But a group with members needs a voter.
        let lives_on = next.is_joint() || !next.state.learners.is_empty();
        if lives_on && next.state.voters.is_empty() {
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
            insert(&mut next.state.learners, peer);
        }
        Ok(next)
    }

    /// Applies one step of a change. Peer 0 marks a step that was cancelled (TinyKV, etcd). An
    /// outgoing voter cannot be a learner at the same time, so it becomes one when the joint
    /// configuration is left.
    fn take_step(&mut self, change: SingleChange) {
        let state = &mut self.state;
        match change {
            _ if change.peer() == PeerId::ZERO => {}
            SingleChange::AddVoter(peer) => {
                remove(&mut state.learners, peer);
                remove(&mut state.learners_next, peer);
                insert(&mut state.voters, peer);
            }
            SingleChange::AddLearner(peer) => {
                remove(&mut state.voters, peer);
                if state.outgoing.contains(&peer) {
                    insert(&mut state.learners_next, peer);
                } else {
                    insert(&mut state.learners, peer);
                }
            }
            SingleChange::Remove(peer) => {
                remove(&mut state.voters, peer);
                remove(&mut state.learners, peer);
                remove(&mut state.learners_next, peer);
            }
        }
    }
}

fn lists(state: &mut ConfState) -> [&mut Vec<PeerId>; 4] {
    [
        &mut state.voters,
        &mut state.learners,
        &mut state.outgoing,
        &mut state.learners_next,
    ]
}

fn insert(list: &mut Vec<PeerId>, peer: PeerId) {
    if let Err(at) = list.binary_search(&peer) {
        list.insert(at, peer);
    }
}

fn remove(list: &mut Vec<PeerId>, peer: PeerId) {
    list.retain(|&other| other != peer);
}

#[cfg(test)]
#[path = "membership/tests.rs"]
mod tests;
