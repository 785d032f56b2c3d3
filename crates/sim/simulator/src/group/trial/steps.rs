//! Operator and client steps. Unlike faults, they depend on the group's current state.

use std::collections::BTreeMap;

use bytes::Bytes;
use frames::action::Action;
use raft::{Instrumented, RawNode};
use types::{
    id::{PeerId, StoreId},
    raft::{ConfChange, ConfState, Role, SingleChange, Transition},
    store::{AdminCommand, AdminRequest, Command},
    time::{US_PER_MS, VirtualTime},
};

use super::{TrialRun, plan::StepKind};

/// The connectivity of a leadership transfer's target.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Transferee {
    Connected,
    /// All incoming messages are blocked.
    CannotReceive,
    /// All outgoing messages are blocked.
    CannotSend,
}

/// State left by earlier steps: a write counter, and the faults that must be reverted.
#[derive(Default)]
pub(super) struct StepEffects {
    /// Number of values written.
    values: u64,
    /// The restart time of each crashed store.
    crashed: BTreeMap<StoreId, VirtualTime>,
    /// When to unblock the blocked links.
    blocked_until: Option<VirtualTime>,
}

impl StepEffects {
    /// Increments the counter of written values if `action` is a put. Replaying recorded steps
    /// calls this to keep the counter in sync with the original run.
    pub(super) fn count_put(&mut self, action: &Action) {
        if let Action::Submit { command: Command::Put { .. }, .. } = action {
            self.values += 1;
        }
    }
}

impl TrialRun {
    /// Returns the store ID and the Raft node of the leader with the highest term.
    pub(super) fn leader(&self) -> Option<(StoreId, &RawNode<Instrumented>)> {
        self.store_ids()
            .into_iter()
            .filter_map(|store| Some((store, self.sim.node(store)?.raft())))
            .filter(|(_, raft)| raft.role() == Role::Leader)
            .max_by_key(|(_, raft)| raft.term())
    }

    pub(super) fn store_ids(&self) -> Vec<StoreId> {
        let stores = self.sim.conductor().settings().stores;
        (1..=stores).map(StoreId::new).collect()
    }

    pub(super) fn send_admin_command(&mut self, store: StoreId, command: AdminCommand) {
        let region = self.sim.conductor().region().id;
        let request = AdminRequest { region, command };
        self.act(Action::Admin { store, request });
    }

    /// Reverts the faults that have expired, then performs a randomly chosen operator step.
    pub(super) fn take_random_step(&mut self) {
        self.revert_expired_faults();
        let kind = self.rng.pick(&self.plan.step_kinds);
        let stores = self.store_ids();
        let some_store = self.rng.pick(&stores);
        let (Some(kind), Some(store)) = (kind, some_store) else {
            return;
        };
        match kind {
            StepKind::Change => self.change_membership(),
            StepKind::Transfer => self.transfer_leader(Transferee::Connected),
            StepKind::TransferToUnreachable => {
                let cannot_receive = self.rng.chance(500);
                self.transfer_leader(if cannot_receive {
                    Transferee::CannotReceive
                } else {
                    Transferee::CannotSend
                });
            }
            StepKind::Compact => self.compact_logs(store),
            StepKind::Campaign => self.send_admin_command(store, AdminCommand::Campaign),
            StepKind::Forget => self.send_admin_command(store, AdminCommand::ForgetLeader),
            StepKind::CrashLeader => self.crash_leader(),
            StepKind::CutFromLeader => self.disconnect_from_leader(store),
        }
    }

    fn revert_expired_faults(&mut self) {
        let now = self.now();
        let due: Vec<StoreId> = self
            .effects
            .crashed
            .extract_if(.., |_, at| *at <= now)
            .map(|(store, _)| store)
            .collect();
        for store in due {
            self.act(Action::Start { store });
        }
        if self.effects.blocked_until.is_some_and(|at| at <= now) {
            self.effects.blocked_until = None;
            self.act(Action::Block { ways: Vec::new() });
        }
    }

    fn crash_leader(&mut self) {
        if let Some((store, _)) = self.leader() {
            let restart_at = self.random_deadline((5, 400));
            self.act(Action::Crash { store });
            self.effects.crashed.insert(store, restart_at);
        }
    }

    /// Compacts the logs of the leader and `store`, or sometimes of all stores, so that lagging
    /// followers need a snapshot.
    fn compact_logs(&mut self, store: StoreId) {
        let keep = self.rng.below(6);
        let all = self.rng.chance(300);
        let leader = self.leader().map(|(store, _)| store);
        let stores = if all { self.store_ids() } else { vec![store] };
        for store in stores.into_iter().chain(leader) {
            self.send_admin_command(store, AdminCommand::CompactLog { keep });
        }
    }

