//! R3, log matching: if two logs contain an entry with the same index and term, they are identical
//! up to that entry (paper, section 5.3).
//!
//! Each entry's kind, preceding term and prefix hash (if reported) are compared with the group's
//! ledger. By induction, all earlier entries match as well.

use types::raft::{EntryBrief, LogPosition, Term};

use crate::ledger::Ledger;
use crate::mirror::LogMirror;
use crate::replica::{Replica, Start, entry_position};
use crate::violation::{CheckResult, FailedCheck, Invariant, failure};

/// Checks entries that a peer appended in memory. They must directly follow its last entry, and
/// their terms must not exceed its current term. Only the leader of a term may create new entries
/// in that term.
pub(crate) fn check_append(
    replica: &Replica,
    entries: &[EntryBrief],
    ledger: &mut Ledger,
) -> CheckResult {
    let mut before = replica.log.last();
    for entry in entries {
        check_contiguous(before, entry)?;
        let at = entry_position(entry);
        if entry.term > replica.term {
            let message = format!("an entry from {} was appended in {}", entry.term, replica.term);
            return Err(replica.failure(Invariant::LogMatching, at.index, message));
        }
        let is_new = record_entry(ledger, before.term, entry)?;
        if is_new && !replica.is_leader_in(entry.term) && !ledger.is_discarded(at.index) {
            let message = format!("entry {at} was appended, but no leader created it");
            return Err(failure(Invariant::LogMatching, at.term, at.index, message));
        }
        before = at;
    }
    Ok(())
}

/// Checks the log that a peer loaded from disk.
pub(crate) fn check_start(start: &Start<'_>, ledger: &mut Ledger) -> CheckResult {
    record_entries(start.truncated, start.entries, ledger)
}

/// Checks entries written to disk. `log` is the on-disk log before the write.
pub(crate) fn check_write(
    log: &LogMirror,
    first: types::raft::LogIndex,
    entries: &[EntryBrief],
    ledger: &mut Ledger,
) -> CheckResult {
    // Skip entries in the write that are already compacted.
    let first_live = entries.partition_point(|entry| entry.index <= log.truncated().index);
    let begin = first.max(log.truncated().index.next()).prev();
    let Some(before) = log.position(begin) else {
        let end = log.last();
        let message = format!("entries from {first} were appended to a log that ends at {end}");
        return Err(failure(Invariant::LogMatching, end.term, first, message));
    };
    record_entries(before, &entries[first_live..], ledger)
}

/// Checks that a reported prefix hash equals any hash recorded earlier for the same entry.
pub(crate) fn check_prefix_hash(
    at: LogPosition,
    prefix_hash: u64,
    ledger: &mut Ledger,
) -> CheckResult {
    ledger.record_hash(at, prefix_hash).map_err(|known| {
        let message =
            format!("the log up to {at} hashes to {prefix_hash:x}, but elsewhere to {known:x}");
        failure(Invariant::LogMatching, at.term, at.index, message)
    })
}

fn record_entries(
    mut before: LogPosition,
    entries: &[EntryBrief],
    ledger: &mut Ledger,
) -> CheckResult {
    for entry in entries {
        check_contiguous(before, entry)?;
        record_entry(ledger, before.term, entry)?;
        before = entry_position(entry);
    }
    Ok(())
}

fn check_contiguous(before: LogPosition, entry: &EntryBrief) -> CheckResult {
    let at = entry_position(entry);
    if at.index == before.index.next() && at.term >= before.term {
        return Ok(());
    }
    let message = format!("entry {at} cannot follow {before}");
    Err(failure(Invariant::LogMatching, at.term, at.index, message))
}

