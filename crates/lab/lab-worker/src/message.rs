//! Messages as the page draws them.

use trace::{Fields, Kind, Line, Request, Step, store_of};
use types::{
    event::{EventId, MadeBy},
    frame::{Held, Holder, LostMessage, MessageDetail, MessageFrame},
    id::StoreId,
    raft::{LogIndex, MessageKind, Term},
    time::VirtualTime,
};

use crate::{
    frame::{At, region_id},
    run::{MessageRecord, Place, TraceRun},
};

/// Messages take no time on the labs' reliable network. A message faster than this, in
/// microseconds, is drawn halfway along its link until its arrival is shown.
pub(crate) const INSTANT_US: u64 = 1_000;

impl MessageRecord {
    /// Whether the message arrives almost instantly.
    pub(crate) fn is_quick(&self) -> bool {
        let took = self.end.map(|(_, us)| us.saturating_sub(self.sent.1));
        took.is_some_and(|us| us < INSTANT_US)
    }
}

impl TraceRun {
    /// The frame data of a message, or `None` if its request cannot be parsed.
    pub(crate) fn message(&self, way: &MessageRecord) -> Option<MessageFrame> {
        let request = self.request(way)?;
        let reply = way.end.filter(|_| way.is_answer && way.loss.is_none());
        let reply = reply.and_then(|(place, _)| match self.line(place)? {
            Line::Progress {
                step: Step::Back(fields),
                ..
            } => Some(fields),
            _ => None,
        });
        let kind = Kind::of(request.call);
        let has_entries = !request.fields.entries().is_empty();
        let says_yes = reply.as_ref().and_then(|fields| fields.is_success(kind));
        let term = reply.as_ref().and_then(Fields::term);
        let term = term.or_else(|| request.fields.term()).unwrap_or(0);
        // The arrival time is unknown if the run ended first.
        let takes_us = way.takes_us.unwrap_or(INSTANT_US);
        let due = way.end.map_or(way.sent.1 + takes_us, |(_, us)| us);
        Some(MessageFrame {
            id: made_by(way.sent.0),
            from: store(way.from),
            to: store(way.to),
            region: region_id(self.group(way.request)),
            kind: match request.call {
                "MsgTimeoutNow" => MessageKind::TimeoutNow,
                "MsgTransferLeader" => MessageKind::TransferLeader,
                _ => shown_kind(kind, way.is_answer, has_entries),
            },
            term: Term::new(safe(term)),
            detail: detail(&request, kind, way.is_answer, says_yes),
            sent: VirtualTime::new(way.sent.1),
            due: VirtualTime::new(due),
            duplicate: false,
            held: None,
        })
    }

    /// A message in flight, as it is drawn at a moment.
    pub(crate) fn flying(&self, way: &MessageRecord, at: At) -> Option<MessageFrame> {
        let Some(since) = way.held_since(at.place) else {
            return self
                .message(way)
                .filter(|_| self.is_on_its_way(way, at.now));
        };
        // A held message stays in place, regardless of when it arrives.
        let mut message = self.message(&MessageRecord { end: None, ..*way })?;
        message.held = Some(Held {
            since: VirtualTime::new(since),
            by: Holder::Hand,
        });
        Some(message)
    }

    /// The frame data of a lost message.
    pub(crate) fn lost(&self, way: &MessageRecord) -> Option<LostMessage> {
        let mut message = self.message(way)?;
        let (_, at) = way.end?;
        // Extend the due time, so that the message is lost partway along its link.
        message.due = message.due.plus(at - way.sent.1).plus(INSTANT_US);
        Some(LostMessage {
            message,
            at: VirtualTime::new(at),
            reason: way.loss?,
        })
    }
}

fn shown_kind(kind: Kind, is_answer: bool, has_entries: bool) -> MessageKind {
    match (kind, is_answer) {
        (Kind::Vote, false) => MessageKind::RequestVote,
        (Kind::Vote, true) => MessageKind::RequestVoteResponse,
        (Kind::Snapshot, false) => MessageKind::Snapshot,
        (Kind::Append, false) if has_entries => MessageKind::Append,
        (Kind::Append, false) => MessageKind::Heartbeat,
        (Kind::Append, true) if has_entries => MessageKind::AppendResponse,
        (Kind::Append, true) => MessageKind::HeartbeatResponse,
        (Kind::Snapshot | Kind::Other, true) => MessageKind::AppendResponse,
        (Kind::Other, false) => MessageKind::ReadIndex,
    }
}

fn detail(
    request: &Request<'_>,
    kind: Kind,
    is_answer: bool,
    says_yes: Option<bool>,
) -> MessageDetail {
    let entries = request.fields.entries().iter().copied();
    let entries = entries.fold(0, |sum, (count, _)| safe(safe(count) + sum));
    let before = request.fields.previous();
    let before = before.and_then(|index| u64::try_from(index).ok()).map(safe);
    match (kind, is_answer) {
        (Kind::Vote, true) => says_yes.map_or(MessageDetail::Plain, MessageDetail::Vote),
        (Kind::Append, true) if says_yes == Some(false) => MessageDetail::Rejected,
        (Kind::Append, _) if entries > 0 => match before {
            Some(before) if is_answer => MessageDetail::Matched(index(before + entries)),
            Some(before) => MessageDetail::Entries(index(before + 1), index(before + entries)),
            None => MessageDetail::Plain,
        },
        _ => MessageDetail::Plain,
    }
}

/// Clamps a number from an untrusted file to a range that is safe in JavaScript.
pub(crate) fn safe(number: u64) -> u64 {
    number.min(types::id::MAX_SAFE / 2)
}

pub(crate) fn index(number: u64) -> LogIndex {
    LogIndex::new(safe(number))
}

/// The store ID of a server or peer.
pub(crate) fn store(server: u32) -> StoreId {
    StoreId::new(u64::from(store_of(server)))
}

/// The event ID of a trace line.
pub(crate) const fn event(place: Place) -> EventId {
    EventId {
        segment: 1,
        seq: place as u64,
    }
}

const fn made_by(place: Place) -> MadeBy {
    MadeBy {
        event: event(place),
        nth: 0,
    }
}