    /// Transfers leadership to a random voter.
    pub(super) fn transfer_leader(&mut self, transferee: Transferee) {
        let Some((store, raft)) = self.leader() else {
            return;
        };
        let own = raft.id();
        let others: Vec<PeerId> = raft.voters().into_iter().filter(|id| *id != own).collect();
        let Some(to) = self.rng.pick(&others) else {
            return;
        };
        let target = StoreId::new(to.get());
        let others = self.store_ids().into_iter().filter(|other| *other != target);
        match transferee {
            Transferee::Connected => {}
            Transferee::CannotReceive => {
                self.block_links(others.map(|other| (other, target)).collect(), 2);
            }
            Transferee::CannotSend => {
                self.block_links(others.map(|other| (target, other)).collect(), 2);
            }
        }
        self.send_admin_command(store, AdminCommand::TransferLeader { to });
    }

    /// Blocks the links between the leader and another store. All other stores still reach both.
    fn disconnect_from_leader(&mut self, other: StoreId) {
        if let Some((leader, _)) = self.leader() {
            self.block_links(vec![(leader, other), (other, leader)], 4);
            // Sometimes make the disconnected store campaign before its election timeout expires.
            if self.rng.chance(500) {
                self.send_admin_command(other, AdminCommand::Campaign);
            }
        }
    }

    /// Blocks the one-way links in `ways` for `timeouts` minimum election timeouts, and unblocks
    /// all other links.
    fn block_links(&mut self, ways: Vec<(StoreId, StoreId)>, timeouts: u64) {
        self.act(Action::Block { ways });
        let settings = self.sim.conductor().settings();
        let ms = settings.election_ticks * settings.tick_ms * timeouts;
        self.effects.blocked_until = Some(self.now().plus(ms * US_PER_MS));
    }

    fn change_membership(&mut self) {
        let Some((store, raft)) = self.leader() else {
            return;
        };
        let conf_state = raft.conf_state().clone();
        let change = if conf_state.is_joint() {
            ConfChange::leave_joint()
        } else {
            self.random_conf_change(&conf_state)
        };
        self.send_admin_command(store, AdminCommand::ChangePeers { change });
    }

    /// Generates a membership change of up to three peers that leaves at least two voters.
    fn random_conf_change(&mut self, conf_state: &ConfState) -> ConfChange {
        let transition = match self.rng.below(10) {
            0..=4 => Transition::Auto,
            5..=7 => Transition::JointExplicit,
            _ => Transition::JointImplicit,
        };
        let steps = if self.rng.chance(600) { 1 } else { self.rng.between(2, 3) };
        let mut rest: Vec<PeerId> =
            self.store_ids().iter().map(|id| PeerId::new(id.get())).collect();
        let mut voters = conf_state.voters.len();
        let mut change = ConfChange { transition, ..ConfChange::default() };
        for _ in 0..steps {
            let Some(peer) = self.rng.pick(&rest) else {
                break;
            };
            rest.retain(|other| *other != peer);
            let prefers_voter_change = self.rng.chance(600);
            let step = if conf_state.is_voter(peer) {
                if voters <= 2 {
                    continue;
                }
                voters -= 1;
                if prefers_voter_change {
                    SingleChange::Remove(peer)
                } else {
                    SingleChange::AddLearner(peer)
                }
            } else if prefers_voter_change || conf_state.contains(peer) {
                voters += 1;
                SingleChange::AddVoter(peer)
            } else {
                SingleChange::AddLearner(peer)
            };
            change.changes.push(step);
        }
        change
    }

    /// Submits a random client command, leaving it to the client to find the leader.
    pub(super) fn submit_random_command(&mut self) {
        let key = Bytes::from(format!("k{}", self.rng.below(4)));
        let writes = self.rng.chance(self.plan.write_permille);
        let command = match self.rng.below(7) {
            _ if !writes => Command::get(key),
            0 => Command::delete(key),
            _ => Command::put(key, self.next_unique_value()),
        };
        // Send reads to a random store, since followers may serve them.
        let stores = self.store_ids();
        let random_store = self.rng.pick(&stores);
        let via = random_store.filter(|_| matches!(command, Command::Get { .. }));
        self.act(Action::Submit { command, via });
    }

    pub(super) fn next_unique_value(&mut self) -> Bytes {
        self.effects.values += 1;
        Bytes::from(format!("v{}", self.effects.values))
    }
}
