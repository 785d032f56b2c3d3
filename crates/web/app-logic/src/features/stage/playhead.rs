//! The virtual time that the animation displays. It follows the frames with a short delay, so that
//! it can interpolate between them, and it never passes the newest one.

use std::collections::VecDeque;

use types::time::VirtualTime;

/// The limits of the delay, in real milliseconds. Between them, it follows the frame interval.
const MIN_DELAY_MS: f64 = 130.0;
const MAX_DELAY_MS: f64 = 260.0;

#[derive(Debug, Clone, Copy)]
struct Keyframe {
    real_ms: f64,
    time: VirtualTime,
}

#[derive(Debug, Default)]
pub(super) struct Playhead {
    keyframes: VecDeque<Keyframe>,
    pushed_ms: f64,
    /// A moving average of the real time between frames.
    interval_ms: f64,
}

impl Playhead {
    pub(super) fn jump_to(&mut self, time: VirtualTime, real_ms: f64) {
        self.keyframes = VecDeque::from([Keyframe { real_ms, time }]);
        self.pushed_ms = real_ms;
    }

    /// Plays toward a frame that arrived at `real_ms`.
    pub(super) fn play_to(&mut self, time: VirtualTime, real_ms: f64) {
        if self.keyframes.back().is_some_and(|newest| newest.time == time) {
            return;
        }
        let interval_ms = (real_ms - self.pushed_ms).min(MAX_DELAY_MS);
        self.interval_ms += (interval_ms - self.interval_ms) * 0.2;
        self.pushed_ms = real_ms;

        let current = Keyframe { real_ms, time: self.time(real_ms) };
        self.keyframes.retain(|keyframe| keyframe.real_ms > real_ms);
        self.keyframes.push_front(current);
        let delay_ms = (self.interval_ms * 1.35).clamp(MIN_DELAY_MS, MAX_DELAY_MS);
        let earliest_ms = self.keyframes.back().map_or(real_ms, |newest| newest.real_ms) + 1.0;
        self.keyframes.push_back(Keyframe { real_ms: earliest_ms.max(real_ms + delay_ms), time });
    }

    #[must_use]
    pub(super) fn time(&self, real_ms: f64) -> VirtualTime {
        let next = self.keyframes.partition_point(|keyframe| keyframe.real_ms <= real_ms);
        let Some(from) = self.keyframes.get(next.saturating_sub(1)) else {
            return VirtualTime::ZERO;
        };
        let Some(to) = self.keyframes.get(next).filter(|_| next > 0) else {
            return from.time;
        };
        let fraction = (real_ms - from.real_ms) / (to.real_ms - from.real_ms);
        from.time.plus((to.time.since(from.time) as f64 * fraction) as u64)
    }

    #[must_use]
    pub(super) fn is_playing(&self, real_ms: f64) -> bool {
        self.keyframes.back().is_some_and(|newest| real_ms < newest.real_ms)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_is_monotonic_and_never_passes_newest_frame() {
        let mut playhead = Playhead::default();
        playhead.jump_to(VirtualTime::ZERO, 0.0);
        let mut newest = VirtualTime::ZERO;
        let mut shown = VirtualTime::ZERO;
        for ms in 1..3_000 {
            if ms % 97 == 0 && ms < 2_000 {
                newest = newest.plus(if ms % 3 == 0 { 100_000 } else { 2_000 });
                playhead.play_to(newest, f64::from(ms));
            }
            let time = playhead.time(f64::from(ms));
            assert!(shown <= time && time <= newest, "at {ms} ms");
            shown = time;
        }
        assert_eq!(shown, newest);
        assert!(!playhead.is_playing(3_000.0));
    }
}
