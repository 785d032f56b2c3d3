//! Client requests and their results.

use trace::{Call, Code};

/// A client request and its response, if any.
#[derive(Debug, Clone)]
pub(super) struct ClientRequest {
    pub(super) id: u64,
    pub(super) client: u32,
    pub(super) call: Call,
    pub(super) key: Box<[u8]>,
    /// The value written or read.
    pub(super) text: Vec<u8>,
    /// The expected version of a put, or the version read (0 if the key did not exist). Only used
    /// by the labs since 2025.
    pub(super) version: Option<u64>,
    pub(super) outcome: Outcome,
    pub(super) invoked: Instant,
    pub(super) completed: Option<Instant>,
    /// The source location in the test.
    pub(super) code: Option<Code>,
}

/// A position in the trace. Ordered by line, because several events can share a timestamp.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Instant {
    pub(super) line: u64,
    pub(super) us: u64,
}

/// The result of a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Outcome {
    /// It is unknown whether the request took effect. It may still do so later.
    Unknown,
    Done,
    /// The request was rejected because of a version mismatch.
    Rejected,
}

impl ClientRequest {
    /// Whether this request completed before `other` was invoked.
    pub(super) fn is_before(&self, other: &Self) -> bool {
        self.completed.is_some_and(|completed| completed < other.invoked)
    }

    /// Whether this request may have modified the key.
    pub(super) fn can_write(&self) -> bool {
        !self.call.is_read() && self.outcome != Outcome::Rejected
    }
}
