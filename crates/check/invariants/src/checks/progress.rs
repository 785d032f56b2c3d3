//! R15, progress (etcd: `Progress`): `match < next`, in-flight appends stay within their limits, a
//! probe is a single append, and no entries are sent to a follower that is waiting for a snapshot.
//!
//! Leaders report progress only at the end of an event. A follower is therefore considered to be
//! waiting for a snapshot if two consecutive reports show that state with no `Progressed` fact in
//! between. Empty appends are allowed because they may be heartbeats.

use types::id::PeerId;
use types::raft::{LogIndex, Message, MessageBody, ProgressKind};

use crate::observation::{FollowerProgress, ProgressLimits, ProgressReport};
use crate::replica::{FollowerView, Replica};
use crate::violation::{CheckResult, Invariant};

/// Checks and records the replication progress that a leader reports for its followers.
pub(crate) fn check_progress(replica: &mut Replica, report: &ProgressReport<'_>) -> CheckResult {
    if !replica.is_leader_in(report.term) || replica.peer != report.leader {
        return Ok(());
    }
    for seen in report.seen {
        check_match_index_below_next_index(replica, seen.peer, seen.matched, seen.next)?;
        check_inflight_limits(replica, seen, report.limits)?;
        check_no_entries_during_snapshot(replica, seen)?;
        let now = FollowerView { kind: seen.kind, appends: 0 };
        replica.follower_views.insert(seen.peer, now);
    }
    Ok(())
}

/// Handles a leader's report that the progress of follower `peer` changed. Discards the previously
/// recorded progress and checks that `matched < next`.
pub(crate) fn on_progress(
    replica: &mut Replica,
    peer: PeerId,
    matched: LogIndex,
    next: LogIndex,
) -> CheckResult {
    replica.follower_views.remove(&peer);
    check_match_index_below_next_index(replica, peer, matched, next)
}

/// Counts `message` toward the appends sent to its recipient (`FollowerView::appends`) if it is an
/// append with at least one entry.
pub(crate) fn on_sent(replica: &mut Replica, message: &Message) {
    if let MessageBody::Append { entries, .. } = &message.body
        && !entries.is_empty()
        && let Some(report) = replica.follower_views.get_mut(&message.to)
    {
        report.appends += 1;
    }
}

fn check_match_index_below_next_index(
    replica: &Replica,
    peer: PeerId,
    matched: LogIndex,
    next: LogIndex,
) -> CheckResult {
    if matched < next {
        return Ok(());
    }
    let message = format!("{peer} has match index {matched}, but next index {next}");
    Err(replica.failure(Invariant::Progress, matched, message))
}

fn check_inflight_limits(
    replica: &Replica,
    seen: &FollowerProgress,
    limits: ProgressLimits,
) -> CheckResult {
    let FollowerProgress { peer, in_flight: appends, in_flight_bytes: bytes, .. } = *seen;
    let bytes_max = limits.in_flight_bytes.saturating_add(limits.append_bytes);
    let message = if seen.kind == ProgressKind::Probe && appends > 1 {
        format!("{peer} is probed with {appends} appends at once")
    } else if appends > limits.in_flight_appends {
        let limit = limits.in_flight_appends;
        format!("{appends} appends are in flight to {peer}; the limit is {limit}")
    } else if appends > 1 && bytes > bytes_max {
        format!("{bytes} bytes are in flight to {peer}; the limit is {bytes_max}")
    } else {
        return Ok(());
    };
    Err(replica.failure(Invariant::Progress, seen.next, message))
}

