//! The event queue, ordered by virtual time and then by the order of scheduling.

use std::collections::VecDeque;

use frames::MessageFrame;
use serde::{Deserialize, Serialize, Serializer};
use types::{
    admin::AdminId,
    event::OutputId,
    id::{ClientId, OperationId, StoreId, WriteSeq},
    io::Output,
    scheduler::{FromScheduler, OperatorRequest, RouteReply, RouteRequest, ToScheduler},
    store::{AdminRequest, Reply, Request, RequestId, StoreMessage},
    time::{US_PER_MS, VirtualTime},
};

/// Rounds up to a whole millisecond. Events that are due in the same millisecond can then be
/// processed in one batch (a round).
pub(crate) const fn ceil_ms(at: VirtualTime) -> VirtualTime {
    VirtualTime::new(at.get().div_ceil(US_PER_MS) * US_PER_MS)
}

/// `ms` milliseconds after `now`, rounded up to a whole millisecond.
pub(crate) const fn after_ms(now: VirtualTime, ms: u64) -> VirtualTime {
    ceil_ms(now.plus(ms * US_PER_MS))
}

/// The position of an event in the queue.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Key {
    pub(crate) due: VirtualTime,
    /// A sequence number that keeps simultaneous events in scheduling order.
    pub(crate) order: u64,
}

/// A message in flight between two stores.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(crate) struct Flight {
    #[serde(serialize_with = "serialize_without_fields")]
    pub(crate) frame: MessageFrame,
    pub(crate) message: StoreMessage,
}

/// The state hash omits the fields that the page displays, because they only repeat the message.
fn serialize_without_fields<S: Serializer>(frame: &MessageFrame, to: S) -> Result<S::Ok, S::Error> {
    let MessageFrame { id, region, kind, term, detail, sent, due, duplicate, held, .. } = frame;
    (id, frame.from, frame.to, region, kind, term, detail, sent, due, duplicate, held).serialize(to)
}

/// Identifies a message in flight. Both copies of a duplicated message share an ID, so the flag
/// distinguishes them.
pub(crate) type MessageKey = (OutputId, bool);

impl Flight {
    pub(crate) const fn message_key(&self) -> MessageKey {
        (self.frame.id, self.frame.duplicate)
    }
}

/// A scheduled event.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(crate) enum Event {
    /// A store starts from its disk.
    Boot { store: StoreId },
    /// A store's timer ([`Output::wake_at`]) fires.
    Wake { store: StoreId },
    /// A message reaches its receiver.
    Message(Box<Flight>),
    /// A paused store resumes.
    Resumed { store: StoreId },
    /// A write becomes durable.
    Durable { store: StoreId, seq: WriteSeq },
    /// The output of a store that missed its round's deadline arrives.
    LateOutput { store: StoreId, output: Box<Output> },
    /// A client's request reaches a store.
    Request { store: StoreId, request: Box<Request> },
    /// A store's reply reaches its client.
    Reply { from: StoreId, reply: Box<Reply> },
    /// A client's connection is refused because the store is down.
    Refused { store: StoreId, request: RequestId },
    /// A client retries an operation.
    Retry { client: ClientId, operation: OperationId },
    /// A client's operation times out.
    Deadline { client: ClientId, operation: OperationId },
    /// A workload client starts its next operation.
    NextOperation { client: ClientId },
    /// An admin command reaches a store.
    Admin { id: AdminId, store: StoreId, request: Box<AdminRequest> },
    /// A store is notified that a bug was injected or removed.
    Rules { store: StoreId },
    /// A store's message reaches the scheduler.
    ToScheduler { from: StoreId, message: Box<ToScheduler> },
    /// The scheduler's message reaches a store.
    FromScheduler { to: StoreId, message: Box<FromScheduler> },
    /// A client's route request reaches the scheduler.
    FindRoute { request: Box<RouteRequest> },
    /// The scheduler's reply to `FindRoute` reaches the client.
    Route { reply: Box<RouteReply> },
    /// An operator request reaches the scheduler. `id` is `None` unless the user sent it.
    Operator { id: Option<AdminId>, request: Box<OperatorRequest> },
    /// A store or the scheduler is notified that its options changed.
    Options { store: StoreId },
}

