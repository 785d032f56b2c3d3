//! What a candidate or a leader has counted toward a majority. A count has only what its store has
//! received, so it can lag behind the other stores' votes and logs.

use frames::StoreFrame;
use types::{
    id::StoreId,
    raft::{LogIndex, Role},
};

use crate::cluster::{Cluster, is_alive, links::is_cut, store_state, voters::VoterSet};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Count {
    pub of: Counted,
    /// The voters that the store has applied. During joint consensus, the new ones.
    pub voters: VoterSet,
    /// The old voters, or `None` outside joint consensus.
    pub outgoing: Option<VoterSet>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Counted {
    /// The votes for this candidate.
    Votes(StoreId),
    /// The acknowledgments of the leader's last entry, which is not committed.
    Acks(LogIndex),
    /// The acknowledgments of the leader's last entry, while its followers learn of the commit.
    Committed(LogIndex),
}

impl Count {
    /// Whether the numbers agree with the result. They need not once a membership change has
    /// replaced the voters that committed it.
    #[must_use]
    pub fn explains_result(&self) -> bool {
        let mut sets = std::iter::once(&self.voters).chain(&self.outgoing);
        !matches!(self.of, Counted::Committed(_)) || sets.all(|set| set.missing_for_majority() == 0)
    }
}

impl Cluster<'_> {
    /// What `store` is counting, if anything.
    #[must_use]
    pub fn count(self, store: &StoreFrame) -> Option<Count> {
        let of = self.counted_by(store)?;
        let has_confirmed = |voter: StoreId| match of {
            Counted::Votes(_) => voter == store.id || store.votes.contains(&(voter, true)),
            Counted::Acks(index) | Counted::Committed(index) => {
                index <= if voter == store.id { store.durable } else { store.match_index(voter) }
            }
        };
        let set = |voters: &[StoreId]| VoterSet {
            voters: voters.iter().map(|voter| (*voter, has_confirmed(*voter))).collect(),
        };
        Some(match store_state::joint(store) {
            Some(joint) => Count { of, voters: set(&joint.new), outgoing: Some(set(&joint.old)) },
            None => Count { of, voters: set(&self.voters_seen_by(store)), outgoing: None },
        })
    }

    fn counted_by(self, store: &StoreFrame) -> Option<Counted> {
        if store.peer.is_none() || !is_alive(&store.status) {
            return None;
        }
        let index = store.last.index;
        match store.role {
            Role::Follower => None,
            Role::Candidate | Role::PreCandidate => Some(Counted::Votes(store.id)),
            // No count commits an entry of an earlier term (paper, section 5.4.2).
            Role::Leader if store.last.term != store.term => None,
            Role::Leader if store.commit < index => Some(Counted::Acks(index)),
            Role::Leader if self.is_commit_spreading(store) => Some(Counted::Committed(index)),
            Role::Leader => None,
        }
    }

    /// Whether a voter that `leader` can reach has yet to learn its commit index. The count stays
    /// for that long, or else it would vanish at the very moment that it reaches a majority.
    fn is_commit_spreading(self, leader: &StoreFrame) -> bool {
        let Some(frame) = self.frame else {
            return false;
        };
        let voters = self.voters_seen_by(leader);
        frame.stores.iter().any(|store| {
            store.commit < leader.commit
                && voters.contains(&store.id)
                && self.is_up(store.id)
                && !is_cut(frame, leader.id, store.id)
        })
    }

    /// The count that needs both majorities: that of the newest leader, or of a newer candidate.
    #[must_use]
    pub fn joint_count(self) -> Option<Count> {
        let counting = self.frame?.stores.iter().filter(|store| {
            is_alive(&store.status)
                && store.role != Role::Follower
                && store_state::joint(store).is_some()
        });
        self.count(counting.max_by_key(|store| (store.term, store.role == Role::Leader))?)
    }
}

#[cfg(test)]
mod tests {
    use frames::{Frame, Members, ProcessStatus};
    use types::{
        joint::JointVoters,
        raft::{LogPosition, Term},
    };

    use super::*;
    use crate::{
        commands::tests::open_page, features::stage::Scene, fixtures::frame, text::english,
    };

    const INDEX: LogIndex = LogIndex::new(7);

    /// Every store has saved entry 7, and these have acknowledged it to S1.
    fn frame_with_acks(stores: &[u64]) -> Frame {
        let mut frame = frame(1_000);
        for store in &mut frame.stores {
            store.last = LogPosition { index: INDEX, term: store.term };
            store.durable = INDEX;
        }
        let progress = |store: &u64| (StoreId::new(*store), INDEX, INDEX.next());
        frame.stores[0].progress = stores.iter().map(progress).collect();
        frame
    }

    /// The first note beside S1.
    fn note(frame: &Frame) -> Option<String> {
        let scene = Scene::new(&open_page(frame.clone()));
        Some(english().translate(&scene.stores[0].notes.first()?.text))
    }

    #[test]
    fn leader_counts_acknowledgments_and_not_logs() {
        let mut frame = frame_with_acks(&[3]);
        assert_eq!(note(&frame).as_deref(), Some("entry 7: 2 of 5 confirmed"));
        frame.stores[0].durable = INDEX.prev();
        assert_eq!(note(&frame).as_deref(), Some("entry 7: 1 of 5 confirmed"));
    }

    #[test]
    fn count_stays_until_reachable_followers_learn_of_commit() {
        let mut frame = frame_with_acks(&[2, 3]);
        for store in &mut frame.stores[..3] {
            store.commit = INDEX;
        }
        assert_eq!(note(&frame).as_deref(), Some("entry 7: 3 of 5, committed"));
        frame.stores[3].status = ProcessStatus::Crashed;
        frame.blocked = vec![(StoreId::new(1), StoreId::new(5))];
        assert_eq!(note(&frame), None);
    }

    /// A committed membership change has replaced the voters that committed it.
    #[test]
    fn committed_entry_never_shows_a_minority() {
        let mut frame = frame_with_acks(&[2, 5]);
        frame.region.peers.truncate(4);
        frame.stores[0].commit = INDEX;
        assert_eq!(note(&frame).as_deref(), Some("entry 7 committed"));
    }

    #[test]
    fn entry_of_earlier_term_is_not_counted() {
        let mut frame = frame_with_acks(&[2, 3, 4]);
        frame.stores[0].term = Term::new(8);
        assert_eq!(note(&frame), None);
    }

    #[test]
    fn joint_count_has_both_majorities() {
        let mut frame = frame_with_acks(&[2, 3]);
        let [old, new] = [[1, 2, 3], [1, 4, 5]].map(|ids| ids.map(StoreId::new).to_vec());
        let joint = Some(JointVoters { old, new });
        frame.stores[0].members = Some(Members { joint, ..Members::default() });
        assert_eq!(note(&frame).as_deref(), Some("entry 7: old 3 of 3, new 1 of 3"));
        frame.stores[0].role = Role::Candidate;
        frame.stores[0].votes = vec![(StoreId::new(4), true), (StoreId::new(2), false)];
        assert_eq!(note(&frame).as_deref(), Some("votes: old 1 of 3, new 2 of 3"));
    }
}
