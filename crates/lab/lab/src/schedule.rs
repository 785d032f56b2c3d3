//! One run of one test.

use serde::{Deserialize, Serialize};
use wasi_host::Settings;

use crate::module::MEMORY_MAX;
use crate::program::Program;

/// The longest run, in virtual time. No test of the labs takes longer than two minutes.
const TIME_MAX_NS: u64 = 600_000_000_000;
/// Go's own limit for a test comes earlier, because it prints what every goroutine waits for. The
/// lab gives each test two minutes. With delays, correct solutions can take longer.
const TEST_SECONDS_MAX: u32 = 130;
const TEST_SECONDS_MAX_DELAYED: u32 = 300;
/// TinyKV has no limit for a test. Some delete all keys one after the other.
const TEST_SECONDS_MAX_TINYKV: u32 = 580;
/// What disturbs every second run, in turn.
const DISTURBANCES: [Disturbance; 5] = [
    Disturbance::busy(5_000),
    Disturbance::delay(20_000),
    Disturbance::busy(20_000),
    Disturbance::delay(100_000),
    Disturbance::busy(5_000),
];
/// The same for a TinyKV. Its messages keep their order, so a late one holds up all behind it.
/// Longer delays would exceed its election timeout, and correct solutions would fail their tests.
const DISTURBANCES_TINYKV: [Disturbance; 5] = [
    Disturbance::busy(5_000),
    Disturbance::delay(12_000),
    Disturbance::busy(12_000),
    Disturbance::delay(2_000),
    Disturbance::busy(5_000),
];
/// A person may go on for so long, in virtual seconds. The limits have equally many digits, because
/// another length of the arguments would change the run.
const LIVE_SECONDS_MAX: u32 = 999;
/// The test whose servers are driven by hand from the start.
const LIVE_TEST: &str = "TestByHand";
/// So many times of 100, another goroutine goes first at a lock.
const SHUFFLE_PERCENT: u32 = 10;
/// In one of four runs of a TinyKV, a write takes only so many microseconds. Then clients send many
/// more requests, and some bugs need a crowd.
const QUICK_WRITE_US: u32 = 2_000;

/// How a run differs from one on the lab's own network.
struct Disturbance {
    /// A message takes at most so many microseconds. One of eight takes up to 12 times as long, so
    /// that later ones overtake it.
    delay_us: u32,
    /// Whoever lets another goroutine go first waits at most so many microseconds, as if his
    /// processor were slow.
    pause_us: u32,
    /// One reply of eight is late by at most so many microseconds. Its sender can have led another
    /// term meanwhile.
    late_us: u32,
}

impl Disturbance {
    const fn delay(delay_us: u32) -> Self {
        Self {
            delay_us,
            pause_us: 0,
            late_us: 0,
        }
    }

    /// The machines have too much to do.
    const fn busy(delay_us: u32) -> Self {
        Self {
            delay_us,
            pause_us: 50_000,
            late_us: 2_000_000,
        }
    }
}

/// One run of one test. Equal schedules of one program give equal runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Schedule {
    /// The test, as its place in [`Program::tests`].
    pub test: u16,
    /// Counts from 1. Every second run has delays and another order of goroutines: the lab's own
    /// network alone misses bugs that real networks show.
    pub number: u32,
}

impl Schedule {
    /// Whether messages are delayed beyond what the lab does. Then a test may run out of time
    /// although the solution is correct.
    #[must_use]
    pub const fn has_delays(self) -> bool {
        self.number.is_multiple_of(2)
    }

    /// Whether the writes of a TinyKV are quick, with delays and without. Such a run costs several
    /// others, so the first two runs of each test are not.
    const fn has_quick_writes(self) -> bool {
        matches!(self.number % 8, 3 | 6)
    }

