//! The messages of the client and the scheduler, which do not travel between stores.

use serde::{Deserialize, Serialize};
use types::{
    id::{OperationId, RegionId, StoreId},
    scheduler::OperatorStep,
    store::RequestId,
    time::VirtualTime,
};

/// A request of the UI client, or its reply, in flight.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClientMessage {
    pub request: RequestId,
    /// `None` if the client no longer waits for the reply.
    pub operation: Option<OperationId>,
    /// The recipient of a request, or the sender of a reply.
    pub store: StoreId,
    pub is_reply: bool,
    pub sent: VirtualTime,
    pub due: VirtualTime,
}

/// A command that the scheduler has sent to a store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SchedulerCommand {
    pub store: StoreId,
    pub region: RegionId,
    pub kind: SchedulerCommandKind,
    /// When the command was first sent.
    pub sent: VirtualTime,
    /// When that first message arrives.
    pub due: VirtualTime,
    /// When the command was last sent. An operator repeats its current step in response to every
    /// region heartbeat.
    pub last_sent: VirtualTime,
}

/// What the scheduler asks a store to do.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum SchedulerCommandKind {
    /// Execute one step of an operator.
    Step {
        step: OperatorStep,
        /// Whether the scheduler chose the step, as opposed to the user.
        is_automatic: bool,
    },
    /// Destroy a replica that is no longer a member of its region.
    DestroyReplica,
}
