//! Checks whether the cluster can carry out a request now. Each check fails with the reason that a
//! disabled command shows.

use frames::{ProcessStatus, StoreFrame};
use types::{
    id::StoreId,
    quorum::is_majority,
    raft::Preset,
    store::{PeerMeta, Region},
};

use crate::cluster::{Cluster, disabled_reason::DisabledReason, is_alive};

impl<'a> Cluster<'a> {
    pub(crate) fn shown_region(self) -> Result<&'a Region, DisabledReason> {
        self.region().ok_or(DisabledReason::NotOpen)
    }

    pub(crate) fn region_leader(self) -> Result<StoreId, DisabledReason> {
        self.leader().map(|leader| leader.id).ok_or(DisabledReason::NoLeader)
    }

    /// Returns the leader's store, or an error if there is no leader or `store` is the leader.
    pub(crate) fn leader_other_than(self, store: StoreId) -> Result<StoreId, DisabledReason> {
        match self.region_leader()? {
            leader if leader == store => Err(DisabledReason::IsLeader),
            leader => Ok(leader),
        }
    }

    /// The peer on `store`, if it is a voter.
    pub(crate) fn voter_on(
        self,
        region: &Region,
        store: StoreId,
    ) -> Result<PeerMeta, DisabledReason> {
        match peer_on(region, store)? {
            peer if self.learners().contains(&peer.id) => Err(DisabledReason::Learner),
            peer => Ok(peer),
        }
    }

    pub(crate) fn ensure_up(self, store: StoreId) -> Result<(), DisabledReason> {
        match self.process_state(store) {
            Some(status) if is_alive(&status) => Ok(()),
            Some(ProcessStatus::Starting) => Err(DisabledReason::Starting),
            Some(_) | None => Err(DisabledReason::Down),
        }
    }

    pub(crate) fn ensure_down(self, store: StoreId) -> Result<(), DisabledReason> {
        match self.process_state(store) {
            Some(ProcessStatus::Crashed | ProcessStatus::Stopped(_)) => Ok(()),
            Some(ProcessStatus::Starting) => Err(DisabledReason::Starting),
            _ => Err(DisabledReason::Up),
        }
    }

    /// Checks that the store is running and not paused.
    pub(crate) fn ensure_not_paused(self, store: StoreId) -> Result<(), DisabledReason> {
        self.ensure_up(store)?;
        match self.process_state(store) {
            Some(ProcessStatus::Paused) => Err(DisabledReason::Paused),
            _ => Ok(()),
        }
    }

    pub(crate) fn ensure_scheduler_up(self) -> Result<(), DisabledReason> {
        match self.process_state(StoreId::SCHEDULER) {
            None => Err(DisabledReason::NoScheduler),
            Some(status) if is_alive(&status) => Ok(()),
            Some(ProcessStatus::Starting) => Err(DisabledReason::SchedulerStarting),
            Some(_) => Err(DisabledReason::SchedulerDown),
        }
    }

    pub(crate) fn ensure_leader_has_quorum(self, leader: StoreId) -> Result<(), DisabledReason> {
        if self.frame.is_some_and(|frame| frame.reaches_quorum(leader)) {
            Ok(())
        } else {
            Err(DisabledReason::NoQuorum)
        }
    }

    /// Checks that the cluster supports membership changes.
    pub(crate) fn ensure_membership_can_change(self) -> Result<(), DisabledReason> {
        if self.settings().dialect().fixed_membership {
            Err(DisabledReason::FixedMembers)
        } else {
            Ok(())
        }
    }

    /// Checks that the cluster supports splits.
    pub(crate) fn ensure_range_can_change(self) -> Result<(), DisabledReason> {
        if self.settings().preset == Preset::Mit6824 {
            Err(DisabledReason::FixedRange)
        } else {
            Ok(())
        }
    }

    pub(crate) fn ensure_can_add_peer(
        self,
        region: &Region,
        store: StoreId,
    ) -> Result<(), DisabledReason> {
        if region.peer_on(store).is_some() {
            return Err(DisabledReason::HasPeer);
        }
        self.ensure_membership_can_change()?;
        self.ensure_scheduler_up()?;
        self.ensure_not_paused(store)
    }

    pub(crate) fn ensure_voters_can_change(self) -> Result<StoreId, DisabledReason> {
        self.ensure_membership_can_change()?;
        match self.joint() {
            Some(_) => Err(DisabledReason::Changing),
            None => self.region_leader(),
        }
    }

    /// Checks that a majority of `voters` is running.
    pub(crate) fn ensure_majority_running(self, voters: &[StoreId]) -> Result<(), DisabledReason> {
        let existing = voters.iter().filter(|voter| self.store(**voter).is_some());
        if !is_majority(existing.count(), voters.len()) {
            return Err(DisabledReason::VotersGone);
        }
        if is_majority(self.count_running_voters(voters), voters.len()) {
            Ok(())
        } else {
            Err(DisabledReason::TooFewLeft)
        }
    }

    /// Checks that a quorum would still be running without the peer on `store`. Otherwise the
    /// leader rejects the change.
    pub(crate) fn ensure_safe_to_remove(self, store: StoreId) -> Result<(), DisabledReason> {
        let mut others = self.voting_stores();
        others.retain(|other| *other != store);
        self.ensure_majority_running(&others)
    }

    /// Checks that `store` can be drained: each of its replicas must either be movable to another
    /// store or exceed its region's replica target.
    pub(crate) fn ensure_drainable(self, store: StoreId) -> Result<(), DisabledReason> {
        self.ensure_scheduler_up()?;
        self.ensure_membership_can_change()?;
        if !self.settings().repair {
            return Err(DisabledReason::NoRepair);
        }
        let frame = self.frame.ok_or(DisabledReason::NotOpen)?;
        let max_replicas = frame.settings.scheduler_options().max_replicas;
        let is_target = |other: &StoreFrame| {
            other.id != store
                && is_alive(&other.status)
                && !self.pending.draining.contains(&other.id)
        };
        let is_stuck = |region: &Region| {
            let mut others = frame.stores.iter().filter(|other| is_target(other));
            region.peer_on(store).is_some()
                && region.peers.len() as u64 <= max_replicas
                && others.all(|other| region.peer_on(other.id).is_some())
        };
        if frame.regions.iter().any(|other| is_stuck(&other.region)) {
            Err(DisabledReason::NoTargetStore)
        } else {
            Ok(())
        }
    }
}

pub(crate) fn peer_on(region: &Region, store: StoreId) -> Result<PeerMeta, DisabledReason> {
    region.peer_on(store).ok_or(DisabledReason::NoPeer)
}
