//! R15, progress (etcd: `Progress`): `match < next`, in-flight appends stay within their limits, a
//! probe is a single append, and no entries are sent to a follower that is waiting for a snapshot.
//!
//! Leaders report progress only at the end of an event. A follower is therefore considered to be
//! waiting for a snapshot if two consecutive reports show that state with no `Progressed` fact in
//! between. Empty appends are allowed because they may be heartbeats.

use types::id::PeerId;
use types::raft::{LogIndex, Message, MessageBody, ProgressKind};

use crate::observation::{ProgressLimits, ProgressReport, ProgressSeen};
use crate::replica::{FollowerView, Replica};
use crate::violation::{CheckResult, Invariant};

/// Checks a leader's view of its followers.
pub(crate) fn check_progress(replica: &mut Replica, told: &ProgressReport<'_>) -> CheckResult {
    if !replica.leads_in(told.term) || replica.peer != told.leader {
        return Ok(());
    }
    for seen in told.seen {
        matches_before_next(replica, seen.peer, seen.matched, seen.next)?;
        within_limits(replica, seen, told.limits)?;
        no_entries_during_snapshot(replica, seen)?;
        let now = FollowerView {
            kind: seen.kind,
            appends: 0,
        };
        replica.follower_views.insert(seen.peer, now);
    }
    Ok(())
}

/// Handles a `Progressed` fact, which invalidates the previous view of that follower.
pub(crate) fn learned(
    replica: &mut Replica,
    peer: PeerId,
    matched: LogIndex,
    next: LogIndex,
) -> CheckResult {
    replica.follower_views.remove(&peer);
    matches_before_next(replica, peer, matched, next)
}

/// Counts outgoing non-empty appends.
pub(crate) fn sent(replica: &mut Replica, message: &Message) {
    if let MessageBody::Append { entries, .. } = &message.body
        && !entries.is_empty()
        && let Some(told) = replica.follower_views.get_mut(&message.to)
    {
        told.appends += 1;
    }
}

