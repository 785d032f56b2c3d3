//! What a host sees of its stores. Checkers and tests read it.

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

/// An event of a store, as the host sees it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Observed {
    pub store: StoreId,
    pub at: VirtualTime,
    /// The conductor's event that the store was handling.
    pub event: EventId,
    pub host_event: HostEvent,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum HostEvent {
    /// The store reported a fact.
    Fact(Fact),
    /// The store sent a message to another one.
    Sent(StoreMessage),
    /// A client's request arrived.
    Asked(Request),
    /// The store replied to a client.
    Answered(Reply),
    /// The scheduler told a client which region holds a key.
    Routed(RouteReply),
    /// A write became durable. There is one such event for each region that it changed.
    Written(DiskChange),
    /// The keys that the same write changed.
    Data(DataChange),
    /// The store ended itself. [`HostEvent::Down`] follows.
    Stopped(Stop),
    /// The process ended.
    Down,
}
