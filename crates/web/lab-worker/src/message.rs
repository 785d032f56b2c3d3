//! Converts traced messages into the frame data that the page draws.

use frames::{Held, HoldReason, LostMessage, MessageDetail, MessageFields, MessageFrame};
use trace::{Fields, Kind, Line, Request, Step, store_of};
use types::{
    event::{EventId, OutputId},
    id::StoreId,
    raft::{LogIndex, MessageKind, Term},
    time::VirtualTime,
};

use crate::{
    frame::{PlaybackPoint, region_id},
    run::{MessageRecord, Place, TraceRun},
};

/// The latency below which a message counts as instant, in microseconds. The reliable network of
/// the 6.824 labs has no latency. To make its messages visible, the page draws them halfway between
/// sender and receiver until they are delivered.
pub(crate) const INSTANT_LATENCY_US: u64 = 1_000;

impl MessageRecord {
    /// Whether the message arrives almost instantly.
    pub(crate) fn is_instant(&self) -> bool {
        self.end.is_some_and(|end| end.us.saturating_sub(self.sent.us) < INSTANT_LATENCY_US)
    }
}

impl TraceRun {
    /// Converts `record` to the form that the page draws. Returns `None` if the trace line of its
    /// request cannot be parsed.
    pub(crate) fn message_frame(&self, record: &MessageRecord) -> Option<MessageFrame> {
        let request = self.request_of(record)?;
        let reply = self.reply_fields(record);
        let kind = Kind::from_method(request.call);
        let has_entries = !request.fields.entries().is_empty();
        let success = reply.as_ref().and_then(|fields| fields.is_success(kind));
        let term =
            reply.as_ref().and_then(Fields::term).or_else(|| request.fields.term()).unwrap_or(0);
        // The arrival time is unknown if the run ended first.
        let latency_us = record.latency_us.unwrap_or(INSTANT_LATENCY_US);
        let due = record.end.map_or(record.sent.us + latency_us, |end| end.us);
        Some(MessageFrame {
            id: output_id(record.sent.place),
            from: store_id(record.from),
            to: store_id(record.to),
            region: region_id(self.group_of_line(record.request)),
            kind: match request.call {
                "MsgTimeoutNow" => MessageKind::TimeoutNow,
                "MsgTransferLeader" => MessageKind::TransferLeader,
                _ => message_kind(kind, record.is_response, has_entries),
            },
            term: Term::new(clamp_for_js(term)),
            detail: message_detail(&request, kind, record.is_response, success),
            fields: if record.is_response {
                MessageFields { success, ..MessageFields::default() }
            } else {
                request_fields(&request.fields, kind)
            },
            sent: VirtualTime::new(record.sent.us),
            due: VirtualTime::new(due),
            duplicate: false,
            held: None,
        })
    }

    /// The contents of `record`, if it is a reply that has arrived.
    fn reply_fields(&self, record: &MessageRecord) -> Option<Fields<'_>> {
        if !record.is_response || record.loss.is_some() {
            return None;
        }
        match self.line_at(record.end?.place)? {
            Line::Progress { step: Step::Returned(fields), .. } => Some(fields),
            _ => None,
        }
    }

    /// Converts `record` to the form that the page draws at playback point `at`. Returns `None` if
    /// the message is no longer in flight.
    pub(crate) fn in_flight_frame(
        &self,
        record: &MessageRecord,
        at: PlaybackPoint,
    ) -> Option<MessageFrame> {
        let Some(since) = record.held_since(at.place) else {
            return self.message_frame(record).filter(|_| self.is_in_flight(record, at.now));
        };
        // The user has paused this message. Ignore its later arrival, so that it is drawn at a
        // fixed position.
        let mut message = self.message_frame(&MessageRecord { end: None, ..*record })?;
        message.held = Some(Held { since: VirtualTime::new(since), by: HoldReason::User });
        Some(message)
    }

    /// Converts the record of a lost message to the form that the page draws.
    pub(crate) fn lost_message_frame(&self, record: &MessageRecord) -> Option<LostMessage> {
        let mut message = self.message_frame(record)?;
        let at = record.end?.us;
        // Delay the expected arrival, so that the animation shows the loss before the message
        // reaches the receiver.
        message.due = message.due.plus(at - record.sent.us).plus(INSTANT_LATENCY_US);
        Some(LostMessage { message, at: VirtualTime::new(at), reason: record.loss? })
    }
}

fn message_kind(kind: Kind, is_response: bool, has_entries: bool) -> MessageKind {
    match (kind, is_response) {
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

fn request_fields(fields: &Fields<'_>, kind: Kind) -> MessageFields {
    let index = match kind {
        Kind::Append => fields.prev_log_index().and_then(|index| u64::try_from(index).ok()),
        Kind::Vote | Kind::Snapshot => fields.last_log_index(),
        Kind::Other => return MessageFields::default(),
    };
    MessageFields {
        log_index: index.map(log_index),
        log_term: fields.log_term().map(|term| Term::new(clamp_for_js(term))),
        leader_commit: fields.leader_commit().map(log_index),
        success: None,
    }
}

fn message_detail(
    request: &Request<'_>,
    kind: Kind,
    is_response: bool,
    success: Option<bool>,
) -> MessageDetail {
    let entries = request
        .fields
        .entries()
        .iter()
        .copied()
        .fold(0, |sum, (count, _)| clamp_for_js(clamp_for_js(count) + sum));
    let before = request
        .fields
        .prev_log_index()
        .and_then(|index| u64::try_from(index).ok())
        .map(clamp_for_js);
    match (kind, is_response) {
        (Kind::Vote, true) => success.map_or(MessageDetail::Plain, MessageDetail::Vote),
        (Kind::Append, true) if success == Some(false) => MessageDetail::Rejected,
        (Kind::Append, _) if entries > 0 => match before {
            Some(before) if is_response => MessageDetail::Matched(log_index(before + entries)),
            Some(before) => {
                MessageDetail::Entries(log_index(before + 1), log_index(before + entries))
            }
            None => MessageDetail::Plain,
        },
        _ => MessageDetail::Plain,
    }
}

/// Clamps a number from an untrusted file to a range that is safe in JavaScript.
pub(crate) fn clamp_for_js(number: u64) -> u64 {
    number.min(types::id::MAX_SAFE / 2)
}

pub(crate) fn log_index(number: u64) -> LogIndex {
    LogIndex::new(clamp_for_js(number))
}

/// The store ID of a server or peer.
pub(crate) fn store_id(server: u32) -> StoreId {
    StoreId::new(u64::from(store_of(server)))
}

/// The event ID of a trace line.
pub(crate) const fn event_id(place: Place) -> EventId {
    EventId { segment: 1, seq: place as u64 }
}

const fn output_id(place: Place) -> OutputId {
    OutputId { event: event_id(place), nth: 0 }
}
