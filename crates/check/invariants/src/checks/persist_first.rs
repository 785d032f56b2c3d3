//! R12, persist before promise: a store sends a vote, a vote request or an acceptance only after
//! its disk has the term, the vote and the entries. A peer also counts its own vote and its own
//! match index only then (paper, figure 2: "updated on stable storage before responding to RPCs").
//!
//! This check compares each message with the disk at the moment when it is sent. Pre-votes,
//! refusals, heartbeats, appends, snapshots and reads promise nothing, so they can be sent at any
//! time.
//!
//! If the term on disk is already later than that of the message, there are two cases. An old vote
//! or vote request is harmless: no vote in that term can change any more. But an old acceptance
//! still counts for a leader that does not know the later term. So the entries must still be on the
//! disk.

use types::id::PeerId;
use types::raft::{AppendResult, LogIndex, LogPosition, Message, MessageBody, Role, Term};

use crate::replica::Replica;
use crate::violation::{CheckResult, FailedCheck, Invariant, failure};

/// A candidate may count its own vote only when it is on disk.
pub(crate) fn own_vote(replica: &Replica) -> CheckResult {
    let durable = replica.disk.hard_state;
    if durable.term == replica.term && durable.vote == Some(replica.peer) {
        return Ok(());
    }
    let what = format!("counted its own vote in {}", replica.term);
    Err(early(replica, replica.term, LogIndex::ZERO, &what))
}

/// A new leader must have its term on disk.
pub(crate) fn elected(replica: &Replica, term: Term) -> CheckResult {
    if replica.disk.hard_state.term == term {
        return Ok(());
    }
    let what = format!("became leader of {term}");
    Err(early(replica, term, LogIndex::ZERO, &what))
}

/// The peer reports that its log is on disk up to `to`.
pub(crate) fn believed_durable(replica: &Replica, to: LogIndex) -> CheckResult {
    own_log(replica, to, "took its log for durable")
}

/// A leader may count only those of its own entries that are on disk.
pub(crate) fn own_match(replica: &Replica, matched: &[(PeerId, LogIndex)]) -> CheckResult {
    match matched.iter().find(|(peer, _)| *peer == replica.peer) {
        Some((_, index)) => own_log(replica, *index, "counted its own log"),
        None => Ok(()),
    }
}

/// Checks a message that was sent. `leader` is the peer that has reported to lead the message's
/// term.
pub(crate) fn sent(replica: &Replica, message: &Message, leader: Option<&Replica>) -> CheckResult {
    match &message.body {
        MessageBody::RequestVote { last, .. } => vote_request(replica, message.term, *last),
        MessageBody::RequestVoteResponse { granted: true, .. } => {
            let what = format!("gave {} its vote in {}", message.to, message.term);
            vote(replica, message.term, message.to, &what)
        }
        MessageBody::AppendResponse {
            result: AppendResult::Matched { index },
        } => acceptance(replica, message.term, *index, leader),
        _ => Ok(()),
    }
}

/// A vote request promises the candidate's vote for itself, and that its log is on disk. After the
/// candidacy, the log may grow, and answers no longer count.
fn vote_request(replica: &Replica, term: Term, last: LogPosition) -> CheckResult {
    let what = format!("asked for votes in {term}");
    vote(replica, term, replica.peer, &what)?;
    let is_candidate = replica.role == Role::Candidate && replica.term == term;
    if is_candidate && replica.disk.log.last() != last {
        let what = format!("claimed a log up to {last}");
        return Err(early(replica, term, last.index, &what));
    }
    Ok(())
}

fn vote(replica: &Replica, term: Term, candidate: PeerId, what: &str) -> CheckResult {
    let durable = replica.disk.hard_state;
    if durable.term > term || durable.term == term && durable.vote == Some(candidate) {
        return Ok(());
    }
    Err(early(replica, term, LogIndex::ZERO, what))
}

fn acceptance(
    replica: &Replica,
    term: Term,
    index: LogIndex,
    leader: Option<&Replica>,
) -> CheckResult {
    let disk = &replica.disk;
    // The text is only needed for a violation.
    let what = || format!("accepted the log up to {index} in {term}");
    if disk.hard_state.term < term || !disk.log.covers(index) {
        return Err(early(replica, term, index, &what()));
    }
    let Some(leader) = leader else {
        return Ok(());
    };
    // A leader never changes its log in its term. So the entry that it has now is the one that it
    // sent.
    match leader.log.term(index) {
        Some(theirs)
            if !disk.log.holds(LogPosition {
                index,
                term: theirs,
            }) =>
        {
            let what = what();
            let what = format!("{what}, where the leader has an entry of {theirs}");
            Err(early(replica, term, index, &what))
        }
        None if index > leader.log.last_index() => {
            let what = what();
            let what = format!("{what}, whose leader's log ends at {}", leader.log.last());
            Err(early(replica, term, index, &what))
        }
        _ => Ok(()),
    }
}

