//! Routine traffic that is too frequent to follow message by message. The stage draws it as one
//! line per link and direction, so the cost of drawing does not depend on the message rate.

use types::{
    frame::MessageFrame,
    id::{RegionId, StoreId},
    raft::{MessageKind, Term},
};

/// A stream becomes a flow at this rate, in messages per real second.
const START_RATE: f64 = 8.0;
/// A flow ends below this rate. It is lower than [`START_RATE`] to prevent flicker.
const END_RATE: f64 = 6.0;
/// The time constant of the moving average of a rate, in real milliseconds.
const AVERAGE_MS: f64 = 500.0;
/// A stream ends after this many real milliseconds without a message, so that the flows of a
/// crashed store disappear without waiting for the average to decay.
const SILENCE_MS: f64 = 250.0;

/// A class of routine messages. A flow also includes the messages of the classes before its own,
/// so a single write still stands out from a flow of heartbeats.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Traffic {
    /// Routine messages of the regions that are not shown.
    OtherRegions,
    Heartbeats,
    /// Appends and forwarded reads.
    Requests,
}

impl Traffic {
    /// The class of `message`, or `None` for rare messages such as votes and snapshots.
    #[must_use]
    pub fn of(message: &MessageFrame, shown: RegionId) -> Option<Self> {
        let traffic = match message.kind {
            MessageKind::Heartbeat | MessageKind::HeartbeatResponse => Self::Heartbeats,
            MessageKind::Append
            | MessageKind::AppendResponse
            | MessageKind::ReadIndex
            | MessageKind::ReadIndexResponse => Self::Requests,
            _ => return None,
        };
        Some(if message.region == shown { traffic } else { Self::OtherRegions })
    }
}

/// The messages of one class from one store to another.
#[derive(Debug, Clone, Copy)]
pub struct Stream {
    pub from: StoreId,
    pub to: StoreId,
    pub traffic: Traffic,
    /// The term of the most recently counted message.
    pub term: Term,
    /// Messages per real second.
    rate: f64,
    silent_ms: f64,
    is_flow: bool,
}

/// Measures the message rate on each link.
#[derive(Debug, Default)]
pub struct Flows {
    streams: Vec<Stream>,
}

impl Flows {
    /// Counts a routine message toward the next [`Flows::advance`]. Ignores rare messages.
    pub fn count(&mut self, message: &MessageFrame, shown: RegionId) {
        let Some(traffic) = Traffic::of(message, shown) else {
            return;
        };
        let MessageFrame { from, to, term, .. } = *message;
        let is_same = |one: &Stream| (one.from, one.to, one.traffic) == (from, to, traffic);
        let index = self.streams.iter().position(is_same).unwrap_or_else(|| {
            self.streams.push(Stream {
                from,
                to,
                traffic,
                term,
                rate: 0.0,
                silent_ms: 0.0,
                is_flow: false,
            });
            self.streams.len() - 1
        });
        let stream = &mut self.streams[index];
        stream.rate += 1_000.0 / AVERAGE_MS;
        stream.term = term;
        stream.silent_ms = f64::NEG_INFINITY;
    }

    /// Ends an interval of `ms` real milliseconds in which the counted messages were sent.
    pub fn advance(&mut self, ms: f64) {
        self.streams.retain_mut(|stream| {
            stream.rate *= AVERAGE_MS / (AVERAGE_MS + ms);
            stream.silent_ms = (stream.silent_ms + ms).max(0.0);
            stream.is_flow = stream.rate >= if stream.is_flow { END_RATE } else { START_RATE };
            stream.silent_ms < SILENCE_MS
        });
    }

    pub fn clear(&mut self) {
        self.streams.clear();
    }

    /// Whether a flow represents `message`, so that it is not drawn individually.
    #[must_use]
    pub fn includes(&self, message: &MessageFrame, shown: RegionId) -> bool {
        let flow = self.flow_class(message.from, message.to);
        Traffic::of(message, shown).is_some_and(|traffic| Some(traffic) <= flow)
    }

