//! Store events observed by a host, for use by checkers and tests.

use invariants::{DataChange, DiskChange};
use types::{
    event::EventId,
    id::StoreId,
    io::Stop,
    scheduler::RouteReply,
    store::{Reply, Request, StoreMessage},
    time::VirtualTime,
    view::Fact,
};

/// A store event, with the time at which the host observed it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Observed {
    pub store: StoreId,
    pub at: VirtualTime,
    /// The ID of the simulation event that the store was handling.
    pub event: EventId,
    pub host_event: HostEvent,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum HostEvent {
    /// The store reported a fact.
    Fact(Fact),
    /// The store sent a message to another store.
    Sent(StoreMessage),
    /// A client's request arrived.
    Request(Request),
    /// The store replied to a client.
    Reply(Reply),
    /// The scheduler answered a client's route request.
    RouteReply(RouteReply),
    /// A write became durable. There is one such event for each region that it changed.
    Written(DiskChange),
    /// The keys changed by the write that just became durable.
    Data(DataChange),
    /// The store stopped itself. [`HostEvent::Down`] follows.
    Stopped(Stop),
    /// The process exited.
    Down,
}
