//! Schedules, which identify a run of a test and determine its seed and injected delays.

use serde::{Deserialize, Serialize};
use wasi_host::Settings;

use crate::module::MAX_MEMORY;
use crate::program::Program;

/// Maximum virtual duration of a run. No lab test takes longer than two minutes.
const MAX_RUN_TIME_NS: u64 = 600_000_000_000;
/// Go's test timeouts without and with injected delays. Both expire before `MAX_RUN_TIME_NS`, so
/// that Go prints a goroutine dump. The lab allows two minutes per test, but correct solutions can
/// take longer under injected delays.
const TEST_TIMEOUT_SECS: u32 = 130;
const DELAYED_TEST_TIMEOUT_SECS: u32 = 300;
/// The test timeout for TinyKV. It is longer because the course sets no per-test limit, and some
/// tests delete all keys one at a time.
const TINYKV_TEST_TIMEOUT_SECS: u32 = 580;
/// Delay settings for even-numbered runs, which cycle through this list.
const DELAY_PROFILES: [DelayProfile; 5] = [
    DelayProfile::overloaded(5_000),
    DelayProfile::network_delay(20_000),
    DelayProfile::overloaded(20_000),
    DelayProfile::network_delay(100_000),
    DelayProfile::overloaded(5_000),
];
/// Delay settings for TinyKV. Its messages are delivered in order, so a delayed message blocks all
/// later ones. Longer delays would exceed the election timeout and fail correct solutions.
const TINYKV_DELAY_PROFILES: [DelayProfile; 5] = [
    DelayProfile::overloaded(5_000),
    DelayProfile::network_delay(12_000),
    DelayProfile::overloaded(12_000),
    DelayProfile::network_delay(2_000),
    DelayProfile::overloaded(5_000),
];
/// The test that the kit adds for generated runs.
const PLAN_TEST_NAME: &str = "TestFaultPlan";
/// Probability, in percent, that a goroutine yields to another one at a lock operation.
const YIELD_PERCENT: u32 = 10;
/// Write latency in microseconds for one in four TinyKV runs. Fast writes let clients send many
/// more requests, and some bugs appear only under load.
const FAST_WRITE_US: u32 = 2_000;

/// The delays that are injected into a run, in addition to the lab's own network faults.
struct DelayProfile {
    /// Maximum message delay in microseconds. One in eight messages takes up to 12 times as long,
    /// which causes reordering.
    delay_us: u32,
    /// Maximum pause of a yielding goroutine, in microseconds. This simulates a slow CPU.
    pause_us: u32,
    /// Maximum extra delay for one in eight replies, in microseconds. This tests replies that
    /// arrive after the requester has become leader of a later term.
    late_us: u32,
}

impl DelayProfile {
    const fn network_delay(delay_us: u32) -> Self {
        Self { delay_us, pause_us: 0, late_us: 0 }
    }

    /// Adds goroutine pauses and late replies to the network delay, to simulate overloaded
    /// machines.
    const fn overloaded(delay_us: u32) -> Self {
        Self { delay_us, pause_us: 50_000, late_us: 2_000_000 }
    }
}

/// Identifies one run of one test. The same program and schedule always produce the same run.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Schedule {
    /// Index into [`Program::tests`].
    pub test: u16,
    /// The 1-based run number. Even-numbered runs add delays and reorder goroutines, because the
    /// lab's network alone misses bugs that real networks expose.
    pub number: u32,
}

impl Schedule {
    /// Whether extra message delays are injected. If so, even a correct solution may time out.
    #[must_use]
    pub const fn has_delays(self) -> bool {
        self.number.is_multiple_of(2)
    }

    /// Whether this run uses a low write latency in TinyKV. One in four runs does. Such runs take
    /// several times as much CPU time, so the first two runs of each test never do.
    const fn has_fast_writes(self) -> bool {
        matches!(self.number % 8, 3 | 6)
    }

    /// Translates the schedule from the build `before` to the build `after`, if that has its test.
    pub(crate) fn into_build(self, before: &Program, after: &Program) -> Option<Self> {
        let test = after.test_index(before.test_name(self.test)?)?;
        Some(Self { test, ..self })
    }