fn check_no_entries_during_snapshot(replica: &Replica, seen: &FollowerProgress) -> CheckResult {
    let was_sent_entries = replica
        .follower_views
        .get(&seen.peer)
        .is_some_and(|before| before.kind == ProgressKind::Snapshot && before.appends > 0);
    if was_sent_entries && seen.kind == ProgressKind::Snapshot {
        let message = format!("{} was sent entries while waiting for a snapshot", seen.peer);
        return Err(replica.failure(Invariant::Progress, seen.next, message));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observation::Observation;
    use crate::test_cluster::{
        ObserveResult, REGION, TestCluster, expect_violation, index, log_position, peer, term,
    };
    use bytes::Bytes;
    use types::raft::{Entry, EntryKind, RaftFact};

    const LIMITS: ProgressLimits =
        ProgressLimits { in_flight_appends: 4, in_flight_bytes: 1_000, append_bytes: 100 };

    fn follower_progress(
        kind: ProgressKind,
        in_flight: u64,
        in_flight_bytes: u64,
    ) -> FollowerProgress {
        FollowerProgress {
            peer: peer(2),
            matched: index(3),
            next: index(4),
            kind,
            in_flight,
            in_flight_bytes,
        }
    }

    fn report_progress(cluster: &mut TestCluster, seen: FollowerProgress) -> ObserveResult {
        let report = ProgressReport {
            region: REGION,
            leader: peer(1),
            term: term(1),
            limits: LIMITS,
            seen: &[seen],
        };
        cluster.observe(1, Observation::Progress(report))
    }

    fn send_append(cluster: &mut TestCluster, entries: usize) {
        let entry =
            Entry { term: term(1), index: index(4), kind: EntryKind::Normal, data: Bytes::new() };
        let body = MessageBody::Append {
            prev: log_position(3, 1),
            entries: vec![entry; entries].into(),
            commit: index(3),
        };
        cluster.send(1, 2, 1, body).expect("the append should pass");
    }

    fn progress_fact(matched: u64, next: u64) -> RaftFact {
        RaftFact::Progressed {
            peer: peer(2),
            matched: index(matched),
            next: index(next),
            kind: ProgressKind::Replicate,
        }
    }

    #[test]
    fn inflight_appends_within_limits_are_allowed() {
        let mut cluster = TestCluster::settled();
        report_progress(&mut cluster, follower_progress(ProgressKind::Probe, 1, 0))
            .expect("one probe is allowed");
        report_progress(&mut cluster, follower_progress(ProgressKind::Replicate, 4, 1_100))
            .expect("exactly at the limits");
        report_progress(&mut cluster, follower_progress(ProgressKind::Replicate, 1, 9_999))
            .expect("one large append is allowed");
        report_progress(&mut cluster, follower_progress(ProgressKind::Snapshot, 0, 0))
            .expect("a snapshot is allowed");
        cluster.report_raft_fact(1, progress_fact(3, 4)).expect("next index is above match index");
    }

    #[test]
    fn detects_match_index_at_or_above_next_index() {
        let mut cluster = TestCluster::settled();
        assert_eq!(
            expect_violation(cluster.clone().report_raft_fact(1, progress_fact(4, 4))),
            Invariant::Progress
        );
        let invalid =
            FollowerProgress { next: index(3), ..follower_progress(ProgressKind::Replicate, 0, 0) };
        assert_eq!(expect_violation(report_progress(&mut cluster, invalid)), Invariant::Progress);
    }

    #[test]
    fn detects_exceeded_inflight_limit() {
        let invalid = [
            follower_progress(ProgressKind::Probe, 2, 0),
            follower_progress(ProgressKind::Replicate, 5, 0),
            follower_progress(ProgressKind::Replicate, 2, 1_101),
        ];
        for invalid in invalid {
            let mut cluster = TestCluster::settled();
            assert_eq!(
                expect_violation(report_progress(&mut cluster, invalid)),
                Invariant::Progress
            );
        }
    }

    #[test]
    fn detects_entries_sent_during_snapshot() {
        let mut cluster = TestCluster::settled();
        let in_snapshot = follower_progress(ProgressKind::Snapshot, 0, 0);
        send_append(&mut cluster, 1);
        report_progress(&mut cluster, in_snapshot)
            .expect("the entries were sent before the snapshot");
        send_append(&mut cluster, 0);
        report_progress(&mut cluster, in_snapshot).expect("an empty append is a heartbeat");
        send_append(&mut cluster, 1);
        assert_eq!(
            expect_violation(report_progress(&mut cluster, in_snapshot)),
            Invariant::Progress
        );
    }

    #[test]
    fn entries_may_be_sent_after_snapshot_finishes() {
        let mut cluster = TestCluster::settled();
        let in_snapshot = follower_progress(ProgressKind::Snapshot, 0, 0);
        report_progress(&mut cluster, in_snapshot).expect("waiting for a snapshot is allowed");
        cluster.report_raft_fact(1, progress_fact(3, 4)).expect("the snapshot has finished");
        send_append(&mut cluster, 1);
        report_progress(&mut cluster, in_snapshot).expect("this is a second snapshot");
        send_append(&mut cluster, 1);
        report_progress(&mut cluster, follower_progress(ProgressKind::Replicate, 1, 0))
            .expect("the snapshot has finished");
    }

    #[test]
    fn progress_from_other_term_is_ignored() {
        let mut cluster = TestCluster::settled();
        let report = ProgressReport {
            region: REGION,
            leader: peer(1),
            term: term(2),
            limits: LIMITS,
            seen: &[follower_progress(ProgressKind::Probe, 9, 0)],
        };
        cluster
            .observe(1, Observation::Progress(report))
            .expect("a report from another term is ignored");
    }
}
