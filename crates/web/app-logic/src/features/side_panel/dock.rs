//! Updates the dock: its panels, the timeline's viewport and the filter of events.

use crate::{
    Effect, Model,
    features::timeline::{message_filter::MessageFilter, viewport::ViewportChange},
};

/// A user action in the dock.
#[derive(Debug, Clone, PartialEq)]
pub enum DockMsg {
    /// Moves or scales the timeline.
    Viewport(ViewportChange),
    /// Changes which messages the timeline draws.
    MessageFilter(Option<MessageFilter>),
}

impl Model {
    pub(crate) fn update_dock(&mut self, msg: DockMsg, real_ms: f64) -> Vec<Effect> {
        match msg {
            DockMsg::Viewport(ViewportChange::Live) if self.session.shows_recording() => {
                return self.go_to_end();
            }
            DockMsg::Viewport(ViewportChange::Live) if self.session.past.is_some() => {
                return self.go_live();
            }
            DockMsg::Viewport(change) => {
                if let Some(frame) = &self.session.frame {
                    self.dock.is_dragged = matches!(change, ViewportChange::Back(_));
                    let now = self.session.live_frame().map_or(frame.now, |live| live.now);
                    let speed = self.session.speed();
                    self.dock.viewport.apply(change, now, speed);
                }
            }
            DockMsg::MessageFilter(filter) => self.dock.message_filter = filter,
        }
        self.poll_inspector(real_ms)
    }
}
