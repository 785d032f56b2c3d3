//! The picture's clock. It follows the frames with a short delay, so that messages can move between
//! two of them, and it never passes the newest one.

use std::collections::VecDeque;

use types::time::VirtualTime;

/// The limits of the delay, in real milliseconds. Between them, it follows the frame interval.
const MIN_DELAY_MS: f64 = 130.0;
const MAX_DELAY_MS: f64 = 260.0;

#[derive(Debug, Clone, Copy, PartialEq)]
struct Keyframe {
    real_ms: f64,
    time: VirtualTime,
}

/// The displayed virtual time at each real instant. By default, it is at the newest frame.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Playhead {
    keyframes: VecDeque<Keyframe>,
    /// When the newest frame arrived, in real milliseconds.
    pushed_ms: f64,
    /// A moving average of the real time between frames.
    interval_ms: f64,
}

impl Playhead {
    /// Plays from the frame at `previous` to the one at `next`, which arrived at `real_ms`.
    pub(crate) fn play(&mut self, previous: VirtualTime, next: VirtualTime, real_ms: f64) {
        if previous == next {
            return;
        }
        let interval_ms = (real_ms - self.pushed_ms).min(MAX_DELAY_MS);
        self.interval_ms += (interval_ms - self.interval_ms) * 0.2;
        self.pushed_ms = real_ms;

        let current = Keyframe { real_ms, time: self.time(real_ms).unwrap_or(previous) };
        self.keyframes.retain(|keyframe| keyframe.real_ms > real_ms);
        self.keyframes.push_front(current);
        let delay_ms = (self.interval_ms * 1.35).clamp(MIN_DELAY_MS, MAX_DELAY_MS);
        let earliest_ms = self.keyframes.back().map_or(real_ms, |newest| newest.real_ms) + 1.0;
        let due_ms = earliest_ms.max(real_ms + delay_ms);
        self.keyframes.push_back(Keyframe { real_ms: due_ms, time: next });
    }

    /// The displayed time, or `None` once the playhead has reached the newest frame.
    pub(crate) fn time(&self, real_ms: f64) -> Option<VirtualTime> {
        let (from, to) = self.segments().find(|(_, to)| real_ms < to.real_ms)?;
        let fraction = (real_ms - from.real_ms).max(0.0) / (to.real_ms - from.real_ms);
        Some(from.time.plus((to.time.since(from.time) as f64 * fraction) as u64))
    }

    /// The real milliseconds until the playhead reaches `time`, or `None` if it has.
    pub(crate) fn ms_until(&self, time: VirtualTime, real_ms: f64) -> Option<f64> {
        let (from, to) = self.segments().find(|(from, to)| from.time < time && time <= to.time)?;
        let fraction = time.since(from.time) as f64 / to.time.since(from.time) as f64;
        let due_ms = from.real_ms + fraction * (to.real_ms - from.real_ms);
        (real_ms < due_ms).then_some(due_ms - real_ms)
    }

    pub(crate) fn is_playing(&self, real_ms: f64) -> bool {
        self.time(real_ms).is_some()
    }

    fn segments(&self) -> impl Iterator<Item = (&Keyframe, &Keyframe)> {
        self.keyframes.iter().zip(self.keyframes.iter().skip(1))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_is_monotonic_and_never_passes_newest_frame() {
        let mut playhead = Playhead::default();
        let mut newest = VirtualTime::ZERO;
        let mut shown = VirtualTime::ZERO;
        for ms in 1..3_000 {
            let real_ms = f64::from(ms);
            if ms % 97 == 0 && ms < 2_000 {
                let next = newest.plus(if ms % 3 == 0 { 100_000 } else { 2_000 });
                playhead.play(newest, next, real_ms);
                newest = next;
            }
            let time = playhead.time(real_ms).unwrap_or(newest);
            assert!(shown <= time && time <= newest, "at {ms} ms");
            assert_eq!(playhead.ms_until(newest, real_ms).is_some(), time < newest, "at {ms} ms");
            shown = time;
        }
        assert_eq!(shown, newest);
        assert!(!playhead.is_playing(3_000.0));
    }
}
