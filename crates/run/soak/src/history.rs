//! Counts the outcomes in the client history, and reserves client IDs for verification.

use std::collections::{BTreeMap, BTreeSet};

use cluster::{History, HistoryEvent};
use frames::OperationState;
use types::{
    id::{ClientId, OperationId, RegionId},
    replica_read::Consistency,
    store::ReplyError,
};

use super::{RareEvent, SeedReport};

/// The first client ID reserved for the soak's own verification clients.
const FIRST_VERIFICATION_CLIENT: u64 = 1 << 40;

/// Returns the ID of the client that verifies `region` after healing. Each region has its own
/// client, because a session runs operations sequentially and one stuck region would block the
/// others.
pub(crate) const fn verification_client(region: RegionId) -> ClientId {
    ClientId::new(FIRST_VERIFICATION_CLIENT + region.get())
}

/// Counts of operation outcomes.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct OutcomeCounts {
    /// Operations that were acknowledged.
    pub(crate) acknowledged: u64,
    /// Operations that timed out on the client.
    pub(crate) unknown: u64,
    /// Number of timed-out operations that received a response after the timeout.
    pub(crate) late: u64,
}

/// Counts the outcomes of workload operations, excluding the verification clients.
pub(crate) fn count_outcomes(history: &History) -> OutcomeCounts {
    let mut outcomes = OutcomeCounts::default();
    let mut timed_out: BTreeSet<(ClientId, OperationId)> = BTreeSet::new();
    for event in &history.events {
        if let HistoryEvent::Returned { client, operation, state, .. } = event
            && client.get() < FIRST_VERIFICATION_CLIENT
        {
            let id = (*client, *operation);
            outcomes.late += u64::from(timed_out.remove(&id));
            outcomes.acknowledged += u64::from(matches!(state, OperationState::Done { .. }));
            if matches!(state, OperationState::Unknown { .. }) {
                outcomes.unknown += 1;
                timed_out.insert(id);
            }
        }
    }
    outcomes
}

/// Adds the outcomes of follower reads and stale reads to `report`.
pub(crate) fn count_replica_reads(history: &History, report: &mut SeedReport) {
    let mut consistencies = BTreeMap::new();
    for event in &history.events {
        match event {
            HistoryEvent::Invoked { client, operation, command, .. } => {
                if let Some(consistency) = command.consistency() {
                    consistencies.insert((client, operation), consistency);
                }
            }
            HistoryEvent::Returned { client, operation, state, .. } => {
                let event = match (consistencies.get(&(client, operation)), state) {
                    (Some(Consistency::Stale), OperationState::Done { .. }) => RareEvent::StaleRead,
                    (Some(_), OperationState::Done { .. }) => RareEvent::FollowerRead,
                    (
                        _,
                        OperationState::Failed {
                            error: ReplyError::ReplicaNotReady { .. }, ..
                        },
                    ) => RareEvent::ReplicaNotReady,
                    _ => continue,
                };
                report.add_event_count(event, 1);
            }
        }
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use bytes::Bytes;
    use linearizability::{Budget, Verdict, check};
    use types::{
        store::{Command, CommandResult},
        time::VirtualTime,
    };

    use super::*;

    const fn time_from_ms(ms: u64) -> VirtualTime {
        VirtualTime::new(ms * 1_000)
    }

    /// Builds a verification read that returns after 10 ms.
    pub(crate) fn verification_read(
        key: Bytes,
        value: Option<&'static str>,
        at: VirtualTime,
    ) -> History {
        let (client, operation) = (verification_client(RegionId::new(1)), OperationId::new(1_000));
        let value = value.map(|value| Bytes::from_static(value.as_bytes()));
        let result = CommandResult::Get { value };
        let invoked = HistoryEvent::Invoked { client, operation, at, command: Command::get(key) };
        let at = at.plus(10_000);
        let returned = HistoryEvent::Returned {
            client,
            operation,
            at,
            state: OperationState::Done { at, result },
        };
        History { events: vec![invoked, returned], ..History::default() }
    }

    /// Builds a history in which client 2 writes "a" and times out at 20 ms. If `late` is set, the
    /// response arrives at that time, in milliseconds.
    fn client_history(late: Option<u64>) -> History {
        let (client, operation) = (ClientId::new(2), OperationId::new(1));
        let key = Bytes::from_static(b"k");
        let value = Bytes::from_static(b"a");
        let returned = |ms: u64, state| HistoryEvent::Returned {
            client,
            operation,
            at: time_from_ms(ms),
            state,
        };
        let mut events = vec![
            HistoryEvent::Invoked {
                client,
                operation,
                at: time_from_ms(10),
                command: Command::put(key, value),
            },
            returned(20, OperationState::Unknown { since: time_from_ms(20) }),
        ];
        events.extend(late.map(|ms| {
            let result = CommandResult::Put;
            returned(ms, OperationState::Done { at: time_from_ms(ms), result })
        }));
        History { events, ..History::default() }
    }

    #[test]
    fn response_after_timeout_counts_as_late_and_unknown() {
        let outcomes = count_outcomes(&client_history(Some(30)));
        assert_eq!(outcomes, OutcomeCounts { acknowledged: 1, unknown: 1, late: 1 });
        assert_eq!(count_outcomes(&client_history(None)).late, 0);
    }

    #[test]
    fn stale_read_may_return_only_past_values() {
        for (value, is_good) in [(None, true), (Some("a"), true), (Some("b"), false)] {
            let mut read = verification_read(Bytes::from_static(b"k"), value, time_from_ms(50));
            if let HistoryEvent::Invoked { command, .. } = &mut read.events[0] {
                *command = command.clone().with_consistency(Consistency::Stale);
            }
            let mut history = client_history(Some(30));
            history.extend(read);
            let operations = history.convert().expect("complete");
            let history = linearizability::History::new(operations).expect("valid");
            let verdict = check(&history, Budget::default()).verdict;
            assert_eq!(matches!(verdict, Verdict::Linearizable { .. }), is_good, "{value:?}");
        }
    }

    #[test]
    fn verification_reads_are_checked_but_not_counted() {
        for (late, value, is_good) in [
            (None, None, true),
            (None, Some("a"), true),
            (None, Some("b"), false),
            (Some(30), Some("a"), true),
            (Some(30), None, false),
        ] {
            let mut client_history = client_history(late);
            let before = count_outcomes(&client_history);
            client_history.extend(verification_read(
                Bytes::from_static(b"k"),
                value,
                time_from_ms(50),
            ));
            assert_eq!(count_outcomes(&client_history), before);
            let converted = client_history.convert().expect("complete");
            let history = linearizability::History::new(converted);
            let report = check(&history.expect("history should be valid"), Budget::default());
            let is_linearizable = matches!(report.verdict, Verdict::Linearizable { .. });
            assert_eq!(is_linearizable, is_good, "{late:?} {value:?}");
        }
    }
}
