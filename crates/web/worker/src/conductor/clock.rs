//! Relates virtual time to real time, with integers only.

use std::collections::VecDeque;

use types::time::VirtualTime;

/// The lowest and the highest speed, in thousandths of real time.
pub(super) const PERMILLE_MIN: u32 = 10;
/// See [`PERMILLE_MIN`].
pub(super) const PERMILLE_MAX: u32 = 10_000;
/// The same for a simulated cluster, whose stores answer at once.
pub(super) const SIMULATED_PERMILLE_MAX: u32 = 1_000_000;

/// Longer gaps between two readings of the clock are cut to this, in real microseconds. The machine
/// was suspended, or the clock was held.
const GAP_US_MAX: u64 = 250_000;
/// The same while the page is hidden and the clock is read once a second.
const HIDDEN_GAP_US_MAX: u64 = 2_000_000;
/// A cluster catches up with real time if it is at most so far behind, in real microseconds. Under
/// load it falls behind whenever the page draws or the replay follows it.
const BEHIND_US_MAX: u64 = 1_000_000;

/// Computes how far virtual time may go.
#[derive(Debug)]
pub(super) struct Clock {
    running: bool,
    permille: u32,
    permille_max: u32,
    looked_us: u64,
    gap_us_max: u64,
    /// In thousandths of a virtual microsecond, so that rounding loses nothing at any speed.
    target: u64,
}

impl Clock {
    /// A clock that runs at real speed, starting at `now`.
    pub(super) fn new(now: VirtualTime, real_us: u64, is_simulated: bool) -> Self {
        Self {
            running: true,
            permille: 1_000,
            permille_max: if is_simulated {
                SIMULATED_PERMILLE_MAX
            } else {
                PERMILLE_MAX
            },
            looked_us: real_us,
            gap_us_max: GAP_US_MAX,
            target: now.get() * 1_000,
        }
    }

    pub(super) const fn is_running(&self) -> bool {
        self.running
    }

    pub(super) const fn permille(&self) -> u32 {
        self.permille
    }

    /// Starts or pauses virtual time.
    pub(super) fn set_running(&mut self, running: bool, now: VirtualTime, real_us: u64) {
        self.read(now, real_us);
        self.running = running;
        self.limit_lead(now, self.gap_us_max);
    }

    /// Changes the speed. Values out of range are clamped.
    pub(super) fn set_speed(&mut self, permille: u32, now: VirtualTime, real_us: u64) {
        self.read(now, real_us);
        self.permille = permille.clamp(PERMILLE_MIN, self.permille_max);
        self.limit_lead(now, self.gap_us_max);
    }

    /// Sets whether the page is hidden. The clock is then read less often.
    pub(super) const fn set_hidden(&mut self, hidden: bool) {
        self.gap_us_max = if hidden {
            HIDDEN_GAP_US_MAX
        } else {
            GAP_US_MAX
        };
    }

    /// Reads the clock. Returns the instant up to which events are due. `now` is the time of the
    /// last event.
    pub(super) fn read(&mut self, now: VirtualTime, real_us: u64) -> VirtualTime {
        let passed = real_us.saturating_sub(self.looked_us).min(self.gap_us_max);
        self.looked_us = real_us;
        if self.running {
            self.target += passed * u64::from(self.permille);
        }
        self.limit_lead(now, BEHIND_US_MAX.max(self.gap_us_max));
        self.target()
    }

    /// Keeps the target between `now` and so many real microseconds after it.
    fn limit_lead(&mut self, now: VirtualTime, real_us: u64) {
        let stands = now.get() * 1_000;
        let most = stands + real_us * u64::from(self.permille);
        self.target = self.target.min(most).max(stands);
    }

    /// The instant up to which events are due, from the last reading.
    pub(super) const fn target(&self) -> VirtualTime {
        VirtualTime::new(self.target / 1_000)
    }

    /// When `at` will be due, in real microseconds, if the clock runs until then.
    pub(super) fn due_us(&self, at: VirtualTime) -> u64 {
        let ahead = (at.get() * 1_000).saturating_sub(self.target);
        self.looked_us + ahead.div_ceil(u64::from(self.permille))
    }
}

/// The time over which the speed is measured, and the time between two samples, in real
/// microseconds.
const METER_US: u64 = 1_000_000;
const METER_STEP_US: u64 = 50_000;

/// Measures the average speed over the last second.
#[derive(Debug, Default)]
pub(super) struct Meter {
    samples: VecDeque<(u64, u64)>,
}

