//! Maps virtual time to x coordinates, and stores to y coordinates.

use std::ops::RangeInclusive;

use types::{id::StoreId, time::VirtualTime};

use super::DiagramSource;

/// The height of the axis and the leader bands.
pub const HEADER_HEIGHT: f64 = 36.0;
/// The height of a store's row.
pub const ROW_HEIGHT: f64 = 22.0;
/// The distance by which the origin advances as time passes.
const ORIGIN_STEP: f64 = 800.0;
/// The x coordinates that are drawn. The diagram's edges clip them.
pub(super) const DRAWN: RangeInclusive<f64> = -1_800.0..=ORIGIN_STEP + 160.0;

/// A horizontal extent.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Span {
    pub left: f64,
    pub right: f64,
}

impl Span {
    #[must_use]
    pub fn width(self) -> f64 {
        self.right - self.left
    }
}

/// An instant is drawn at `x = (time − origin) · scale`. While the diagram follows the present,
/// the origin rarely changes, so scrolling moves one group instead of every shape.
#[derive(Debug, Clone, PartialEq)]
pub struct Projection {
    pub origin: VirtualTime,
    /// The time at the right edge.
    pub edge: VirtualTime,
    /// Pixels per second of virtual time.
    pub scale: f64,
    /// Whether the right edge follows the present.
    pub is_live: bool,
    stores: Vec<StoreId>,
}

impl Projection {
    pub(super) fn new(source: &DiagramSource<'_>) -> Self {
        let now = source.frame.now;
        let scale = source.viewport.scale(source.speed);
        let step_us = (ORIGIN_STEP / scale * 1e6) as u64;
        let pinned_edge = source.viewport.end().or(source.end);
        Self {
            origin: pinned_edge.unwrap_or(VirtualTime::new(now.get() / step_us * step_us)),
            edge: pinned_edge.unwrap_or(now),
            scale,
            is_live: pinned_edge.is_none(),
            stores: source.frame.stores.iter().map(|store| store.id).collect(),
        }
    }

    #[must_use]
    pub fn x(&self, at: VirtualTime) -> f64 {
        (at.get() as f64 - self.origin.get() as f64) / 1e6 * self.scale
    }

    /// The center of a store's row, or `None` if the store has no row.
    #[must_use]
    pub fn y(&self, store: StoreId) -> Option<f64> {
        let row = self.stores.iter().position(|id| *id == store)?;
        Some(HEADER_HEIGHT + (row as f64 + 0.5) * ROW_HEIGHT)
    }

    /// The bottom of the last row.
    #[must_use]
    pub fn bottom(&self) -> f64 {
        HEADER_HEIGHT + self.stores.len() as f64 * ROW_HEIGHT
    }

    /// The time that is `distance` pixels left of the right edge.
    #[must_use]
    pub fn time_before_edge(&self, distance: f64) -> VirtualTime {
        VirtualTime::new(self.edge.get().saturating_sub((distance / self.scale * 1e6) as u64))
    }

    pub(super) fn is_drawn(&self, at: VirtualTime) -> bool {
        DRAWN.contains(&self.x(at))
    }

    /// The drawn part of a period. A period without an `end` is ongoing.
    pub(super) fn span(&self, begin: VirtualTime, end: Option<VirtualTime>) -> Option<Span> {
        let left = self.x(begin).max(*DRAWN.start());
        let right = end.map_or(f64::INFINITY, |end| self.x(end)).min(*DRAWN.end());
        (right > left).then_some(Span { left, right })
    }
}
