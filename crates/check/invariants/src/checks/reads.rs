//! R14, read safety (thesis, section 6.4):
//!
//! - A read index is at least the highest index committed by any peer when the read was requested.
//! - Only the leader of the latest term serves lease reads.
//! - No other leader is elected while such a lease is valid.
//!
//! A retried read with the same ID is checked against the first request: a response that is recent
//! enough for that request is correct.

use types::raft::{LogIndex, ReadEvidence, ReadId, Term};
use types::time::VirtualTime;
use types::{
    id::{PeerId, StoreId},
    sorted::SortedMap,
};

use crate::quorum::is_quorum;
use crate::replica::Replica;
use crate::violation::{CheckResult, FailedCheck, Invariant};

/// Number of reads per generation. The last two generations are tracked, and responses to older
/// reads are not checked. Dropping a generation at once keeps eviction cheap.
const READS_PER_GENERATION: usize = 1_024;

/// Tracks the group's commit index at the time each read was requested.
#[derive(Debug, Clone, Default)]
pub(crate) struct Reads {
    requested: SortedMap<(PeerId, ReadId), LogIndex>,
    /// The previous generation of `requested`.
    older: SortedMap<(PeerId, ReadId), LogIndex>,
    has_evicted: bool,
    /// The leases that have served a read.
    leases: SortedMap<StoreId, Lease>,
}

#[derive(Clone, Copy, Debug)]
struct Lease {
    term: Term,
    until: VirtualTime,
}

impl Reads {
    /// Records a read request. `commit` is the highest committed index of the group.
    pub(crate) fn on_request(&mut self, from: PeerId, id: ReadId, commit: LogIndex) {
        if self.commit_at_request((from, id)).is_some() {
            return;
        }
        if self.requested.len() == READS_PER_GENERATION {
            self.has_evicted |= !self.older.is_empty();
            self.older = std::mem::take(&mut self.requested);
        }
        self.requested.insert((from, id), commit);
    }

    fn commit_at_request(&self, read: (PeerId, ReadId)) -> Option<&LogIndex> {
        self.requested.get(&read).or_else(|| self.older.get(&read))
    }

    /// Records that the leader of `term` served a lease read.
    pub(crate) fn record_lease(&mut self, store: StoreId, term: Term, until: VirtualTime) {
        self.leases.insert(store, Lease { term, until });
    }

    /// Records that the leader gave up its lease or stepped down.
    pub(crate) fn end_lease(&mut self, store: StoreId) {
        self.leases.remove(&store);
    }

    /// Checks that the leases of earlier leaders have expired when a new leader is elected. Clock
    /// drift is ignored because leases are already shortened to allow for it.
    pub(crate) fn check_election(
        &self,
        leader: &Replica,
        term: Term,
        now: VirtualTime,
    ) -> CheckResult {
        let older_lease = self.leases.iter().find(|(store, lease)| {
            **store != leader.store && lease.term < term && now < lease.until
        });
        let Some((store, Lease { term: old, until })) = older_lease else {
            return Ok(());
        };
        let left = until.since(now);
        let message = format!(
            "{} leads {term} while the lease of {store}, leader of {old}, is valid for another \
             {left} us",
            leader.peer
        );
        Err(leader.failure(Invariant::ReadSafety, leader.commit, message))
    }

    /// Checks the read index returned by a leader.
    pub(crate) fn check_read_index(
        &self,
        leader: &Replica,
        from: PeerId,
        id: ReadId,
        index: LogIndex,
    ) -> CheckResult {
        if !leader.is_leader() {
            let message = format!("{}, a {:?}, answered a read", leader.peer, leader.role);
            return Err(leader.failure(Invariant::ReadSafety, index, message));
        }
        match self.commit_at_request((from, id)) {
            Some(commit) if index < *commit => {
                let message = format!(
                    "read {} from {from} was confirmed at {index}, but {commit} was committed \
                     when it was requested",
                    id.0
                );
                Err(leader.failure(Invariant::ReadSafety, index, message))
            }
            None if !self.has_evicted => {
                let message =
                    format!("read {} from {from} was confirmed but never requested", id.0);
                Err(leader.failure(Invariant::ReadSafety, index, message))
            }
            _ => Ok(()),
        }
    }
}

