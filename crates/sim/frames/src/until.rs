//! Breakpoint conditions. The user can run the cluster until an event matches a condition, or
//! search the cluster's history for a matching event.

use serde::{Deserialize, Serialize};
use types::{
    id::{RegionId, StoreId},
    raft::{CommitEvidence, LogIndex, MessageKind, RaftFact, Role, Term, VoteVerdict},
    view::{FactBody, RegionChange},
};

use crate::FactFrame;

/// A breakpoint condition: the event to pause at, or to search for in the history.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Until {
    pub event: UntilEvent,
    /// Match only this store. `None` matches any store.
    pub store: Option<StoreId>,
    /// Match only this region. `None` matches any region.
    pub region: Option<RegionId>,
}

/// The kind of event to match.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum UntilEvent {
    /// A peer becomes the leader.
    Leader,
    /// A peer votes for another peer.
    Vote,
    /// A peer votes for another peer or for itself.
    AnyVote,
    /// A leader commits an entry.
    Commit,
    /// A leader sends a snapshot.
    Snapshot,
    /// A region's membership changes.
    Members,
    /// A region is split.
    Split,
    /// A region first reaches this term. If [`Until::store`] is set, only the peer on that store is
    /// considered.
    Term(Term),
    /// A region's commit index first reaches this index. If [`Until::store`] is set, only the peer
    /// on that store is considered.
    Index(LogIndex),
    /// A store sends a message of this kind, whether or not it is delivered.
    Sent(MessageKind),
    /// A store receives a message of this kind.
    Received(MessageKind),
    /// A client operation submitted from the page completes. The event is attributed to the last
    /// store that the client contacted.
    Operation,
    /// An invariant is violated. A live run always pauses at a violation. Replays do not check
    /// invariants.
    Violation,
}

/// An event that occurred during a run.
#[derive(Debug, Clone, Copy)]
pub enum Occurrence<'a> {
    /// A store reported a fact.
    Fact {
        fact: &'a FactFrame,
        /// The region's highest term and commit index before this fact. If the breakpoint specifies
        /// a store, these are the values of that store's peer.
        before: (Term, LogIndex),
    },
    /// An event that stores do not report as a fact, such as a message delivery. Its store and
    /// region are optional.
    Other(Until),
}

impl UntilEvent {
    /// Returns a condition that matches this event on any store and in any region.
    #[must_use]
    pub const fn anywhere(self) -> Until {
        Until { event: self, store: None, region: None }
    }

    fn matches_fact(self, body: &FactBody, term_before: Term, commit_before: LogIndex) -> bool {
        match (self, body) {
            (Self::Split, FactBody::RegionChanged { by, .. }) => *by == RegionChange::Split,
            (_, FactBody::Raft(fact)) => match (self, fact) {
                (Self::Leader, RaftFact::RoleChanged { role, .. }) => *role == Role::Leader,
                (Self::Vote | Self::AnyVote, RaftFact::VoteDecided { verdict, pre_vote, .. }) => {
                    *verdict == VoteVerdict::Granted && !pre_vote
                }
                (Self::AnyVote, RaftFact::RoleChanged { role, .. }) => *role == Role::Candidate,
                (Self::Commit, RaftFact::Committed { evidence, .. }) => {
                    matches!(evidence, CommitEvidence::Quorum { .. })
                }
                (Self::Term(term), RaftFact::TermChanged { to, .. }) => {
                    term_before < term && term <= *to
                }
                (Self::Index(index), RaftFact::Committed { to, .. }) => {
                    commit_before < index && index <= *to
                }
                (Self::Snapshot, RaftFact::SnapshotSent { .. })
                | (Self::Members, RaftFact::ConfChanged { .. }) => true,
                _ => false,
            },
            _ => false,
        }
    }
}

impl Until {
    /// Whether `occurrence` matches this condition.
    #[must_use]
    pub fn is_met(self, occurrence: &Occurrence<'_>) -> bool {
        let (store, region) = match occurrence {
            Occurrence::Fact { fact, .. } => (Some(fact.store), Some(fact.fact.region)),
            Occurrence::Other(other) => (other.store, other.region),
        };
        let store_matches = self.store.is_none_or(|only| store == Some(only));
        let region_matches =
            region.is_none_or(|region| self.region.is_none_or(|only| region == only));
        let event_matches = match occurrence {
            Occurrence::Fact { fact, before: (term, commit) } => {
                self.event.matches_fact(&fact.fact.body, *term, *commit)
            }
            Occurrence::Other(other) => other.event == self.event,
        };
        store_matches && region_matches && event_matches
    }
}

