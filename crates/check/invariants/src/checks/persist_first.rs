//! R12, persist before promise: a store sends a vote, a vote request or a successful append
//! response only after persisting the term, the vote and the entries. The same applies to counting
//! its own vote and its own match index (paper, figure 2: "updated on stable storage before
//! responding to RPCs").
//!
//! Each message is compared with the disk at the time it is sent. Pre-votes, rejections,
//! heartbeats, appends, snapshots and reads imply no durability, so they can be sent at any time.
//!
//! The persisted term may already be higher than the message's term. A stale vote or vote request
//! is then harmless, because the vote in that term can no longer change. A stale append response,
//! however, is still counted by a leader that has not seen the higher term, so the entries must
//! still be on disk.

use types::id::PeerId;
use types::raft::{AppendResult, LogIndex, LogPosition, Message, MessageBody, Role, Term};

use crate::replica::Replica;
use crate::violation::{CheckResult, FailedCheck, Invariant, failure, or_none};

/// Checks that a candidate counts its own vote only after persisting it.
pub(crate) fn check_own_vote(replica: &Replica) -> CheckResult {
    let durable = replica.disk.hard_state;
    if durable.term == replica.term && durable.vote == Some(replica.peer) {
        return Ok(());
    }
    let action = format!("counted its own vote in {}", replica.term);
    Err(not_persisted_failure(replica, replica.term, LogIndex::ZERO, &action))
}

/// Checks that a new leader has persisted its term.
pub(crate) fn check_election(replica: &Replica, term: Term) -> CheckResult {
    if replica.disk.hard_state.term == term {
        return Ok(());
    }
    let action = format!("became leader of {term}");
    Err(not_persisted_failure(replica, term, LogIndex::ZERO, &action))
}

/// Checks that the log is really on disk up to index `to` when a peer reports it as persisted.
pub(crate) fn check_reported_durable_index(replica: &Replica, to: LogIndex) -> CheckResult {
    check_log_persisted(replica, to, "treated its log as durable")
}

/// Checks that a leader's own match index does not exceed its persisted log.
pub(crate) fn check_own_match_index(
    replica: &Replica,
    matched: &[(PeerId, LogIndex)],
) -> CheckResult {
    match matched.iter().find(|(peer, _)| *peer == replica.peer) {
        Some((_, index)) => check_log_persisted(replica, *index, "counted its own log"),
        None => Ok(()),
    }
}

/// Checks that the sender has persisted the state that an outgoing message promises. `leader` is
/// the leader of the message's term, if known.
pub(crate) fn check_message(
    replica: &Replica,
    message: &Message,
    leader: Option<&Replica>,
) -> CheckResult {
    match &message.body {
        MessageBody::RequestVote { last, .. } => check_vote_request(replica, message.term, *last),
        MessageBody::RequestVoteResponse { granted: true, .. } => {
            let action = format!("voted for {} in {}", message.to, message.term);
            check_vote_persisted(replica, message.term, message.to, &action)
        }
        MessageBody::AppendResponse { result: AppendResult::Matched { index } } => {
            check_append_ack(replica, message.term, *index, leader)
        }
        _ => Ok(()),
    }
}

/// Checks that the sender of a vote request has persisted its own vote and its log up to `last`.
/// The log is checked only while the sender is still a candidate in `term`. After that, its log may
/// grow and it ignores vote responses.
fn check_vote_request(replica: &Replica, term: Term, last: LogPosition) -> CheckResult {
    let action = format!("requested votes in {term}");
    check_vote_persisted(replica, term, replica.peer, &action)?;
    let is_candidate = replica.role == Role::Candidate && replica.term == term;
    if is_candidate && replica.disk.log.last() != last {
        let action = format!("claimed a log up to {last}");
        return Err(not_persisted_failure(replica, term, last.index, &action));
    }
    Ok(())
}

fn check_vote_persisted(
    replica: &Replica,
    term: Term,
    candidate: PeerId,
    action: &str,
) -> CheckResult {
    let durable = replica.disk.hard_state;
    if durable.term > term || (durable.term == term && durable.vote == Some(candidate)) {
        return Ok(());
    }
    Err(not_persisted_failure(replica, term, LogIndex::ZERO, action))
}

fn check_append_ack(
    replica: &Replica,
    term: Term,
    index: LogIndex,
    leader: Option<&Replica>,
) -> CheckResult {
    let disk = &replica.disk;
    // Format the message lazily, since only a violation needs it.
    let action = || format!("accepted the log up to {index} in {term}");
    if disk.hard_state.term < term || !disk.log.has_index(index) {
        return Err(not_persisted_failure(replica, term, index, &action()));
    }
    let Some(leader) = leader else {
        return Ok(());
    };
    // A leader never overwrites its log during its term, so its entry at `index` is the one that
    // the follower is acknowledging.
    let last = leader.log.last();
    let conflict = match leader.log.position(index) {
        Some(at) if !disk.log.has_entry(at) => {
            format!("where the leader has an entry from {}", at.term)
        }
        None if index > last.index => format!("but the leader's log ends at {last}"),
        _ => return Ok(()),
    };
    let action = format!("{}, {conflict}", action());
    Err(not_persisted_failure(replica, term, index, &action))
}