/// Checks that the leader confirmed its leadership for a read, with a heartbeat quorum or a valid
/// lease. `newest` is the highest term that has a leader, and that leader's store.
pub(crate) fn check_read_evidence(
    leader: &Replica,
    index: LogIndex,
    evidence: &ReadEvidence,
    newest: Option<(Term, StoreId)>,
) -> CheckResult {
    let message = match evidence {
        ReadEvidence::Round { needed, answered } => {
            heartbeat_quorum_error(leader, *needed, answered)
        }
        ReadEvidence::Lease { now_us, until_us } if now_us >= until_us => {
            Some(format!("a lease until {until_us} us was used at {now_us} us"))
        }
        ReadEvidence::Lease { .. } => newest
            .filter(|(term, _)| *term > leader.term)
            .map(|(term, store)| format!("a lease was used while {store} leads {term}")),
    };
    match message {
        Some(message) => Err(read_failure(leader, index, &message)),
        None => Ok(()),
    }
}

/// Returns an error message unless a quorum, including the leader, has acknowledged heartbeat round
/// `needed` or later.
fn heartbeat_quorum_error(
    leader: &Replica,
    needed: u64,
    answered: &[(PeerId, u64)],
) -> Option<String> {
    let has_acked = |peer: PeerId| {
        peer == leader.peer
            || answered.iter().any(|(voter, round)| *voter == peer && *round >= needed)
    };
    let is_confirmed = leader
        .applied_config
        .membership()
        .is_some_and(|membership| is_quorum(membership, has_acked));
    (!is_confirmed).then(|| format!("no quorum acknowledged round {needed}: {answered:?}"))
}

