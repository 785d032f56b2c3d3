//! A simulated administrator. It splits, moves and compacts regions, transfers leadership, sends
//! snapshots, and makes joint membership changes.

use cluster::rng::Rng;
use frames::action::Action;
use types::{
    id::{RegionId, StoreId},
    raft::Role,
    scheduler::{OperatorRequest, OperatorStep},
    store::{AdminCommand, AdminRequest, PeerMeta, Region},
};

use super::{SoakRun, leader_faults::LeaderFault};

/// A command that the simulated operator can issue.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RegionCommand {
    /// Splits a region in half or at a given key.
    Split,
    /// Asks the scheduler to move a peer to another store.
    Move,
    Add,
    Remove,
    /// Transfers leadership, through the scheduler or directly.
    Transfer,
    Compact,
    /// Sends a snapshot to a follower that does not need one.
    Snapshot,
    /// Replaces a peer in a single membership change, using joint consensus.
    ChangeJointly,
    /// Makes a follower start an election.
    Campaign,
    /// Takes a store offline or brings it back online.
    ToggleOffline,
    /// Switches the scheduler's balancing on or off.
    Balance,
    /// Cancels the scheduler operator that is running on the region.
    Cancel,
    /// Merges a region into its right neighbor, through the scheduler or directly.
    Merge,
    /// Makes a follower drop its known leader, so that it can vote immediately.
    ForgetLeader,
    /// Injects a fault that depends on which store leads.
    Disturb(LeaderFault),
}

impl RegionCommand {
    pub(super) const FOR_MANY_REGIONS: [Self; 13] = [
        Self::Split,
        Self::Move,
        Self::Add,
        Self::Remove,
        Self::Transfer,
        Self::Compact,
        Self::Snapshot,
        Self::ChangeJointly,
        Self::Campaign,
        Self::ToggleOffline,
        Self::Balance,
        Self::Cancel,
        Self::Merge,
    ];

    pub(super) const FOR_ONE_REGION: [Self; 4] =
        [Self::Transfer, Self::Compact, Self::Snapshot, Self::Campaign];

    pub(super) const AGAINST_LEADERS: [Self; 4] = [
        Self::ForgetLeader,
        Self::Disturb(LeaderFault::Crash),
        Self::Disturb(LeaderFault::CutLink),
        Self::Disturb(LeaderFault::BlockTransfer),
    ];
}

#[derive(Debug)]
pub(super) struct Operator {
    pub(super) rng: Rng,
    region_commands: Vec<RegionCommand>,
    /// Stores taken offline. Random commands take at most one offline at a time.
    offline: Vec<StoreId>,
}

impl Operator {
    pub(super) fn new(seed: u64, region_commands: Vec<RegionCommand>) -> Self {
        Self { rng: Rng::new(&("operator", seed)), region_commands, offline: Vec::new() }
    }

    pub(super) fn has_no_commands(&self) -> bool {
        self.region_commands.is_empty()
    }

    /// Tracks which stores `action` takes offline or brings online, so that the healing phase can
    /// bring all of them back online.
    pub(super) fn track_offline_stores(&mut self, action: &Action) {
        match action {
            Action::Operator { request: OperatorRequest::TakeOffline { store } } => {
                self.offline.push(*store);
            }
            Action::Operator { request: OperatorRequest::BringOnline { store } } => {
                self.offline.retain(|other| other != store);
            }
            _ => {}
        }
    }
}

/// The store of a region's leader, and the region as that leader sees it.
#[derive(Debug, Clone)]
pub(super) struct RegionLeader {
    pub(super) store: StoreId,
    pub(super) region: Region,
}

impl SoakRun {
    /// Returns the store and region of every peer in the leader role, including stale leaders.
    pub(super) fn region_leaders(&self) -> Vec<RegionLeader> {
        let mut leaders = Vec::new();
        for (store, _) in self.sim.conductor().running_stores() {
            for (region, raft) in self.peers_on_store(store) {
                if raft.role() == Role::Leader {
                    leaders.push(RegionLeader { store, region: region.clone() });
                }
            }
        }
        leaders
    }

    /// Issues a random command to a random region.
    pub(super) fn issue_random_command(&mut self) {
        let leaders = self.region_leaders();
        let command = self.operator.rng.pick(&self.operator.region_commands);
        let leader = self.operator.rng.pick(&leaders);
        let (Some(command), Some(leader)) = (command, leader) else {
            return;
        };
        let region = leader.region.id;
        match command {
            RegionCommand::Split => self.split_region(&leader),
            RegionCommand::Move => self.move_peer(&leader),
            RegionCommand::Add if leader.region.peers.len() <= 3 => {
                if let Some(store) = self.random_store_without_peer(&leader) {
                    self.send_operator_request(OperatorRequest::AddPeer { region, store });
                }
            }
            RegionCommand::Remove if leader.region.peers.len() > 3 => {
                if let Some(PeerMeta { store, .. }) = self.random_peer(&leader) {
                    self.send_operator_request(OperatorRequest::RemovePeer { region, store });
                }
            }
            RegionCommand::Add | RegionCommand::Remove => {}
            RegionCommand::Merge => self.merge_region(&leader, &leaders),
            RegionCommand::Transfer => self.transfer_leader(&leader),
            RegionCommand::Compact => {
                let keep = self.operator.rng.below(6);
                self.send_admin_command(leader.store, region, AdminCommand::CompactLog { keep });
            }
            RegionCommand::Snapshot => {
                if let Some(PeerMeta { id: to, .. }) = self.random_follower(&leader) {
                    self.send_admin_command(
                        leader.store,
                        region,
                        AdminCommand::SendSnapshot { to },
                    );
                }
            }
            RegionCommand::ChangeJointly => self.replace_peer_jointly(&leader),
            RegionCommand::Campaign => {
                if let Some(PeerMeta { store, .. }) = self.random_follower(&leader) {
                    self.send_admin_command(store, region, AdminCommand::Campaign);
                }
            }
            RegionCommand::ForgetLeader => {
                if let Some(PeerMeta { store, .. }) = self.random_follower(&leader) {
                    self.send_admin_command(store, region, AdminCommand::ForgetLeader);
                }
            }
            RegionCommand::Disturb(fault) => self.inject_leader_fault(fault, &leader),
            RegionCommand::ToggleOffline => self.toggle_offline(),
            RegionCommand::Balance => self.toggle_balancing(),
            RegionCommand::Cancel => self.send_operator_request(OperatorRequest::Cancel { region }),
        }
    }

