//! R8, monotonicity: a running peer's term, commit index, applied index and first index never
//! decrease. The persisted term, vote and log also survive a restart (paper, figure 2).

use types::raft::{HardState, LogIndex, Term};

use crate::observation::DiskChange;
use crate::replica::{Disk, Replica, Start, entry_position};
use crate::violation::{CheckResult, FailedCheck, Invariant, or_none};

pub(crate) fn check_term_change(replica: &Replica, from: Term, to: Term) -> CheckResult {
    if from == replica.term && to > from {
        return Ok(());
    }
    let message = format!("{} went from {from} to {to} while in {}", replica.peer, replica.term);
    Err(replica.failure(Invariant::Monotonic, LogIndex::ZERO, message))
}

/// Checks that a role change does not lower the term.
pub(crate) fn check_role_change(replica: &Replica, term: Term) -> CheckResult {
    if term >= replica.term {
        return Ok(());
    }
    let message = format!("{} changed role in {term} while in {}", replica.peer, replica.term);
    Err(replica.failure(Invariant::Monotonic, LogIndex::ZERO, message))
}

pub(crate) fn check_commit(replica: &Replica, to: LogIndex) -> CheckResult {
    check_not_decreased(replica, "commit index", replica.commit, to)
}

pub(crate) fn check_apply(replica: &Replica, to: LogIndex) -> CheckResult {
    check_not_decreased(replica, "applied index", replica.applied, to)
}

/// Checks that restoring a snapshot does not lower the commit index.
pub(crate) fn check_restore(replica: &Replica, last: LogIndex) -> CheckResult {
    check_not_decreased(replica, "commit index", replica.commit, last)
}

pub(crate) fn check_compaction(replica: &Replica, to: LogIndex) -> CheckResult {
    check_not_decreased(replica, "truncated index", replica.log.truncated().index, to)
}

/// Checks that a disk write does not lower the term or any persisted index.
pub(crate) fn check_write(replica: &Replica, change: &DiskChange) -> CheckResult {
    let Disk { hard_state, log, applied } = &replica.disk;
    if let Some(next) = change.hard_state {
        if next.term < hard_state.term {
            let message = format!("persisted {} after {}", next.term, hard_state.term);
            return Err(replica.failure(Invariant::Monotonic, LogIndex::ZERO, message));
        }
        check_not_decreased(replica, "durable commit index", hard_state.commit, next.commit)?;
    }
    if let Some(next) = change.truncated {
        let before = log.truncated().index;
        check_not_decreased(replica, "durable truncated index", before, next.index)?;
    }
    match change.applied {
        Some(next) => check_not_decreased(replica, "durable applied index", *applied, next),
        None => Ok(()),
    }
}

/// Checks that a restarted peer retains all of its persisted state. `before` is its state before
/// the restart.
pub(crate) fn check_restart(before: &Replica, start: &Start<'_>) -> CheckResult {
    if start.incarnation <= before.incarnation {
        let message =
            format!("incarnation {} after incarnation {}", start.incarnation, before.incarnation);
        return Err(before.failure(Invariant::Monotonic, LogIndex::ZERO, message));
    }
    check_hard_state_retained(before, start.hard_state)?;
    let disk = &before.disk;
    if start.applied < disk.applied {
        let message =
            format!("applied index {}, but had persisted {}", start.applied, disk.applied);
        return Err(state_lost_failure(before, disk.applied, &message));
    }
    let truncated = disk.log.truncated();
    if start.truncated.index < truncated.index {
        let message = format!(
            "a log starting at {}, but had persisted truncated index {truncated}",
            start.truncated
        );
        return Err(state_lost_failure(before, truncated.index, &message));
    }
    for entry in disk.log.entries() {
        let is_retained =
            entry.index < start.truncated.index || start.term(entry.index) == Some(entry.term);
        if !is_retained {
            let at = entry_position(&entry);
            let message = format!("a log up to {}, but had persisted entry {at}", start.last());
            return Err(state_lost_failure(before, at.index, &message));
        }
    }
    Ok(())
}

/// Checks that a peer created by a split keeps the term and the vote of `before`, the uninitialized
/// peer that it replaces on a running store.
pub(crate) fn check_replacement(before: &Replica, start: &Start<'_>) -> CheckResult {
    check_hard_state_retained(before, start.hard_state)
}

