//! Measures the cost of checking invariants: the same runs with and without checks.

use std::fmt;

use cluster::Server;
use cluster::sim::Simulation;
use types::time::VirtualTime;

/// How often each run is repeated. The shortest time counts, because other work on the machine can
/// only make a run slower.
const REPEATS: u32 = 5;
const SEEDS: u64 = 4;
const VIRTUAL_SECONDS: u64 = 60;

/// The real time of some runs, in microseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Cost {
    /// Events of all runs.
    pub events: u64,
    /// Without checks.
    pub unchecked_us: u64,
    /// With all invariants checked.
    pub checked_us: u64,
}

impl Cost {
    /// `now_us` is a clock in microseconds.
    #[must_use]
    pub fn measure(now_us: impl Fn() -> u64) -> Self {
        let mut cost = Self {
            events: 0,
            unchecked_us: 0,
            checked_us: 0,
        };
        for seed in 1..=SEEDS {
            let (mut unchecked, mut checked) = (u64::MAX, u64::MAX);
            let mut events = 0;
            for _ in 0..REPEATS {
                for (is_checked, best) in [(false, &mut unchecked), (true, &mut checked)] {
                    let begun = now_us();
                    events = run(seed, is_checked);
                    *best = now_us().saturating_sub(begun).min(*best);
                }
            }
            cost.events += events;
            cost.unchecked_us += unchecked;
            cost.checked_us += checked;
        }
        cost
    }

    /// The cost of the checks for each event.
    #[must_use]
    pub const fn ns_per_event(&self) -> u64 {
        self.checked_us.saturating_sub(self.unchecked_us) * 1_000 / self.events
    }
}

impl fmt::Display for Cost {
    /// At 1,000 events a second, 10,000 ns for each event are 1 % of the time.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ns = self.ns_per_event();
        let (whole, thousandths) = (ns / 10_000, ns / 10 % 1_000);
        write!(
            f,
            "judging costs {ns} ns an event over {} events: {whole}.{thousandths:03} % of a second \
             at 1000 events/s",
            self.events
        )
    }
}

fn run(seed: u64, is_checked: bool) -> u64 {
    let until = VirtualTime::new(VIRTUAL_SECONDS * 1_000_000);
    let mut config = crate::random_config(seed, until);
    config.script.clear();
    let mut simulation = Simulation::<Server>::new(config);
    simulation.conductor_mut().stop_recording();
    if is_checked {
        simulation.conductor_mut().watch();
    }
    simulation.run_until(until);
    simulation.conductor().event().seq
}
