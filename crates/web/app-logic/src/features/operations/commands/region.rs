//! Commands for the currently displayed region.
//!
//! Requests go to the scheduler if it is running, because it allocates IDs for new peers and
//! regions and orders the steps safely. Without the scheduler, commands that need a new ID are
//! disabled, and the others are sent directly to a peer.

use bytes::Bytes;
use types::{
    action::Action,
    frame::ProcessStatus,
    id::{RegionId, StoreId},
    permission::Permission,
    raft::Role,
    scheduler::{OperatorRequest, OperatorStep},
    store::{AdminCommand, AdminRequest, PeerMeta, Region},
};

use crate::{
    Model, Msg, Overlay,
    cluster::{Cluster, is_alive, is_majority},
    commands::{CANCEL_OPERATOR, CHANGE_VOTERS, Definition, DisabledReason, StoreCommand},
};

/// The commands for the whole region.
pub static REGION_COMMANDS: &[&Definition] = &[
    &MEMBERSHIP,
    &CHANGE_VOTERS,
    &SPLIT,
    &crate::commands::MERGE,
    &COMPACT,
    &CANCEL_OPERATOR,
    &crate::commands::RECOVER,
];
/// The commands for a store that has a peer of the region, most common first.
pub static PEER_COMMANDS: &[&StoreCommand] =
    &[&TRANSFER_LEADER, &CAMPAIGN, &SEND_SNAPSHOT, &REMOVE_PEER];
/// The commands for a store that has no peer of the region.
pub static NO_PEER_COMMANDS: &[&StoreCommand] = &[&ADD_PEER];

/// Opens the menu of membership changes.
pub static MEMBERSHIP: Definition = Definition {
    id: "membership",
    icon: "client",
    label: "region-membership",
    ..Definition::new(|state, ()| {
        // The menu can also add a store, so either permission is enough.
        let options = &state.session.setup.options;
        match options.allows(Permission::Regions) || options.allows(Permission::Stores) {
            true => Ok(Msg::Open(Overlay::MembershipMenu)),
            false => Err(DisabledReason::NotAllowed),
        }
    })
};

/// Opens the form that asks for a split key.
pub static SPLIT: Definition = Definition {
    id: "split",
    allowed_by: Some(Permission::Regions),
    icon: "split",
    label: "region-split",
    shortcut: "S",
    ..Definition::new(|state, ()| match state.split_action("") {
        Ok(_) | Err(DisabledReason::NoKeys) => Ok(Msg::Open(Overlay::Split)),
        Err(reason) => Err(reason),
    })
};

/// Compacts the log: removes every applied entry.
pub static COMPACT: Definition = Definition {
    id: "compact",
    allowed_by: Some(Permission::Regions),
    icon: "compact",
    label: "region-compact",
    shortcut: "C",
    ..Definition::new(|state, ()| {
        let region = state.cluster().shown_region()?.id;
        let leader = state.cluster().region_leader()?;
        let command = AdminCommand::CompactLog { keep: 0 };
        Ok(Msg::Act(admin_action(leader, region, command)))
    })
};

/// Transfers leadership to the peer on a store.
pub static TRANSFER_LEADER: StoreCommand = StoreCommand {
    id: "lead",
    allowed_by: Some(Permission::Transfer),
    icon: "transfer",
    label: "region-lead",
    shortcut: "T",
    ..Definition::new(|state, to| {
        let region = state.cluster().shown_region()?;
        let peer = state.cluster().voter_on(region, to)?.id;
        state.cluster().ensure_not_paused(to)?;
        state.cluster().leader_other_than(to)?;
        let region = region.id;
        Ok(Msg::Act(match state.admin_request_route()? {
            Route::Scheduler => {
                let request = OperatorRequest::TransferLeader { region, to };
                Action::Operator { request }
            }
            Route::Leader(leader) => {
                admin_action(leader, region, AdminCommand::TransferLeader { to: peer })
            }
        }))
    })
};