fn check_log_persisted(replica: &Replica, to: LogIndex, action: &str) -> CheckResult {
    if replica.is_durable(to) {
        return Ok(());
    }
    let action = format!("{action} up to {to}");
    Err(not_persisted_failure(replica, replica.term, to, &action))
}

fn not_persisted_failure(
    replica: &Replica,
    term: Term,
    index: LogIndex,
    action: &str,
) -> FailedCheck {
    let disk = &replica.disk;
    let vote = or_none(disk.hard_state.vote);
    let message = format!(
        "{} {action}; its disk holds {}, vote {vote}, log up to {}",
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
    use crate::test_cluster::{TestCluster, expect_violation, index, log_position, peer, term};
    use types::raft::{CommitEvidence, EntryKind, HardState, RaftFact, Snapshot};

    const EXPECTED_INVARIANT: Invariant = Invariant::PersistBeforePromise;

    fn vote_request(last: LogPosition) -> MessageBody {
        MessageBody::RequestVote { last, transfer: false, commit: LogPosition::default() }
    }

    #[test]
    fn pre_votes_rejections_and_heartbeats_need_no_disk_write() {
        let mut cluster = TestCluster::new(3);
        cluster.enter_term(1, 7);
        let (last, commit) = (log_position(9, 6), log_position(3, 6));
        let result = AppendResult::Rejected { refused: index(9), hint: last };
        let free = [
            MessageBody::PreVote { last, commit },
            MessageBody::PreVoteResponse { granted: true, commit },
            MessageBody::RequestVoteResponse { granted: false, commit },
            MessageBody::AppendResponse { result },
            MessageBody::Heartbeat { commit: index(0), round: 0 },
        ];
        for body in free {
            cluster.send(1, 2, 7, body).expect("the message needs no persistence");
        }
    }

    #[test]
    fn detects_vote_sent_before_it_is_persisted() {
        let mut cluster = TestCluster::new(3);
        cluster.campaign(1, 1);
        cluster.enter_term(2, 1);
        cluster.report_vote(2, 1, 1).expect("an in-memory change should pass");
        assert_eq!(expect_violation(cluster.clone().send_vote(2, 1, 1)), EXPECTED_INVARIANT);
        cluster.persist(2);
        let violation = cluster.send_vote(2, 1, 1).expect_err("only the term is durable");
        assert_eq!(violation.invariant, EXPECTED_INVARIANT);
        assert!(violation.message.contains("its disk holds T1, vote none"), "{violation}");
    }

    #[test]
    fn detects_sent_vote_that_differs_from_persisted_vote() {
        let mut cluster = TestCluster::new(3);
        cluster.campaign(1, 1);
        cluster.grant_vote(2, 1, 1);
        assert_eq!(expect_violation(cluster.send_vote(2, 3, 1)), EXPECTED_INVARIANT);
    }

    #[test]
    fn stale_vote_is_allowed_after_higher_term_persists() {
        let mut cluster = TestCluster::new(3);
        cluster.campaign(1, 1);
        cluster.grant_vote(2, 1, 1);
        cluster.enter_term(2, 2);
        cluster.persist(2);
        cluster.send_vote(2, 1, 1).expect("the vote can no longer change");
        cluster
            .send(1, 3, 1, vote_request(log_position(0, 0)))
            .expect("peer 1 is still a candidate");
    }

    #[test]
    fn detects_vote_request_before_hard_state_persists() {
        let mut cluster = TestCluster::new(3);
        cluster.enter_term(1, 1);
        cluster.report_role(1, Role::Candidate, 1).expect("an in-memory change should pass");
        assert_eq!(
            expect_violation(cluster.send(1, 2, 1, vote_request(log_position(0, 0)))),
            EXPECTED_INVARIANT
        );
    }

    #[test]
    fn detects_vote_request_claiming_unpersisted_log() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        cluster.copy_log(1, 2);
        cluster.enter_term(2, 2);
        cluster.report_role(2, Role::Candidate, 2).expect("an in-memory change should pass");
        cluster.peer_mut(2).hard_state.vote = Some(peer(2));
        let hard_state = Some(HardState { term: term(2), vote: Some(peer(2)), commit: index(3) });
        let change = DiskChange { hard_state, ..DiskChange::default() };
        cluster.report_disk_write(2, change).expect("the hard state may be written alone");
        assert_eq!(
            expect_violation(cluster.clone().send(2, 3, 2, vote_request(log_position(4, 1)))),
            EXPECTED_INVARIANT
        );
        cluster.persist(2);
        cluster.send(2, 3, 2, vote_request(log_position(4, 1))).expect("the log is persisted");
    }

    #[test]
    fn detects_candidate_counting_its_unpersisted_vote() {
        let mut cluster = TestCluster::new(1);
        cluster.enter_term(1, 1);
        cluster.report_role(1, Role::Candidate, 1).expect("an in-memory change should pass");
        assert_eq!(expect_violation(cluster.clone().report_vote_counted(1, 1)), EXPECTED_INVARIANT);
        assert_eq!(expect_violation(cluster.report_role(1, Role::Leader, 1)), EXPECTED_INVARIANT);
    }

    #[test]
    fn detects_ack_before_entries_or_term_persist() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        cluster.copy_log(1, 2);
        assert_eq!(expect_violation(cluster.send_append_ack(2, 1, 1, 4)), EXPECTED_INVARIANT);
        let mut cluster = TestCluster::settled();
        cluster.elect(3, 2, &[1]);
        cluster.enter_term(2, 2);
        assert_eq!(expect_violation(cluster.send_append_ack(2, 3, 2, 3)), EXPECTED_INVARIANT);
        cluster.persist(2);
        cluster.send_append_ack(2, 3, 2, 3).expect("the entries are already persisted");
    }

    #[test]
    fn detects_ack_of_entries_missing_from_leader_log() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.elect(2, 2, &[3]);
        cluster.follow_leader(1, 2, 2);
        cluster.persist(1);
        assert_eq!(
            expect_violation(cluster.clone().send_append_ack(1, 2, 2, 4)),
            EXPECTED_INVARIANT,
            "the entry is beyond the leader's log"
        );
        cluster.append(2, EntryKind::NoOp);
        assert_eq!(
            expect_violation(cluster.send_append_ack(1, 2, 2, 4)),
            EXPECTED_INVARIANT,
            "the leader has a different entry"
        );
    }

    #[test]
    fn stale_ack_requires_entries_on_disk() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.replicate(1, 2);
        cluster.enter_term(2, 2);
        cluster.persist(2);
        cluster.send_append_ack(2, 1, 1, 4).expect("the entry is still on disk");
        let change = DiskChange {
            log: Some(LogChange { from: index(4), entries: Vec::new() }),
            ..DiskChange::default()
        };
        cluster.report_disk_write(2, change).expect("the entry is uncommitted");
        assert_eq!(expect_violation(cluster.send_append_ack(2, 1, 1, 4)), EXPECTED_INVARIANT);
    }

    #[test]
    fn ack_below_truncated_index_is_allowed() {
        let mut cluster = TestCluster::settled();
        cluster.compact(2);
        cluster.send_append_ack(2, 1, 1, 2).expect("the entry is compacted");
    }

    #[test]
    fn detects_ack_of_unpersisted_snapshot() {
        let mut cluster = TestCluster::settled();
        cluster.start(4).expect("a new peer should start");
        cluster.follow_leader(4, 1, 1);
        cluster.persist(4);
        let snapshot = Snapshot {
            last: log_position(3, 1),
            conf_state: cluster.conf.clone(),
            prefix_hash: cluster.prefix_hash(1, 3),
            ..Snapshot::default()
        };
        let (last, prefix_hash) = (snapshot.last, snapshot.prefix_hash);
        cluster
            .send(1, 4, 1, MessageBody::Snapshot { snapshot: Box::new(snapshot) })
            .expect("the snapshot's entries are applied");
        let restored = RaftFact::SnapshotRestored { last, prefix_hash };
        cluster.report_raft_fact(4, restored).expect("an in-memory change should pass");
        assert_eq!(
            expect_violation(cluster.clone().send_append_ack(4, 1, 1, 3)),
            EXPECTED_INVARIANT
        );
        let change = DiskChange {
            truncated: Some(last),
            applied: Some(last.index),
            ..DiskChange::default()
        };
        cluster.report_disk_write(4, change).expect("the snapshot write should pass");
        cluster.send_append_ack(4, 1, 1, 3).expect("the snapshot is persisted");
        assert_eq!(cluster.checker.counts().snapshots, 1);
    }

    #[test]
    fn detects_leader_counting_its_unpersisted_entries() {
        let mut cluster = TestCluster::settled();
        let last = cluster.append(1, EntryKind::Normal);
        let to = index(last);
        assert_eq!(
            expect_violation(cluster.clone().report_raft_fact(1, RaftFact::Durable { to })),
            EXPECTED_INVARIANT
        );
        cluster.replicate(1, 2);
        cluster.replicate(1, 3);
        let evidence = CommitEvidence::Quorum {
            matched: [1, 2, 3].map(|id| (peer(id), to)).to_vec(),
            term: term(1),
            joint: None,
        };
        assert_eq!(expect_violation(cluster.report_commit(1, last, evidence)), EXPECTED_INVARIANT);
    }
}
