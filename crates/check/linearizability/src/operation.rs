//! The operations of clients and their answers.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The most operations of one history.
pub const OPERATIONS_MAX: usize = 1 << 20;

/// An operation together with its answer. The answer has no meaning if the operation never
/// returned.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Action {
    /// Reads the key.
    Get {
        /// Answer: the value of the key; `None` if it is absent.
        value: Option<Vec<u8>>,
    },
    /// Sets the value of the key.
    Put {
        /// The value.
        value: Vec<u8>,
    },
    /// Adds bytes at the end of the value. On an absent key, this is a put.
    Append {
        /// The bytes.
        value: Vec<u8>,
    },
    /// Makes the key absent. It may be absent already.
    Delete,
    /// Puts `value` if the key holds `expected`. Otherwise it changes nothing.
    CompareAndSet {
        /// The expected value; `None` for an absent key.
        expected: Option<Vec<u8>>,
        /// The value to put.
        value: Vec<u8>,
        /// Answer: whether the key held `expected`.
        ok: bool,
    },
}

/// One operation of one client on one key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Operation {
    /// The client. It sends the next operation only after an answer, or after it gave up waiting.
    pub client: u64,
    /// The key.
    pub key: Vec<u8>,
    /// The operation and its answer.
    pub action: Action,
    /// The instant at which it was first sent. All instants of a history have the same unit.
    pub invoked: u64,
    /// The instant of the answer; `None` if the outcome is unknown.
    pub returned: Option<u64>,
}

impl Operation {
    /// Sorts the operations of one client. If several were invoked at the same instant, all but the
    /// last took no time or got no answer, and their order is unknown.
    pub(crate) fn rank(&self) -> (u64, Option<u64>) {
        (self.invoked, self.returned)
    }
}

/// Why a list of operations is not a history.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum HistoryError {
    /// There are more operations than [`OPERATIONS_MAX`].
    #[error("{operations} operations, at most {OPERATIONS_MAX} can be judged")]
    TooMany {
        /// Their number.
        operations: usize,
    },
    /// An operation returned before it was invoked.
    #[error("it returned at {returned}, before it was invoked at {invoked}")]
    ReturnedFirst {
        /// The position of the operation in the list.
        operation: usize,
        /// When it returned.
        returned: u64,
        /// When it was invoked.
        invoked: u64,
    },
    /// A client invoked an operation while another of its operations had yet to return.
    #[error("client {client} invoked it at {invoked}, while another had yet to return at {busy}")]
    Overlap {
        /// The client.
        client: u64,
        /// The position of the later operation in the list.
        operation: usize,
        /// The position of the operation that had yet to return.
        earlier: usize,
        /// When the later one was invoked.
        invoked: u64,
        /// When the earlier one returned.
        busy: u64,
    },
}

/// A well-formed list of operations: none returns before its invocation, and the answered
/// operations of a client do not overlap.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct History {
    operations: Vec<Operation>,
    /// Positions by key, ordered by `Operation::rank`.
    by_key: BTreeMap<Vec<u8>, Vec<usize>>,
    absent_is_empty: bool,
}

impl History {
    /// Makes a history from operations in any order. Reports name them by their positions in this
    /// list.
    ///
    /// # Errors
    ///
    /// [`HistoryError`] if the list is impossible or too long.
    pub fn new(operations: Vec<Operation>) -> Result<Self, HistoryError> {
        if operations.len() > OPERATIONS_MAX {
            return Err(HistoryError::TooMany {
                operations: operations.len(),
            });
        }
        let mut order: Vec<usize> = (0..operations.len()).collect();
        order.sort_by_key(|&position| operations[position].rank());
        check_times(&operations)?;
        check_clients(&operations, &order)?;
        let mut by_key: BTreeMap<Vec<u8>, Vec<usize>> = BTreeMap::new();
        for position in order {
            let key = &operations[position].key;
            match by_key.get_mut(key) {
                Some(positions) => positions.push(position),
                None => {
                    by_key.insert(key.clone(), vec![position]);
                }
            }
        }
        Ok(Self {
            operations,
            by_key,
            absent_is_empty: false,
        })
    }

    /// Sets whether the store treats an absent key like an empty value. By default it does not.
    #[must_use]
    pub fn with_absent_as_empty(self, absent_is_empty: bool) -> Self {
        Self {
            absent_is_empty,
            ..self
        }
    }

    /// The value as this store sees it.
    pub(crate) fn value<'a>(&self, value: Option<&'a [u8]>) -> Option<&'a [u8]> {
        if self.absent_is_empty {
            Some(value.unwrap_or_default())
        } else {
            value
        }
    }

    /// The operations, in the order of the list given to [`History::new`].
    #[must_use]
    pub fn operations(&self) -> &[Operation] {
        &self.operations
    }

    /// Each key with the positions of its operations, in the order of their invocations.
    pub fn keys(&self) -> impl Iterator<Item = (&[u8], &[usize])> {
        self.by_key
            .iter()
            .map(|(key, positions)| (key.as_slice(), positions.as_slice()))
    }
}

fn check_times(operations: &[Operation]) -> Result<(), HistoryError> {
    for (position, operation) in operations.iter().enumerate() {
        if let Some(returned) = operation.returned
            && returned < operation.invoked
        {
            return Err(HistoryError::ReturnedFirst {
                operation: position,
                returned,
                invoked: operation.invoked,
            });
        }
    }
    Ok(())
}

fn check_clients(operations: &[Operation], order: &[usize]) -> Result<(), HistoryError> {
    let mut busy_until: BTreeMap<u64, (u64, usize)> = BTreeMap::new();
    for &position in order {
        let operation = &operations[position];
        if let Some(&(busy, earlier)) = busy_until.get(&operation.client)
            && operation.invoked < busy
        {
            return Err(HistoryError::Overlap {
                client: operation.client,
                operation: position,
                earlier,
                invoked: operation.invoked,
                busy,
            });
        }
        if let Some(returned) = operation.returned {
            busy_until.insert(operation.client, (returned, position));
        }
    }
    Ok(())
}
