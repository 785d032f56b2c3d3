//! What the page accumulates from the frames of a run.

pub mod feed;
pub mod flight;
pub mod timeline;

use std::collections::BTreeMap;

use frames::{Frame, ProcessStatus, StoreFrame, TimelineItem, action::Action};
use types::{
    id::StoreId,
    time::{US_PER_MS, VirtualTime},
};

use self::{feed::Feed, timeline::Timeline};
use crate::{
    cluster::stalls::Stalls,
    session::{Session, past::ScenarioPart},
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

impl Session {
    /// Tracks stores that lag behind virtual time. Brief lag is normal on a busy machine, so the
    /// stage shows only persistent lag, and the feed reports only lag that exceeds the election
    /// timeout.
    pub(crate) fn track_late_stores(&mut self, frame: &Frame, real_ms: f64) {
        let now = frame.now;
        let settings = frame.settings;
        let timeout = settings.election_ticks * settings.tick_ms * US_PER_MS;
        let is_late = |store: &&StoreFrame| store.status == ProcessStatus::Late;
        let late = || frame.stores.iter().filter(is_late).map(|store| store.id);
        for store in late() {
            self.history.late_stores.entry(store).or_insert(Lateness {
                since: now,
                since_real_ms: real_ms,
                is_shown: false,
                is_reported: false,
            });
        }
        for (store, late) in &mut self.history.late_stores {
            if !late.is_reported && now.since(late.since) >= timeout {
                late.is_reported = true;
                self.history.feed.record_unresponsive_store(late.since, *store);
            }
            late.is_shown = real_ms - late.since_real_ms >= STORE_LAG_THRESHOLD_MS;
        }
        self.history.late_stores.retain(|store, _| late().any(|late| late == *store));
    }

    /// Fills the timeline with the history of a run.
    pub(crate) fn load_history(&mut self, frames: &[Frame], actions: &[TimelineItem]) {
        let mut actions = actions.iter().peekable();
        let mut blocked = Vec::new();
        for frame in frames {
            while let Some(TimelineItem::Act { at, action, .. }) = actions
                .next_if(|next| matches!(next, TimelineItem::Act { at, .. } if *at <= frame.now))
            {
                self.history.feed.record_action(*at, action, &blocked);
                if let Action::Block { ways } = action {
                    blocked.clone_from(ways);
                }
            }
            blocked.clone_from(&frame.blocked);
            self.history.feed.record(frame);
            self.history.timeline.record(frame);
            self.history.timeline.add_marks(&self.history.feed);
        }
    }

    /// Adds a frame of the live run to the history, and raises the notices that it calls for.
    pub(crate) fn record_frame(&mut self, frame: &Frame) {
        if frame.pace.running && self.startup.part == Some(ScenarioPart::Subject) {
            self.startup.part = Some(ScenarioPart::After);
        }
        self.validate_url_region(frame);
        self.notify_planned_crashes(frame);
        self.report_admin_results(frame);
        self.history.record(frame);
    }
}

/// How long a store must lag behind virtual time before it is shown as late, in real milliseconds.
const STORE_LAG_THRESHOLD_MS: f64 = 1_000.0;