fn record_entry(
    ledger: &mut Ledger,
    before: Term,
    entry: &EntryBrief,
) -> Result<bool, FailedCheck> {
    let at = entry_position(entry);
    ledger.record_entry(at, before, entry.kind).map_err(|known| {
        let message = format!(
            "entry {at} is a {:?} after {before}, but elsewhere a {:?} after {}",
            entry.kind, known.kind, known.previous_term
        );
        failure(Invariant::LogMatching, at.term, at.index, message)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observation::{DiskChange, LogChange};
    use crate::test_cluster::{TestCluster, entry_brief, expect_violation, index};
    use types::raft::{EntryKind, RaftFact};
    use types::view::FactBody;

    fn log_disk_change(from: u64, entries: &[EntryBrief]) -> DiskChange {
        let log = LogChange { from: index(from), entries: entries.to_vec() };
        DiskChange { log: Some(log), ..DiskChange::default() }
    }

    #[test]
    fn repairing_divergent_logs_is_allowed() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.elect(2, 2, &[3]);
        cluster.append(2, EntryKind::NoOp);
        cluster.persist(2);
        cluster.restart(1);
        cluster.follow_leader(1, 2, 2);
        cluster.write_entry(2, &[1, 3], EntryKind::Normal);
        assert_eq!(cluster.commit_index(1), 5);
    }

    #[test]
    fn detects_entry_with_different_prefix() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.elect(2, 2, &[3]);
        cluster.append(2, EntryKind::NoOp);
        let entry = cluster.append(2, EntryKind::Normal);
        // Peer 1 keeps its entry 4 of term 1, and appends the new leader's entry 5 after it.
        cluster.follow_leader(1, 2, 2);
        let invalid = entry_brief(entry, 2, EntryKind::Normal);
        assert_eq!(
            expect_violation(cluster.report_append(1, &[invalid], 0)),
            Invariant::LogMatching
        );
    }

    #[test]
    fn detects_entry_with_different_kind() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        let invalid = entry_brief(4, 1, EntryKind::ConfChange);
        assert_eq!(
            expect_violation(cluster.report_append(2, &[invalid], 0)),
            Invariant::LogMatching
        );
    }

    #[test]
    fn detects_payload_mismatch_using_prefix_hash() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        let same = entry_brief(4, 1, EntryKind::Normal);
        let wrong = cluster.prefix_hash(1, 4) + 1;
        let violation = cluster.report_append(2, &[same], wrong).expect_err("expected a violation");
        assert_eq!(violation.invariant, Invariant::LogMatching);
        assert_eq!((violation.index, violation.term), (index(4), same.term));
    }

    #[test]
    fn detects_entry_not_created_by_leader() {
        let mut cluster = TestCluster::settled();
        let invalid = entry_brief(4, 1, EntryKind::Normal);
        assert_eq!(
            expect_violation(cluster.report_append(2, &[invalid], 0)),
            Invariant::LogMatching
        );
    }

    #[test]
    fn detects_log_gap_in_memory_and_on_disk() {
        let mut cluster = TestCluster::settled();
        let invalid = [entry_brief(5, 1, EntryKind::Normal)];
        assert_eq!(
            expect_violation(cluster.clone().report_append(1, &invalid, 0)),
            Invariant::LogMatching
        );
        assert_eq!(
            expect_violation(cluster.report_disk_write(1, log_disk_change(5, &invalid))),
            Invariant::LogMatching
        );
    }

    #[test]
    fn detects_entry_from_future_term() {
        let mut cluster = TestCluster::settled();
        let invalid = entry_brief(4, 2, EntryKind::Normal);
        assert_eq!(
            expect_violation(cluster.report_append(1, &[invalid], 0)),
            Invariant::LogMatching
        );
    }

    #[test]
    fn detects_disk_mismatch_on_write_and_load() {
        let mut cluster = TestCluster::settled();
        let invalid = entry_brief(3, 1, EntryKind::NoOp);
        let outcome = cluster.clone().report_disk_write(2, log_disk_change(3, &[invalid]));
        assert_eq!(expect_violation(outcome), Invariant::LogMatching);
        let FactBody::Started {
            incarnation,
            peer,
            hard_state,
            truncated,
            mut entries,
            applied,
            region,
        } = cluster.started_fact(2)
        else {
            unreachable!("expected a Started fact");
        };
        entries[2] = invalid;
        let started = FactBody::Started {
            region,
            incarnation,
            peer,
            hard_state,
            truncated,
            entries,
            applied,
        };
        assert_eq!(expect_violation(cluster.report_fact(2, started)), Invariant::LogMatching);
    }

    #[test]
    fn write_may_repeat_compacted_entries() {
        let mut cluster = TestCluster::settled();
        cluster.compact(2);
        cluster.append(1, EntryKind::Normal);
        cluster.copy_log(1, 2);
        let run: Vec<EntryBrief> = cluster.peers[&1].log[1..].to_vec();
        cluster
            .report_disk_write(2, log_disk_change(2, &run))
            .expect("compacted entries should be ignored");
        let to = index(4);
        cluster.report_raft_fact(2, RaftFact::Durable { to }).expect("the entry is persisted");
    }
}
