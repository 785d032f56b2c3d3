//! The label beside a snapshot on the ring, which lists the pairs that it carries.

use frames::{Frame, MessageFrame};
use types::{id::StoreId, raft::MessageKind, time::VirtualTime};

use super::{
    geometry::{Point, Rect},
    layout::Layout,
};
use crate::text::data::display_summary;

const MAX_CHARS: usize = 20;
/// The size of a character in the label's monospaced font, and the label's padding, in pixels.
const CHAR_WIDTH: f64 = 7.3;
const PADDING: f64 = 10.0;
const HEIGHT: f64 = 24.0;

/// The contents of a snapshot of the displayed region.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Cargo {
    from: StoreId,
    pub(super) to: StoreId,
    sent: VirtualTime,
    text: String,
}

#[derive(Debug, Clone, PartialEq)]
pub struct CargoLabel {
    pub rect: Rect,
    pub text: String,
}

impl Cargo {
    pub(super) fn all(frame: &Frame) -> Vec<Self> {
        let snapshots = frame.snapshots.iter().filter(|one| one.region == frame.region.id);
        snapshots
            .map(|snapshot| Self {
                from: snapshot.from,
                to: snapshot.to,
                sent: snapshot.sent,
                text: display_summary(&snapshot.contents, MAX_CHARS),
            })
            .collect()
    }

    pub(super) fn is_carried_by(&self, message: &MessageFrame) -> bool {
        matches!(message.kind, MessageKind::Snapshot | MessageKind::Chunk)
            && message.from == self.from
            && message.to == self.to
            && message.sent >= self.sent
    }

    /// Places the label next to `dot`, so that it does not jump or cover the two stores.
    pub(super) fn label(&self, dot: Point, layout: &Layout) -> CargoLabel {
        // Most characters outside ASCII are twice as wide.
        let chars: f64 = self.text.chars().map(|ch| if ch.is_ascii() { 1.0 } else { 2.0 }).sum();
        let width = chars * CHAR_WIDTH + 2.0 * PADDING;
        let gap = layout.message_radius() + 4.0;
        let middle = layout.bounds.center();
        let sender = layout.center_of(self.from).unwrap_or(dot);
        let receiver = layout.center_of(self.to).unwrap_or(dot);
        let center = if (receiver.x - sender.x).abs() > (receiver.y - sender.y).abs() {
            // The label leads the dot at first, and trails it in the end.
            let halfway = sender.lerp(receiver, 0.5);
            let lead = (halfway.x - dot.x).clamp(-width / 2.0, width / 2.0);
            dot.offset(lead, (gap + HEIGHT / 2.0).copysign(middle.y - halfway.y))
        } else {
            dot.offset((gap + width / 2.0).copysign(middle.x - receiver.x), 0.0)
        };
        CargoLabel { rect: Rect::around(center, width, HEIGHT), text: self.text.clone() }
    }
}
