//! The visible part of the timeline, and its scale. It has no effect on the cluster.

use types::time::VirtualTime;

/// The default scale, in pixels per second of real time. Because it is based on real time, a second
/// of virtual time takes up more pixels at lower playback speeds.
const DEFAULT_SCALE: f64 = 100.0;
/// The width of the diagram on a laptop, in pixels. Runs are fitted to it even while it is closed.
pub const TYPICAL_WIDTH: f64 = 600.0;
/// The smallest and the largest scale, in pixels per second of virtual time.
const SCALE_RANGE: (f64, f64) = (2.0, 50_000.0);
/// Microseconds in a second.
const US_PER_SECOND: f64 = 1e6;

/// A pan or zoom of the timeline.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum ViewportChange {
    /// Zooms by a factor (first field) around an anchor point. The second field is the anchor's
    /// distance from the right edge, in pixels.
    Zoom(f64, f64),
    /// Pans toward the past by this many pixels.
    Back(f64),
    /// Scrolls to the latest time and restores the default scale.
    Live,
}

/// The visible part of the timeline.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct Viewport {
    /// Pixels per second of virtual time, or `None` for the default scale.
    scale: Option<f64>,
    /// The time at the right edge, or `None` while following the latest time.
    end: Option<VirtualTime>,
}

impl Viewport {
    /// The scale in pixels per second of virtual time. `speed` is in thousandths of real time.
    #[must_use]
    pub fn scale(&self, speed: u32) -> f64 {
        let default = DEFAULT_SCALE * 1_000.0 / f64::from(speed.max(1));
        self.scale.unwrap_or(default).clamp(SCALE_RANGE.0, SCALE_RANGE.1)
    }

    /// The time at the right edge, or `None` while following the latest time.
    #[must_use]
    pub const fn end(&self) -> Option<VirtualTime> {
        self.end
    }

    /// Pins the right edge at `now`, unless it is already pinned.
    pub fn pin_right_edge(&mut self, now: VirtualTime) {
        self.end = self.end.or(Some(now));
    }

    /// Zooms in until `length_us` microseconds fill `width` pixels. Resets to the default scale if
    /// the period is too long to need zooming in.
    pub fn zoom_in_to_fit(&mut self, length_us: u64, width: f64) {
        let scale = width / (length_us.max(1) as f64 / US_PER_SECOND);
        self.scale = (scale > DEFAULT_SCALE).then(|| scale.min(SCALE_RANGE.1));
    }

    /// Fits the last `length_us` microseconds into `width` pixels, regardless of speed.
    pub fn fit(&mut self, length_us: u64, width: f64) {
        let scale = width / (length_us.max(1) as f64 / US_PER_SECOND);
        self.scale = Some(scale.clamp(SCALE_RANGE.0, DEFAULT_SCALE * 10.0));
    }

    /// Shows `length_us` microseconds up to `end`, or up to the latest time.
    pub(super) fn of_period(length_us: u64, end: Option<VirtualTime>) -> Self {
        Self { scale: Some(TYPICAL_WIDTH * US_PER_SECOND / length_us.max(1) as f64), end }
    }

    /// Pins the right edge at `end`. Keeps the scale.
    pub fn set_right_edge(&mut self, end: VirtualTime) {
        self.end = Some(end);
    }

    /// Centers `at` on a timeline of `width` pixels unless it is already visible. Never scrolls
    /// past `now`.
    pub fn scroll_into_view(&mut self, at: VirtualTime, now: VirtualTime, speed: u32, width: f64) {
        let Some(end) = self.end else {
            return;
        };
        let visible_us = width / 2.0 / self.scale(speed) * US_PER_SECOND;
        let is_visible = at <= end && (end.since(at) as f64) < visible_us;
        if !is_visible {
            self.end = Some(at.plus((visible_us / 2.0) as u64).min(now));
        }
    }

