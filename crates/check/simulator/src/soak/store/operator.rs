//! A simulated administrator for multi-region clusters. It splits, moves and compacts regions,
//! transfers leadership, sends snapshots, and makes joint membership changes.

use raft::{Instrumented, RawNode};
use types::{
    action::Action,
    id::{RegionId, StoreId},
    raft::Role,
    scheduler::{OperatorRequest, OperatorStep},
    store::{AdminCommand, AdminRequest, PeerMeta, Region},
};

use super::SoakRun;
use cluster::rng::Rng;

/// A command that the simulated operator can issue.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::VariantArray)]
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
    /// Replaces a peer in one joint change.
    ChangeJointly,
    /// Makes a follower start an election.
    Campaign,
    /// Takes a store offline or brings it back online.
    Service,
    /// Switches the scheduler's balancing on or off.
    Balance,
    /// Cancels the scheduler operator that is running on the region.
    Cancel,
}

#[derive(Debug)]
pub(super) struct Operator {
    rng: Rng,
    region_commands: Vec<RegionCommand>,
    /// Stores taken offline. Random commands take at most one offline at a time.
    offline: Vec<StoreId>,
}

impl Operator {
    pub(super) fn new(seed: u64, region_commands: Vec<RegionCommand>) -> Self {
        Self {
            rng: Rng::new(&("operator", seed)),
            region_commands,
            offline: Vec::new(),
        }
    }

    pub(super) fn is_idle(&self) -> bool {
        self.region_commands.is_empty()
    }

    /// Records requests that must be undone at the end.
    pub(super) fn note_request(&mut self, action: &Action) {
        match action {
            Action::Operator {
                request: OperatorRequest::TakeOffline { store },
            } => self.offline.push(*store),
            Action::Operator {
                request: OperatorRequest::BringOnline { store },
            } => self.offline.retain(|other| other != store),
            _ => {}
        }
    }
}

/// A leader's store, and its view of its region.
#[derive(Debug, Clone)]
pub(super) struct RegionLeader {
    pub(super) store: StoreId,
    pub(super) region: Region,
}

impl SoakRun {
    /// Returns the store and region of every peer in the leader role, including stale leaders.
    pub(super) fn region_leaders(&self) -> Vec<RegionLeader> {
        let leads = |raft: &RawNode<Instrumented>| raft.role() == Role::Leader;
        let mut led = Vec::new();
        for (store, _) in self.sim.conductor().running() {
            let node = self.sim.node(store).and_then(|node| node.store());
            for (region, _) in node
                .into_iter()
                .flat_map(raftstore::Store::groups)
                .filter(|(_, raft)| leads(raft))
            {
                let region = region.clone();
                led.push(RegionLeader { store, region });
            }
        }
        led
    }

    /// Issues a random command to a random region.
    pub(super) fn operate(&mut self) {
        let led = self.region_leaders();
        let (Some(command), Some(at)) = (
            self.operator.rng.pick(&self.operator.region_commands),
            self.operator.rng.pick(&led),
        ) else {
            return;
        };
        let region = at.region.id;
        match command {
            RegionCommand::Split => self.split(&at),
            RegionCommand::Move => {
                let (from, to) = (self.member(&at), self.store_without_peer(&at));
                if let (Some(PeerMeta { store: from, .. }), Some(to)) = (from, to) {
                    self.ask(OperatorRequest::MovePeer { region, from, to });
                    if self.operator.rng.chance(300) {
                        self.split(&at);
                    }
                }
            }
            RegionCommand::Add if at.region.peers.len() <= 3 => {
                if let Some(store) = self.store_without_peer(&at) {
                    self.ask(OperatorRequest::AddPeer { region, store });
                }
            }
            RegionCommand::Remove if at.region.peers.len() > 3 => {
                if let Some(PeerMeta { store, .. }) = self.member(&at) {
                    self.ask(OperatorRequest::RemovePeer { region, store });
                }
            }
            RegionCommand::Add | RegionCommand::Remove => {}
            RegionCommand::Transfer => self.transfer_leader(&at),
            RegionCommand::Compact => {
                let keep = self.operator.rng.below(6);
                self.admin(at.store, region, AdminCommand::CompactLog { keep });
            }
            RegionCommand::Snapshot => {
                if let Some(PeerMeta { id: to, .. }) = self.other_member(&at) {
                    self.admin(at.store, region, AdminCommand::SendSnapshot { to });
                }
            }
            RegionCommand::ChangeJointly => self.replace_jointly(&at),
            RegionCommand::Campaign => {
                if let Some(PeerMeta { store, .. }) = self.other_member(&at) {
                    self.admin(store, region, AdminCommand::Campaign);
                }
            }
            RegionCommand::Service => self.change_service(),
            RegionCommand::Balance => self.switch_balance(),
            RegionCommand::Cancel => self.ask(OperatorRequest::Cancel { region }),
        }
    }

