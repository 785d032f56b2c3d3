//! Client requests and their results.

use trace::{Call, Code};

/// A client request and its response, if any.
#[derive(Debug, Clone)]
pub(crate) struct ClientRequest {
    pub(crate) id: u64,
    pub(crate) client: u32,
    pub(crate) call: Call,
    pub(crate) key: Box<[u8]>,
    /// The value written or read.
    pub(crate) text: Vec<u8>,
    /// The expected version of a put, or the version read (0 if the key did not exist). Only used
    /// by the labs since 2025.
    pub(crate) version: Option<u64>,
    pub(crate) outcome: RequestOutcome,
    pub(crate) invoked: Instant,
    pub(crate) completed: Option<Instant>,
    /// The source location in the test.
    pub(crate) code: Option<Code>,
}

/// A position in the trace. Ordered by line, because several events can share a timestamp.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Instant {
    pub(crate) line: u64,
    pub(crate) us: u64,
}

/// The result of a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RequestOutcome {
    /// It is unknown whether the request took effect. It may still do so later.
    Unknown,
    Done,
    /// The request was rejected because of a version mismatch.
    Rejected,
}

impl ClientRequest {
    /// Whether this request completed before `other` was invoked.
    pub(crate) fn is_before(&self, other: &Self) -> bool {
        self.completed.is_some_and(|completed| completed < other.invoked)
    }

    /// When the request completed, or else when it was invoked.
    pub(crate) fn latest_instant(&self) -> Instant {
        self.completed.unwrap_or(self.invoked)
    }

    /// Whether this request may have modified the key.
    pub(crate) fn can_write(&self) -> bool {
        !self.call.is_read() && self.outcome != RequestOutcome::Rejected
    }
}
