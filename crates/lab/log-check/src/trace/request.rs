//! What clients ask and what they get.

use trace::{Call, Code};

/// A request in all its life.
#[derive(Debug, Clone)]
pub(super) struct ClientRequest {
    pub(super) ask: u64,
    pub(super) client: u32,
    pub(super) call: Call,
    pub(super) key: Box<[u8]>,
    /// What it wrote, or read.
    pub(super) text: Vec<u8>,
    /// Since 2025: the version that the key had to have, or the one that was read; 0 if the key was
    /// absent.
    pub(super) version: Option<u64>,
    pub(super) outcome: Outcome,
    /// When it was asked and answered.
    pub(super) asked: Instant,
    pub(super) answered: Option<Instant>,
    /// The test's line.
    pub(super) code: Option<Code>,
}

/// A place in the trace. Only the order of lines counts, because some take no time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Instant {
    pub(super) line: u64,
    pub(super) us: u64,
}

/// What is known of a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Outcome {
    /// It may have happened, or will, or never.
    Unknown,
    Done,
    /// It had no effect: the key had another version.
    Refused,
}

impl ClientRequest {
    /// Whether it was answered before another request was asked.
    pub(super) fn is_before(&self, other: &Self) -> bool {
        self.answered.is_some_and(|answered| answered < other.asked)
    }

    /// Whether it can have changed the key.
    pub(super) fn can_write(&self) -> bool {
        !self.call.is_read() && self.outcome != Outcome::Refused
    }
}
