//! Requests of the test's clients and of the user, and their results.

use serde::{Deserialize, Serialize};

use crate::Causes;

/// What a client calls.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Call {
    /// Reads a key.
    Get,
    /// Sets the value of a key.
    Put,
    /// Adds text at the end of a value.
    Append,
    /// Removes a key.
    Delete,
    /// Reads a range, and the value of this key is not among the results.
    Scan,
}

impl Call {
    /// Whether the call leaves the data unchanged.
    #[must_use]
    pub const fn is_read(self) -> bool {
        matches!(self, Self::Get | Self::Scan)
    }
}

/// A client asks.
#[derive(Debug, Clone, Copy)]
pub struct Ask<'a> {
    /// The number of the request.
    pub ask: u64,
    /// The client.
    pub client: u32,
    /// What it calls.
    pub call: Call,
    /// The key.
    pub key: &'a [u8],
    /// What it writes.
    pub text: Text<'a>,
    /// Since 2025: the version that the key must have; 0 if it must be absent.
    pub version: Option<u64>,
    /// The test's line.
    pub causes: Causes<'a>,
}

/// A client has its answer.
#[derive(Debug, Clone, Copy)]
pub struct Answer<'a> {
    /// The number of the request.
    pub ask: u64,
    /// What it reads.
    pub text: Text<'a>,
    /// Since 2025: the version of the key.
    pub version: Option<u64>,
    /// In the lab's words: `OK`, `ErrVersion`, `ErrNoKey`, `ErrMaybe`. Empty in older editions.
    pub error: &'a str,
}

/// A value of a key. All of its letters stand for themselves in JSON.
#[derive(Debug, Clone, Copy)]
pub enum Text<'a> {
    /// There is none.
    Absent,
    /// It is too long for the trace.
    Unknown,
    /// It begins with so many bytes of the value in another request, and goes on like this.
    Told {
        /// The other request, and the number of bytes.
        after: Option<(u64, u64)>,
        /// The rest.
        rest: &'a [u8],
    },
}

/// A row of a TinyKV database: its key and value in hexadecimal, and the size of the value in
/// bytes. A long value is truncated, and a deleted row has none.
pub type Row<'a> = (&'a str, Option<&'a str>, u64);

/// The progress of an operation that the user submitted to a TinyKV.
#[derive(Debug, Clone)]
pub enum OperationStep<'a> {
    /// The kit has received this order.
    Begin(&'a str),
    /// A request was sent to this store.
    Sent(u32),
    /// The operation has finished.
    End {
        /// How it ended.
        outcome: Outcome,
        /// The error in the store's last response, in hexadecimal; empty if there was none.
        error: &'a str,
        /// The keys and values that it read.
        rows: Vec<Row<'a>>,
    },
}

/// How an operation ended.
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
