//! Timestamps in microseconds: virtual time, which only the conductor sees, and each store's local
//! time, which can drift.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::id::number;

number! {
    /// An instant of virtual time, in microseconds since the cluster was created.
    VirtualTime, ""
}
number! {
    /// An instant on a store's own clock, in microseconds. It equals virtual time unless the clock
    /// drifts.
    StoreTime, ""
}

/// Microseconds in a millisecond.
pub const US_PER_MS: u64 = 1_000;

/// The speed of a store's clock as an exact ratio: the clock advances by `ahead` for every `of`
/// units of virtual time. For example, 11/10 is a clock that runs 10% fast.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockRate {
    pub ahead: u32,
    pub of: u32,
}

impl ClockRate {
    /// A clock without drift.
    pub const TRUE: Self = Self { ahead: 1, of: 1 };
    /// The slowest allowed clock.
    pub const HALF: Self = Self { ahead: 1, of: 2 };
    /// The fastest allowed clock.
    pub const DOUBLE: Self = Self { ahead: 2, of: 1 };
    /// The ratio of the fastest to the slowest clock rate. A timeout that depends on another node's
    /// timer must be at least this many times as long as that timer.
    pub const DRIFT_MAX: u64 = 4;
    /// The maximum value of either field.
    pub const PART_MAX: u32 = 1_000_000;

    /// Whether both fields are between 1 and [`ClockRate::PART_MAX`], and the rate is between 0.5
    /// and 2.
    #[must_use]
    pub const fn is_valid(self) -> bool {
        self.ahead >= 1
            && self.of >= 1
            && self.ahead <= Self::PART_MAX
            && self.of <= Self::PART_MAX
            && self.ahead <= 2 * self.of
            && self.of <= 2 * self.ahead
    }
}

/// A store's clock, represented by its reading at the last rate change and its rate since then. The
/// clock never jumps.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoreClock {
    since: VirtualTime,
    stood: StoreTime,
    rate: ClockRate,
}

impl Default for StoreClock {
    fn default() -> Self {
        Self {
            since: VirtualTime::ZERO,
            stood: StoreTime::ZERO,
            rate: ClockRate::TRUE,
        }
    }
}

impl StoreClock {
    #[must_use]
    pub const fn rate(&self) -> ClockRate {
        self.rate
    }

    /// The larger of its two stored instants, in microseconds. Used to validate saved clocks.
    #[must_use]
    pub fn latest(&self) -> u64 {
        self.since.get().max(self.stood.get())
    }

    /// The clock's reading at `now`, which must not be before the last change of rate.
    #[must_use]
    pub fn at(&self, now: VirtualTime) -> StoreTime {
        let passed = now.get().saturating_sub(self.since.get());
        StoreTime::new(self.stood.get() + scaled(passed, self.rate.ahead, self.rate.of, false))
    }

    /// The earliest virtual time at which the clock reads at least `at`, assuming a constant rate.
    #[must_use]
    pub fn shows(&self, at: StoreTime) -> VirtualTime {
        let left = at.get().saturating_sub(self.stood.get());
        VirtualTime::new(self.since.get() + scaled(left, self.rate.of, self.rate.ahead, true))
    }

    /// Changes the rate, effective from `now`.
    pub fn set_rate(&mut self, rate: ClockRate, now: VirtualTime) {
        *self = Self {
            since: now,
            stood: self.at(now),
            rate,
        };
    }
}

/// Computes `us * times / of`, rounding up if `up` is set and saturating at `u64::MAX`.
fn scaled(us: u64, times: u32, of: u32, up: bool) -> u64 {
    if times == of {
        return us;
    }
    let (product, of) = (u128::from(us) * u128::from(times), u128::from(of.max(1)));
    let quotient = if up {
        product.div_ceil(of)
    } else {
        product / of
    };
    u64::try_from(quotient).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn drifting_clock_is_continuous_and_invertible() {
        let mut clock = StoreClock::default();
        let rate = |ahead, of| ClockRate { ahead, of };
        clock.set_rate(rate(11, 10), VirtualTime::new(1_000));
        assert_eq!(clock.at(VirtualTime::new(1_000)).get(), 1_000);
        assert_eq!(clock.at(VirtualTime::new(2_000)).get(), 2_100);
        clock.set_rate(rate(1, 2), VirtualTime::new(2_000));
        assert_eq!(clock.at(VirtualTime::new(2_001)).get(), 2_100);
        assert_eq!(clock.at(VirtualTime::new(2_002)).get(), 2_101);
        for shown in 2_100..2_200 {
            let at = clock.shows(StoreTime::new(shown));
            assert!(clock.at(at).get() >= shown);
            let before = VirtualTime::new(at.get() - 1);
            assert!(at.get() == 2_000 || clock.at(before).get() < shown);
        }
    }

    #[test]
    fn rates_outside_half_to_double_are_invalid() {
        for (ahead, of, good) in [(1, 1, true), (1, 2, true), (2, 1, true), (999, 1_000, true)] {
            assert_eq!(ClockRate { ahead, of }.is_valid(), good);
        }
        for (ahead, of) in [(0, 1), (1, 0), (3, 1), (1, 3), (2_000_000, 2_000_000)] {
            assert!(!ClockRate { ahead, of }.is_valid(), "{ahead}/{of}");
        }
    }
}
