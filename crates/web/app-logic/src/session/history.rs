//! What the page accumulates from the frames of a run.

use std::collections::BTreeMap;

use types::{frame::Frame, id::StoreId, time::VirtualTime};

use crate::{
    cluster::stalls::Stalls,
    features::{events::feed::Feed, timeline::Timeline},
};

/// The recent past of the shown run.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct History {
    /// The list of recent events.
    pub feed: Feed,
    /// The history of each store, as shown in the timeline.
    pub timeline: Timeline,
    /// Replicas that make no progress.
    pub stalls: Stalls,
    /// The stores whose workers have not responded in time.
    pub(crate) late_stores: BTreeMap<StoreId, Lateness>,
}

impl History {
    /// Adds what happened since the previous frame.
    pub(crate) fn record(&mut self, frame: &Frame) {
        self.feed.record(frame);
        self.timeline.record(frame);
        self.stalls.record(frame);
        self.timeline.add_marks(&self.feed);
    }
}

/// Tracks how long a store's worker has been unresponsive.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Lateness {
    pub(crate) since: VirtualTime,
    pub(crate) since_real_ms: f64,
    /// Whether the delay is long enough to be shown on the stage.
    pub(crate) is_shown: bool,
    /// Whether the delay has been added to the event feed.
    pub(crate) is_reported: bool,
}
