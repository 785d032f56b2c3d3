//! Aggregated results of a soak.

use std::collections::BTreeMap;

use strum::VariantArray;

use super::{Activity, ExpectedUnavailable, Failure, Profile, RareEvent, SeedReport};
use faults::FaultKind;

/// The activity of one kind of run, over many seeds.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ActivityTotals {
    /// Virtual time, in microseconds.
    pub virtual_us: u64,
    /// The part of `virtual_us` during which the first region had a leader.
    pub leader_us: u64,
    /// A histogram that maps a count of acknowledged operations to the number of runs.
    pub acknowledged: BTreeMap<u64, u64>,
}

impl ActivityTotals {
    fn add(&mut self, activity: &Activity) {
        self.virtual_us += activity.virtual_us;
        self.leader_us += activity.leader_us;
        *self.acknowledged.entry(activity.acknowledged).or_default() += 1;
    }

    /// Returns the lower median of acknowledged operations per run.
    #[must_use]
    pub fn median_acknowledged(&self) -> u64 {
        let half = self.acknowledged.values().sum::<u64>().div_ceil(2);
        let mut seen = 0;
        for (operations, runs) in &self.acknowledged {
            seen += runs;
            if seen >= half {
                return *operations;
            }
        }
        0
    }

    /// The share of virtual time with a leader, in thousandths.
    #[must_use]
    pub fn leader_permille(&self) -> u64 {
        let permille = u128::from(self.leader_us) * 1_000 / u128::from(self.virtual_us.max(1));
        u64::try_from(permille).unwrap_or(u64::MAX)
    }
}

/// The results of many seeds.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Totals {
    pub profile: Profile,
    pub seeds: u64,
    pub events: u64,
    /// Number of client operations acknowledged.
    pub operations: u64,
    /// Virtual time, in microseconds.
    pub virtual_us: u64,
    pub activity: BTreeMap<Profile, ActivityTotals>,
    /// Number of times each kind of fault took effect.
    pub faults: BTreeMap<FaultKind, u64>,
    pub rare: BTreeMap<RareEvent, u64>,
    /// Number of runs that were expected to stay unavailable, by reason.
    pub unavailable: BTreeMap<ExpectedUnavailable, u64>,
    /// Number of seeds with at least one run that was expected to stay unavailable.
    pub unavailable_seeds: u64,
    /// The seed of each run for which the linearizability checker reached no verdict.
    pub unknown: Vec<u64>,
    pub failures: Vec<Failure>,
}

impl Totals {
    /// Creates empty totals, with a zero count for every fault and rare event that `profile` can
    /// produce.
    #[must_use]
    pub fn new(profile: Profile) -> Self {
        let faults = FaultKind::VARIANTS.iter().filter(|kind| profile.has_fault(**kind));
        let rare = RareEvent::VARIANTS.iter().filter(|event| event.applies_to(profile));
        Self {
            profile,
            faults: faults.map(|kind| (*kind, 0)).collect(),
            rare: rare.map(|event| (*event, 0)).collect(),
            ..Self::default()
        }
    }

    /// Adds the report of one seed.
    pub fn add(&mut self, report: &SeedReport) {
        self.seeds += 1;
        self.events += report.events;
        for (run, activity) in &report.activity {
            self.operations += activity.acknowledged;
            self.virtual_us += activity.virtual_us;
            self.activity.entry(*run).or_default().add(activity);
        }
        // Skip zero counts, which include faults that the profile cannot produce.
        for (kind, times) in report.faults.iter().filter(|(_, times)| **times > 0) {
            *self.faults.entry(*kind).or_default() += times;
        }
        for (event, times) in &report.rare {
            *self.rare.entry(*event).or_default() += times;
        }
        for reason in &report.unavailable {
            *self.unavailable.entry(*reason).or_default() += 1;
        }
        self.unavailable_seeds += u64::from(!report.unavailable.is_empty());
        self.unknown.extend((0..report.unknown).map(|_| report.seed));
        self.failures.extend_from_slice(&report.failures);
    }
}