fn own_log(replica: &Replica, to: LogIndex, what: &str) -> CheckResult {
    if replica.is_durable(to) {
        return Ok(());
    }
    let what = format!("{what} up to {to}");
    Err(early(replica, replica.term, to, &what))
}

fn early(replica: &Replica, term: Term, index: LogIndex, what: &str) -> FailedCheck {
    let disk = &replica.disk;
    let vote = disk
        .hard_state
        .vote
        .map_or("none".to_owned(), |peer| peer.to_string());
    let message = format!(
        "{} {what}; its disk holds {}, vote {vote}, log up to {}",
        replica.peer,
        disk.hard_state.term,
        disk.log.last()
    );
    failure(Invariant::PersistBeforePromise, term, index, message)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observation::{DiskChange, LogChange};
    use crate::test_cluster::{TestCluster, at, broken, index, peer, term};
    use types::raft::{CommitEvidence, EntryKind, HardState, RaftFact, Snapshot};

    const BROKEN: Invariant = Invariant::PersistBeforePromise;

    fn request(last: LogPosition) -> MessageBody {
        MessageBody::RequestVote {
            last,
            transfer: false,
            commit: LogPosition::default(),
        }
    }

    #[test]
    fn what_claims_nothing_may_leave_at_any_time() {
        let mut cluster = TestCluster::of(3);
        cluster.enter_term(1, 7);
        let (last, commit) = (at(9, 6), at(3, 6));
        let result = AppendResult::Rejected {
            refused: index(9),
            hint: last,
        };
        let free = [
            MessageBody::PreVote { last, commit },
            MessageBody::PreVoteResponse {
                granted: true,
                commit,
            },
            MessageBody::RequestVoteResponse {
                granted: false,
                commit,
            },
            MessageBody::AppendResponse { result },
            MessageBody::Heartbeat {
                commit: index(0),
                round: 0,
            },
        ];
        for body in free {
            cluster.sent(1, 2, 7, body).expect("it claims nothing");
        }
    }

    #[test]
    fn a_vote_that_leaves_before_it_is_durable_is_found() {
        let mut cluster = TestCluster::of(3);
        cluster.campaign(1, 1);
        cluster.enter_term(2, 1);
        cluster.voted(2, 1, 1).expect("in memory");
        assert_eq!(broken(cluster.clone().granted(2, 1, 1)), BROKEN);
        cluster.persist(2);
        let violation = cluster
            .granted(2, 1, 1)
            .expect_err("only the term is durable");
        assert_eq!(violation.invariant, BROKEN);
        assert!(
            violation.message.contains("its disk holds T1, vote none"),
            "{violation}"
        );
    }

    #[test]
    fn a_vote_for_another_than_the_disk_names_is_found() {
        let mut cluster = TestCluster::of(3);
        cluster.campaign(1, 1);
        cluster.grant(2, 1, 1);
        assert_eq!(broken(cluster.granted(2, 3, 1)), BROKEN);
    }

    #[test]
    fn a_vote_of_a_term_that_the_disk_has_left_binds_all_the_same() {
        let mut cluster = TestCluster::of(3);
        cluster.campaign(1, 1);
        cluster.grant(2, 1, 1);
        cluster.enter_term(2, 2);
        cluster.persist(2);
        cluster
            .granted(2, 1, 1)
            .expect("it can no longer be broken");
        cluster
            .sent(1, 3, 1, request(at(0, 0)))
            .expect("still a candidate");
    }

    #[test]
    fn a_request_that_leaves_before_term_and_vote_are_durable_is_found() {
        let mut cluster = TestCluster::of(3);
        cluster.enter_term(1, 1);
        cluster.role(1, Role::Candidate, 1).expect("in memory");
        assert_eq!(broken(cluster.sent(1, 2, 1, request(at(0, 0)))), BROKEN);
    }

    #[test]
    fn a_request_that_claims_a_log_that_is_not_durable_is_found() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        cluster.copy(1, 2);
        cluster.enter_term(2, 2);
        cluster.role(2, Role::Candidate, 2).expect("in memory");
        cluster.peer_mut(2).hard_state.vote = Some(peer(2));
        let hard_state = Some(HardState {
            term: term(2),
            vote: Some(peer(2)),
            commit: index(3),
        });
        let change = DiskChange {
            hard_state,
            ..DiskChange::default()
        };
        cluster.disk(2, change).expect("term and vote alone");
        assert_eq!(
            broken(cluster.clone().sent(2, 3, 2, request(at(4, 1)))),
            BROKEN
        );
        cluster.persist(2);
        cluster.sent(2, 3, 2, request(at(4, 1))).expect("now it is");
    }

    #[test]
    fn an_own_vote_that_counts_before_it_is_durable_is_found() {
        let mut cluster = TestCluster::of(1);
        cluster.enter_term(1, 1);
        cluster.role(1, Role::Candidate, 1).expect("in memory");
        assert_eq!(broken(cluster.clone().vote_counted(1, 1)), BROKEN);
        assert_eq!(broken(cluster.role(1, Role::Leader, 1)), BROKEN);
    }

    #[test]
    fn an_acceptance_that_leaves_before_entries_or_term_are_durable_is_found() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        cluster.copy(1, 2);
        assert_eq!(broken(cluster.accepted(2, 1, 1, 4)), BROKEN);
        let mut cluster = TestCluster::settled();
        cluster.elect(3, 2, &[1]);
        cluster.enter_term(2, 2);
        assert_eq!(broken(cluster.accepted(2, 3, 2, 3)), BROKEN);
        cluster.persist(2);
        cluster
            .accepted(2, 3, 2, 3)
            .expect("the entries were there before");
    }

    #[test]
    fn an_acceptance_of_entries_that_the_leader_has_not_is_found() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.elect(2, 2, &[3]);
        cluster.follow_leader(1, 2, 2);
        cluster.persist(1);
        assert_eq!(
            broken(cluster.clone().accepted(1, 2, 2, 4)),
            BROKEN,
            "its own tail"
        );
        cluster.append(2, EntryKind::NoOp);
        assert_eq!(
            broken(cluster.accepted(1, 2, 2, 4)),
            BROKEN,
            "another entry"
        );
    }

    #[test]
    fn an_acceptance_of_an_earlier_term_must_still_be_true() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.replicate(1, 2);
        cluster.enter_term(2, 2);
        cluster.persist(2);
        cluster.accepted(2, 1, 1, 4).expect("true, if late");
        let change = DiskChange {
            log: Some(LogChange {
                from: index(4),
                entries: Vec::new(),
            }),
            ..DiskChange::default()
        };
        cluster.disk(2, change).expect("nobody committed it");
        assert_eq!(broken(cluster.accepted(2, 1, 1, 4)), BROKEN);
    }

    #[test]
    fn a_late_answer_below_the_truncated_position_is_covered() {
        let mut cluster = TestCluster::settled();
        cluster.compact(2);
        cluster.accepted(2, 1, 1, 2).expect("applied and gone");
    }

    #[test]
    fn a_snapshot_that_is_accepted_before_it_is_durable_is_found() {
        let mut cluster = TestCluster::settled();
        cluster.start(4).expect("a new peer");
        cluster.follow_leader(4, 1, 1);
        cluster.persist(4);
        let snapshot = Snapshot {
            last: at(3, 1),
            conf_state: cluster.conf.clone(),
            prefix_hash: cluster.hash(1, 3),
            ..Snapshot::default()
        };
        let (last, prefix_hash) = (snapshot.last, snapshot.prefix_hash);
        cluster
            .sent(
                1,
                4,
                1,
                MessageBody::Snapshot {
                    snapshot: Box::new(snapshot),
                },
            )
            .expect("it is applied");
        let restored = RaftFact::SnapshotRestored { last, prefix_hash };
        cluster.raft(4, restored).expect("in memory");
        assert_eq!(broken(cluster.clone().accepted(4, 1, 1, 3)), BROKEN);
        let change = DiskChange {
            truncated: Some(last),
            applied: Some(last.index),
            ..DiskChange::default()
        };
        cluster.disk(4, change).expect("it is written");
        cluster.accepted(4, 1, 1, 3).expect("now it is");
        assert_eq!(cluster.checker.counts().snapshots, 1);
    }

    #[test]
    fn an_own_log_that_counts_before_it_is_durable_is_found() {
        let mut cluster = TestCluster::settled();
        let last = cluster.append(1, EntryKind::Normal);
        let to = index(last);
        assert_eq!(
            broken(cluster.clone().raft(1, RaftFact::Durable { to })),
            BROKEN
        );
        cluster.replicate(1, 2);
        cluster.replicate(1, 3);
        let evidence = CommitEvidence::Quorum {
            matched: [1, 2, 3].map(|id| (peer(id), to)).to_vec(),
            term: term(1),
            joint: None,
        };
        assert_eq!(broken(cluster.committed(1, last, evidence)), BROKEN);
    }
}
