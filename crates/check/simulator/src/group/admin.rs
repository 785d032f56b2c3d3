//! Requests of an operator. A peer that cannot carry one out ignores it.

use types::{raft::LogIndex, store::AdminCommand};

use super::GroupNode;

impl GroupNode {
    pub(super) fn admin(&mut self, command: &AdminCommand) {
        // A refused request has no effect. The reported facts show which requests took effect.
        match command {
            AdminCommand::TransferLeader { to } => drop(self.raft.transfer_leader(*to)),
            AdminCommand::ChangePeers { change } => drop(self.raft.propose_conf_change(change)),
            AdminCommand::CompactLog { keep } => self.compact(*keep),
            AdminCommand::Campaign => self.raft.campaign(),
            AdminCommand::ForgetLeader => self.raft.forget_leader(),
            AdminCommand::SendSnapshot { to } => self.raft.want_snapshot(*to),
            // A raw group has no key range, and its peers never move.
            AdminCommand::Step(_)
            | AdminCommand::ChangeJointly(_)
            | AdminCommand::AddVoter { .. }
            | AdminCommand::ChangeVoters { .. }
            | AdminCommand::Split { .. } => {}
        }
    }

    /// Compacts the log, except for the last `keep` applied entries. The next write deletes the
    /// compacted entries from the disk, and saves the state machine that replaces them.
    fn compact(&mut self, keep: u64) {
        let applied = self.state.index();
        let to = LogIndex::new(applied.get().saturating_sub(keep));
        if self.has_pending_snapshot() || to <= self.raft.log().truncated().index {
            return;
        }
        if self.raft.compact(to).is_ok() {
            let log = self.raft.log();
            self.log_start.truncated = log.truncated();
            self.log_start.hash = log.prefix_hash(to).unwrap_or_default();
            self.next_batch.flush = true;
            self.next_batch.is_needed = true;
        }
    }
}
