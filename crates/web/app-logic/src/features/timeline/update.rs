//! The user's view of the space-time diagram: its zoom, scroll position and filter.

use super::{
    Diagram, DiagramSource,
    message_filter::MessageFilter,
    viewport::{Viewport, ViewportChange},
};
use crate::{Effect, Model};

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

impl Model {
    pub(crate) fn update_timeline(&mut self, msg: TimelineMsg) -> Vec<Effect> {
        match msg {
            TimelineMsg::Viewport(ViewportChange::Live) if self.session.shows_recording() => {
                return self.go_to_end();
            }
            TimelineMsg::Viewport(ViewportChange::Live) if self.session.past.is_some() => {
                return self.go_live();
            }
            TimelineMsg::Viewport(change) => {
                if let Some(now) = self.session.live_frame().map(|frame| frame.now) {
                    let speed = scale_speed(self);
                    self.timeline.viewport.apply(change, now, speed);
                }
            }
            TimelineMsg::Filter(filter) => self.timeline.filter = filter,
        }
        Vec::new()
    }
}

/// The speed that determines the diagram's default scale.
pub(crate) fn scale_speed(model: &Model) -> u32 {
    let has_workload =
        model.session.frame.as_ref().is_some_and(|frame| frame.load.running.is_some());
    if model.session.is_auto_speed() && !has_workload {
        AUTO_SCALE_SPEED
    } else {
        model.session.speed()
    }
}

impl Diagram {
    /// Returns `None` until the first frame arrives.
    #[must_use]
    pub fn of_displayed_run(model: &Model) -> Option<Self> {
        Some(Self::new(&DiagramSource {
            frame: model.session.frame.as_deref()?,
            history: &model.session.history,
            viewport: model.timeline.viewport,
            speed: scale_speed(model),
            end: model.session.past.as_ref().map(|past| past.live.now),
            filter: model.timeline.filter,
            key_moments: model.session.external.as_ref().map_or(&[], |run| &run.moments),
            hides_bug: model.is_guessing_bug(),
            has_servers: model.session.external.is_some(),
            is_overloaded: model.session.slowdown().is_some(),
        }))
    }
}