/// The part of an event that goes into the run hash. The event's payload was already hashed as part
/// of the output that created it.
#[derive(Debug, Serialize)]
pub(crate) enum EventName {
    Boot(StoreId),
    Wake(StoreId),
    Message(OutputId, StoreId, StoreId, bool),
    Durable(StoreId, WriteSeq),
    LateOutput(StoreId),
    Request(StoreId, RequestId),
    Reply(StoreId, RequestId),
    Refused(StoreId, RequestId),
    Retry(ClientId, OperationId),
    Deadline(ClientId, OperationId),
    NextOperation(ClientId),
    Admin(StoreId),
    Resumed(StoreId),
    Rules(StoreId),
    ToScheduler(StoreId),
    FromScheduler(StoreId),
    FindRoute(RequestId),
    Route(RequestId),
    Operator,
    Options(StoreId),
}

impl Event {
    /// Whether the queue delays the event until the next batch. Client events need no store, and
    /// the user's actions take effect immediately. A [`Flight`] carries its arrival time, so its
    /// sender applies [`Queue::batch_time`].
    const fn is_batched(&self) -> bool {
        matches!(
            self,
            Self::Wake { .. }
                | Self::Durable { .. }
                | Self::Request { .. }
                | Self::ToScheduler { .. }
                | Self::FromScheduler { .. }
                | Self::FindRoute { .. }
        )
    }

    pub(crate) fn name(&self) -> EventName {
        match self {
            Self::Boot { store } => EventName::Boot(*store),
            Self::Wake { store } => EventName::Wake(*store),
            Self::Message(flight) => {
                let frame = &flight.frame;
                EventName::Message(frame.id, frame.from, frame.to, frame.duplicate)
            }
            Self::Durable { store, seq } => EventName::Durable(*store, *seq),
            Self::LateOutput { store, .. } => EventName::LateOutput(*store),
            Self::Request { store, request } => EventName::Request(*store, request.id),
            Self::Reply { from, reply } => EventName::Reply(*from, reply.id),
            Self::Refused { store, request } => EventName::Refused(*store, *request),
            Self::Retry { client, operation } => EventName::Retry(*client, *operation),
            Self::Deadline { client, operation } => EventName::Deadline(*client, *operation),
            Self::NextOperation { client } => EventName::NextOperation(*client),
            Self::Admin { store, .. } => EventName::Admin(*store),
            Self::Resumed { store } => EventName::Resumed(*store),
            Self::Rules { store } => EventName::Rules(*store),
            Self::ToScheduler { from, .. } => EventName::ToScheduler(*from),
            Self::FromScheduler { to, .. } => EventName::FromScheduler(*to),
            Self::FindRoute { request } => EventName::FindRoute(request.id),
            Self::Route { reply } => EventName::Route(reply.id),
            Self::Operator { .. } => EventName::Operator,
            Self::Options { store } => EventName::Options(*store),
        }
    }
}

/// All scheduled events.
#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct Queue {
    next_order: u64,
    /// If set, stores receive inputs only at multiples of this many microseconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) batch_interval_us: Option<u64>,
    /// Sorted by key. Most events are removed from the front and inserted near the back.
    events: VecDeque<(Key, Event)>,
}

impl Queue {
    /// Schedules an event. The returned key has the actual time, which batching may make later.
    ///
    /// # Panics
    ///
    /// Panics if `due` is not a whole millisecond.
    pub(crate) fn push(&mut self, due: VirtualTime, event: Event) -> Key {
        assert_eq!(due.get() % US_PER_MS, 0, "due time is not a whole ms");
        let due = if event.is_batched() { self.batch_time(due) } else { due };
        let order = self.next_order;
        self.next_order += 1;
        let key = Key { due, order };
        let index = self.events.partition_point(|(other, _)| other.due <= due);
        self.events.insert(index, (key, event));
        key
    }

