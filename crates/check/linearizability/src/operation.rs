//! Client operations and their responses.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// Maximum number of operations in a history.
pub const MAX_OPERATIONS: usize = 1 << 20;

/// A request and its response. The response fields are ignored if the operation never returned.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Action {
    /// Reads the key.
    Get {
        /// Response: the value read, or `None` if the key does not exist.
        value: Option<Vec<u8>>,
    },
    /// Sets the value of the key.
    Put {
        /// The value to write.
        value: Vec<u8>,
    },
    /// Appends bytes to the value. Acts as a put if the key does not exist.
    Append {
        /// The bytes to append.
        value: Vec<u8>,
    },
    /// Deletes the key, if it exists.
    Delete,
    /// Writes `value` if the key holds `expected`, and has no effect otherwise.
    CompareAndSet {
        /// The expected value, or `None` if the key must not exist.
        expected: Option<Vec<u8>>,
        /// The value to write on success.
        value: Vec<u8>,
        /// Response: whether the key held `expected`.
        ok: bool,
    },
}

/// A client's operation on a single key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Operation {
    /// The client ID. A client issues its next operation only after a response or a timeout.
    pub client: u64,
    /// The key that the operation accesses.
    pub key: Vec<u8>,
    /// The request and its response.
    pub action: Action,
    /// When the request was first sent. All timestamps in a history use the same unit.
    pub invoked: u64,
    /// When the response arrived, or `None` if the outcome is unknown.
    pub returned: Option<u64>,
}

impl Operation {
    /// Returns the key that sorts one client's operations in the order they were issued. If several
    /// were invoked at the same instant, all but the last had zero duration or no response, and the
    /// order among those is unknown.
    pub(crate) fn sort_key(&self) -> (u64, Option<u64>) {
        (self.invoked, self.returned)
    }
}

/// The reason why a list of operations is not a valid history.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum HistoryError {
    /// There are more operations than [`MAX_OPERATIONS`].
    #[error("too many operations to check ({operations}); the limit is {MAX_OPERATIONS}")]
    TooMany {
        /// The number of operations in the list.
        operations: usize,
    },
    /// An operation returned before it was invoked.
    #[error("operation returned at {returned} but was invoked at {invoked}")]
    ReturnedBeforeInvoked {
        /// The position of the operation in the list.
        operation: usize,
        /// The return timestamp.
        returned: u64,
        /// The invocation timestamp.
        invoked: u64,
    },
    /// A client invoked an operation while another of its operations was still pending.
    #[error(
        "client {client} sent a request at {invoked} while one was pending until {earlier_returned}"
    )]
    Overlap {
        /// The client that issued both operations.
        client: u64,
        /// The position of the later operation in the list.
        operation: usize,
        /// The position of the operation that was still pending.
        earlier: usize,
        /// The invocation time of the later operation.
        invoked: u64,
        /// The return time of the earlier operation.
        earlier_returned: u64,
    },
}

/// A well-formed list of operations: none returns before its invocation, and a client's completed
/// operations do not overlap.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct History {
    operations: Vec<Operation>,
    /// For each key, the positions of its operations, sorted by `Operation::sort_key`.
    by_key: BTreeMap<Vec<u8>, Vec<usize>>,
    absent_is_empty: bool,
}

impl History {
    /// Creates a history from operations in any order. Reports identify operations by their
    /// position in this list.
    ///
    /// # Errors
    ///
    /// Returns a [`HistoryError`] if the list is malformed or too long.
    pub fn new(operations: Vec<Operation>) -> Result<Self, HistoryError> {
        if operations.len() > MAX_OPERATIONS {
            return Err(HistoryError::TooMany { operations: operations.len() });
        }
        let mut order: Vec<usize> = (0..operations.len()).collect();
        order.sort_by_key(|&position| operations[position].sort_key());
        check_timestamps(&operations)?;
        check_clients_are_sequential(&operations, &order)?;
        let mut by_key: BTreeMap<Vec<u8>, Vec<usize>> = BTreeMap::new();
        for position in order {
            by_key.entry(operations[position].key.clone()).or_default().push(position);
        }
        Ok(Self { operations, by_key, absent_is_empty: false })
    }

    /// Sets whether a missing key is equivalent to an empty value. Defaults to `false`.
    #[must_use]
    pub fn with_absent_as_empty(self, absent_is_empty: bool) -> Self {
        Self { absent_is_empty, ..self }
    }

    /// Replaces a missing value with the empty value if `absent_is_empty` is set.
    pub(crate) fn normalize_value<'a>(&self, value: Option<&'a [u8]>) -> Option<&'a [u8]> {
        if self.absent_is_empty { Some(value.unwrap_or_default()) } else { value }
    }

    /// Returns the operations in the order passed to [`History::new`].
    #[must_use]
    pub fn operations(&self) -> &[Operation] {
        &self.operations
    }

    /// Iterates over the keys, each with the positions of its operations in invocation order.
    pub fn keys(&self) -> impl Iterator<Item = (&[u8], &[usize])> {
        self.by_key.iter().map(|(key, positions)| (key.as_slice(), positions.as_slice()))
    }
}

fn check_timestamps(operations: &[Operation]) -> Result<(), HistoryError> {
    for (position, operation) in operations.iter().enumerate() {
        if let Some(returned) = operation.returned
            && returned < operation.invoked
        {
            return Err(HistoryError::ReturnedBeforeInvoked {
                operation: position,
                returned,
                invoked: operation.invoked,
            });
        }
    }
    Ok(())
}

fn check_clients_are_sequential(
    operations: &[Operation],
    order: &[usize],
) -> Result<(), HistoryError> {
    // The position of each client's most recent operation that returned.
    let mut last_completed: BTreeMap<u64, usize> = BTreeMap::new();
    for &position in order {
        let operation = &operations[position];
        if let Some(&earlier) = last_completed.get(&operation.client)
            && let Some(earlier_returned) = operations[earlier].returned
            && operation.invoked < earlier_returned
        {
            return Err(HistoryError::Overlap {
                client: operation.client,
                operation: position,
                earlier,
                invoked: operation.invoked,
                earlier_returned,
            });
        }
        if operation.returned.is_some() {
            last_completed.insert(operation.client, position);
        }
    }
    Ok(())
}
