//! The space-time diagram as plain data: a row for each store, and lines for the messages.

mod axis;
mod load;
mod marks;
mod messages;
mod projection;
mod rows;
#[cfg(test)]
mod tests;

use frames::Frame;
use types::time::VirtualTime;

pub use self::{
    axis::{Axis, Tick},
    load::{LoadGraphs, LoadLimit, Series},
    marks::Mark,
    messages::{MessageLayer, MessageLines},
    projection::{HEADER_HEIGHT, Projection, ROW_HEIGHT, Span},
    rows::{Bar, BarKind, LeaderBand, Row},
};
use crate::{
    features::timeline::{message_filter::MessageFilter, viewport::Viewport},
    run::history::History,
};

/// The run that a [`Diagram`] shows, and how to show it.
#[derive(Debug, Clone, Copy)]
pub struct DiagramSource<'a> {
    /// The displayed frame.
    pub frame: &'a Frame,
    pub history: &'a History,
    pub viewport: Viewport,
    /// In thousandths of real time. It determines the scale until the user zooms.
    pub speed: u32,
    /// The end of the run if an earlier moment may be displayed, or `None` for the present.
    pub end: Option<VirtualTime>,
    pub filter: Option<MessageFilter>,
    /// Whether to omit the marks that name an injected bug, during a quiz.
    pub hides_bug: bool,
    /// Whether this computer cannot keep up with the requested speed.
    pub is_overloaded: bool,
}

impl<'a> DiagramSource<'a> {
    /// Shows all messages of a run, at the scale for real time.
    #[must_use]
    pub fn new(frame: &'a Frame, history: &'a History, viewport: Viewport) -> Self {
        Self {
            frame,
            history,
            viewport,
            speed: 1_000,
            end: None,
            filter: None,
            hides_bug: false,
            is_overloaded: false,
        }
    }
}

/// Everything that the space-time diagram draws, in pixels.
#[derive(Debug, Clone, PartialEq)]
pub struct Diagram {
    pub projection: Projection,
    /// The displayed time, unless the diagram follows the present.
    pub playhead: Option<VirtualTime>,
    pub axis: Axis,
    /// Ordered by term, so that later terms are drawn on top.
    pub leaders: Vec<LeaderBand>,
    pub rows: Vec<Row>,
    pub messages: MessageLines,
    pub marks: Vec<Mark>,
    /// `None` before the first workload.
    pub load: Option<LoadGraphs>,
}

impl Diagram {
    #[must_use]
    pub fn new(source: &DiagramSource<'_>) -> Self {
        let projection = Projection::new(source);
        let playhead = source.end.map(|_| source.frame.now);
        Self {
            playhead,
            axis: Axis::new(&projection, playhead),
            leaders: rows::leader_bands(source, &projection),
            rows: rows::rows(source, &projection),
            messages: MessageLines::new(source, &projection),
            marks: marks::marks(source, &projection),
            load: LoadGraphs::new(source, &projection),
            projection,
        }
    }

    /// The height including the axis and the load graphs.
    #[must_use]
    pub fn height(&self) -> f64 {
        self.projection.bottom() + self.load.as_ref().map_or(0.0, |_| LoadGraphs::HEIGHT)
    }
}