fn read_failure(leader: &Replica, index: LogIndex, message: &str) -> FailedCheck {
    let message = format!("{} of {}: {message}", leader.peer, leader.term);
    leader.failure(Invariant::ReadSafety, index, message)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::{ObserveResult, TestCluster, expect_violation, index, peer};
    use types::raft::{EntryKind, RaftFact, Role};

    fn request_read(cluster: &mut TestCluster, at: u64, from: u64, id: u64) {
        let requested =
            RaftFact::ReadAsked { from: peer(from), id: ReadId(id), commit: LogIndex::ZERO };
        cluster.report_raft_fact(at, requested).expect("a read request should pass");
    }

    fn confirm_read_by_heartbeat(
        cluster: &mut TestCluster,
        at: u64,
        from: u64,
        id: u64,
        read_index: u64,
    ) -> ObserveResult {
        let round = ReadEvidence::Round { needed: 3, answered: vec![(peer(2), 3), (peer(3), 2)] };
        confirm_read(cluster, at, from, id, read_index, round)
    }

    fn confirm_read(
        cluster: &mut TestCluster,
        at: u64,
        from: u64,
        id: u64,
        read_index: u64,
        evidence: ReadEvidence,
    ) -> ObserveResult {
        let confirmed = RaftFact::ReadConfirmed {
            from: peer(from),
            id: ReadId(id),
            index: index(read_index),
            evidence,
        };
        cluster.report_raft_fact(at, confirmed)
    }

    fn lease_evidence(now_us: u64) -> ReadEvidence {
        ReadEvidence::Lease { now_us, until_us: 1_000 }
    }

    #[test]
    fn retried_read_is_checked_against_first_request() {
        let mut cluster = TestCluster::settled();
        request_read(&mut cluster, 3, 3, 7);
        cluster.write_entry(1, &[2, 3], EntryKind::Normal);
        request_read(&mut cluster, 1, 3, 7);
        confirm_read_by_heartbeat(&mut cluster, 1, 3, 7, 3)
            .expect("commit index was 3 at the first request");
        confirm_read_by_heartbeat(&mut cluster, 1, 3, 7, 4)
            .expect("a repeated response should pass");
        request_read(&mut cluster, 1, 1, 1);
        confirm_read(&mut cluster, 1, 1, 1, 4, lease_evidence(999)).expect("the lease is valid");
        let counts = cluster.checker.counts();
        assert_eq!((counts.reads_by_round, counts.reads_by_lease), (2, 1));
    }

    #[test]
    fn detects_read_index_below_group_commit() {
        let mut cluster = TestCluster::settled();
        cluster.elect(2, 2, &[3]);
        cluster.write_entry(2, &[3], EntryKind::NoOp);
        request_read(&mut cluster, 1, 1, 1);
        let violation = confirm_read_by_heartbeat(&mut cluster, 1, 1, 1, 3)
            .expect_err("peer 2 has committed index 4");
        assert_eq!(violation.invariant, Invariant::ReadSafety);
        assert!(violation.message.contains("4 was committed"), "{violation}");
    }

    #[test]
    fn detects_read_without_heartbeat_quorum() {
        let mut cluster = TestCluster::settled();
        request_read(&mut cluster, 1, 1, 1);
        let round = ReadEvidence::Round {
            needed: 4,
            answered: vec![(peer(1), 3), (peer(2), 3), (peer(3), 3), (peer(9), 4)],
        };
        let outcome = confirm_read(&mut cluster, 1, 1, 1, 3, round);
        assert_eq!(expect_violation(outcome), Invariant::ReadSafety);
    }

    #[test]
    fn detects_expired_or_superseded_lease() {
        let mut cluster = TestCluster::settled();
        request_read(&mut cluster, 1, 1, 1);
        let outcome = confirm_read(&mut cluster.clone(), 1, 1, 1, 3, lease_evidence(1_000));
        assert_eq!(expect_violation(outcome), Invariant::ReadSafety);
        cluster.elect(2, 2, &[3]);
        let outcome = confirm_read(&mut cluster, 1, 1, 1, 3, lease_evidence(10));
        assert_eq!(expect_violation(outcome), Invariant::ReadSafety);
    }

    #[test]
    fn detects_election_while_old_lease_is_valid() {
        let mut cluster = TestCluster::settled();
        request_read(&mut cluster, 1, 1, 1);
        confirm_read(&mut cluster, 1, 1, 1, 3, lease_evidence(0)).expect("the lease is valid");
        cluster.campaign(2, 2);
        cluster.grant_vote(3, 2, 2);
        let mut handed_over = cluster.clone();
        let outcome = cluster.report_role(2, Role::Leader, 2);
        assert_eq!(expect_violation(outcome), Invariant::ReadSafety);
        let to = peer(2);
        let reason = types::raft::TransferReason::Requested;
        handed_over
            .report_raft_fact(1, RaftFact::TransferStarted { to, reason })
            .expect("a transfer should pass");
        handed_over.report_role(2, Role::Leader, 2).expect("the transfer released the lease");
    }

    #[test]
    fn detects_read_confirmed_without_request_or_by_non_leader() {
        let mut cluster = TestCluster::settled();
        let outcome = confirm_read_by_heartbeat(&mut cluster, 1, 1, 9, 3);
        assert_eq!(
            expect_violation(outcome),
            Invariant::ReadSafety,
            "the read was never requested"
        );
        request_read(&mut cluster, 1, 1, 1);
        cluster.report_role(1, Role::Follower, 1).expect("a leader may step down");
        assert_eq!(
            expect_violation(confirm_read_by_heartbeat(&mut cluster, 1, 1, 1, 3)),
            Invariant::ReadSafety
        );
    }

    #[test]
    fn oldest_tracked_reads_are_evicted_at_limit() {
        let mut reads = Reads::default();
        for id in 0..=2 * READS_PER_GENERATION as u64 {
            reads.on_request(peer(1), ReadId(id), index(1));
        }
        let is_tracked = |id| reads.commit_at_request((peer(1), ReadId(id))).is_some();
        assert!(reads.has_evicted && !is_tracked(0));
        assert!(is_tracked(READS_PER_GENERATION as u64));
    }
}
