//! Requests from test clients and from the user, and their results.

use serde::{Deserialize, Serialize};

use crate::Causes;

/// The operation that a client requests.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Call {
    /// Reads a key.
    Get,
    /// Sets the value of a key.
    Put,
    /// Appends to the value of a key.
    Append,
    /// Removes a key.
    Delete,
    /// A range scan whose result is missing a key that was written. Scans with complete results are
    /// not traced.
    Scan,
}

impl Call {
    /// Whether the call leaves the data unchanged.
    #[must_use]
    pub const fn is_read(self) -> bool {
        matches!(self, Self::Get | Self::Scan)
    }
}

/// The invocation of a client request.
#[derive(Debug, Clone, Copy)]
pub struct Invocation<'a> {
    /// The request ID.
    pub id: u64,
    /// The client ID.
    pub client: u32,
    pub call: Call,
    /// The key, percent-encoded.
    pub key: &'a [u8],
    /// The value to write, if any.
    pub text: Text<'a>,
    /// The expected version of the key, where 0 means that the key must not exist. Only the 2025
    /// and later editions of the labs use versions.
    pub version: Option<u64>,
    /// The line of the test that made the request.
    pub causes: Causes<'a>,
}

/// The result of a client request.
#[derive(Debug, Clone, Copy)]
pub struct Completion<'a> {
    /// The ID of the request.
    pub id: u64,
    /// The value that was read, if any.
    pub text: Text<'a>,
    /// The version of the key. Only the 2025 and later editions of the labs use versions.
    pub version: Option<u64>,
    /// The lab's error code: `OK`, `ErrVersion`, `ErrNoKey` or `ErrMaybe`. Empty in older editions.
    pub error: &'a str,
}

/// The value of a key, percent-encoded so that it needs no JSON escapes.
#[derive(Debug, Clone, Copy)]
pub enum Text<'a> {
    /// The event has no value.
    Absent,
    /// The value is too long to be traced.
    Unknown,
    /// A traced value, which may share a prefix with the value of an earlier request.
    Known {
        /// The ID of the earlier request and the length of the shared prefix in bytes.
        after: Option<(u64, u64)>,
        /// The bytes after the shared prefix.
        rest: &'a [u8],
    },
}
