//! Maps real time to virtual time using integer arithmetic.

use std::collections::VecDeque;

use types::time::VirtualTime;

/// Minimum speed, in permille of real time.
pub(super) const MIN_SPEED_PERMILLE: u32 = 10;
/// Maximum speed, in permille of real time.
pub(super) const MAX_SPEED_PERMILLE: u32 = 10_000;
/// Maximum speed of a simulated cluster, whose stores respond synchronously.
pub(super) const MAX_SIMULATED_SPEED_PERMILLE: u32 = 1_000_000;

/// Cap on the elapsed time between two clock readings, in real microseconds. A longer gap means
/// that the machine was suspended or the clock was blocked.
const MAX_GAP_US: u64 = 250_000;
/// Like `MAX_GAP_US`, for a hidden page, which reads the clock only once per second.
const MAX_HIDDEN_GAP_US: u64 = 2_000_000;
/// How far a cluster may fall behind the clock and still catch up, in real microseconds. Under
/// load, the cluster falls behind whenever the page renders or the replay worker is busy.
const MAX_LAG_US: u64 = 1_000_000;

/// Computes how far virtual time may advance.
#[derive(Debug)]
pub(super) struct Clock {
    running: bool,
    /// Whether the speed is set by [`Clock::follow`].
    is_auto: bool,
    permille: u32,
    max_permille: u32,
    last_read_us: u64,
    max_gap_us: u64,
    /// The target time, in virtual nanoseconds to avoid rounding errors at any speed.
    target: u64,
}

impl Clock {
    /// Creates a clock that starts at `now` and runs in real time.
    pub(super) fn new(now: VirtualTime, real_us: u64, is_simulated: bool) -> Self {
        Self {
            running: true,
            is_auto: false,
            permille: 1_000,
            max_permille: if is_simulated {
                MAX_SIMULATED_SPEED_PERMILLE
            } else {
                MAX_SPEED_PERMILLE
            },
            last_read_us: real_us,
            max_gap_us: MAX_GAP_US,
            target: now.get() * 1_000,
        }
    }

    pub(super) const fn is_running(&self) -> bool {
        self.running
    }

    pub(super) const fn is_auto(&self) -> bool {
        self.is_auto
    }

    pub(super) const fn speed_permille(&self) -> u32 {
        self.permille
    }

    pub(super) const fn enable_auto_speed(&mut self) {
        self.is_auto = true;
    }

    /// Changes the automatic speed. Slowing down gives up the time that was already due, so that
    /// whatever has started at `now` is shown from its beginning.
    pub(super) fn follow(&mut self, permille: u32, now: VirtualTime) {
        if permille < self.permille {
            self.target = now.get() * 1_000;
        }
        self.permille = permille.max(1);
    }

    /// Starts or pauses virtual time.
    pub(super) fn set_running(&mut self, running: bool, now: VirtualTime, real_us: u64) {
        self.read(now, real_us);
        self.running = running;
        self.clamp_target(now, self.max_gap_us);
    }

    /// Changes the speed. Values out of range are clamped.
    pub(super) fn set_speed(&mut self, permille: u32, now: VirtualTime, real_us: u64) {
        self.read(now, real_us);
        self.is_auto = false;
        self.permille = permille.clamp(MIN_SPEED_PERMILLE, self.max_permille);
        self.clamp_target(now, self.max_gap_us);
    }

    /// Sets whether the page is hidden. The clock is then read less often.
    pub(super) const fn set_hidden(&mut self, hidden: bool) {
        self.max_gap_us = if hidden { MAX_HIDDEN_GAP_US } else { MAX_GAP_US };
    }

    /// Reads the clock and returns the time up to which events are due. `now` is the time of the
    /// last event.
    pub(super) fn read(&mut self, now: VirtualTime, real_us: u64) -> VirtualTime {
        let elapsed = real_us.saturating_sub(self.last_read_us).min(self.max_gap_us);
        self.last_read_us = real_us;
        if self.running {
            self.target += elapsed * u64::from(self.permille);
        }
        self.clamp_target(now, MAX_LAG_US.max(self.max_gap_us));
        self.target()
    }

    /// Clamps the target so that it is not before `now`, and at most `real_us` microseconds of real
    /// time ahead of it.
    fn clamp_target(&mut self, now: VirtualTime, real_us: u64) {
        let now_ns = now.get() * 1_000;
        let max_ns = now_ns + real_us * u64::from(self.permille);
        self.target = self.target.min(max_ns).max(now_ns);
    }

    /// Returns the time up to which events are due, as of the last reading.
    pub(super) const fn target(&self) -> VirtualTime {
        VirtualTime::new(self.target / 1_000)
    }

    /// Returns when `at` becomes due, in real microseconds, assuming the clock keeps running.
    pub(super) fn due_us(&self, at: VirtualTime) -> u64 {
        let ahead = (at.get() * 1_000).saturating_sub(self.target);
        self.last_read_us + ahead.div_ceil(u64::from(self.permille))
    }
}

/// Length of the window over which the speed is averaged, in real microseconds.
const METER_WINDOW_US: u64 = 1_000_000;
/// Minimum interval between speed samples, in real microseconds.
const SAMPLE_INTERVAL_US: u64 = 50_000;

/// Measures the average speed over the last second.
#[derive(Debug, Default)]
pub(super) struct Meter {
    samples: VecDeque<Sample>,
}