    /// Brings all offline stores back online.
    pub(super) fn bring_stores_online(&mut self) {
        while let Some(store) = self.operator.offline.pop() {
            self.send_operator_request(OperatorRequest::BringOnline { store });
        }
    }

    pub(super) fn send_admin_command(
        &mut self,
        store: StoreId,
        region: RegionId,
        command: AdminCommand,
    ) {
        let request = AdminRequest { region, command };
        self.act(Action::Admin { store, request });
    }

    pub(super) fn send_operator_request(&mut self, request: OperatorRequest) {
        self.act(Action::Operator { request });
    }

    fn random_peer(&mut self, leader: &RegionLeader) -> Option<PeerMeta> {
        self.operator.rng.pick(&leader.region.peers)
    }

    pub(super) fn random_follower(&mut self, leader: &RegionLeader) -> Option<PeerMeta> {
        let mut others = leader.region.peers.clone();
        others.retain(|peer| peer.store != leader.store);
        self.operator.rng.pick(&others)
    }

    /// Picks a random store that has no peer of the region.
    fn random_store_without_peer(&mut self, leader: &RegionLeader) -> Option<StoreId> {
        let mut stores = self.store_ids();
        stores.retain(|store| leader.region.peer_on(*store).is_none());
        self.operator.rng.pick(&stores)
    }

    /// Moves a random peer to another store, and sometimes splits the region at the same time.
    fn move_peer(&mut self, leader: &RegionLeader) {
        let peer = self.random_peer(leader);
        let to = self.random_store_without_peer(leader);
        let (Some(peer), Some(to)) = (peer, to) else {
            return;
        };
        self.send_operator_request(OperatorRequest::MovePeer {
            region: leader.region.id,
            from: peer.store,
            to,
        });
        if self.operator.rng.chance(300) {
            self.split_region(leader);
        }
    }

    pub(super) fn split_region(&mut self, leader: &RegionLeader) {
        let region = leader.region.id;
        let keys = u64::from(self.plan.clients.keys);
        let random_key = format!("k{:03}", self.operator.rng.below(keys));
        let key = self.operator.rng.chance(600).then(|| random_key.into());
        if self.operator.rng.chance(500) {
            self.send_operator_request(OperatorRequest::Split { region, key });
        } else {
            let step = OperatorStep::Split { key };
            self.send_admin_command(leader.store, region, AdminCommand::Step(step));
        }
    }

    pub(super) fn transfer_leader(&mut self, leader: &RegionLeader) {
        let region = leader.region.id;
        let Some(to) = self.random_follower(leader) else {
            return;
        };
        if self.operator.rng.chance(500) {
            self.send_operator_request(OperatorRequest::TransferLeader { region, to: to.store });
        } else {
            self.send_admin_command(
                leader.store,
                region,
                AdminCommand::TransferLeader { to: to.id },
            );
        }
    }

    /// Replaces a peer with a new peer on another store, using joint consensus.
    pub(super) fn replace_peer_jointly(&mut self, leader: &RegionLeader) {
        let old = self.random_follower(leader);
        let store = self.random_store_without_peer(leader);
        let (Some(old), Some(store)) = (old, store) else {
            return;
        };
        let voters = leader
            .region
            .peers
            .iter()
            .filter(|peer| **peer != old)
            .map(|peer| peer.store)
            .chain([store])
            .collect();
        self.send_admin_command(
            leader.store,
            leader.region.id,
            AdminCommand::ChangeVoters { voters },
        );
    }

    fn toggle_offline(&mut self) {
        if !self.operator.offline.is_empty() {
            self.bring_stores_online();
            return;
        }
        let stores = self.store_ids();
        if let Some(store) = self.operator.rng.pick(&stores) {
            self.operator.offline.push(store);
            self.send_operator_request(OperatorRequest::TakeOffline { store });
        }
    }

    fn toggle_balancing(&mut self) {
        let names = ["balance_region", "balance_leader"];
        let name = self.operator.rng.pick(&names).unwrap_or(names[0]).to_owned();
        let value = self.operator.rng.below(2);
        self.act(Action::Set { name, value });
    }
}