fn check_hard_state_retained(before: &Replica, now: HardState) -> CheckResult {
    let durable = before.disk.hard_state;
    let has_vote = durable.vote.is_none() || now.vote == durable.vote;
    let is_kept = now.term > durable.term || (now.term == durable.term && has_vote);
    if !is_kept {
        let message = format!(
            "{} and vote {}, but had persisted {} and vote {}",
            now.term,
            or_none(now.vote),
            durable.term,
            or_none(durable.vote)
        );
        return Err(state_lost_failure(before, LogIndex::ZERO, &message));
    }
    if now.commit < durable.commit {
        let message = format!("commit index {}, but had persisted {}", now.commit, durable.commit);
        return Err(state_lost_failure(before, durable.commit, &message));
    }
    Ok(())
}

fn check_not_decreased(replica: &Replica, what: &str, from: LogIndex, to: LogIndex) -> CheckResult {
    if to >= from {
        return Ok(());
    }
    let message = format!("the {what} of {} decreased from {from} to {to}", replica.peer);
    Err(replica.failure(Invariant::Monotonic, to, message))
}

fn state_lost_failure(before: &Replica, index: LogIndex, what: &str) -> FailedCheck {
    let message = format!("{} restarted with {what}", before.peer);
    before.failure(Invariant::Monotonic, index, message)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observation::{LogChange, PeerOnDisk};
    use crate::test_cluster::{
        REGION, TestCluster, expect_violation, index, log_position, peer, term,
    };
    use bytes::Bytes;
    use types::id::StoreId;
    use types::raft::{EntryKind, RaftFact, Role};
    use types::store::{PeerMeta, Region, RegionEpoch};
    use types::view::FactBody;

    fn compaction_disk_change(to: u64) -> DiskChange {
        DiskChange {
            truncated: Some(log_position(to, 1)),
            applied: Some(index(to)),
            ..DiskChange::default()
        }
    }

    #[test]
    fn restart_may_lose_unpersisted_entries() {
        let mut cluster = TestCluster::settled();
        cluster.compact(1);
        cluster.append(1, EntryKind::Normal);
        cluster.restart(1);
        assert_eq!(cluster.last_index(1), 3);
        cluster.elect(2, 2, &[1, 3]);
        cluster.write_entry(2, &[1, 3], EntryKind::NoOp);
        assert_eq!(cluster.checker.counts().restarts, 1);
    }

    #[test]
    fn detects_term_regression() {
        let mut cluster = TestCluster::settled();
        cluster.elect(2, 4, &[1, 3]);
        let (from, to) = (term(4), term(3));
        let fact = RaftFact::TermChanged { from, to };
        assert_eq!(
            expect_violation(cluster.clone().report_raft_fact(1, fact)),
            Invariant::Monotonic
        );
        assert_eq!(
            expect_violation(cluster.clone().report_role(1, Role::Follower, 3)),
            Invariant::Monotonic
        );
        let hard_state = Some(HardState { term: term(3), ..HardState::default() });
        let change = DiskChange { hard_state, ..DiskChange::default() };
        assert_eq!(expect_violation(cluster.report_disk_write(1, change)), Invariant::Monotonic);
    }

    #[test]
    fn detects_commit_and_applied_index_regression() {
        let mut cluster = TestCluster::settled();
        assert_eq!(
            expect_violation(cluster.clone().report_follower_commit(2, 2)),
            Invariant::Monotonic
        );
        let hash = cluster.prefix_hash(2, 2) + 1;
        assert_eq!(expect_violation(cluster.report_apply(2, 2, hash)), Invariant::Monotonic);
    }

    #[test]
    fn detects_truncated_index_regression() {
        let mut cluster = TestCluster::settled();
        cluster.compact(2);
        let fact = RaftFact::Compacted { to: log_position(2, 1) };
        assert_eq!(
            expect_violation(cluster.clone().report_raft_fact(2, fact)),
            Invariant::Monotonic
        );
        assert_eq!(
            expect_violation(cluster.report_disk_write(2, compaction_disk_change(2))),
            Invariant::Monotonic
        );
    }

    #[test]
    fn detects_snapshot_below_commit_index() {
        let mut cluster = TestCluster::settled();
        let fact = RaftFact::SnapshotRestored { last: log_position(2, 1), prefix_hash: 0 };
        assert_eq!(expect_violation(cluster.report_raft_fact(2, fact)), Invariant::Monotonic);
    }

    /// Returns a disk write that stores peer 4's region metadata with `peers` as the members.
    fn region_disk_change(peers: &[PeerMeta]) -> DiskChange {
        DiskChange {
            peer: Some(PeerOnDisk::Present {
                peer: peer(4),
                region: Region {
                    id: REGION,
                    start: Bytes::new(),
                    end: Bytes::new(),
                    epoch: RegionEpoch::default(),
                    peers: peers.to_vec(),
                },
            }),
            ..DiskChange::default()
        }
    }

    #[test]
    fn split_must_keep_vote_of_uninitialized_peer() {
        let mut cluster = TestCluster::settled();
        let template = cluster.started_fact(2);
        let mut blank = template.clone();
        let voted = HardState { term: term(6), vote: Some(peer(1)), commit: LogIndex::ZERO };
        if let FactBody::Started { peer: name, hard_state, entries, applied, .. } = &mut blank {
            *name = peer(4);
            *hard_state = voted;
            entries.clear();
            *applied = LogIndex::ZERO;
        }
        cluster.report_fact(4, blank).expect("a message may create an empty peer");
        let starts = |state: HardState| {
            let mut child = template.clone();
            if let FactBody::Started { peer: name, hard_state, .. } = &mut child {
                *name = peer(4);
                *hard_state = state;
            }
            child
        };
        let changed_vote = starts(HardState { vote: Some(peer(2)), ..voted });
        assert_eq!(
            expect_violation(cluster.clone().report_fact(4, changed_vote)),
            Invariant::Monotonic
        );
        let kept = starts(voted);
        cluster.report_fact(4, kept.clone()).expect("the split may initialize the peer");
        cluster.report_disk_write(4, region_disk_change(&[])).expect("the empty peer may write");
        cluster.clone().report_fact(4, kept.clone()).expect("the peer is still uninitialized");
        let (id, store) = (peer(4), StoreId::new(4));
        let created = cluster.report_disk_write(4, region_disk_change(&[PeerMeta { id, store }]));
        created.expect("the split may initialize the peer");
        assert_eq!(expect_violation(cluster.report_fact(4, kept)), Invariant::Monotonic);
    }

    /// Restarts peer 2 with a modified disk and returns the violated invariant.
    fn restart_with_modified_disk(change: impl FnOnce(&mut FactBody)) -> Invariant {
        let mut cluster = TestCluster::settled();
        cluster.elect(2, 2, &[3]);
        let mut started = cluster.started_fact(2);
        cluster.clone().report_fact(2, started.clone()).expect("an unchanged restart should pass");
        change(&mut started);
        expect_violation(cluster.report_fact(2, started))
    }

    #[test]
    fn detects_lost_hard_state_on_restart() {
        let with = |change: fn(&mut HardState)| {
            restart_with_modified_disk(|started| {
                if let FactBody::Started { hard_state, .. } = started {
                    change(hard_state);
                }
            })
        };
        assert_eq!(with(|state| state.term = term(1)), Invariant::Monotonic);
        assert_eq!(with(|state| state.vote = None), Invariant::Monotonic);
        assert_eq!(with(|state| state.vote = Some(peer(3))), Invariant::Monotonic);
        assert_eq!(with(|state| state.commit = index(1)), Invariant::Monotonic);
    }

    #[test]
    fn detects_lost_entries_on_restart() {
        let lost = restart_with_modified_disk(|started| {
            if let FactBody::Started { entries, .. } = started {
                entries.pop();
            }
        });
        assert_eq!(lost, Invariant::Monotonic);
    }

    #[test]
    fn detects_reused_incarnation() {
        let again = restart_with_modified_disk(|started| {
            if let FactBody::Started { incarnation, .. } = started {
                *incarnation = incarnation.prev();
            }
        });
        assert_eq!(again, Invariant::Monotonic);
    }

    #[test]
    fn detects_restart_missing_write_that_finished_while_down() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        let entry = cluster.peers[&1].log[3];
        cluster.observe(1, crate::Observation::Down).expect("a crash should pass");
        let change = DiskChange {
            log: Some(LogChange { from: index(4), entries: vec![entry] }),
            ..DiskChange::default()
        };
        let before = cluster.started_fact(1);
        cluster.report_disk_write(1, change).expect("a write may complete after a crash");
        assert_eq!(expect_violation(cluster.report_fact(1, before)), Invariant::Monotonic);
    }
}
