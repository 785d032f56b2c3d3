//! Updates the dock: its panels, the timeline's viewport and the filter of events.

use types::workload::WORKLOAD_PARAMETERS;

use crate::{
    Effect, Model,
    features::{
        events::feed::Filter,
        side_panel::Panel,
        timeline::{message_filter::MessageFilter, viewport::ViewportChange},
    },
};

/// A user action in the dock.
#[derive(Debug, Clone, PartialEq)]
pub enum DockMsg {
    /// Sets a workload parameter, identified by its index in the parameter list.
    Workload(usize, String),
    /// Opens a panel.
    Panel(Panel),
    /// Collapses or expands the dock.
    Fold(bool),
    /// Moves or scales the timeline.
    Viewport(ViewportChange),
    /// Changes which events are shown.
    Filter(Filter),
    /// Changes which messages the timeline draws.
    MessageFilter(Option<MessageFilter>),
}

impl Model {
    pub(crate) fn update_dock(&mut self, msg: DockMsg, real_ms: f64) -> Vec<Effect> {
        match msg {
            DockMsg::Panel(panel) => {
                self.dock.panel = panel;
                self.lessons.has_unseen_step &= panel != Panel::Lesson;
                self.dock.folded = Some(false);
                if self.window.small {
                    // Close the verdict details, which would cover the panel in the small layout.
                    self.findings.verdict = None;
                }
            }
            DockMsg::Fold(folded) => self.dock.folded = Some(folded),
            DockMsg::Viewport(ViewportChange::Live) if self.shows_recording() => {
                return self.go_to_end();
            }
            DockMsg::Viewport(ViewportChange::Live) if self.past.is_some() => {
                return self.go_live();
            }
            DockMsg::Viewport(change) => {
                if let Some(frame) = &self.frame {
                    self.dock.is_dragged = matches!(change, ViewportChange::Back(_));
                    let now = self.live_frame().map_or(frame.now, |live| live.now);
                    let speed = self.speed();
                    self.dock.viewport.apply(change, now, speed);
                }
            }
            DockMsg::Workload(nth, text) => {
                if let (Some(parameter), Ok(number)) = (WORKLOAD_PARAMETERS.get(nth), text.parse())
                {
                    *(parameter.place)(&mut self.dock.workload) = number;
                }
            }
            DockMsg::Filter(filter) => self.dock.filter = filter,
            DockMsg::MessageFilter(filter) => self.dock.message_filter = filter,
        }
        self.poll_inspector(real_ms)
    }
}