    /// The world of this run.
    #[must_use]
    pub fn settings(self, program: &Program) -> Settings {
        let seconds_max = match self.has_delays() {
            _ if program.is_tinykv() => TEST_SECONDS_MAX_TINYKV,
            true => TEST_SECONDS_MAX_DELAYED,
            false => TEST_SECONDS_MAX,
        };
        let mut environment = Vec::new();
        if self.has_delays() {
            let all = match program.is_tinykv() {
                true => &DISTURBANCES_TINYKV,
                false => &DISTURBANCES,
            };
            let turn = (self.number / 2).wrapping_sub(1) as usize % all.len();
            let Disturbance {
                delay_us,
                pause_us,
                late_us,
            } = all[turn];
            let mut set = |name: &str, value: u32| {
                environment.push((name.to_owned(), value.to_string()));
            };
            set("RAFTKIT_DELAY", delay_us);
            set("RAFTKIT_PAUSE", pause_us);
            set("RAFTKIT_LATE", late_us);
            set("RAFTKIT_SHUFFLE", SHUFFLE_PERCENT);
        }
        if program.is_tinykv() && self.has_quick_writes() {
            environment.push(("RAFTKIT_WRITE".to_owned(), QUICK_WRITE_US.to_string()));
        }
        let test = program.tests.get(usize::from(self.test));
        let name = test.map_or("", String::as_str);
        settings(self.number, name, seconds_max, environment)
    }

    /// The same world, in which a person goes on at some moment. Until then the run is the same.
    pub(crate) fn live_settings(self, program: &Program) -> Settings {
        let settings = self.settings(program);
        let mut arguments = settings.arguments;
        arguments.pop();
        arguments.push(timeout(LIVE_SECONDS_MAX));
        Settings {
            arguments,
            time_max_ns: u64::MAX,
            ..settings
        }
    }
}

/// The world of servers without a test.
pub(crate) fn settings_without_test(seed: u32, servers: u32, delay_us: u32) -> Settings {
    let environment = vec![
        ("RAFTKIT_SERVERS".to_owned(), servers.to_string()),
        ("RAFTKIT_DELAY".to_owned(), delay_us.to_string()),
    ];
    Settings {
        time_max_ns: u64::MAX,
        // No limit.
        ..settings(seed, LIVE_TEST, 0, environment)
    }
}

fn settings(
    seed: u32,
    test: &str,
    seconds_max: u32,
    disturbances: Vec<(String, String)>,
) -> Settings {
    let mut environment = vec![("PWD".to_owned(), "/src/raft".to_owned())];
    environment.extend(disturbances);
    Settings {
        seed: seed.into(),
        arguments: vec![
            "raft.test".to_owned(),
            format!("-test.run=^{test}$"),
            "-test.v".to_owned(),
            timeout(seconds_max),
        ],
        environment,
        time_max_ns: TIME_MAX_NS,
        memory_max: MEMORY_MAX.into(),
    }
}

fn timeout(seconds_max: u32) -> String {
    format!("-test.timeout={seconds_max}s")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn setting_of_tinykv(number: u32, wanted: &str) -> Option<u32> {
        let program = Program {
            course: "tinykv".to_owned(),
            ..Program::default()
        };
        let environment = Schedule { test: 0, number }.settings(&program).environment;
        let (_, value) = environment.iter().find(|(name, _)| name == wanted)?;
        value.parse().ok()
    }

    #[test]
    fn the_slowest_round_trip_in_a_tinykv_is_shorter_than_its_election_timeout() {
        let delays = (1..=20).filter_map(|number| setting_of_tinykv(number, "RAFTKIT_DELAY"));
        let slowest_us = 12 * delays.max().expect("some runs have delays");
        assert!(2 * slowest_us < 500_000);
    }

    #[test]
    fn the_first_runs_of_a_tinykv_are_cheap() {
        let is_quick = |number: &u32| setting_of_tinykv(*number, "RAFTKIT_WRITE").is_some();
        assert_eq!((1..=12).filter(is_quick).collect::<Vec<_>>(), [3, 6, 11]);
    }

    #[test]
    fn half_of_the_runs_have_delays() {
        let program = Program {
            tests: vec!["TestReElection3A".to_owned()],
            ..Program::default()
        };
        let settings = |number| Schedule { test: 0, number }.settings(&program);
        let delay = |number| {
            let environment = settings(number).environment;
            let found = environment
                .into_iter()
                .find(|(name, _)| name == "RAFTKIT_DELAY");
            found.map(|(_, value)| value)
        };
        let delays: Vec<Option<String>> = (1..=12).map(delay).collect();
        let delays: Vec<&str> = delays.iter().flatten().map(String::as_str).collect();
        assert_eq!(delays, ["5000", "20000", "20000", "100000", "5000", "5000"]);
        // A hostile order may have the number 0.
        assert!(delay(0).is_some());
        assert_eq!(settings(1).arguments[1], "-test.run=^TestReElection3A$");
    }
}
