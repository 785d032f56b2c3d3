//! TinyKV-specific trace data: store status, user operations and database rows.

mod disks;
pub(crate) mod operation;

use std::collections::BTreeSet;

use frames::action::Action;
use trace::{Line, OperationOutcome, OperationStep, Timed, from_hex};

pub use self::disks::{DiskHistory, DiskRow};

/// An event in which a store starts or stops.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StatusChange {
    /// The time of the event in virtual microseconds.
    pub us: u64,
    /// The store ID.
    pub store: u32,
    /// Whether the store is running after this change.
    pub is_up: bool,
}

/// A user request to the stores or the scheduler.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Operation {
    /// The UI action that started the operation.
    pub action: Action,
    /// Start time in virtual microseconds.
    pub started_us: u64,
    /// The time and target store of each request sent.
    pub attempts: Vec<(u64, u32)>,
    /// The result, or `None` while the operation is pending.
    pub end: Option<OperationEnd>,
}

/// The result of a finished [`Operation`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OperationEnd {
    /// The time of the event in virtual microseconds.
    pub us: u64,
    /// How the operation ended.
    pub outcome: OperationOutcome,
    /// The error in the store's last response; empty if there was none.
    pub error: String,
    /// The key-value pairs that were read.
    pub rows: Vec<DiskRow>,
}

/// Store starts and stops, and user operations, in one run.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct StoreHistory {
    /// Store starts and stops in chronological order. Empty unless this is a TinyKV run.
    pub status_changes: Vec<StatusChange>,
    /// The user's operations, ordered by start time.
    pub operations: Vec<Operation>,
}

impl StoreHistory {
    /// Records a trace event if it reports a store's status or the progress of a user operation.
    pub fn apply(&mut self, timed: &Timed<'_>) {
        let us = timed.us;
        match timed.line {
            Line::StoreStatus { store, is_up } => {
                self.status_changes.push(StatusChange { us, store, is_up });
            }
            Line::Operation { number, ref step } if number > 0 => {
                self.apply_operation_step(number - 1, us, step);
            }
            _ => {}
        }
    }

    fn apply_operation_step(&mut self, nth: usize, us: u64, step: &OperationStep<'_>) {
        let is_next = nth == self.operations.len();
        match (step, self.operations.get_mut(nth)) {
            (OperationStep::Begin(order), _) if is_next => {
                let started = operation::decode(order).map(|action| Operation {
                    action,
                    started_us: us,
                    attempts: Vec::new(),
                    end: None,
                });
                self.operations.extend(started);
            }
            (OperationStep::Sent(store), Some(operation)) => operation.attempts.push((us, *store)),
            (OperationStep::End { outcome, error, rows }, Some(operation)) => {
                operation.end = Some(OperationEnd {
                    us,
                    outcome: *outcome,
                    error: String::from_utf8_lossy(&from_hex(error)).into_owned(),
                    rows: rows.iter().filter_map(DiskRow::from_row).collect(),
                });
            }
            _ => {}
        }
    }

    /// Whether a store is running at time `us`, or `None` until its first start has completed.
    #[must_use]
    pub fn is_up(&self, store: u32, us: u64) -> Option<bool> {
        self.status_changes
            .iter()
            .rev()
            .find(|change| change.store == store && change.us <= us)
            .map(|change| change.is_up)
    }

    /// IDs of the stores that have started in this run, in ascending order.
    #[must_use]
    pub fn stores(&self) -> Vec<u32> {
        let stores: BTreeSet<u32> = self.status_changes.iter().map(|change| change.store).collect();
        stores.into_iter().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const RUN: &str = r#"{"us":1,"store":2,"up":true}
{"us":5,"operation":1,"order":"get 0 0 0 default 6b "}
{"us":6,"operation":2,"order":"transfer 1 2 0 default  "}
{"us":6,"operation":1,"sent":2}
{"us":7,"operation":9,"sent":2}
{"us":8,"operation":1,"outcome":"done","error":"","rows":[["6b","76",1]]}
{"us":9,"store":2,"up":false,"at":"test_test.go:7"}"#;

    #[test]
    fn operation_records_requests_and_response() {
        let mut history = StoreHistory::default();
        trace::events(RUN.as_bytes()).for_each(|timed| history.apply(&timed));
        let [get, transfer] = &history.operations[..] else {
            panic!("{history:?}");
        };
        let end = get.end.as_ref().expect("operation should have ended");
        assert_eq!((get.started_us, &get.attempts[..]), (5, &[(6, 2)][..]));
        assert_eq!((end.outcome, &*end.rows[0].value), (OperationOutcome::Done, &b"v"[..]));
        assert_eq!(transfer.end, None);
        let status_changes = [0, 8, 9].map(|us| history.is_up(2, us));
        assert_eq!(status_changes, [None, Some(true), Some(false)]);
    }
}
