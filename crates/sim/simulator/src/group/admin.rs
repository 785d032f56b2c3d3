//! Admin commands for raw groups. A peer ignores commands that it cannot execute.

use types::{raft::LogIndex, store::AdminCommand};

use super::GroupNode;

impl GroupNode {
    pub(super) fn handle_admin(&mut self, command: &AdminCommand) {
        // Errors are ignored, because a rejected command has no effect. An accepted command is
        // visible in the trace events (facts) that Raft emits.
        match command {
            AdminCommand::TransferLeader { to } => drop(self.raft.transfer_leader(*to)),
            AdminCommand::ChangePeers { change } => drop(self.raft.propose_conf_change(change)),
            AdminCommand::CompactLog { keep } => self.compact_log(*keep),
            AdminCommand::Campaign => self.raft.campaign(),
            AdminCommand::ForgetLeader => self.raft.forget_leader(),
            AdminCommand::SendSnapshot { to } => self.raft.force_snapshot(*to),
            // A raw group has no key range, and its peers never move.
            AdminCommand::Step(_)
            | AdminCommand::ChangeJointly(_)
            | AdminCommand::AddVoter { .. }
            | AdminCommand::ChangeVoters { .. }
            | AdminCommand::Split { .. } => {}
        }
    }

    /// Compacts the log, keeping the last `keep` applied entries. The next write deletes the
    /// compacted entries from disk and persists the state machine.
    fn compact_log(&mut self, keep: u64) {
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
