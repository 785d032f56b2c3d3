//! The user's view of the space-time diagram: its zoom, scroll position and filter.

use frames::Frame;
use protocol::Goal;
use types::time::{US_PER_MS, VirtualTime};

use super::{
    Diagram, DiagramSource,
    message_filter::MessageFilter,
    viewport::{Viewport, ViewportChange},
};
use crate::{
    Page,
    features::{
        playback::PlayerMsg,
        request::{Context, Requests},
        timeline::viewport::TYPICAL_WIDTH,
    },
    run::Session,
};

/// The fixed speed whose scale the diagram uses while the speed is automatic, in thousandths of
/// real time. The actual speed changes several times per second.
const AUTO_SCALE_SPEED: u32 = 250;

/// Runs that are shorter than this many microseconds need more than the usual zoom.
const ZOOM_THRESHOLD_US: u64 = 600_000;
/// How many messages a write takes one after the other, until the followers know of its commit.
const HOPS_PER_WRITE: u64 = 5;
/// How long the diagram stays with a request after it was sent, in virtual microseconds.
const REQUEST_ATTENTION_US: u64 = 10_000_000;

#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct TimelineView {
    pub viewport: Viewport,
    /// Whether the user has zoomed or scrolled. Until then, the diagram fits the latest request.
    is_adjusted: bool,
    /// The only type of message to draw, or `None` for all types.
    pub filter: Option<MessageFilter>,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum TimelineMsg {
    Viewport(ViewportChange),
    Filter(Option<MessageFilter>),
    /// The page has left the present, so the diagram stops scrolling.
    Pin,
    /// Scrolls to the displayed time.
    Follow,
    /// Fits the recording that has just opened.
    FitRun,
    /// Fits the period since the current leader was elected. Lessons run so slowly that the default
    /// scale would show only the last few heartbeats.
    FitTerm,
    Reset,
}

impl TimelineView {
    pub(crate) fn update(&mut self, msg: TimelineMsg, context: &Context, requests: &mut Requests) {
        let session = context.session;
        let now = session.frame().map(|frame| frame.now).unwrap_or_default();
        let end = session.newest_frame().map_or(now, |frame| frame.now);
        match msg {
            TimelineMsg::Viewport(ViewportChange::Live) if session.shows_recording() => {
                self.viewport.set_right_edge(end);
                requests.push(PlayerMsg::GoTo(Goal::Time(end)));
            }
            TimelineMsg::Viewport(ViewportChange::Live) if !session.is_present() => {
                requests.push(PlayerMsg::GoLive);
            }
            TimelineMsg::Viewport(change) => {
                self.viewport = self.shown_viewport(session);
                self.is_adjusted = true;
                self.viewport.apply(change, end, scale_speed(session));
            }
            TimelineMsg::Filter(filter) => self.filter = filter,
            TimelineMsg::Pin => {
                self.viewport = self.shown_viewport(session);
                self.viewport.pin_right_edge(end);
            }
            TimelineMsg::Follow => {
                self.viewport.scroll_into_view(now, end, scale_speed(session), TYPICAL_WIDTH);
            }
            TimelineMsg::FitRun => self.fit_run(session, end),
            TimelineMsg::FitTerm => {
                if let (Some(frame), Some(leader)) = (session.frame(), session.cluster().leader())
                    && let Some(begin) =
                        session.history().timeline.last_elected_at(frame.region.id, leader.id)
                {
                    let length = now.since(begin);
                    self.viewport.fit(length + length / 4, TYPICAL_WIDTH);
                }
            }
            TimelineMsg::Reset => *self = Self { filter: self.filter, ..Self::default() },
        }
    }

    /// The part of the run that the diagram shows.
    #[must_use]
    pub fn shown_viewport(&self, session: &Session) -> Viewport {
        if self.is_adjusted || !self.viewport.is_default() {
            return self.viewport;
        }
        session.frame().and_then(|frame| fit_latest_request(frame)).unwrap_or_default()
    }

    fn fit_run(&mut self, session: &Session, end: VirtualTime) {
        let Some(recording) = session.recording() else {
            return;
        };
        let length = end.since(recording.begin);
        self.viewport.set_right_edge(end);
        if length < ZOOM_THRESHOLD_US {
            self.viewport.zoom_in_to_fit(length, TYPICAL_WIDTH);
        } else {
            self.viewport.fit(length, TYPICAL_WIDTH);
        }
    }
}

/// Spreads the user's latest request over the width, so that its messages can be told apart.
fn fit_latest_request(frame: &Frame) -> Option<Viewport> {
    let latest = frame.latest_action.as_ref()?;
    let is_request = latest.operation.is_some() || latest.request.is_some();
    if !is_request
        || frame.load.running.is_some()
        || frame.now.since(latest.at) > REQUEST_ATTENTION_US
    {
        return None;
    }

    // Growing in steps keeps the scale from changing with every frame.
    let write_us = HOPS_PER_WRITE * frame.settings.latency_ms_max.max(1) * US_PER_MS;
    let taken_us = frame.latest_action_end().unwrap_or(frame.now).since(latest.at);
    let length_us = write_us * taken_us.div_ceil(write_us).next_power_of_two();
    let end = latest.at.plus(length_us);
    Some(Viewport::of_period(length_us, (end < frame.now).then_some(end)))
}

/// The speed that determines the diagram's default scale.
pub(crate) fn scale_speed(session: &Session) -> u32 {
    let has_workload = session.frame().is_some_and(|frame| frame.load.running.is_some());
    if session.is_auto_speed() && !has_workload { AUTO_SCALE_SPEED } else { session.speed() }
}

impl Diagram {
    /// Returns `None` until the first frame arrives.
    #[must_use]
    pub fn of_displayed_run(page: &Page) -> Option<Self> {
        Some(Self::new(&DiagramSource {
            frame: page.session.frame()?,
            history: page.session.history(),
            viewport: page.timeline.shown_viewport(&page.session),
            speed: scale_speed(&page.session),
            end: page.session.player().and(page.session.newest_frame()).map(|newest| newest.now),
            filter: page.timeline.filter,
            hides_bug: page.bugs.is_guessing(&page.session),
            is_overloaded: page.session.slowdown().is_some(),
        }))
    }
}