    /// The first time at or after `due` at which stores receive inputs.
    pub(crate) fn batch_time(&self, due: VirtualTime) -> VirtualTime {
        let interval_us = self.batch_interval_us.unwrap_or(1);
        VirtualTime::new(due.get().next_multiple_of(interval_us))
    }

    /// Removes an event if it is still queued.
    pub(crate) fn remove(&mut self, key: Key) -> Option<Event> {
        let index = self.events.binary_search_by_key(&key, |(key, _)| *key).ok()?;
        self.events.remove(index).map(|(_, event)| event)
    }

    /// Removes and returns the earliest event, unless its key is greater than `last`.
    pub(crate) fn pop_up_to(&mut self, last: Key) -> Option<(Key, Event)> {
        self.events.pop_front_if(|(key, _)| *key <= last)
    }

    pub(crate) fn first(&self) -> Option<(Key, &Event)> {
        self.events.front().map(|(key, event)| (*key, event))
    }

    /// The events up to and including `last`, in order.
    pub(crate) fn events_up_to(&self, last: Key) -> impl Iterator<Item = &Event> {
        self.events.iter().take_while(move |(key, _)| *key <= last).map(|(_, event)| event)
    }

    /// The key of the last event due at or before `due`.
    pub(crate) fn last_key_due_by(&self, due: VirtualTime) -> Option<Key> {
        self.events.iter().map(|(key, _)| *key).take_while(|key| key.due <= due).last()
    }

    /// Finds a message in flight and returns it with its queue key.
    pub(crate) fn find_message(&self, message_key: MessageKey) -> Option<(Key, &Flight)> {
        self.events.iter().find_map(|(key, event)| match event {
            Event::Message(flight) if flight.message_key() == message_key => {
                Some((*key, &**flight))
            }
            _ => None,
        })
    }

    /// Removes the messages in flight from `from` to `to`, in order.
    pub(crate) fn take_link_messages(&mut self, from: StoreId, to: StoreId) -> Vec<Flight> {
        let on_link = |event: &Event| match event {
            Event::Message(flight) => flight.frame.from == from && flight.frame.to == to,
            _ => false,
        };
        let keys: Vec<Key> =
            self.events.iter().filter(|(_, event)| on_link(event)).map(|(key, _)| *key).collect();
        keys.into_iter()
            .filter_map(|key| match self.remove(key)? {
                Event::Message(flight) => Some(*flight),
                _ => None,
            })
            .collect()
    }

    /// All events with their due times, in order.
    pub(crate) fn schedule(&self) -> impl Iterator<Item = (VirtualTime, &Event)> {
        self.events.iter().map(|(key, event)| (key.due, event))
    }

    /// All events, in order.
    pub(crate) fn events(&self) -> impl Iterator<Item = &Event> {
        self.events.iter().map(|(_, event)| event)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn due_times_round_up_to_milliseconds() {
        assert_eq!(ceil_ms(VirtualTime::new(0)).get(), 0);
        assert_eq!(ceil_ms(VirtualTime::new(1)).get(), 1_000);
        assert_eq!(ceil_ms(VirtualTime::new(2_000)).get(), 2_000);
        assert_eq!(after_ms(VirtualTime::new(1_500), 1).get(), 3_000);
    }

    #[test]
    fn simultaneous_events_keep_scheduling_order() {
        let mut queue = Queue::default();
        let at = VirtualTime::new(5_000);
        let wake = |store| Event::Wake { store: StoreId::new(store) };
        queue.push(at, wake(2));
        queue.push(VirtualTime::new(6_000), wake(3));
        queue.push(at, wake(1));
        let last = queue.last_key_due_by(at).expect("two events should be due");
        assert_eq!(queue.events_up_to(last).collect::<Vec<_>>(), [&wake(2), &wake(1)]);
        // A newly pushed event sorts after the existing events that are due at the same instant.
        let late = queue.push(at, wake(4));
        let taken = std::iter::from_fn(|| queue.pop_up_to(last));
        let taken: Vec<Event> = taken.map(|(_, event)| event).collect();
        assert_eq!(taken, [wake(2), wake(1)]);
        assert_eq!(queue.remove(late), Some(wake(4)));
        assert_eq!(queue.remove(late), None);
    }
}