#[cfg(test)]
mod tests {
    use types::{event::EventId, time::VirtualTime, view::Fact};

    use super::*;

    const S1: StoreId = StoreId::new(1);
    const S2: StoreId = StoreId::new(2);
    const R1: RegionId = RegionId::new(1);

    fn raft_fact(store: StoreId, body: RaftFact) -> FactFrame {
        FactFrame {
            store,
            at: VirtualTime::ZERO,
            fact: Fact {
                cause: EventId::default(),
                waited_for: None,
                region: R1,
                body: FactBody::Raft(body),
            },
        }
    }

    fn commit_fact(store: StoreId, to: u64) -> FactFrame {
        let to = LogIndex::new(to);
        let evidence = CommitEvidence::Leader { leader_commit: to, matched: to };
        raft_fact(store, RaftFact::Committed { to, prefix_hash: 0, evidence })
    }

    fn term_change_fact(store: StoreId, from: u64, to: u64) -> FactFrame {
        let (from, to) = (Term::new(from), Term::new(to));
        raft_fact(store, RaftFact::TermChanged { from, to })
    }

    const fn message_occurrence(event: UntilEvent, store: StoreId) -> Occurrence<'static> {
        Occurrence::Other(Until { event, store: Some(store), region: Some(R1) })
    }

    /// Returns the indexes of the first and the last occurrence in `run` that match `until`. A
    /// breakpoint would pause at the first, and a backward search would find the last.
    fn first_and_last_match(
        until: Until,
        run: &[Occurrence<'_>],
    ) -> (Option<usize>, Option<usize>) {
        let is_met = |occurrence: &Occurrence<'_>| until.is_met(occurrence);
        (run.iter().position(is_met), run.iter().rposition(is_met))
    }

    #[test]
    fn term_and_index_breakpoints_match_only_when_first_reached() {
        let facts = [
            term_change_fact(S1, 6, 7),
            term_change_fact(S1, 7, 9),
            commit_fact(S1, 4),
            commit_fact(S1, 6),
            term_change_fact(S1, 9, 10),
            commit_fact(S1, 7),
        ];
        let before = [(6, 3), (7, 3), (9, 3), (9, 4), (9, 6), (10, 6)];
        let run: Vec<Occurrence<'_>> = facts
            .iter()
            .zip(before)
            .map(|(fact, (term, index))| Occurrence::Fact {
                fact,
                before: (Term::new(term), LogIndex::new(index)),
            })
            .collect();
        for (event, position) in [
            // A term or index that is skipped over still counts as reached.
            (UntilEvent::Term(Term::new(8)), Some(1)),
            (UntilEvent::Term(Term::new(9)), Some(1)),
            (UntilEvent::Term(Term::new(11)), None),
            (UntilEvent::Index(LogIndex::new(5)), Some(3)),
            (UntilEvent::Index(LogIndex::new(3)), None),
        ] {
            let found = first_and_last_match(event.anywhere(), &run);
            assert_eq!(found, (position, position), "{event:?}");
        }
    }

    #[test]
    fn message_breakpoint_filters_by_kind_store_and_region() {
        let (append, heartbeat) = (MessageKind::Append, MessageKind::Heartbeat);
        let run = [
            message_occurrence(UntilEvent::Sent(append), S1),
            message_occurrence(UntilEvent::Received(heartbeat), S2),
            message_occurrence(UntilEvent::Received(append), S2),
            message_occurrence(UntilEvent::Received(append), S1),
            message_occurrence(UntilEvent::Received(append), S2),
            message_occurrence(UntilEvent::Received(append), S1),
        ];
        let anywhere = UntilEvent::Received(append).anywhere();
        assert_eq!(first_and_last_match(anywhere, &run), (Some(2), Some(5)));
        let store = Some(S2);
        let only = Until { store, ..anywhere };
        assert_eq!(first_and_last_match(only, &run), (Some(2), Some(4)));
        let region = Some(RegionId::new(2));
        let elsewhere = Until { region, ..anywhere };
        assert_eq!(first_and_last_match(elsewhere, &run), (None, None));
    }

    #[test]
    fn operation_breakpoint_filters_by_store_but_not_region() {
        let ended = Until { store: Some(S1), ..UntilEvent::Operation.anywhere() };
        let run = [Occurrence::Other(ended)];
        let until_operation_on =
            |store| Until { event: UntilEvent::Operation, store: Some(store), region: Some(R1) };
        assert_eq!(first_and_last_match(until_operation_on(S1), &run), (Some(0), Some(0)));
        assert_eq!(first_and_last_match(until_operation_on(S2), &run), (None, None));
    }
}
