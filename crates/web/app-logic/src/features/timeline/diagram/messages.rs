//! The lines of messages. There can be thousands, so they are merged into a few SVG paths.

use std::fmt::Write as _;

use types::raft::MessageKind;

use super::{DiagramSource, Projection};
use crate::{run::history::flight::Flight, text::decimals::px};

/// Below these scales, in pixels per second, the lines would merge into a solid area.
const MIN_HEARTBEAT_SCALE: f64 = 120.0;
const MIN_MESSAGE_SCALE: f64 = 40.0;

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct MessageLines {
    /// The routine traffic of a workload. It goes behind the rows, which it would otherwise hide.
    pub workload: MessageLayer,
    /// Messages from frames that could not list all messages.
    pub sampled: MessageLayer,
    pub complete: MessageLayer,
}

/// SVG path data, one path for each line style.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct MessageLayer {
    pub appends: String,
    pub votes: String,
    pub snapshots: String,
    /// Heartbeats and responses.
    pub others: String,
    /// A dot where a message arrived.
    pub arrivals: String,
    /// A cross where a message was lost.
    pub losses: String,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Style {
    Append,
    Vote,
    Snapshot,
    Other,
}

impl Style {
    const fn of(kind: MessageKind) -> Self {
        match kind {
            MessageKind::Append => Self::Append,
            MessageKind::PreVote
            | MessageKind::PreVoteResponse
            | MessageKind::RequestVote
            | MessageKind::RequestVoteResponse => Self::Vote,
            MessageKind::Snapshot | MessageKind::Chunk => Self::Snapshot,
            _ => Self::Other,
        }
    }
}

impl MessageLines {
    pub(super) fn new(source: &DiagramSource<'_>, projection: &Projection) -> Self {
        let timeline = &source.history.timeline;
        let mut lines = Self::default();
        for trace in timeline.traces() {
            let message = &trace.flight.message;
            let style = Style::of(message.kind);
            let is_shown = match source.filter {
                // A filter leaves few enough messages to draw them at any scale.
                Some(filter) => filter.matches(message.kind),
                None if style == Style::Other => projection.scale >= MIN_HEARTBEAT_SCALE,
                None => projection.scale >= MIN_MESSAGE_SCALE,
            };
            if !is_shown {
                continue;
            }
            let is_routine = matches!(style, Style::Append | Style::Other) && !trace.flight.is_lost;
            let layer = if is_routine && timeline.has_workload_at(message.sent) {
                &mut lines.workload
            } else if trace.is_complete {
                &mut lines.complete
            } else {
                &mut lines.sampled
            };
            layer.add(&trace.flight, style, projection);
        }
        lines
    }
}

impl MessageLayer {
    /// The line of a lost or held message ends halfway.
    fn add(&mut self, flight: &Flight, style: Style, projection: &Projection) {
        let message = &flight.message;
        let held_since = message.held.map(|held| held.since);
        let end = flight.end.or(held_since).unwrap_or(message.due);
        let (Some(from_y), Some(to_y)) = (projection.y(message.from), projection.y(message.to))
        else {
            return;
        };
        if !projection.is_drawn(message.sent) && !projection.is_drawn(end) {
            return;
        }
        let is_stopped = flight.is_lost || held_since.is_some();
        let end_y = px(if is_stopped { from_y.midpoint(to_y) } else { to_y });
        let end_x = px(projection.x(end));
        let path = match style {
            Style::Append => &mut self.appends,
            Style::Vote => &mut self.votes,
            Style::Snapshot => &mut self.snapshots,
            Style::Other => &mut self.others,
        };
        let _ = write!(path, "M{} {}L{end_x} {end_y}", px(projection.x(message.sent)), px(from_y));
        if flight.is_lost {
            let _ = write!(self.losses, "M{end_x} {end_y}m-3 -3l6 6m0 -6l-6 6");
        } else if flight.end.is_some() && style != Style::Other {
            let _ = write!(self.arrivals, "M{end_x} {end_y}h0");
        }
    }
}
