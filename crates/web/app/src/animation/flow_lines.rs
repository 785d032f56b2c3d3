//! Draws flows as SVG arrows.

use web_sys::Element;

use crate::{
    animation::{MessagePath, message_shape::append_element, set_attr},
    flow::{Flows, Traffic},
    state::{
        decimals::px,
        geometry::{Geometry, LANE_OFFSET},
    },
};

/// How far the dashes move with each frame, in pixels.
const DASH_STEP_PX: u32 = 3;
/// A common multiple of the lengths of the dash patterns in `stage.css`, in pixels.
const DASH_PERIOD_PX: u32 = 60;

/// The group of arrows below the individual messages.
#[derive(Default)]
pub(super) struct FlowLines {
    group: Option<Element>,
    markup: String,
    dash_offset: u32,
}

impl FlowLines {
    /// Moves the dashes toward the receivers at the next [`FlowLines::paint`].
    pub(super) const fn step(&mut self) {
        self.dash_offset = (self.dash_offset + DASH_PERIOD_PX - DASH_STEP_PX) % DASH_PERIOD_PX;
    }

    pub(super) fn paint(&mut self, layer: &Element, geometry: &Geometry, flows: &Flows) {
        let mut markup = String::new();
        for (flow, width) in flows.lines() {
            let Some(ends) = geometry.link_ends(flow.from, flow.to, LANE_OFFSET) else {
                continue;
            };
            let path = MessagePath::new(ends);
            let kind = match flow.traffic {
                Traffic::OtherRegions => "k-other",
                Traffic::Heartbeats => "k-heartbeat",
                Traffic::Requests => "k-append",
            };
            markup.push_str(&format!(
                "<g class=\"flow {kind} t{}\" data-testid=\"flow\" stroke-width=\"{}\" \
                 transform=\"{}\"><path d=\"M0 0H{end}\"/>\
                 <path class=\"nose\" d=\"M{end} 0l-3 -6l14 6l-14 6Z\"/></g>",
                flow.term.get() % 6,
                u64::from(width),
                path.transform(),
                end = px(path.length - 11.0),
            ));
        }
        if !layer.contains(self.group.as_deref()) {
            self.group = append_element(layer, "g");
            self.markup.clear();
        }
        let Some(group) = &self.group else {
            return;
        };
        if markup != self.markup {
            group.set_inner_html(&markup);
            self.markup = markup;
        }
        set_attr(group, "stroke-dashoffset", &px(self.dash_offset.into()));
    }

    pub(super) fn clear(&mut self) {
        if let Some(group) = self.group.take() {
            group.remove();
        }
    }
}
