//! The result of one seed.

use std::collections::BTreeMap;

use super::{ExpectedUnavailable, Failure, Profile, RareEvent};
use faults::FaultKind;

/// Activity statistics for one run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Activity {
    /// Virtual time, in microseconds.
    pub virtual_us: u64,
    /// The part of `virtual_us` in which the first region had a leader.
    pub leader_us: u64,
    /// Number of client operations acknowledged.
    pub acknowledged: u64,
}

/// The results of all runs of one seed.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct SeedReport {
    pub seed: u64,
    /// Number of events processed.
    pub events: u64,
    /// Activity statistics for each profile that was run with this seed.
    pub activity: BTreeMap<Profile, Activity>,
    /// Number of times each kind of fault took effect.
    pub faults: BTreeMap<FaultKind, u64>,
    /// Number of occurrences of each rare event.
    pub rare: BTreeMap<RareEvent, u64>,
    /// For each run whose cluster was allowed to stay unavailable after the faults ended, the
    /// reason why it had no quorum.
    pub unavailable: Vec<ExpectedUnavailable>,
    /// Number of histories for which the linearizability checker ran out of budget.
    pub unknown: u64,
    pub failures: Vec<Failure>,
    /// The hash of the last run.
    pub run_hash: u64,
}

impl SeedReport {
    /// Creates an empty report for `seed`.
    #[must_use]
    pub fn new(seed: u64) -> Self {
        Self { seed, ..Self::default() }
    }

    /// Creates a report for a panic outside the stores, which indicates a simulator bug.
    #[must_use]
    pub fn panicked(seed: u64, profile: Profile, message: &str) -> Self {
        let mut report = Self::new(seed);
        report.failures.push(Failure {
            seed,
            profile,
            what: format!("the simulator panicked: {message}"),
            trace: Vec::new(),
        });
        report
    }

    pub(crate) fn add_event_count(&mut self, event: RareEvent, times: u64) {
        *self.rare.entry(event).or_default() += times;
    }

    pub(crate) fn add_fault_counts(&mut self, faults: &BTreeMap<FaultKind, u64>) {
        for (kind, times) in faults {
            *self.faults.entry(*kind).or_default() += times;
        }
    }
}