/// Starts an election: the peer on a store campaigns at once.
pub static CAMPAIGN: StoreCommand = StoreCommand {
    id: "campaign",
    allowed_by: Some(Permission::Campaign),
    icon: "bolt",
    label: "region-campaign",
    shortcut: "E",
    ..Definition::new(|state, store| {
        let region = state.cluster().shown_region()?;
        state.cluster().voter_on(region, store)?;
        state.cluster().ensure_not_paused(store)?;
        // Check the store's own role, because a deposed leader may still act as the leader.
        match state.cluster().store(store).map(|own| (own.peer, own.role)) {
            Some((None, _)) => Err(DisabledReason::PeerPending),
            Some((_, Role::Leader)) => Err(DisabledReason::IsLeader),
            _ => Ok(Msg::Act(admin_action(store, region.id, AdminCommand::Campaign))),
        }
    })
};

/// Makes the leader send a snapshot to a store. If that store is the leader, picks a follower.
pub static SEND_SNAPSHOT: StoreCommand = StoreCommand {
    id: "snapshot",
    allowed_by: Some(Permission::Regions),
    icon: "snapshot",
    label: "region-snapshot",
    ..Definition::new(|state, store| {
        let to = match state.cluster().region_leader() == Ok(store) {
            true => state.default_snapshot_receiver(),
            false => store,
        };
        state.snapshot_action(to).map(Msg::Act)
    })
};

/// Adds a peer on a store.
pub static ADD_PEER: StoreCommand = StoreCommand {
    id: "add-peer",
    allowed_by: Some(Permission::Regions),
    icon: "plus",
    label: "region-add",
    ..Definition::new(|state, store| {
        let region = state.cluster().shown_region()?;
        state.cluster().ensure_can_add_peer(region, store)?;
        let settings = state.cluster().settings();
        let max_replicas = settings.scheduler_options().max_replicas;
        if settings.repair && region.peers.len() as u64 >= max_replicas {
            return Err(DisabledReason::EnoughReplicas);
        }
        let region = region.id;
        let request = OperatorRequest::AddPeer { region, store };
        Ok(Msg::Act(Action::Operator { request }))
    })
};

/// Starts moving a peer by opening its store's menu, where the user picks the target store.
pub static MOVE_PEER: StoreCommand = StoreCommand {
    id: "move-peer",
    allowed_by: Some(Permission::Regions),
    icon: "move",
    label: "region-move-from",
    ..Definition::new(|state, from| {
        let others = state.cluster().stores().into_iter().filter(|to| *to != from);
        let mut moves = others.map(|to| state.move_peer_action(from, to));
        peer_on(state.cluster().shown_region()?, from)?;
        state.cluster().ensure_membership_can_change()?;
        state.cluster().ensure_scheduler_up()?;
        // Report any remaining failure as `NoTargetStore`. The original reason refers to a target
        // store, and the menu would wrongly show it as a problem with `from`.
        moves.find(Result::is_ok).ok_or(DisabledReason::NoTargetStore)??;
        Ok(Msg::Open(Overlay::StoreMenu(from)))
    })
};

/// Removes the peer on a store.
pub static REMOVE_PEER: StoreCommand = StoreCommand {
    id: "remove-peer",
    allowed_by: Some(Permission::Regions),
    icon: "x",
    label: "region-remove",
    ..Definition::new(|state, store| {
        let region = state.cluster().shown_region()?;
        let peer = peer_on(region, store)?;
        if region.peers.len() < 2 {
            return Err(DisabledReason::OnlyPeer);
        }
        state.cluster().ensure_membership_can_change()?;
        state.cluster().ensure_safe_to_remove(store)?;
        let region = region.id;
        match state.admin_request_route()? {
            Route::Scheduler => {
                let request = OperatorRequest::RemovePeer { region, store };
                Ok(Msg::Act(Action::Operator { request }))
            }
            // Do not let the leader remove itself, because the region would have no leader until
            // the next election.
            Route::Leader(leader) if leader == store => Err(DisabledReason::IsLeader),
            Route::Leader(leader) => {
                let step = OperatorStep::RemovePeer { peer };
                Ok(Msg::Act(admin_action(leader, region, AdminCommand::Step(step))))
            }
        }
    })
};

