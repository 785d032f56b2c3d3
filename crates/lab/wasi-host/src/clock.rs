//! Virtual time. It jumps while everybody sleeps, and work has fixed prices: with free work, a loop
//! that watches the clock would never end.

use rand_core::{Rng as _, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

/// The price of one look at the clock, in nanoseconds. Go looks at it whenever it changes
/// goroutines, so this is also the price of that.
const LOOK_NS: u64 = 500;
/// The shortest sleep. No machine sleeps for a few nanoseconds.
const SLEEP_NS_MIN: u64 = 1_000;
/// A sleeper wakes up late by less than this, by chance, as on a real machine. So two timers of the
/// same length do not always end in the same order.
const LATE_NS: u64 = 50_000;
/// Go waits for a signal in a loop that never sleeps. While nothing else runs, each turn takes less
/// than this.
const YIELD_NS: u64 = 100_000;
/// The price of 256 turns of a loop that waits without a sleep. It grows as long as nobody sleeps,
/// up to [`SPIN_FACTOR_MAX`] times: such a loop waits for somebody's timer.
const SPIN_NS: u64 = 20_000;
const SPIN_FACTOR_MAX: u64 = 100;
/// The price of a byte that a server saves. With free disks, a test that sends as many commands as
/// it can in five seconds would not end.
const SAVE_NS: u64 = 40;

/// The clock of one run.
#[derive(Debug, Clone)]
pub struct Clock {
    now_ns: u64,
    noise: Xoshiro256PlusPlus,
    looks: u64,
    looks_at_yield: u64,
    /// Grows with each loop that spins, and ends with the next sleep.
    spin_factor: u64,
}

impl Clock {
    /// A clock at zero. `seed` decides how late sleepers wake up.
    #[must_use]
    pub fn new(seed: u64) -> Self {
        Self {
            now_ns: 0,
            noise: Xoshiro256PlusPlus::seed_from_u64(seed),
            looks: 0,
            looks_at_yield: 0,
            spin_factor: 0,
        }
    }

    /// Nanoseconds since the start. This look is free: the program does not know of it.
    #[must_use]
    pub const fn now_ns(&self) -> u64 {
        self.now_ns
    }

    /// The program looks at the clock.
    pub fn look(&mut self) -> u64 {
        self.looks += 1;
        self.pass(LOOK_NS);
        self.now_ns
    }

    /// All goroutines sleep for `ns`.
    pub fn sleep(&mut self, ns: u64) {
        self.spin_factor = 0;
        let late = self.noise.next_u64() % LATE_NS;
        self.pass(ns.max(SLEEP_NS_MIN).saturating_add(late));
    }

    /// The program offers the processor to others. Time passes only if it did nothing else since
    /// the last offer.
    pub fn offer(&mut self) {
        let looks = self.looks - self.looks_at_yield;
        self.looks_at_yield = self.looks;
        if looks <= 1 {
            let jump = 1 + self.noise.next_u64() % YIELD_NS;
            self.pass(jump);
        }
    }

    /// A loop has made 256 turns without a sleep.
    pub fn spin(&mut self) {
        self.spin_factor = SPIN_FACTOR_MAX.min(self.spin_factor + 1);
        self.pass(SPIN_NS * self.spin_factor);
    }

    /// A server saves so many bytes.
    pub fn save(&mut self, bytes: u32) {
        self.pass(SAVE_NS * u64::from(bytes));
    }

    fn pass(&mut self, ns: u64) {
        self.now_ns = self.now_ns.saturating_add(ns);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sleepers_wake_up_late_by_chance_and_equally_for_one_seed() {
        let wakes = |seed| {
            let mut clock = Clock::new(seed);
            let sleep = |_| {
                let before = clock.now_ns();
                clock.sleep(10_000_000);
                clock.now_ns() - before
            };
            (0..50).map(sleep).collect::<Vec<u64>>()
        };
        assert_eq!(wakes(1), wakes(1));
        assert_ne!(wakes(1), wakes(2));
        let range = 10_000_000..10_000_000 + LATE_NS;
        assert!(wakes(1).iter().all(|slept| range.contains(slept)));
    }

    #[test]
    fn a_loop_that_watches_the_clock_ends() {
        let mut clock = Clock::new(1);
        let looks = (1..).find(|_| clock.look() >= 1_000_000);
        assert_eq!(looks, Some(2_000));
    }

    #[test]
    fn time_passes_while_only_the_wait_for_signals_runs() {
        let mut clock = Clock::new(1);
        clock.offer();
        let idle = clock.now_ns();
        assert!(idle > 0);
        for _ in 0..2 {
            clock.look();
        }
        let busy = clock.now_ns();
        clock.offer();
        assert_eq!(clock.now_ns(), busy);
    }

    #[test]
    fn a_spinning_loop_takes_longer_and_longer_until_somebody_sleeps() {
        let mut clock = Clock::new(1);
        let spin = |clock: &mut Clock| {
            let before = clock.now_ns();
            clock.spin();
            clock.now_ns() - before
        };
        assert_eq!(spin(&mut clock), SPIN_NS);
        assert_eq!(spin(&mut clock), 2 * SPIN_NS);
        clock.sleep(5_000);
        assert_eq!(spin(&mut clock), SPIN_NS);
    }
}
