//! Ids of the events of a run.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The id of an event. It is unique in the whole history of a cluster.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize,
)]
pub struct EventId {
    /// Counts the starts of the conductor, from 1.
    pub segment: u32,
    /// Counts the events since that start, from 1. Zero is the start itself.
    pub seq: u64,
}

impl EventId {
    /// The event after this one.
    #[must_use]
    pub const fn next(self) -> Self {
        Self {
            segment: self.segment,
            seq: self.seq + 1,
        }
    }
}

impl fmt::Display for EventId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.segment, self.seq)
    }
}

/// The id of a message, reply or fact: the event that caused it, and a number.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize,
)]
pub struct MadeBy {
    pub event: EventId,
    /// Counts everything that the event caused, from 0, in the order of stores and outputs.
    pub nth: u32,
}

impl fmt::Display for MadeBy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}#{}", self.event, self.nth)
    }
}