    /// Brings all offline stores back online.
    pub(super) fn undo_requests(&mut self) {
        while let Some(store) = self.operator.offline.pop() {
            self.ask(OperatorRequest::BringOnline { store });
        }
    }

    fn admin(&mut self, store: StoreId, region: RegionId, command: AdminCommand) {
        let request = AdminRequest { region, command };
        self.act(Action::Admin { store, request });
    }

    fn ask(&mut self, request: OperatorRequest) {
        self.act(Action::Operator { request });
    }

    fn member(&mut self, at: &RegionLeader) -> Option<PeerMeta> {
        self.operator.rng.pick(&at.region.peers)
    }

    fn other_member(&mut self, at: &RegionLeader) -> Option<PeerMeta> {
        let mut others = at.region.peers.clone();
        others.retain(|peer| peer.store != at.store);
        self.operator.rng.pick(&others)
    }

    /// Picks a random store that has no peer of the region.
    fn store_without_peer(&mut self, at: &RegionLeader) -> Option<StoreId> {
        let mut stores = self.store_ids();
        stores.retain(|store| at.region.peer_on(*store).is_none());
        self.operator.rng.pick(&stores)
    }

    fn split(&mut self, at: &RegionLeader) {
        let region = at.region.id;
        let keys = u64::from(self.plan.clients.keys);
        let key = format!("k{:03}", self.operator.rng.below(keys));
        let key = self.operator.rng.chance(600).then(|| key.into());
        if self.operator.rng.chance(500) {
            self.ask(OperatorRequest::Split { region, key });
        } else {
            let step = OperatorStep::Split { key };
            self.admin(at.store, region, AdminCommand::Step(step));
        }
    }

    fn transfer_leader(&mut self, at: &RegionLeader) {
        let region = at.region.id;
        let Some(to) = self.other_member(at) else {
            return;
        };
        if self.operator.rng.chance(500) {
            let to = to.store;
            self.ask(OperatorRequest::TransferLeader { region, to });
        } else {
            let to = to.id;
            self.admin(at.store, region, AdminCommand::TransferLeader { to });
        }
    }

    /// Replaces a peer with one on another store in a single joint change.
    fn replace_jointly(&mut self, at: &RegionLeader) {
        let (Some(old), Some(store)) = (self.other_member(at), self.store_without_peer(at)) else {
            return;
        };
        let others = at.region.peers.iter().filter(|peer| **peer != old);
        let voters = others.map(|peer| peer.store).chain([store]).collect();
        self.admin(
            at.store,
            at.region.id,
            AdminCommand::ChangeVoters { voters },
        );
    }

    fn change_service(&mut self) {
        if !self.operator.offline.is_empty() {
            self.undo_requests();
            return;
        }
        let stores = self.store_ids();
        if let Some(store) = self.operator.rng.pick(&stores) {
            self.operator.offline.push(store);
            self.ask(OperatorRequest::TakeOffline { store });
        }
    }

    fn switch_balance(&mut self) {
        let names = ["balance_region", "balance_leader"];
        let name = self
            .operator
            .rng
            .pick(&names)
            .unwrap_or(names[0])
            .to_owned();
        let value = self.operator.rng.below(2);
        self.act(Action::Set { name, value });
    }
}
