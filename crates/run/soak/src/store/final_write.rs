//! Tracks the final write that a Raft group must accept after all faults have ended.

use std::collections::BTreeSet;

use types::{
    id::OperationId,
    raft::{LogIndex, Term},
};

/// The term and the commit index of a group's leader.
#[derive(Debug, Clone, Copy)]
pub(super) struct LeaderState {
    pub(super) term: Term,
    pub(super) commit: LogIndex,
}

/// Tracks the final write, which must succeed before a group counts as converged.
///
/// A new leader can commit entries from earlier terms only by committing an entry from its own term
/// (Raft paper, section 5.4.2). MIT 6.824 leaders do not append a no-op entry, so a leader change
/// after the write requires another write.
#[derive(Debug, Default)]
pub(super) struct FinalWrite {
    /// The IDs of the write attempts.
    pub(super) tried: BTreeSet<OperationId>,
    done: Option<LeaderState>,
    /// The term of the last known leader.
    leader_term: Option<Term>,
    /// Whether `tried` has an attempt that an earlier leader may have committed.
    is_outdated: bool,
}

impl FinalWrite {
    /// Marks the write as done if an attempt was acknowledged (`is_acked`). If the leader has
    /// changed, discards the acknowledgment instead, so that the write is repeated.
    pub(super) fn update(&mut self, leader: Option<LeaderState>, is_acked: bool) {
        let Some(leader) = leader else {
            return;
        };
        // After a leader change, the acknowledgment may come from the old leader, even much later.
        let is_new =
            self.leader_term.replace(leader.term).is_some_and(|before| before < leader.term);
        self.is_outdated |= is_new && !self.tried.is_empty();
        if self.is_outdated && (is_acked || self.done.is_some()) {
            self.tried.clear();
            self.is_outdated = false;
            self.done = None;
        } else if is_acked && self.done.is_none() {
            self.done = Some(leader);
        }
    }

    /// Returns the leader's commit index at the time the write was acknowledged.
    pub(super) fn acked_commit_index(&self) -> Option<LogIndex> {
        self.done.map(|leader| leader.commit)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn leader_state(term: u64, commit: u64) -> Option<LeaderState> {
        Some(LeaderState { term: Term::new(term), commit: LogIndex::new(commit) })
    }

    #[test]
    fn final_write_needs_ack_and_known_leader() {
        let mut write = FinalWrite::default();
        write.update(leader_state(8, 474), false);
        write.update(None, true);
        assert_eq!(write.acked_commit_index(), None);
        write.update(leader_state(8, 475), true);
        write.update(leader_state(8, 480), true);
        write.update(None, true);
        assert_eq!(write.acked_commit_index(), Some(LogIndex::new(475)));
    }

    #[test]
    fn ack_during_leader_change_is_discarded() {
        let mut write = FinalWrite::default();
        write.update(leader_state(38, 25), false);
        write.tried.insert(OperationId::new(1));
        write.update(leader_state(39, 25), true);
        assert_eq!(write.acked_commit_index(), None);
        assert!(write.tried.is_empty(), "a new write should be required");
    }

    #[test]
    fn late_ack_from_old_leader_is_discarded() {
        let mut write = FinalWrite::default();
        write.update(leader_state(10, 29), false);
        write.tried.insert(OperationId::new(1));
        write.update(leader_state(11, 29), false);
        write.update(leader_state(11, 29), true);
        assert_eq!(write.acked_commit_index(), None);
        write.tried.insert(OperationId::new(2));
        write.update(leader_state(11, 31), true);
        assert_eq!(write.acked_commit_index(), Some(LogIndex::new(31)));
    }

    #[test]
    fn leader_change_requires_another_write() {
        let mut write = FinalWrite::default();
        write.tried.insert(OperationId::new(1));
        write.update(leader_state(8, 475), true);
        write.update(leader_state(10, 474), true);
        assert_eq!(write.acked_commit_index(), None);
        assert!(write.tried.is_empty(), "attempts under the old leader should be discarded");
    }
}