    /// The sandbox settings for this run.
    #[must_use]
    pub fn settings(self, program: &Program) -> Settings {
        let (timeout_secs, profiles) = if program.is_tinykv() {
            (TINYKV_TEST_TIMEOUT_SECS, &TINYKV_DELAY_PROFILES)
        } else if self.has_delays() {
            (DELAYED_TEST_TIMEOUT_SECS, &DELAY_PROFILES)
        } else {
            (TEST_TIMEOUT_SECS, &DELAY_PROFILES)
        };
        let mut environment = Vec::new();
        if self.has_delays() {
            let index = (self.number / 2).wrapping_sub(1) as usize % profiles.len();
            let profile = &profiles[index];
            environment.extend([
                ("RAFTKIT_DELAY", profile.delay_us),
                ("RAFTKIT_PAUSE", profile.pause_us),
                ("RAFTKIT_LATE", profile.late_us),
                ("RAFTKIT_SHUFFLE", YIELD_PERCENT),
            ]);
        }
        if program.is_tinykv() && self.has_fast_writes() {
            environment.push(("RAFTKIT_WRITE", FAST_WRITE_US));
        }
        let name = program.test_name(self.test).unwrap_or_default();
        build_settings(self.number, name, timeout_secs, &environment)
    }
}

/// Settings for a generated run.
pub(crate) fn generated_settings(seed: u32, servers: u32, delay_us: u32) -> Settings {
    let environment = [
        ("RAFTKIT_SERVERS", servers),
        ("RAFTKIT_DELAY", delay_us),
        ("RAFTKIT_SHUFFLE", YIELD_PERCENT),
    ];
    build_settings(seed, PLAN_TEST_NAME, DELAYED_TEST_TIMEOUT_SECS, &environment)
}

fn build_settings(seed: u32, test: &str, timeout_secs: u32, variables: &[(&str, u32)]) -> Settings {
    let mut environment = vec![("PWD".to_owned(), "/src/raft".to_owned())];
    environment.extend(
        variables.iter().map(|(name, value): &(&str, u32)| ((*name).to_owned(), value.to_string())),
    );
    Settings {
        seed: seed.into(),
        arguments: vec![
            "raft.test".to_owned(),
            format!("-test.run=^{test}$"),
            "-test.v".to_owned(),
            format!("-test.timeout={timeout_secs}s"),
        ],
        environment,
        time_limit_ns: MAX_RUN_TIME_NS,
        memory_limit: MAX_MEMORY.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tinykv_env_value(number: u32, wanted: &str) -> Option<u32> {
        let program = Program { course: "tinykv".to_owned(), ..Program::default() };
        let environment = Schedule { test: 0, number }.settings(&program).environment;
        let (_, value) = environment.iter().find(|(name, _)| name == wanted)?;
        value.parse().ok()
    }

    #[test]
    fn tinykv_round_trip_stays_below_election_timeout() {
        let delays = (1..=20).filter_map(|number| tinykv_env_value(number, "RAFTKIT_DELAY"));
        let slowest_us = 12 * delays.max().expect("some runs have delays");
        assert!(2 * slowest_us < 500_000);
    }

    #[test]
    fn first_two_tinykv_runs_do_not_use_fast_writes() {
        let is_fast = |number: &u32| tinykv_env_value(*number, "RAFTKIT_WRITE").is_some();
        assert_eq!((1..=12).filter(is_fast).collect::<Vec<_>>(), [3, 6, 11]);
    }

    #[test]
    fn half_of_the_runs_have_delays() {
        let program = Program { tests: vec!["TestReElection3A".to_owned()], ..Program::default() };
        let settings = |number| Schedule { test: 0, number }.settings(&program);
        let delay = |number| {
            let environment = settings(number).environment;
            let found = environment.into_iter().find(|(name, _)| name == "RAFTKIT_DELAY");
            found.map(|(_, value)| value)
        };
        let delays: Vec<Option<String>> = (1..=12).map(delay).collect();
        let delays: Vec<&str> = delays.iter().flatten().map(String::as_str).collect();
        assert_eq!(delays, ["5000", "20000", "20000", "100000", "5000", "5000"]);
        // Run numbers start at 1, but untrusted input may contain 0, which must not cause a panic.
        assert!(delay(0).is_some());
        assert_eq!(settings(1).arguments[1], "-test.run=^TestReElection3A$");
    }
}
