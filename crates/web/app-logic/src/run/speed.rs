//! The speed of virtual time, and whether it stays below the requested one. Short delays are normal
//! and are not reported.

use frames::{Frame, Pace, PendingIo};
use protocol::Run;
use serde::{Deserialize, Serialize};

use crate::run::Session;

/// How long a slowdown or a recovery must last before the page shows it, in real milliseconds.
const DEBOUNCE_MS: f64 = 1_500.0;
/// Minimum interval between updates of the shown speed, in real milliseconds.
const UPDATE_INTERVAL_MS: f64 = 1_000.0;

/// A choice of speed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Speed {
    /// Slow while messages travel, and fast while the cluster waits.
    Auto,
    /// In thousandths of real time.
    Fixed(u32),
}

impl Speed {
    /// The choice that `pace` reflects. A cluster that is still replaying its recording has no
    /// requested speed yet, so the default applies.
    #[must_use]
    pub const fn of(pace: &Pace) -> Self {
        if pace.is_auto || pace.requested_permille == 0 {
            Self::Auto
        } else {
            Self::Fixed(pace.requested_permille)
        }
    }

    /// The choice that `run` makes, if any.
    pub(crate) const fn requested_by(run: Run) -> Option<Self> {
        match run {
            Run::AutoSpeed => Some(Self::Auto),
            Run::Speed(permille) => Some(Self::Fixed(permille)),
            Run::Play | Run::Pause | Run::Step | Run::Until(_) => None,
        }
    }

    /// The current rate in thousandths of real time, for a cluster whose state has `pace`.
    #[must_use]
    pub const fn permille(self, pace: &Pace) -> u32 {
        match self {
            Self::Auto => pace.auto_permille,
            Self::Fixed(permille) => permille,
        }
    }

    /// Limits an untrusted value to the speeds that the page offers.
    pub(crate) fn clamped(self) -> Self {
        match self {
            Self::Auto => Self::Auto,
            Self::Fixed(permille) => Self::Fixed(permille.clamp(10, 10_000)),
        }
    }
}

impl From<Speed> for Run {
    fn from(speed: Speed) -> Self {
        match speed {
            Speed::Auto => Self::AutoSpeed,
            Speed::Fixed(permille) => Self::Speed(permille),
        }
    }
}

/// A period in which virtual time runs slower than requested.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Slow {
    /// The measured speed, in thousandths of real time.
    pub permille: u32,
    /// The pending I/O operation that is blocking virtual time, if any.
    pub held_by: Option<PendingIo>,
    updated_ms: f64,
}

/// Measures the speed of virtual time.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub(crate) struct SpeedMonitor {
    is_behind: bool,
    since_ms: f64,
    slow: Option<Slow>,
}

impl SpeedMonitor {
    pub(super) fn record(&mut self, frame: &Frame, real_ms: f64) {
        let pace = &frame.pace;
        let reached = u64::from(pace.actual_permille);
        // The automatic speed changes faster than it is measured, except under load.
        let is_expected = !pace.is_auto || pace.requested_permille == 1_000;
        let is_behind =
            pace.running && is_expected && reached * 4 < u64::from(pace.requested_permille) * 3;
        if is_behind != self.is_behind {
            self.is_behind = is_behind;
            self.since_ms = real_ms;
        }
        if !pace.running {
            self.slow = None;
        }
        if real_ms - self.since_ms < DEBOUNCE_MS {
            return;
        }
        let is_fresh = |slow: &Slow| real_ms - slow.updated_ms < UPDATE_INTERVAL_MS;
        if !is_behind {
            self.slow = None;
        } else if !self.slow.as_ref().is_some_and(is_fresh) {
            self.slow = Some(Slow {
                permille: pace.actual_permille,
                held_by: pace.held_by.filter(|_| reached < 10),
                updated_ms: real_ms,
            });
        }
    }
}

impl Session {
    /// The current slowdown and its cause, or `None` if virtual time keeps up with the requested
    /// speed.
    #[must_use]
    pub fn slowdown(&self) -> Option<Slow> {
        self.time.monitor.slow.filter(|_| self.is_running())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures::frame;

    #[test]
    fn only_sustained_slowdown_is_reported() {
        let mut monitor = SpeedMonitor::default();
        let mut slow = frame(1_000);
        slow.pace.actual_permille = 400;
        for (real_ms, expected) in [(0.0, None), (1_000.0, None), (1_600.0, Some(400))] {
            monitor.record(&slow, real_ms);
            assert_eq!(monitor.slow.map(|slow| slow.permille), expected, "{real_ms}");
        }
        let mut recovered = frame(1_000);
        recovered.pace.actual_permille = 980;
        for (real_ms, is_reported) in [(2_000.0, true), (3_600.0, false)] {
            monitor.record(&recovered, real_ms);
            assert_eq!(monitor.slow.is_some(), is_reported, "{real_ms}");
        }
    }
}