fn matches_before_next(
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

fn within_limits(replica: &Replica, seen: &ProgressSeen, limits: ProgressLimits) -> CheckResult {
    let (peer, appends, bytes) = (seen.peer, seen.in_flight, seen.in_flight_bytes);
    let bytes_max = limits.in_flight_bytes.saturating_add(limits.append_bytes);
    let message = if seen.kind == ProgressKind::Probe && appends > 1 {
        format!("{peer} is probed with {appends} appends at once")
    } else if appends > limits.in_flight_appends {
        let most = limits.in_flight_appends;
        format!("{appends} appends are in flight to {peer}; the limit is {most}")
    } else if appends > 1 && bytes > bytes_max {
        format!("{bytes} bytes are in flight to {peer}; the limit is {bytes_max}")
    } else {
        return Ok(());
    };
    Err(replica.failure(Invariant::Progress, seen.next, message))
}

fn no_entries_during_snapshot(replica: &Replica, seen: &ProgressSeen) -> CheckResult {
    let snapshot = ProgressKind::Snapshot;
    match replica.follower_views.get(&seen.peer) {
        Some(told) if told.kind == snapshot && seen.kind == snapshot && told.appends > 0 => {
            let message = format!(
                "{} was sent entries while waiting for a snapshot",
                seen.peer
            );
            Err(replica.failure(Invariant::Progress, seen.next, message))
        }
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observation::Observation;
    use crate::test_cluster::{Outcome, REGION, TestCluster, at, broken, index, peer, term};
    use bytes::Bytes;
    use types::raft::{Entry, EntryKind, RaftFact};

    const LIMITS: ProgressLimits = ProgressLimits {
        in_flight_appends: 4,
        in_flight_bytes: 1_000,
        append_bytes: 100,
    };

    fn seen(kind: ProgressKind, in_flight: u64, in_flight_bytes: u64) -> ProgressSeen {
        ProgressSeen {
            peer: peer(2),
            matched: index(3),
            next: index(4),
            kind,
            in_flight,
            in_flight_bytes,
        }
    }

    fn tell(cluster: &mut TestCluster, seen: ProgressSeen) -> Outcome {
        let told = ProgressReport {
            region: REGION,
            leader: peer(1),
            term: term(1),
            limits: LIMITS,
            seen: &[seen],
        };
        cluster.observe(1, Observation::Progress(told))
    }

    fn append(cluster: &mut TestCluster, entries: usize) {
        let entry = Entry {
            term: term(1),
            index: index(4),
            kind: EntryKind::Normal,
            data: Bytes::new(),
        };
        let body = MessageBody::Append {
            prev: at(3, 1),
            entries: vec![entry; entries].into(),
            commit: index(3),
        };
        cluster.sent(1, 2, 1, body).expect("it left");
    }

    fn learn(matched: u64, next: u64) -> RaftFact {
        RaftFact::Progressed {
            peer: peer(2),
            matched: index(matched),
            next: index(next),
            kind: ProgressKind::Replicate,
        }
    }

    #[test]
    fn inflight_within_limits_passes() {
        let mut cluster = TestCluster::settled();
        tell(&mut cluster, seen(ProgressKind::Probe, 1, 0)).expect("one probe");
        tell(&mut cluster, seen(ProgressKind::Replicate, 4, 1_100)).expect("full");
        tell(&mut cluster, seen(ProgressKind::Replicate, 1, 9_999)).expect("one large append");
        tell(&mut cluster, seen(ProgressKind::Snapshot, 0, 0)).expect("a snapshot");
        cluster
            .raft(1, learn(3, 4))
            .expect("behind what it matches");
    }

    #[test]
    fn detects_match_not_below_next() {
        let mut cluster = TestCluster::settled();
        assert_eq!(
            broken(cluster.clone().raft(1, learn(4, 4))),
            Invariant::Progress
        );
        let planted = ProgressSeen {
            next: index(3),
            ..seen(ProgressKind::Replicate, 0, 0)
        };
        assert_eq!(broken(tell(&mut cluster, planted)), Invariant::Progress);
    }

    #[test]
    fn detects_exceeded_inflight_limit() {
        let planted = [
            seen(ProgressKind::Probe, 2, 0),
            seen(ProgressKind::Replicate, 5, 0),
            seen(ProgressKind::Replicate, 2, 1_101),
        ];
        for planted in planted {
            let mut cluster = TestCluster::settled();
            assert_eq!(broken(tell(&mut cluster, planted)), Invariant::Progress);
        }
    }

    #[test]
    fn detects_entries_sent_during_snapshot() {
        let mut cluster = TestCluster::settled();
        let waits = seen(ProgressKind::Snapshot, 0, 0);
        append(&mut cluster, 1);
        tell(&mut cluster, waits).expect("they left before");
        append(&mut cluster, 0);
        tell(&mut cluster, waits).expect("without entries it is a heartbeat");
        append(&mut cluster, 1);
        assert_eq!(broken(tell(&mut cluster, waits)), Invariant::Progress);
    }

    #[test]
    fn entries_may_be_sent_after_snapshot_finishes() {
        let mut cluster = TestCluster::settled();
        let waits = seen(ProgressKind::Snapshot, 0, 0);
        tell(&mut cluster, waits).expect("it waits");
        cluster.raft(1, learn(3, 4)).expect("it arrived");
        append(&mut cluster, 1);
        tell(&mut cluster, waits).expect("the next one is on its way already");
        append(&mut cluster, 1);
        tell(&mut cluster, seen(ProgressKind::Replicate, 1, 0)).expect("it arrived meanwhile");
    }

    #[test]
    fn progress_from_other_term_is_ignored() {
        let mut cluster = TestCluster::settled();
        let told = ProgressReport {
            region: REGION,
            leader: peer(1),
            term: term(2),
            limits: LIMITS,
            seen: &[seen(ProgressKind::Probe, 9, 0)],
        };
        cluster
            .observe(1, Observation::Progress(told))
            .expect("it leads term 1");
    }
}
