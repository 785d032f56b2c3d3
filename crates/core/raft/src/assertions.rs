//! Assertions about a peer's state that several modules share. They take constant time and stay on
//! in release builds.
//!
//! No message can make an assertion fail, because `check.rs` rejects invalid messages first. An
//! injected bug must not make one fail either, or the user would see a panic instead of the
//! violated invariant. Assertions that depend on the rules are therefore guarded by
//! [`Peer::is_bug_free`].

use types::raft::HardState;

use crate::peer::Peer;
use crate::progress::Progress;

impl Peer {
    /// Asserts that this peer is the leader. `action` completes the sentence "it cannot ...".
    #[track_caller]
    pub(crate) fn assert_leader(&self, action: &str) {
        assert!(
            self.is_leader(),
            "{} cannot {action} as {:?} in {}",
            self.id,
            self.role,
            self.hard_state.term
        );
    }

    /// Asserts the order of the indexes that the `log` module illustrates.
    pub(crate) fn assert_indexes_ordered(&self) {
        if !self.is_bug_free {
            return;
        }
        let log = &self.log;
        let commit = self.hard_state.commit;
        let is_ordered = self.applied <= self.applying
            && log.truncated().index <= self.applying
            && self.applying <= commit
            && log.persisted().max(commit) <= log.last_index();
        assert!(
            is_ordered,
            "{}: indexes are out of order: truncated {}, applied {}, applying {}, commit {}, \
             persisted {}, last {}",
            self.id,
            log.truncated().index,
            self.applied,
            self.applying,
            self.hard_state.commit,
            log.persisted(),
            log.last_index()
        );
    }

    /// Asserts that the hard state may overwrite `previous` on disk.
    pub(crate) fn assert_hard_state_follows(&self, previous: &HardState) {
        let current = &self.hard_state;
        assert!(
            current.term >= previous.term && current.commit >= previous.commit,
            "{}: the term or commit index decreased from {previous:?} to {current:?}",
            self.id
        );
        assert!(
            self.log.last().term <= current.term,
            "{}: the log ends at {}, but the current term is {}",
            self.id,
            self.log.last(),
            current.term
        );
        let had_voted = previous.term == current.term && previous.vote.is_some();
        if had_voted && self.is_bug_free {
            assert_eq!(current.vote, previous.vote, "{} changed its vote", self.id);
        }
    }

    /// Asserts that a follower's match and next indexes are within the leader's log.
    pub(crate) fn assert_progress_within_log(&self, follower: &Progress) {
        if !self.is_bug_free {
            return;
        }
        assert!(
            follower.matched() < follower.next() && follower.next().prev() <= self.log.last_index(),
            "the next index of {follower:?} is not between its match index and entry {}",
            self.log.last_index().next()
        );
    }
}

#[cfg(test)]
mod tests {
    use types::id::PeerId;
    use types::raft::{LogIndex, Term};

    use super::*;
    use crate::{CORRECT, Config, Restored, Rules};

    static BUGGY: Rules = Rules { is_own_vote_durable: |_, _| true, ..CORRECT };

    fn follower() -> Peer {
        let config = Config::new(PeerId::new(1), [1, 2, 3].map(PeerId::new).to_vec());
        Peer::new(config, Restored::default(), &CORRECT).expect("valid config")
    }

    #[test]
    #[should_panic(expected = "commit 7, persisted 0, last 0")]
    fn commit_beyond_log_panics() {
        let mut peer = follower();
        peer.hard_state.commit = LogIndex::new(7);
        peer.assert_indexes_ordered();
    }

    #[test]
    #[should_panic(expected = "changed its vote")]
    fn second_vote_in_term_panics() {
        let mut peer = follower();
        peer.hard_state.term = Term::new(1);
        peer.hard_state.vote = Some(PeerId::new(2));
        let previous = HardState { vote: Some(PeerId::new(3)), ..peer.hard_state };
        peer.assert_hard_state_follows(&previous);
    }

    #[test]
    #[should_panic(expected = "cannot commit entries as Follower")]
    fn follower_cannot_count_replicas() {
        follower().advance_commit();
    }

    #[test]
    fn damage_from_removed_bug_does_not_panic() {
        let mut peer = follower();
        peer.set_rules(&BUGGY);
        peer.hard_state.commit = LogIndex::new(7);
        peer.assert_indexes_ordered();
        peer.set_rules(&CORRECT);
        peer.assert_indexes_ordered();
    }
}
