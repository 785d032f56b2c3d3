//! A virtual clock. It jumps ahead when all goroutines sleep, and each operation advances it by a
//! fixed cost. Without these costs, a loop that polls the clock would never end.

use rand_core::{Rng as _, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

/// Cost of reading the clock, in nanoseconds. Go reads it on every goroutine switch, so this is
/// also the cost of a switch.
const CLOCK_READ_COST_NS: u64 = 500;
/// Minimum sleep duration. No real machine can sleep for just a few nanoseconds.
const MIN_SLEEP_NS: u64 = 1_000;
/// Exclusive upper bound of the random jitter added to each sleep. As on a real machine, two timers
/// of the same duration do not always fire in the same order.
const MAX_JITTER_NS: u64 = 50_000;
/// Maximum virtual time that `sched_yield` takes if the program is idle. Yielding must advance the
/// clock, because Go waits for signals in a loop that yields but never sleeps.
const MAX_YIELD_NS: u64 = 100_000;
/// Base cost of 256 iterations of a busy-wait loop. To reach the next timer quickly, the cost grows
/// with each spin, up to a factor of [`MAX_SPIN_FACTOR`]. Sleeping resets the factor.
const SPIN_COST_NS: u64 = 20_000;
const MAX_SPIN_FACTOR: u64 = 100;
/// Cost of persisting one byte. If disk writes were free, a test that submits as many commands as
/// it can in five seconds would never finish.
const PERSIST_COST_NS_PER_BYTE: u64 = 40;

/// The virtual clock of one run.
#[derive(Debug, Clone)]
pub struct Clock {
    now_ns: u64,
    rng: Xoshiro256PlusPlus,
    reads: u64,
    reads_at_yield: u64,
    /// Multiplier for the cost of spinning. Incremented by each spin and reset by a sleep.
    spin_factor: u64,
}

impl Clock {
    /// Creates a clock at time zero. `seed` determines the timer jitter.
    #[must_use]
    pub fn new(seed: u64) -> Self {
        Self {
            now_ns: 0,
            rng: Xoshiro256PlusPlus::seed_from_u64(seed),
            reads: 0,
            reads_at_yield: 0,
            spin_factor: 0,
        }
    }

    /// Nanoseconds since the start. Unlike [`Clock::read`], this does not advance the clock.
    #[must_use]
    pub const fn now_ns(&self) -> u64 {
        self.now_ns
    }

    /// Reads the clock on behalf of the program. Each read advances the clock slightly. Returns
    /// nanoseconds since the start.
    pub fn read(&mut self) -> u64 {
        self.reads += 1;
        self.advance(CLOCK_READ_COST_NS);
        self.now_ns
    }

    /// Advances the clock by at least `ns`, plus jitter, while all goroutines sleep.
    pub fn sleep(&mut self, ns: u64) {
        self.spin_factor = 0;
        let jitter = self.rng.next_u64() % MAX_JITTER_NS;
        self.advance(ns.max(MIN_SLEEP_NS).saturating_add(jitter));
    }

    /// Handles a yield. Time advances only if the program has been idle since the previous yield.
    pub fn yield_now(&mut self) {
        let reads = self.reads - self.reads_at_yield;
        self.reads_at_yield = self.reads;
        if reads <= 1 {
            let jump = 1 + self.rng.next_u64() % MAX_YIELD_NS;
            self.advance(jump);
        }
    }

    /// Advances the clock by the cost of 256 iterations of a busy-wait loop.
    pub fn charge_spin(&mut self) {
        self.spin_factor = MAX_SPIN_FACTOR.min(self.spin_factor + 1);
        self.advance(SPIN_COST_NS * self.spin_factor);
    }

    /// Advances the clock by the cost of persisting `bytes` bytes.
    pub fn charge_persist(&mut self, bytes: u32) {
        self.advance(PERSIST_COST_NS_PER_BYTE * u64::from(bytes));
    }

    fn advance(&mut self, ns: u64) {
        self.now_ns = self.now_ns.saturating_add(ns);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sleep_jitter_is_deterministic_per_seed() {
        let sleep_durations = |seed| {
            let mut clock = Clock::new(seed);
            let sleep = |_| {
                let before = clock.now_ns();
                clock.sleep(10_000_000);
                clock.now_ns() - before
            };
            (0..50).map(sleep).collect::<Vec<u64>>()
        };
        assert_eq!(sleep_durations(1), sleep_durations(1));
        assert_ne!(sleep_durations(1), sleep_durations(2));
        let range = 10_000_000..10_000_000 + MAX_JITTER_NS;
        assert!(sleep_durations(1).iter().all(|slept| range.contains(slept)));
    }

    #[test]
    fn clock_polling_loop_terminates() {
        let mut clock = Clock::new(1);
        let reads = (1..).find(|_| clock.read() >= 1_000_000);
        assert_eq!(reads, Some(2_000));
    }

    #[test]
    fn yield_advances_time_only_when_idle() {
        let mut clock = Clock::new(1);
        clock.yield_now();
        let idle = clock.now_ns();
        assert!(idle > 0);
        for _ in 0..2 {
            clock.read();
        }
        let busy = clock.now_ns();
        clock.yield_now();
        assert_eq!(clock.now_ns(), busy);
    }

    #[test]
    fn spin_cost_grows_until_next_sleep() {
        let mut clock = Clock::new(1);
        let spin = |clock: &mut Clock| {
            let before = clock.now_ns();
            clock.charge_spin();
            clock.now_ns() - before
        };
        assert_eq!(spin(&mut clock), SPIN_COST_NS);
        assert_eq!(spin(&mut clock), 2 * SPIN_COST_NS);
        clock.sleep(5_000);
        assert_eq!(spin(&mut clock), SPIN_COST_NS);
    }
}
