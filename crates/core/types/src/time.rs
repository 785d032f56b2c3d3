//! Timestamps in microseconds: the simulation's global virtual time, which stores cannot read, and
//! each store's local time, which can drift.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::id::{MAX_SAFE, number};

number! {
    /// An instant of virtual time, in microseconds since the cluster was created.
    VirtualTime, ""
}
number! {
    /// An instant on a store's own clock, in microseconds. It equals virtual time unless the clock
    /// drifts.
    StoreTime, ""
}

impl StoreTime {
    /// Adds `us` microseconds, saturating at [`MAX_SAFE`].
    #[must_use]
    pub fn saturating_plus(self, us: u64) -> Self {
        Self(self.0.saturating_add(us).min(MAX_SAFE))
    }
}

/// Microseconds in a millisecond.
pub const US_PER_MS: u64 = 1_000;

/// The speed of a store's clock as an exact ratio: the clock advances by `numer` for every `denom`
/// units of virtual time. For example, 11/10 is a clock that runs 10% fast.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockRate {
    pub numer: u32,
    pub denom: u32,
}

impl Default for ClockRate {
    fn default() -> Self {
        Self::NORMAL
    }
}

impl ClockRate {
    /// A clock without drift.
    pub const NORMAL: Self = Self { numer: 1, denom: 1 };
    /// The slowest allowed clock.
    pub const HALF: Self = Self { numer: 1, denom: 2 };
    /// The fastest allowed clock.
    pub const DOUBLE: Self = Self { numer: 2, denom: 1 };
    /// The ratio of the fastest to the slowest clock rate. A timeout that depends on another node's
    /// timer must be at least this many times as long as that timer.
    pub const MAX_DRIFT_FACTOR: u64 = 4;
    /// The maximum value of `numer` and `denom`.
    pub const MAX_COMPONENT: u32 = 1_000_000;

    /// Whether `numer` and `denom` are between 1 and [`ClockRate::MAX_COMPONENT`], and the rate is
    /// between 0.5 and 2.
    #[must_use]
    pub const fn is_valid(self) -> bool {
        let is_in_range = matches!(self.numer, 1..=Self::MAX_COMPONENT)
            && matches!(self.denom, 1..=Self::MAX_COMPONENT);
        is_in_range && self.numer <= 2 * self.denom && self.denom <= 2 * self.numer
    }
}

/// A store's clock, represented by its reading at the last rate change and its rate since then. The
/// clock never jumps.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct StoreClock {
    since: VirtualTime,
    reading: StoreTime,
    rate: ClockRate,
}

impl StoreClock {
    #[must_use]
    pub const fn rate(&self) -> ClockRate {
        self.rate
    }

    /// Returns the larger of the two timestamps stored at the last rate change (virtual time and
    /// clock reading), in microseconds. Used to check that a saved clock is in range.
    #[must_use]
    pub fn max_timestamp_us(&self) -> u64 {
        self.since.get().max(self.reading.get())
    }

    /// The clock's reading at `now`, which must not be before the last change of rate.
    #[must_use]
    pub fn reading_at(&self, now: VirtualTime) -> StoreTime {
        let elapsed = now.get().saturating_sub(self.since.get());
        StoreTime::new(
            self.reading.get() + scale_duration(elapsed, self.rate.numer, self.rate.denom, false),
        )
    }

    /// The earliest virtual time at which the clock reads at least `at`, assuming a constant rate.
    #[must_use]
    pub fn virtual_time_at(&self, at: StoreTime) -> VirtualTime {
        let remaining = at.get().saturating_sub(self.reading.get());
        VirtualTime::new(
            self.since.get() + scale_duration(remaining, self.rate.denom, self.rate.numer, true),
        )
    }

    /// Changes the rate, effective from `now`.
    pub fn set_rate(&mut self, rate: ClockRate, now: VirtualTime) {
        *self = Self { since: now, reading: self.reading_at(now), rate };
    }
}

/// Computes `us * numer / denom`, rounding up if `round_up` is set and saturating at `u64::MAX`.
fn scale_duration(us: u64, numer: u32, denom: u32, round_up: bool) -> u64 {
    if numer == denom {
        return us;
    }
    let product = u128::from(us) * u128::from(numer);
    let denom = u128::from(denom.max(1));
    let quotient = if round_up { product.div_ceil(denom) } else { product / denom };
    u64::try_from(quotient).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn drifting_clock_is_continuous_and_invertible() {
        let mut clock = StoreClock::default();
        let rate = |numer, denom| ClockRate { numer, denom };
        clock.set_rate(rate(11, 10), VirtualTime::new(1_000));
        assert_eq!(clock.reading_at(VirtualTime::new(1_000)).get(), 1_000);
        assert_eq!(clock.reading_at(VirtualTime::new(2_000)).get(), 2_100);
        clock.set_rate(rate(1, 2), VirtualTime::new(2_000));
        assert_eq!(clock.reading_at(VirtualTime::new(2_001)).get(), 2_100);
        assert_eq!(clock.reading_at(VirtualTime::new(2_002)).get(), 2_101);
        for target in 2_100..2_200 {
            let at = clock.virtual_time_at(StoreTime::new(target));
            assert!(clock.reading_at(at).get() >= target);
            let before = VirtualTime::new(at.get() - 1);
            assert!(at.get() == 2_000 || clock.reading_at(before).get() < target);
        }
    }

    #[test]
    fn rates_outside_half_to_double_are_invalid() {
        for (numer, denom, expected) in
            [(1, 1, true), (1, 2, true), (2, 1, true), (999, 1_000, true)]
        {
            assert_eq!(ClockRate { numer, denom }.is_valid(), expected);
        }
        for (numer, denom) in [(0, 1), (1, 0), (3, 1), (1, 3), (2_000_000, 2_000_000)] {
            assert!(!ClockRate { numer, denom }.is_valid(), "{numer}/{denom}");
        }
    }
}