    /// The flows to draw, at most one per link and direction, each with its width in pixels. The
    /// width grows by one pixel when the link's total rate doubles.
    pub fn lines(&self) -> impl Iterator<Item = (&Stream, u32)> {
        self.streams.iter().filter_map(|flow| {
            let rate: f64 = self.on_link(flow.from, flow.to).map(|one| one.rate).sum();
            let width = (rate as u32).clamp(8, 128).ilog2() - 1;
            (self.flow_class(flow.from, flow.to) == Some(flow.traffic)).then_some((flow, width))
        })
    }

    fn on_link(&self, from: StoreId, to: StoreId) -> impl Iterator<Item = &Stream> {
        let streams = self.streams.iter();
        streams.filter(move |stream| (stream.from, stream.to) == (from, to))
    }

    fn flow_class(&self, from: StoreId, to: StoreId) -> Option<Traffic> {
        let flows = self.on_link(from, to).filter(|stream| stream.is_flow);
        flows.map(|flow| flow.traffic).max()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures::message;

    const SHOWN: RegionId = RegionId::new(1);

    fn of_kind(kind: MessageKind) -> MessageFrame {
        MessageFrame { kind, ..message(1, 0, 0) }
    }

    /// Counts `messages` once in each of 50 intervals of `interval_ms`.
    fn repeat(flows: &mut Flows, messages: &[MessageFrame], interval_ms: f64) {
        for _ in 0..50 {
            messages.iter().for_each(|one| flows.count(one, SHOWN));
            flows.advance(interval_ms);
        }
    }

    fn lines(flows: &Flows) -> Vec<(Traffic, u32)> {
        let lines = flows.lines();
        lines.map(|(flow, width)| (flow.traffic, width)).collect()
    }

    #[test]
    fn width_grows_with_rate_up_to_limit() {
        for (count, width) in [(1, None), (2, Some(2)), (10, Some(4)), (1_000, Some(6))] {
            let mut flows = Flows::default();
            let appends = vec![of_kind(MessageKind::Append); count];
            repeat(&mut flows, &appends, 200.0);
            let expected = width.map(|width| (Traffic::Requests, width));
            assert_eq!(lines(&flows), Vec::from_iter(expected));
        }
    }

    #[test]
    fn rate_between_thresholds_keeps_previous_state() {
        let mut flows = Flows::default();
        let heartbeat = [of_kind(MessageKind::Heartbeat)];
        for (interval_ms, count) in [(140.0, 0), (100.0, 1), (140.0, 1), (200.0, 0)] {
            repeat(&mut flows, &heartbeat, interval_ms);
            assert_eq!(flows.lines().count(), count, "every {interval_ms} ms");
        }
    }

    #[test]
    fn heartbeat_flow_excludes_writes_votes_and_other_direction() {
        let mut flows = Flows::default();
        let heartbeat = of_kind(MessageKind::Heartbeat);
        let vote = of_kind(MessageKind::RequestVote);
        repeat(&mut flows, &[heartbeat.clone(), vote.clone()], 100.0);
        assert!(flows.includes(&heartbeat, SHOWN));
        assert!(!flows.includes(&vote, SHOWN));
        assert!(!flows.includes(&of_kind(MessageKind::Append), SHOWN));
        let mut reverse = heartbeat;
        (reverse.from, reverse.to) = (reverse.to, reverse.from);
        assert!(!flows.includes(&reverse, SHOWN));
    }

    #[test]
    fn hundred_regions_share_one_line() {
        let mut flows = Flows::default();
        let heartbeat =
            |id| MessageFrame { region: RegionId::new(id), ..of_kind(MessageKind::Heartbeat) };
        let heartbeats: Vec<_> = (1..=100).map(heartbeat).collect();
        repeat(&mut flows, &heartbeats, 100.0);
        assert_eq!(lines(&flows), [(Traffic::Heartbeats, 6)]);
        repeat(&mut flows, &heartbeats[1..], 100.0);
        assert_eq!(lines(&flows), [(Traffic::OtherRegions, 6)]);
    }

    #[test]
    fn busy_flow_ends_soon_after_last_message() {
        let mut flows = Flows::default();
        repeat(&mut flows, &[of_kind(MessageKind::Append)], 5.0);
        flows.advance(SILENCE_MS - 1.0);
        assert_eq!(flows.lines().count(), 1);
        flows.advance(1.0);
        assert_eq!(flows.lines().count(), 0);
    }
}
