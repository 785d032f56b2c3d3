//! Event identifiers.

use std::fmt;

use serde::{Deserialize, Serialize};

/// Identifies an event uniquely within a cluster's entire history.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize,
)]
pub struct EventId {
    /// The number of times the conductor (the cluster's event loop) has started, beginning at 1.
    pub segment: u32,
    /// The event's sequence number within the segment, beginning at 1. Zero denotes the start of
    /// the segment.
    pub seq: u64,
}

impl EventId {
    /// The event after this one.
    #[must_use]
    pub const fn next(self) -> Self {
        Self { segment: self.segment, seq: self.seq + 1 }
    }
}

impl fmt::Display for EventId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.segment, self.seq)
    }
}

/// Identifies a message, reply or fact by the event that produced it and a sequence number.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize,
)]
pub struct OutputId {
    pub event: EventId,
    /// The zero-based index of this output among all outputs of the event. Outputs are sorted by
    /// store, and each store's outputs keep the order in which it produced them.
    pub nth: u32,
}

impl fmt::Display for OutputId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}#{}", self.event, self.nth)
    }
}
