//! What the page accumulates from the frames of a run.

pub mod feed;
pub mod flight;
mod headlines;
pub mod timeline;

use frames::{FactFrame, Frame, ProcessStatus, StoreFrame, TimedAction, action::Action};
use types::{
    id::StoreId,
    sorted::SortedMap,
    time::{US_PER_MS, VirtualTime},
};

use self::{feed::Feed, timeline::Timeline};
use crate::cluster::{pending::Lateness, stalls::Stalls};

/// The recent past of the shown run.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct History {
    /// The list of recent events.
    pub feed: Feed,
    /// The history of each store, as shown in the timeline.
    pub timeline: Timeline,
    /// Replicas that make no progress.
    pub stalls: Stalls,
    /// The time of the first frame. What happened earlier, as before a reload, is not known here.
    pub known_since: Option<VirtualTime>,
    /// The stores whose workers have not responded in time.
    pub(crate) late_stores: SortedMap<StoreId, Lateness>,
}

impl History {
    /// The history of a finished run, from frames that span it and from its actions.
    pub(crate) fn of_frames(frames: &[Frame], actions: &[TimedAction]) -> Self {
        let mut history = Self::default();
        let mut actions = actions.iter().peekable();
        let mut blocked = Vec::new();
        for frame in frames {
            // A frame spans some time, so its facts may come before and after an action.
            let mut facts = frame.facts.as_slice();
            while let Some(TimedAction { at, after, action }) =
                actions.next_if(|next| next.at <= frame.now)
            {
                let is_earlier = |fact: &&FactFrame| (fact.at, fact.fact.cause) <= (*at, *after);
                let (earlier, later) = facts.split_at(facts.iter().take_while(is_earlier).count());
                history.feed.record_facts(earlier);
                facts = later;
                history.feed.record_action(*at, action, &blocked);
                if let Action::Block { links } = action {
                    blocked.clone_from(links);
                }
            }
            blocked.clone_from(&frame.blocked);
            history.record_remainder(frame, facts);
        }
        history
    }

    /// Adds what happened since the previous frame.
    pub(crate) fn record(&mut self, frame: &Frame) {
        self.record_remainder(frame, &frame.facts);
    }

    /// Like [`History::record`], where `facts` are those that the feed does not have yet.
    fn record_remainder(&mut self, frame: &Frame, facts: &[FactFrame]) {
        self.stalls.record(frame);
        self.known_since.get_or_insert(frame.now);
        self.feed.record_remainder(frame, facts);
        self.timeline.record(frame);
        self.timeline.add_marks(&self.feed);
    }

    /// Starts a new history. The numbers of the feed's lines keep increasing.
    pub(super) fn reset(&mut self) {
        self.feed.reset();
        *self = Self { feed: std::mem::take(&mut self.feed), ..Self::default() };
    }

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
            self.late_stores.entry(store).or_insert(Lateness {
                since: now,
                since_real_ms: real_ms,
                is_shown: false,
                is_reported: false,
            });
        }
        for (store, late) in self.late_stores.iter_mut() {
            if !late.is_reported && now.since(late.since) >= timeout {
                late.is_reported = true;
                self.feed.record_unresponsive_store(late.since, *store);
            }
            late.is_shown = real_ms - late.since_real_ms >= STORE_LAG_THRESHOLD_MS;
        }
        self.late_stores.retain(|store, _| late().any(|late| late == *store));
    }
}

/// How long a store must lag behind virtual time before it is shown as late, in real milliseconds.
const STORE_LAG_THRESHOLD_MS: f64 = 1_000.0;
