//! Faults that target a region's current leader. A script that is planned in advance hits the
//! leader only by chance.

use frames::action::Action;
use types::{store::AdminCommand, time::VirtualTime};

use super::{SoakRun, operator::RegionLeader};

/// The longest duration of a fault, in minimum election timeouts.
const MAX_ELECTION_TIMEOUTS: u64 = 4;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LeaderFault {
    Crash,
    /// Blocks the link between the leader and one follower. All other stores still reach both.
    CutLink,
    /// Transfers leadership to a follower that cannot receive, or cannot send.
    BlockTransfer,
}

/// The action that ends a fault, and when it is due.
#[derive(Debug)]
pub(super) struct Recovery {
    due: VirtualTime,
    action: Action,
}

impl SoakRun {
    /// Injects `fault`, unless the previous one has not ended.
    pub(super) fn inject_leader_fault(&mut self, fault: LeaderFault, leader: &RegionLeader) {
        if self.recovery.is_some() {
            return;
        }
        let Some(follower) = self.random_follower(leader) else {
            return;
        };
        let action = match fault {
            LeaderFault::Crash => {
                self.act(Action::Crash { store: leader.store });
                Action::Start { store: leader.store }
            }
            LeaderFault::CutLink => {
                let links = vec![(leader.store, follower.store), (follower.store, leader.store)];
                self.act(Action::Block { links });
                Action::Block { links: Vec::new() }
            }
            LeaderFault::BlockTransfer => {
                let stores = self.store_ids().into_iter();
                let others = stores.filter(|store| *store != follower.store);
                let links = if self.operator.rng.chance(500) {
                    others.map(|other| (other, follower.store)).collect()
                } else {
                    others.map(|other| (follower.store, other)).collect()
                };
                self.act(Action::Block { links });
                let transfer = AdminCommand::TransferLeader { to: follower.id };
                self.send_admin_command(leader.store, leader.region.id, transfer);
                Action::Block { links: Vec::new() }
            }
        };
        let longest_us = MAX_ELECTION_TIMEOUTS * self.election_timeout_us();
        let due = self.now().plus(self.operator.rng.below(longest_us));
        self.recovery = Some(Recovery { due, action });
    }

    pub(super) fn end_leader_fault_if_due(&mut self) {
        let now = self.now();
        if let Some(recovery) = self.recovery.take_if(|recovery| recovery.due <= now) {
            self.act(recovery.action);
        }
    }
}
