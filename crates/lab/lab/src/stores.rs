//! What the trace of a TinyKV tells besides Raft: which stores run, what a person asked of them,
//! and the rows of their databases.

mod disks;
pub(crate) mod operation;

use serde::Deserialize;
use types::action::Action;

pub use self::disks::{DiskHistory, DiskRow};

use crate::run::traced;

/// A store starts or stops.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
pub struct LifeChange {
    /// When, in virtual microseconds.
    pub us: u64,
    /// The store.
    pub store: u32,
    /// Whether it runs from now on.
    #[serde(rename = "up")]
    pub is_up: bool,
}

/// What a person has asked of the stores, or of their scheduler.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Operation {
    /// The action on the stage.
    pub action: Action,
    /// When it began, in virtual microseconds.
    pub begun_us: u64,
    /// Each request that it has sent: when, and to which store.
    pub sendings: Vec<(u64, u32)>,
    /// Absent while it is open.
    pub end: Option<OperationEnd>,
}

/// The end of an [`Operation`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OperationEnd {
    /// When, in virtual microseconds.
    pub us: u64,
    /// How it ended.
    pub outcome: Outcome,
    /// The error in the store's last response; empty if there was none.
    pub error: String,
    /// The keys and values that it has read.
    pub rows: Vec<DiskRow>,
}

/// How an [`Operation`] ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Outcome {
    /// A store has answered, or the change has happened.
    Done,
    /// The store that was asked last has answered with an error.
    Refused,
    /// Nothing was seen in time. It may still take effect.
    Unknown,
    /// The response does not have what was asked for.
    Malformed,
    /// The store has no peer of the region.
    NoPeer,
    /// The store does not run.
    Down,
    /// No leader was known.
    NoLeader,
    /// The region has too few keys for a split in its middle.
    NoKeys,
    /// The log has no applied entries to remove.
    NoEntries,
}

/// A line about an operation. It has one of `order`, `sent` and `outcome`.
#[derive(Deserialize)]
struct OperationLine<'a> {
    us: u64,
    /// Counts from 1.
    operation: usize,
    order: Option<&'a str>,
    sent: Option<u32>,
    outcome: Option<Outcome>,
    error: Option<&'a str>,
    #[serde(default, borrow)]
    rows: Vec<disks::RowText<'a>>,
}

/// The starts and stops of the stores in one run, and the operations of a person.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct StoreHistory {
    /// In order of time. Empty unless the run is of a TinyKV.
    pub lives: Vec<LifeChange>,
    /// In the order of their beginnings.
    pub operations: Vec<Operation>,
}

impl StoreHistory {
    /// Reads the next line of a run. Lines about anything else are skipped.
    pub fn read(&mut self, line: &[u8]) {
        self.lives.extend(life_change(line));
        if let Some(line) = line_with(line, b"\"operation\":") {
            self.take(&line);
        }
    }

    fn take(&mut self, line: &OperationLine<'_>) -> Option<()> {
        let nth = line.operation.checked_sub(1)?;
        if let Some(order) = line.order.filter(|_| nth == self.operations.len()) {
            self.operations.push(Operation {
                action: operation::action(order)?,
                begun_us: line.us,
                sendings: Vec::new(),
                end: None,
            });
        }
        let operation = self.operations.get_mut(nth)?;
        let sending = line.sent.map(|store| (line.us, store));
        operation.sendings.extend(sending);
        let error = from_hex(line.error.unwrap_or_default());
        operation.end = Some(OperationEnd {
            us: line.us,
            outcome: line.outcome?,
            error: String::from_utf8_lossy(&error).into_owned(),
            rows: line.rows.iter().filter_map(DiskRow::of).collect(),
        });
        Some(())
    }

    /// Whether a store runs at a moment in microseconds; absent until its first start has ended.
    #[must_use]
    pub fn is_up(&self, store: u32, us: u64) -> Option<bool> {
        let mut past = self.lives.iter().rev();
        let last = past.find(|change| change.store == store && change.us <= us);
        last.map(|change| change.is_up)
    }

    /// The stores that have started in this run, in the order of their numbers.
    #[must_use]
    pub fn stores(&self) -> Vec<u32> {
        let mut stores: Vec<u32> = self.lives.iter().map(|change| change.store).collect();
        stores.sort_unstable();
        stores.dedup();
        stores
    }
}

/// Reads a line about a start or a stop.
pub(crate) fn life_change(line: &[u8]) -> Option<LifeChange> {
    line_with(line, b"\"store\":")
}

/// Whether an operation ends with this line.
pub(crate) fn ends_operation(line: &[u8]) -> bool {
    let line: Option<OperationLine<'_>> = line_with(line, b"\"operation\":");
    line.is_some_and(|line| line.outcome.is_some())
}

/// Reads a line of the trace if it has this field after its time.
fn line_with<'a, T: Deserialize<'a>>(line: &'a [u8], field: &[u8]) -> Option<T> {
    traced(line).filter(|(_, rest)| rest.starts_with(field))?;
    serde_json::from_slice(line).ok()
}

/// The bytes that hexadecimal digits stand for.
fn from_hex(digits: &str) -> Vec<u8> {
    let digit = |digit: u8| char::from(digit).to_digit(16).unwrap_or(0) as u8;
    let pairs = digits.as_bytes().chunks_exact(2);
    pairs
        .map(|pair| digit(pair[0]) << 4 | digit(pair[1]))
        .collect()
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
    fn an_operation_has_its_requests_and_its_answer() {
        let mut history = StoreHistory::default();
        RUN.lines().for_each(|line| history.read(line.as_bytes()));
        let [get, transfer] = &history.operations[..] else {
            panic!("{history:?}");
        };
        let end = get.end.as_ref().expect("an answer");
        assert_eq!((get.begun_us, &get.sendings[..]), (5, &[(6, 2)][..]));
        assert_eq!(
            (end.outcome, &*end.rows[0].value),
            (Outcome::Done, &b"v"[..])
        );
        assert_eq!(transfer.end, None);
        let lives = [0, 8, 9].map(|us| history.is_up(2, us));
        assert_eq!(lives, [None, Some(true), Some(false)]);
    }
}