    /// Whether the viewport has its default scale and follows the latest time.
    #[must_use]
    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }

    /// Applies a pan or zoom by the user. `now` is the latest virtual time of the run.
    pub fn apply(&mut self, change: ViewportChange, now: VirtualTime, speed: u32) {
        let scale = self.scale(speed);
        let end = self.end.unwrap_or(now).get() as f64;
        let edge = match change {
            ViewportChange::Zoom(factor, offset) => {
                let next = (scale * factor).clamp(SCALE_RANGE.0, SCALE_RANGE.1);
                self.scale = Some(next);
                end + (offset / next - offset / scale) * US_PER_SECOND
            }
            ViewportChange::Back(pixels) => end - pixels / scale * US_PER_SECOND,
            ViewportChange::Live => {
                *self = Self::default();
                return;
            }
        };
        let edge = VirtualTime::new(edge.max(0.0) as u64);
        self.end = (edge < now).then_some(edge);
    }
}

/// The time between two axis ticks, in microseconds. Ticks are at least `min_gap` pixels apart.
#[must_use]
pub fn tick_interval(scale: f64, min_gap: f64) -> u64 {
    let min_step = min_gap / scale * US_PER_SECOND;
    let steps = (0..).flat_map(|power| [1, 2, 5].map(|digit| digit * 10_u64.pow(power)));
    steps.take(48).find(|step| *step as f64 >= min_step).unwrap_or(US_PER_SECOND as u64)
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: VirtualTime = VirtualTime::new(10_000_000);

    #[test]
    fn scale_follows_speed_until_user_zooms() {
        let mut viewport = Viewport::default();
        assert_eq!((viewport.scale(1_000), viewport.scale(100)), (100.0, 1_000.0));
        viewport.apply(ViewportChange::Zoom(2.0, 0.0), NOW, 1_000);
        assert_eq!((viewport.scale(1_000), viewport.scale(100)), (200.0, 200.0));
        assert_eq!(viewport.end(), None);
        viewport.apply(ViewportChange::Live, NOW, 1_000);
        assert!(viewport.is_default());
    }

    #[test]
    fn zoom_is_anchored_at_pointer() {
        let mut viewport = Viewport::default();
        // At the default scale, 300 pixels are 3 seconds. At twice the scale they are 1.5 seconds.
        viewport.apply(ViewportChange::Zoom(2.0, 300.0), NOW, 1_000);
        assert_eq!(viewport.end(), Some(VirtualTime::new(8_500_000)));
        viewport.apply(ViewportChange::Zoom(0.5, 300.0), NOW, 1_000);
        assert_eq!(viewport.end(), None);
    }

    #[test]
    fn panning_is_clamped_to_start_and_end_of_run() {
        let mut viewport = Viewport::default();
        viewport.apply(ViewportChange::Back(200.0), NOW, 1_000);
        assert_eq!(viewport.end(), Some(VirtualTime::new(8_000_000)));
        viewport.apply(ViewportChange::Back(-900.0), NOW, 1_000);
        assert_eq!(viewport.end(), None);
        viewport.apply(ViewportChange::Back(1e9), NOW, 1_000);
        assert_eq!(viewport.end(), Some(VirtualTime::ZERO));
    }

    #[test]
    fn scroll_into_view_stops_at_end_of_run() {
        let mut viewport = Viewport::default();
        viewport.pin_right_edge(VirtualTime::new(2_000_000));
        for (at, end) in [(3_000_000, 5_000_000), (9_000_000, 10_000_000)] {
            viewport.scroll_into_view(VirtualTime::new(at), NOW, 1_000, 800.0);
            assert_eq!(viewport.end(), Some(VirtualTime::new(end)));
        }
    }

    #[test]
    fn tick_interval_is_round_and_respects_min_gap() {
        assert_eq!(tick_interval(100.0, 80.0), 1_000_000);
        assert_eq!(tick_interval(1_000.0, 80.0), 100_000);
        assert_eq!(tick_interval(30.0, 80.0), 5_000_000);
        assert_eq!(tick_interval(10_000.0, 80.0), 10_000);
    }
}