/// Where membership changes and leader transfers are sent.
enum Route {
    Scheduler,
    Leader(StoreId),
}

impl Model {
    /// Returns the action that moves a peer of the displayed region from one store to another.
    ///
    /// # Errors
    ///
    /// Returns the reason if the move is not possible now.
    pub fn move_peer_action(&self, from: StoreId, to: StoreId) -> Result<Action, DisabledReason> {
        let region = self.cluster().shown_region()?;
        peer_on(region, from)?;
        self.cluster().ensure_can_add_peer(region, to)?;
        let region = region.id;
        let request = OperatorRequest::MovePeer { region, from, to };
        Ok(Action::Operator { request })
    }

    /// Returns the action that splits the displayed region at `key`, or in half if `key` is empty.
    ///
    /// # Errors
    ///
    /// Returns the reason if the split is not possible now.
    pub fn split_action(&self, key: &str) -> Result<Action, DisabledReason> {
        let region = self.cluster().shown_region()?;
        self.cluster().ensure_scheduler_up()?;
        let key = (!key.is_empty()).then(|| Bytes::copy_from_slice(key.as_bytes()));
        if let Some(key) = &key
            && (!region.contains(key) || *key == region.start)
        {
            return Err(DisabledReason::KeyOutside);
        }
        if key.is_none()
            && self.cluster().reported_region().is_some_and(|entry| entry.size == Some(0))
        {
            return Err(DisabledReason::NoKeys);
        }
        let region = region.id;
        let request = OperatorRequest::Split { region, key };
        Ok(Action::Operator { request })
    }

    pub(crate) fn snapshot_action(&self, store: StoreId) -> Result<Action, DisabledReason> {
        let region = self.cluster().shown_region()?;
        let to = peer_on(region, store)?.id;
        let leader = self.cluster().leader_other_than(store)?;
        self.cluster().ensure_quorum_without(region, store)?;
        let command = AdminCommand::SendSnapshot { to };
        Ok(admin_action(leader, region.id, command))
    }

    fn admin_request_route(&self) -> Result<Route, DisabledReason> {
        match self.cluster().ensure_scheduler_up() {
            Ok(()) => Ok(Route::Scheduler),
            Err(_) => Ok(Route::Leader(self.cluster().region_leader()?)),
        }
    }
}

