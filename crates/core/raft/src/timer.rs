//! The election timer and the heartbeat timer, in ticks.

use rand_core::{Rng as _, SeedableRng};
use rand_xoshiro::Xoshiro256StarStar;
use serde::Serialize;

/// Selects which timers run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum TimerMode {
    /// The election timer of a follower or candidate.
    Election,
    /// The leader's heartbeat timer.
    Heartbeat,
    /// The leader's heartbeat timer, plus a timer for quorum checks and transfer timeouts that
    /// fires once per minimum election timeout.
    HeartbeatAndQuorum,
}

/// The timers that have expired.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Fired {
    pub(crate) election: bool,
    pub(crate) heartbeat: bool,
}

/// A peer's timers and the RNG for its election timeouts. Replays depend on the exact Xoshiro256**
/// sequence for a seed, so the generator must not change.
#[derive(Debug, Clone, Serialize)]
pub struct Timer {
    rng: Xoshiro256StarStar,
    election_ticks: u32,
    heartbeat_ticks: u32,
    elapsed: u32,
    timeout: u32,
    heartbeat_elapsed: u32,
}

impl Timer {
    pub(crate) fn new(seed: u64, election_ticks: u32, heartbeat_ticks: u32) -> Self {
        let mut timer = Self {
            rng: Xoshiro256StarStar::seed_from_u64(seed),
            election_ticks,
            heartbeat_ticks,
            elapsed: 0,
            timeout: 0,
            heartbeat_elapsed: 0,
        };
        timer.reset_randomized();
        timer
    }

    /// Ticks since the peer last received a message from its leader, granted a vote, or randomized
    /// its timeout. On a leader with check quorum enabled, ticks since the last quorum check.
    #[must_use]
    pub fn elapsed(&self) -> u32 {
        self.elapsed
    }

    /// The current randomized election timeout, in ticks. It is in the range [T, 2T-1], where T is
    /// the minimum election timeout.
    #[must_use]
    pub fn timeout(&self) -> u32 {
        self.timeout
    }

    /// Ticks since a leader last sent heartbeats.
    #[must_use]
    pub fn heartbeat_elapsed(&self) -> u32 {
        self.heartbeat_elapsed
    }

    /// The number of ticks until the next timer expires; at least 1.
    pub(crate) fn ticks_to_deadline(&self, mode: TimerMode) -> u32 {
        let heartbeat = self.heartbeat_ticks.saturating_sub(self.heartbeat_elapsed);
        let left = match mode {
            TimerMode::Election => self.timeout.saturating_sub(self.elapsed),
            TimerMode::Heartbeat => heartbeat,
            TimerMode::HeartbeatAndQuorum => {
                heartbeat.min(self.election_ticks.saturating_sub(self.elapsed))
            }
        };
        left.max(1)
    }

    /// Advances the timers. An expired timer fires once and restarts from zero, even if `ticks`
    /// spans several periods.
    pub(crate) fn advance(&mut self, ticks: u32, mode: TimerMode) -> Fired {
        let election = match mode {
            TimerMode::Election => count_ticks(&mut self.elapsed, ticks, self.timeout),
            TimerMode::Heartbeat => false,
            TimerMode::HeartbeatAndQuorum => {
                count_ticks(&mut self.elapsed, ticks, self.election_ticks)
            }
        };
        let heartbeat = mode != TimerMode::Election
            && count_ticks(&mut self.heartbeat_elapsed, ticks, self.heartbeat_ticks);
        Fired { election, heartbeat }
    }

    /// Whether the leader contacted this peer within the minimum election timeout.
    pub(crate) fn has_recent_leader_contact(&self) -> bool {
        self.elapsed < self.election_ticks
    }

    /// Changes the timeouts. The election timeout is randomized again only if its minimum changed.
    /// Elapsed ticks are preserved.
    pub(crate) fn set_timing(&mut self, election_ticks: u32, heartbeat_ticks: u32) {
        self.heartbeat_ticks = heartbeat_ticks;
        if election_ticks != self.election_ticks {
            self.election_ticks = election_ticks;
            self.timeout = election_ticks + self.random_below(election_ticks);
        }
    }