impl Meter {
    /// Forgets all samples, because virtual time was paused.
    pub(super) fn clear(&mut self) {
        self.samples.clear();
    }

    /// Adds a sample of virtual time.
    pub(super) fn note(&mut self, now: VirtualTime, real_us: u64) {
        let last = self.samples.back().map_or(0, |&(real, _)| real);
        if self.samples.is_empty() || real_us >= last + METER_STEP_US {
            self.samples.push_back((real_us, now.get()));
        }
        while self.samples.len() > 2 && self.samples[1].0 + METER_US <= real_us {
            self.samples.pop_front();
        }
    }

    /// The measured speed, in thousandths of real time.
    pub(super) fn permille(&self, now: VirtualTime, real_us: u64) -> u32 {
        let Some(&(real, virt)) = self.samples.front() else {
            return 0;
        };
        let passed = real_us.saturating_sub(real).max(1);
        let permille = now.get().saturating_sub(virt) * 1_000 / passed;
        u32::try_from(permille).unwrap_or(u32::MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn at(us: u64) -> VirtualTime {
        VirtualTime::new(us)
    }

    #[test]
    fn virtual_time_follows_real_time_at_the_speed_asked_and_loses_nothing() {
        let mut clock = Clock::new(at(500), 0, false);
        assert_eq!(clock.read(at(500), 100), at(600));
        clock.set_speed(10, at(600), 100);
        for real in 101..=1_100 {
            clock.read(at(600), real);
        }
        assert_eq!(clock.read(at(600), 1_100), at(610));
        clock.set_speed(10_000, at(610), 1_100);
        assert_eq!(clock.read(at(610), 1_200), at(1_610));
    }

    #[test]
    fn a_stopped_clock_stands_still_and_goes_on_where_it_stood() {
        let mut clock = Clock::new(at(0), 0, false);
        clock.set_running(false, at(0), 1_000);
        assert_eq!(clock.read(at(0), 9_000_000), at(1_000));
        clock.set_running(true, at(0), 9_000_000);
        assert_eq!(clock.read(at(0), 9_000_500), at(1_500));
    }

    #[test]
    fn a_machine_that_slept_and_a_clock_that_was_held_do_not_make_time_jump() {
        let mut clock = Clock::new(at(0), 0, false);
        assert_eq!(clock.read(at(0), 3_600_000_000), at(GAP_US_MAX));
        for second in 3_600..3_700 {
            clock.read(at(0), second * 1_000_000);
        }
        assert_eq!(clock.read(at(0), 3_700_000_000), at(BEHIND_US_MAX));
    }

    #[test]
    fn a_cluster_that_fell_behind_catches_up_unless_the_user_pauses_it() {
        let mut clock = Clock::new(at(0), 0, false);
        for tenth in 1..=8 {
            clock.read(at(0), tenth * 100_000);
        }
        assert_eq!(clock.target(), at(800_000));
        clock.set_running(false, at(0), 800_000);
        assert_eq!(clock.target(), at(GAP_US_MAX));
    }

    #[test]
    fn a_clock_that_nobody_sees_may_be_looked_at_once_a_second() {
        let mut clock = Clock::new(at(0), 0, false);
        clock.set_hidden(true);
        assert_eq!(clock.read(at(0), 1_100_000), at(1_100_000));
        clock.set_hidden(false);
        assert_eq!(clock.read(at(1_100_000), 2_200_000), at(1_350_000));
    }

    #[test]
    fn a_run_that_a_step_took_ahead_is_followed() {
        let mut clock = Clock::new(at(0), 0, false);
        clock.set_running(false, at(0), 0);
        assert_eq!(clock.read(at(70_000), 10), at(70_000));
    }

    #[test]
    fn the_wait_for_an_instant_ends_when_it_is_due() {
        let mut clock = Clock::new(at(0), 0, false);
        clock.set_speed(3_000, at(0), 0);
        let due = clock.due_us(at(100));
        assert_eq!(due, 34);
        assert!(clock.read(at(0), due) >= at(100));
        assert_eq!(clock.due_us(at(50)), due);
    }

    #[test]
    fn the_meter_tells_the_speed_of_the_last_second() {
        let mut meter = Meter::default();
        assert_eq!(meter.permille(at(0), 0), 0);
        for step in 0..40_u64 {
            meter.note(at(step * 100_000), step * 100_000);
        }
        for step in 0..40_u64 {
            let (virt, real) = (at(4_000_000 + step * 50_000), 4_000_000 + step * 100_000);
            meter.note(virt, real);
        }
        assert_eq!(meter.permille(at(6_000_000), 8_000_000), 500);
    }
}
