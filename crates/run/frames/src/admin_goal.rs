//! What an administrative request is meant to achieve, and whether the cluster shows it.

use crate::{RegionFrame, action::Action};
use bytes::Bytes;
use types::{
    id::{PeerId, RegionId, StoreId},
    scheduler::{OperatorRequest, OperatorStep},
    store::{AdminCommand, Region},
};

/// The effect that a request has on its region.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AdminGoal {
    /// The store has a peer, which need not vote.
    Member(StoreId),
    Voter(StoreId),
    NoPeer(StoreId),
    Moved {
        from: StoreId,
        to: StoreId,
    },
    Voters(Vec<StoreId>),
    Leader(StoreId),
    /// The region ends at this key, or at any earlier key for `None`.
    Split(Option<Bytes>),
    MergedInto(RegionId),
    Compacted,
    /// The store installs a snapshot.
    Snapshot(StoreId),
}

impl AdminGoal {
    /// Returns `None` if the recipient's response already is the result of `action`.
    #[must_use]
    pub fn of(action: &Action, region: &Region) -> Option<Self> {
        let store_of = |peer: PeerId| region.peer(peer).map(|peer| peer.store);
        Some(match action {
            Action::Admin { request, .. } => match &request.command {
                AdminCommand::TransferLeader { to } => Self::Leader(store_of(*to)?),
                AdminCommand::SendSnapshot { to } => Self::Snapshot(store_of(*to)?),
                AdminCommand::CompactLog { .. } => Self::Compacted,
                AdminCommand::AddVoter { store } => Self::Voter(*store),
                AdminCommand::ChangeVoters { voters } => Self::Voters(voters.clone()),
                AdminCommand::Step(step) => Self::of_step(step),
                _ => return None,
            },
            Action::Operator { request } => match *request {
                OperatorRequest::AddPeer { store, .. } => Self::Voter(store),
                OperatorRequest::RemovePeer { store, .. } => Self::NoPeer(store),
                OperatorRequest::MovePeer { from, to, .. } => Self::Moved { from, to },
                OperatorRequest::TransferLeader { to, .. } => Self::Leader(to),
                OperatorRequest::Split { ref key, .. } => Self::Split(key.clone()),
                OperatorRequest::Merge { target, .. } => Self::MergedInto(target),
                _ => return None,
            },
            _ => return None,
        })
    }

    fn of_step(step: &OperatorStep) -> Self {
        match step {
            OperatorStep::AddLearner { peer } => Self::Member(peer.store),
            OperatorStep::AddPeer { peer } | OperatorStep::PromoteLearner { peer } => {
                Self::Voter(peer.store)
            }
            OperatorStep::RemovePeer { peer } => Self::NoPeer(peer.store),
            OperatorStep::TransferLeader { to } => Self::Leader(to.store),
            OperatorStep::Split { key } => Self::Split(key.clone()),
            OperatorStep::Merge { target } => Self::MergedInto(*target),
        }
    }

    #[must_use]
    pub const fn changes_members(&self) -> bool {
        matches!(
            self,
            Self::Member(_)
                | Self::Voter(_)
                | Self::NoPeer(_)
                | Self::Moved { .. }
                | Self::Voters(_)
        )
    }

    /// The store that gets a replica.
    #[must_use]
    pub const fn new_member(&self) -> Option<StoreId> {
        match self {
            Self::Member(store) | Self::Voter(store) | Self::Moved { to: store, .. } => {
                Some(*store)
            }
            _ => None,
        }
    }

    /// Whether the region has changed from `before` to `now` as intended. Transfers, merges,
    /// compactions and snapshots leave no lasting trace in a region, so only facts show them.
    #[must_use]
    pub fn is_shown_by(&self, before: &Region, now: &RegionFrame) -> bool {
        let region = &now.region;
        let has_peer = |store: &StoreId| region.peer_on(*store).is_some();
        let is_voter = |store: &StoreId| {
            region.peer_on(*store).is_some_and(|peer| !now.learners.contains(&peer.id))
        };
        let has_new_members = region.epoch.conf_ver > before.epoch.conf_ver && now.joint.is_none();
        match self {
            Self::Member(store) => has_new_members && has_peer(store),
            Self::Voter(store) => has_new_members && is_voter(store),
            Self::NoPeer(store) => has_new_members && !has_peer(store),
            Self::Moved { from, to } => has_new_members && is_voter(to) && !has_peer(from),
            Self::Voters(voters) => {
                let count = region.peers.iter().filter(|peer| is_voter(&peer.store)).count();
                has_new_members && count == voters.len() && voters.iter().all(is_voter)
            }
            Self::Split(key) => {
                let has_shrunk = !region.end.is_empty() && before.contains(&region.end);
                has_shrunk && key.as_ref().is_none_or(|key| region.end == *key)
            }
            Self::Leader(_) | Self::MergedInto(_) | Self::Compacted | Self::Snapshot(_) => false,
        }
    }
}
