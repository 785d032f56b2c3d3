//! The operation history of a workload's clients.

use frames::OperationState;
use serde::{Deserialize, Serialize};
use types::{
    id::{ClientId, OperationId},
    store::Command,
    time::VirtualTime,
};

/// The maximum number of events in a history. Further events are dropped and counted.
pub const MAX_HISTORY_LENGTH: usize = 1 << 18;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum HistoryEvent {
    /// The client sent the operation for the first time.
    Invoked { client: ClientId, operation: OperationId, at: VirtualTime, command: Command },
    /// The operation returned to the client. If `state` is `Unknown`, a second event may follow
    /// with the actual result. Any other state is final.
    Returned { client: ClientId, operation: OperationId, at: VirtualTime, state: OperationState },
}

/// Client operation events, ordered by virtual time.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct History {
    pub events: Vec<HistoryEvent>,
    /// The number of events dropped because the history was full.
    pub skipped: u64,
    /// The number of operations that open-loop clients skipped because too many were in flight.
    pub shed: u64,
}

impl History {
    pub(crate) fn push(&mut self, event: HistoryEvent) {
        if self.events.len() < MAX_HISTORY_LENGTH {
            self.events.push(event);
        } else {
            self.skipped += 1;
        }
    }

    /// Appends the events of `later` to this history and adds up the counters.
    pub fn extend(&mut self, later: Self) {
        self.events.extend(later.events);
        self.skipped += later.skipped;
        self.shed += later.shed;
    }
}
