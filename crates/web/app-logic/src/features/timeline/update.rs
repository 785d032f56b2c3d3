//! The user's view of the space-time diagram: its zoom, scroll position and filter.

use protocol::Goal;

use super::{
    Diagram, DiagramSource,
    message_filter::MessageFilter,
    viewport::{Viewport, ViewportChange},
};
use crate::{Model, model::intent::Intent, session::Session};

/// The fixed speed whose scale the diagram uses while the speed is automatic, in thousandths of
/// real time. The actual speed changes several times per second.
const AUTO_SCALE_SPEED: u32 = 250;

#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct TimelineView {
    pub viewport: Viewport,
    /// The only type of message to draw, or `None` for all types.
    pub filter: Option<MessageFilter>,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum TimelineMsg {
    Viewport(ViewportChange),
    Filter(Option<MessageFilter>),
}

impl TimelineView {
    pub(crate) fn update(&mut self, msg: TimelineMsg, session: &Session) -> Vec<Intent> {
        match msg {
            TimelineMsg::Viewport(ViewportChange::Live) if session.shows_recording() => {
                if let Some(end) = session.live_frame().map(|frame| frame.now) {
                    self.viewport.set_right_edge(end);
                    return vec![Intent::Seek(Goal::Time(end))];
                }
            }
            TimelineMsg::Viewport(ViewportChange::Live) if session.past.is_some() => {
                return vec![Intent::GoLive];
            }
            TimelineMsg::Viewport(change) => {
                if let Some(now) = session.live_frame().map(|frame| frame.now) {
                    let speed = scale_speed(session);
                    self.viewport.apply(change, now, speed);
                }
            }
            TimelineMsg::Filter(filter) => self.filter = filter,
        }
        Vec::new()
    }
}

/// The speed that determines the diagram's default scale.
pub(crate) fn scale_speed(session: &Session) -> u32 {
    let has_workload = session.frame.as_ref().is_some_and(|frame| frame.load.running.is_some());
    if session.is_auto_speed() && !has_workload { AUTO_SCALE_SPEED } else { session.speed() }
}

impl Diagram {
    /// Returns `None` until the first frame arrives.
    #[must_use]
    pub fn of_displayed_run(model: &Model) -> Option<Self> {
        Some(Self::new(&DiagramSource {
            frame: model.session.frame.as_deref()?,
            history: &model.session.history,
            viewport: model.timeline.viewport,
            speed: scale_speed(&model.session),
            end: model.session.past.as_ref().map(|past| past.live.now),
            filter: model.timeline.filter,
            key_moments: model.session.external.as_ref().map_or(&[], |run| &run.moments),
            hides_bug: model.bugs.is_guessing(&model.session),
            has_servers: model.session.external.is_some(),
            is_overloaded: model.session.slowdown().is_some(),
        }))
    }
}
