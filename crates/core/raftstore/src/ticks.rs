//! Counts the ticks of a store's clock.

use serde::Serialize;
use types::time::StoreTime;

/// A monotonic tick counter that supports changing the tick length.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub(crate) struct TickCounter {
    /// The number of ticks that elapsed before `since`.
    counted: u64,
    since: StoreTime,
    /// The length of a tick from `since` on, in microseconds. Never zero.
    length_us: u64,
}

impl TickCounter {
    /// Creates a counter that starts at time 0.
    pub(crate) const fn new(length_us: u64) -> Self {
        Self { counted: 0, since: StoreTime::new(0), length_us }
    }

    /// The number of ticks elapsed at `now`.
    pub(crate) const fn count_at(&self, now: StoreTime) -> u64 {
        let passed = now.get().saturating_sub(self.since.get());
        self.counted + passed / self.length_us
    }

    /// Returns the time at which tick number `tick` occurs. For ticks before the last length
    /// change, the time is extrapolated from the current length.
    pub(crate) const fn time_of_tick(&self, tick: u64) -> StoreTime {
        let since = self.since.get();
        StoreTime::new(if tick < self.counted {
            since.saturating_sub((self.counted - tick) * self.length_us)
        } else {
            since + (tick - self.counted) * self.length_us
        })
    }

    /// Changes the tick length starting at `now`, which restarts the current tick.
    pub(crate) const fn set_tick_length(&mut self, length_us: u64, now: StoreTime) {
        if length_us != self.length_us {
            *self = Self { counted: self.count_at(now), since: now, length_us };
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tick_count_is_continuous_when_tick_length_changes() {
        let time = StoreTime::new;
        let mut ticks = TickCounter::new(10);
        assert_eq!((ticks.count_at(time(99)), ticks.time_of_tick(9)), (9, time(90)));
        ticks.set_tick_length(50, time(99));
        assert_eq!((ticks.count_at(time(148)), ticks.count_at(time(149))), (9, 10));
        assert_eq!((ticks.time_of_tick(10), ticks.time_of_tick(8)), (time(149), time(49)));
        ticks.set_tick_length(1, time(149));
        assert_eq!((ticks.count_at(time(149)), ticks.count_at(time(159))), (10, 20));
    }
}
