//! The history of the clients of a workload.

use serde::{Deserialize, Serialize};
use types::{
    action::OperationId, frame::OperationState, id::ClientId, store::Command, time::VirtualTime,
};

/// The most events in a history. Later ones are dropped and counted.
pub const HISTORY_LENGTH_MAX: usize = 1 << 18;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum HistoryEvent {
    /// The operation was sent for the first time.
    Invoked {
        client: ClientId,
        operation: OperationId,
        at: VirtualTime,
        command: Command,
    },
    /// The operation got a result. If this is `Unknown`, a second event may follow with the real
    /// result.
    Returned {
        client: ClientId,
        operation: OperationId,
        at: VirtualTime,
        state: OperationState,
    },
}

/// The operations of clients, in order of virtual time.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct History {
    pub events: Vec<HistoryEvent>,
    /// Events that were dropped because the history was full.
    pub skipped: u64,
    /// Operations that open-loop clients did not start, because too many were open.
    pub shed: u64,
}

impl History {
    pub(crate) fn push(&mut self, event: HistoryEvent) {
        if self.events.len() < HISTORY_LENGTH_MAX {
            self.events.push(event);
        } else {
            self.skipped += 1;
        }
    }

    /// Adds the events of a later time.
    pub fn extend(&mut self, later: Self) {
        self.events.extend(later.events);
        self.skipped += later.skipped;
        self.shed += later.shed;
    }
}