/// A reading of both clocks.
#[derive(Debug)]
struct Sample {
    real_us: u64,
    now: VirtualTime,
}

impl Meter {
    /// Discards all samples. Called when virtual time is paused or resumed.
    pub(super) fn clear(&mut self) {
        self.samples.clear();
    }

    /// Adds a sample of virtual time.
    pub(super) fn record(&mut self, now: VirtualTime, real_us: u64) {
        if self.samples.back().is_none_or(|last| real_us >= last.real_us + SAMPLE_INTERVAL_US) {
            self.samples.push_back(Sample { real_us, now });
        }
        while self.samples.len() > 2 && self.samples[1].real_us + METER_WINDOW_US <= real_us {
            self.samples.pop_front();
        }
    }

    /// Returns the measured speed, in permille of real time.
    pub(super) fn speed_permille(&self, now: VirtualTime, real_us: u64) -> u32 {
        let Some(oldest) = self.samples.front() else {
            return 0;
        };
        let elapsed = real_us.saturating_sub(oldest.real_us).max(1);
        let permille = now.get().saturating_sub(oldest.now.get()) * 1_000 / elapsed;
        u32::try_from(permille).unwrap_or(u32::MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn at_us(us: u64) -> VirtualTime {
        VirtualTime::new(us)
    }

    #[test]
    fn virtual_time_scales_without_rounding_error() {
        let mut clock = Clock::new(at_us(500), 0, false);
        assert_eq!(clock.read(at_us(500), 100), at_us(600));
        clock.set_speed(10, at_us(600), 100);
        for real_us in 101..=1_100 {
            clock.read(at_us(600), real_us);
        }
        assert_eq!(clock.read(at_us(600), 1_100), at_us(610));
        clock.set_speed(10_000, at_us(610), 1_100);
        assert_eq!(clock.read(at_us(610), 1_200), at_us(1_610));
    }

    #[test]
    fn paused_clock_resumes_from_same_time() {
        let mut clock = Clock::new(at_us(0), 0, false);
        clock.set_running(false, at_us(0), 1_000);
        assert_eq!(clock.read(at_us(0), 9_000_000), at_us(1_000));
        clock.set_running(true, at_us(0), 9_000_000);
        assert_eq!(clock.read(at_us(0), 9_000_500), at_us(1_500));
    }

    #[test]
    fn long_gaps_and_lag_are_capped() {
        let mut clock = Clock::new(at_us(0), 0, false);
        assert_eq!(clock.read(at_us(0), 3_600_000_000), at_us(MAX_GAP_US));
        for second in 3_600..3_700 {
            clock.read(at_us(0), second * 1_000_000);
        }
        assert_eq!(clock.read(at_us(0), 3_700_000_000), at_us(MAX_LAG_US));
    }

    #[test]
    fn clock_keeps_lag_while_running_and_caps_it_on_pause() {
        let mut clock = Clock::new(at_us(0), 0, false);
        for tenth in 1..=8 {
            clock.read(at_us(0), tenth * 100_000);
        }
        assert_eq!(clock.target(), at_us(800_000));
        clock.set_running(false, at_us(0), 800_000);
        assert_eq!(clock.target(), at_us(MAX_GAP_US));
    }

    #[test]
    fn hidden_page_allows_one_second_between_reads() {
        let mut clock = Clock::new(at_us(0), 0, false);
        clock.set_hidden(true);
        assert_eq!(clock.read(at_us(0), 1_100_000), at_us(1_100_000));
        clock.set_hidden(false);
        assert_eq!(clock.read(at_us(1_100_000), 2_200_000), at_us(1_350_000));
    }

    #[test]
    fn paused_clock_follows_manual_steps() {
        let mut clock = Clock::new(at_us(0), 0, false);
        clock.set_running(false, at_us(0), 0);
        assert_eq!(clock.read(at_us(70_000), 10), at_us(70_000));
    }

    #[test]
    fn slowing_down_automatically_stops_at_the_current_event() {
        let mut clock = Clock::new(at_us(0), 0, false);
        clock.follow(400, at_us(0));
        assert_eq!(clock.read(at_us(0), 100_000), at_us(40_000));
        clock.follow(20, at_us(5_000));
        assert_eq!(clock.read(at_us(5_000), 200_000), at_us(7_000));
    }

    #[test]
    fn due_us_returns_earliest_real_time_for_event() {
        let mut clock = Clock::new(at_us(0), 0, false);
        clock.set_speed(3_000, at_us(0), 0);
        let due = clock.due_us(at_us(100));
        assert_eq!(due, 34);
        assert!(clock.read(at_us(0), due) >= at_us(100));
        assert_eq!(clock.due_us(at_us(50)), due);
    }

    #[test]
    fn meter_reports_speed_over_last_second() {
        let mut meter = Meter::default();
        assert_eq!(meter.speed_permille(at_us(0), 0), 0);
        for step in 0..40_u64 {
            meter.record(at_us(step * 100_000), step * 100_000);
        }
        for step in 0..40_u64 {
            let (virt, real_us) = (at_us(4_000_000 + step * 50_000), 4_000_000 + step * 100_000);
            meter.record(virt, real_us);
        }
        assert_eq!(meter.speed_permille(at_us(6_000_000), 8_000_000), 500);
    }
}