impl<'a> Cluster<'a> {
    pub(crate) fn shown_region(self) -> Result<&'a Region, DisabledReason> {
        self.region().ok_or(DisabledReason::NotOpen)
    }

    fn ensure_can_add_peer(self, region: &Region, store: StoreId) -> Result<(), DisabledReason> {
        if region.peer_on(store).is_some() {
            return Err(DisabledReason::HasPeer);
        }
        self.ensure_membership_can_change()?;
        self.ensure_scheduler_up()?;
        self.ensure_not_paused(store)
    }

    /// Checks that the cluster supports membership changes.
    pub(crate) fn ensure_membership_can_change(self) -> Result<(), DisabledReason> {
        match self.settings().dialect().fixed_membership {
            true => Err(DisabledReason::FixedMembers),
            false => Ok(()),
        }
    }

    /// The peer on `store`, if it is a voter.
    fn voter_on(self, region: &Region, store: StoreId) -> Result<PeerMeta, DisabledReason> {
        match peer_on(region, store)? {
            peer if self.learners().contains(&peer.id) => Err(DisabledReason::Learner),
            peer => Ok(peer),
        }
    }

    /// Checks that the region can commit without the peer on `store`. Sending a snapshot manually
    /// requires this, because the snapshot must be ahead of the receiver's log, so the other peers
    /// have to commit new entries first.
    fn ensure_quorum_without(self, region: &Region, store: StoreId) -> Result<(), DisabledReason> {
        let stores = region.peers.iter().map(|peer| peer.store);
        let others: Vec<StoreId> = stores.filter(|other| *other != store).collect();
        match self.has_quorum(&others) {
            true => Ok(()),
            false => Err(DisabledReason::NeededForQuorum),
        }
    }

    /// Checks that a quorum would still be running without the peer on `store`. Otherwise the
    /// leader rejects the change.
    fn ensure_safe_to_remove(self, store: StoreId) -> Result<(), DisabledReason> {
        let mut others = self.voting_stores();
        others.retain(|other| *other != store);
        self.ensure_majority_running(&others)
    }

    /// Checks that a majority of `voters` is running.
    pub(crate) fn ensure_majority_running(self, voters: &[StoreId]) -> Result<(), DisabledReason> {
        let existing = voters.iter().filter(|voter| self.store(**voter).is_some());
        if !is_majority(existing.count(), voters.len()) {
            return Err(DisabledReason::VotersGone);
        }
        match is_majority(self.count_running_voters(voters), voters.len()) {
            true => Ok(()),
            false => Err(DisabledReason::TooFewLeft),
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

    /// Checks that the scheduler can act now: it must reach the leader, and the region must be able
    /// to commit.
    ///
    /// # Errors
    ///
    /// Returns the reason why the scheduler cannot act.
    pub(crate) fn ensure_scheduler_can_act(self) -> Result<(), DisabledReason> {
        if self.process_state(StoreId::SCHEDULER) == Some(ProcessStatus::Paused) {
            return Err(DisabledReason::SchedulerPaused);
        }
        if self.is_scheduler_isolated() {
            return Err(DisabledReason::SchedulerCut);
        }
        let leader = self.region_leader()?;
        let ways = [(leader, StoreId::SCHEDULER), (StoreId::SCHEDULER, leader)];
        if ways.iter().any(|way| self.blocked_links().contains(way)) {
            return Err(DisabledReason::SchedulerCut);
        }
        let all = self.stores();
        let mut groups = self.active_partition().iter();
        let group = groups.find(|group| group.contains(&leader));
        match self.has_quorum(group.unwrap_or(&all)) {
            true => Ok(()),
            false => Err(DisabledReason::NoQuorum),
        }
    }

    pub(crate) fn ensure_up(self, store: StoreId) -> Result<(), DisabledReason> {
        match self.process_state(store) {
            Some(status) if is_alive(&status) => Ok(()),
            Some(ProcessStatus::Starting) => Err(DisabledReason::Starting),
            Some(_) | None => Err(DisabledReason::Down),
        }
    }

    /// Checks that the store is running and not paused.
    fn ensure_not_paused(self, store: StoreId) -> Result<(), DisabledReason> {
        self.ensure_up(store)?;
        match self.process_state(store) {
            Some(ProcessStatus::Paused) => Err(DisabledReason::Paused),
            _ => Ok(()),
        }
    }

    pub(crate) fn region_leader(self) -> Result<StoreId, DisabledReason> {
        let leader = self.leader().map(|leader| leader.id);
        leader.ok_or(DisabledReason::NoLeader)
    }

    /// Returns the leader's store, or an error if there is no leader or `store` is the leader.
    fn leader_other_than(self, store: StoreId) -> Result<StoreId, DisabledReason> {
        match self.region_leader()? {
            leader if leader == store => Err(DisabledReason::IsLeader),
            leader => Ok(leader),
        }
    }
}

fn peer_on(region: &Region, store: StoreId) -> Result<PeerMeta, DisabledReason> {
    region.peer_on(store).ok_or(DisabledReason::NoPeer)
}

pub(crate) fn admin_action(store: StoreId, region: RegionId, command: AdminCommand) -> Action {
    let request = AdminRequest { region, command };
    Action::Admin { store, request }
}