    /// Restarts the election timer with the same timeout.
    pub(crate) fn reset(&mut self) {
        self.elapsed = 0;
    }

    /// Restarts both timers, with a new election timeout.
    pub(crate) fn reset_randomized(&mut self) {
        self.elapsed = 0;
        self.heartbeat_elapsed = 0;
        self.timeout = self.election_ticks + self.random_below(self.election_ticks);
    }

    /// Only for [`crate::RawNode::canonical_hash`].
    pub(crate) fn clear_randomness(&mut self) {
        self.rng = Xoshiro256StarStar::seed_from_u64(0);
        self.timeout = self.election_ticks;
    }

    /// Returns a uniformly random number in [0, bound), using the high half of a 64-bit product and
    /// rejection sampling to avoid bias (Lemire, "Fast Random Integer Generation in an Interval",
    /// 2019).
    fn random_below(&mut self, bound: u32) -> u32 {
        assert!(bound > 0, "the election timeout is zero");
        let threshold = bound.wrapping_neg() % bound;
        loop {
            let product = u64::from(self.rng.next_u32()) * u64::from(bound);
            let high = (product >> 32) as u32;
            let low = product as u32;
            if low >= threshold {
                return high;
            }
        }
    }
}

/// Adds `ticks` to a timer. If it reaches `limit`, restarts it and returns `true`.
fn count_ticks(elapsed: &mut u32, ticks: u32, limit: u32) -> bool {
    *elapsed = elapsed.saturating_add(ticks);
    let is_due = *elapsed >= limit;
    if is_due {
        *elapsed = 0;
    }
    is_due
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn election_timeouts_are_uniformly_distributed() {
        let mut timer = Timer::new(7, 10, 1);
        let mut counts = [0_u32; 30];
        for _ in 0..10_000 {
            timer.reset_randomized();
            counts[timer.timeout() as usize] += 1;
        }
        for (timeout, &count) in counts.iter().enumerate() {
            if (10..=19).contains(&timeout) {
                assert!((850..1150).contains(&count), "{timeout} drawn {count} times");
            } else {
                assert_eq!(count, 0, "{timeout} is outside of [10, 19]");
            }
        }
    }

    #[test]
    fn timeout_sequence_is_determined_by_seed() {
        let mut timer = Timer::new(42, 1_000, 1);
        let timeouts: Vec<u32> = (0..5)
            .map(|_| {
                timer.reset_randomized();
                timer.timeout()
            })
            .collect();
        assert_eq!(timeouts, TIMEOUTS_FOR_SEED_42);
    }

    /// The first election timeouts for seed 42. Replays depend on these values, so bump
    /// `ENGINE_VERSION` if they change.
    const TIMEOUTS_FOR_SEED_42: [u32; 5] = [1378, 1680, 1924, 1991, 1769];

    /// A power of two has no bias to correct. Rejecting a sample anyway would change replays.
    #[test]
    fn power_of_two_bound_rejects_no_samples() {
        let mut timer = Timer::new(7, 10, 1);
        let mut rng = timer.rng.clone();
        for _ in 0..100 {
            assert_eq!(timer.random_below(4), rng.next_u32() >> 30);
        }
    }

    #[test]
    fn timer_fires_once_when_advanced_by_several_periods() {
        let mut timer = Timer::new(1, 10, 3);
        assert!(timer.advance(1_000, TimerMode::Heartbeat).heartbeat);
        assert_eq!(timer.ticks_to_deadline(TimerMode::Heartbeat), 3);
        assert!(!timer.advance(2, TimerMode::Heartbeat).heartbeat);
        assert_eq!(timer.heartbeat_elapsed(), 2);
        assert_eq!(timer.ticks_to_deadline(TimerMode::Heartbeat), 1);
        assert!(timer.advance(u32::MAX, TimerMode::Election).election);
        assert_eq!(timer.elapsed(), 0);
    }
}
