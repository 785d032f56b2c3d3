//! The sum of many seeds. It does not depend on how they were distributed over machines.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

use super::{Activity, ExpectedUnavailable, Failure, Profile, RareEvent, SeedReport};
use crate::FaultKind;
use cluster::ENGINE_VERSION;

/// Seeds `from..to`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Range {
    pub from: u64,
    /// Exclusive.
    pub to: u64,
}

impl Range {
    #[must_use]
    pub const fn len(self) -> u64 {
        self.to.saturating_sub(self.from)
    }

    #[must_use]
    pub const fn is_empty(self) -> bool {
        self.len() == 0
    }

    /// Splits the range into `of` shares, and returns share `nth`, counted from 0. The shares are
    /// disjoint, complete and in order, and their lengths differ by at most one.
    ///
    /// # Panics
    ///
    /// Unless `nth < of`.
    #[must_use]
    pub fn shard(self, nth: u64, of: u64) -> Self {
        assert!(nth < of, "there is no part {nth} of {of}");
        let cut = |nth: u64| {
            let before = u128::from(self.len()) * u128::from(nth) / u128::from(of);
            let before = u64::try_from(before).unwrap_or(u64::MAX);
            self.from.saturating_add(before)
        };
        Self {
            from: cut(nth),
            to: cut(nth + 1),
        }
    }
}

impl fmt::Display for Range {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}..{}", self.from, self.to)
    }
}

/// Why two totals cannot be added.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum MergeError {
    #[error("engine version {one} does not add up with {other}")]
    Engine { one: u32, other: u32 },
    /// The injected bugs differ.
    #[error("the rule `{one}` does not add up with `{other}`")]
    Rule {
        /// Empty for the correct rules.
        one: String,
        other: String,
    },
    #[error("profile `{one}` does not add up with `{other}`")]
    Profile { one: Profile, other: Profile },
    /// Some seeds would count twice.
    #[error("the seeds {one} and {other} overlap")]
    Overlap { one: Range, other: Range },
}

/// The activity of one kind of run, over many seeds.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct ActivityTotals {
    /// Virtual time, in microseconds.
    pub virtual_us: u64,
    /// The part of `virtual_us` with a leader.
    pub leader_us: u64,
    /// The number of runs, by how many operations they acknowledged.
    pub acknowledged: BTreeMap<u64, u64>,
}

impl ActivityTotals {
    fn add(&mut self, activity: &Activity) {
        self.virtual_us += activity.virtual_us;
        self.leader_us += activity.leader_us;
        *self.acknowledged.entry(activity.acknowledged).or_default() += 1;
    }

    fn merge(&mut self, other: Self) {
        add_to(&mut self.virtual_us, other.virtual_us);
        add_to(&mut self.leader_us, other.leader_us);
        add_all(&mut self.acknowledged, other.acknowledged);
    }

    /// The median number of acknowledged operations per run. Of two middle values, the lower one.
    #[must_use]
    pub fn median_acknowledged(&self) -> u64 {
        let mut all = 0;
        for runs in self.acknowledged.values() {
            add_to(&mut all, *runs);
        }
        let half = all.div_ceil(2);
        let mut so_far = 0;
        for (operations, runs) in &self.acknowledged {
            add_to(&mut so_far, *runs);
            if so_far >= half {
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
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Totals {
    pub seeds: u64,
    /// Handled events.
    pub events: u64,
    /// Acknowledged operations of clients.
    pub operations: u64,
    /// How often the clients of stores used each feature, by its name. A kind of operation counts
    /// once per acknowledged operation; any other feature counts once per run.
    pub clients: BTreeMap<String, u64>,
    /// How often each kind of fault changed something, by its name.
    pub faults: BTreeMap<String, u64>,
    /// Failed runs.
    pub violations: u64,
    /// Histories for which the checker found no verdict.
    pub unknown: u64,
    /// The seeds of the `unknown` histories, in order.
    pub unknown_seeds: Vec<u64>,
    /// How often each rare event happened, by its name.
    pub rare: BTreeMap<String, u64>,
    /// How often each reason excused an unavailable region, by its name.
    pub excused: BTreeMap<String, u64>,
    /// Seeds with an excused run.
    pub excused_seeds: u64,
    /// Virtual time, in microseconds.
    pub virtual_us: u64,
    /// For each kind of run.
    pub activity: BTreeMap<Profile, ActivityTotals>,
    /// In order of their seeds.
    pub failures: Vec<Failure>,
    /// The seeds, in order. Adjacent ranges are joined.
    pub ranges: Vec<Range>,
    /// The seeds of the whole soak. `ranges` may cover only a part of them.
    pub whole: Vec<Range>,
    /// The name of the injected bug.
    pub rule: Option<String>,
    /// The kinds of runs that each seed stands for.
    pub profile: Profile,
    /// The [`ENGINE_VERSION`] of the runs.
    pub engine_version: u32,
}

impl Totals {
    /// Empty totals for the seeds in `range`.
    #[must_use]
    pub fn new(profile: Profile, range: Range) -> Self {
        let met = FaultKind::ALL
            .into_iter()
            .filter(|kind| profile.has_fault(*kind));
        let rare = RareEvent::ALL
            .into_iter()
            .filter(|event| event.is_of(profile));
        let zero = |name: &str| (name.to_owned(), 0);
        let ranges: Vec<Range> = Some(range)
            .filter(|it| !it.is_empty())
            .into_iter()
            .collect();
        Self {
            seeds: 0,
            events: 0,
            operations: 0,
            clients: BTreeMap::new(),
            faults: met.map(|kind| zero(kind.name())).collect(),
            violations: 0,
            unknown: 0,
            unknown_seeds: Vec::new(),
            rare: rare.map(|event| zero(event.name())).collect(),
            excused: ExpectedUnavailable::ALL
                .map(|expected_unavailable| zero(expected_unavailable.name()))
                .into(),
            excused_seeds: 0,
            virtual_us: 0,
            activity: BTreeMap::new(),
            failures: Vec::new(),
            whole: ranges.clone(),
            ranges,
            rule: None,
            profile,
            engine_version: ENGINE_VERSION,
        }
    }

    /// Adds the report of one seed, which must lie in `ranges`.
    pub fn add(&mut self, report: &SeedReport) {
        self.seeds += 1;
        self.events += report.events;
        self.violations += as_u64(report.failures.len());
        self.unknown += report.unknown;
        if report.unknown > 0 {
            self.unknown_seeds.push(report.seed);
        }
        self.excused_seeds += u64::from(!report.excused.is_empty());
        for (run, activity) in &report.activity {
            self.operations += activity.acknowledged;
            self.virtual_us += activity.virtual_us;
            self.activity.entry(*run).or_default().add(activity);
        }
        for (feature, times) in &report.clients {
            *self.clients.entry(feature.name().to_owned()).or_default() += times;
        }
        for (kind, times) in &report.faults {
            // Totals do not list faults that the profile cannot have.
            if *times == 0 {
                continue;
            }
            *self.faults.entry(kind.name().to_owned()).or_default() += times;
        }
        for (event, times) in &report.rare {
            *self.rare.entry(event.name().to_owned()).or_default() += times;
        }
        for expected_unavailable in &report.excused {
            *self
                .excused
                .entry(expected_unavailable.name().to_owned())
                .or_default() += 1;
        }
        self.failures.extend(report.failures.iter().cloned());
    }

    /// Adds the totals of another machine.
    ///
    /// # Errors
    ///
    /// [`MergeError`]. Then nothing has changed.
    pub fn merge(&mut self, other: Self) -> Result<(), MergeError> {
        self.check(&other)?;
        add_to(&mut self.seeds, other.seeds);
        add_to(&mut self.events, other.events);
        add_to(&mut self.operations, other.operations);
        add_to(&mut self.violations, other.violations);
        add_to(&mut self.unknown, other.unknown);
        self.unknown_seeds.extend(other.unknown_seeds);
        self.unknown_seeds.sort_unstable();
        add_to(&mut self.excused_seeds, other.excused_seeds);
        add_to(&mut self.virtual_us, other.virtual_us);
        for (run, activity) in other.activity {
            self.activity.entry(run).or_default().merge(activity);
        }
        add_all(&mut self.clients, other.clients);
        add_all(&mut self.faults, other.faults);
        add_all(&mut self.rare, other.rare);
        add_all(&mut self.excused, other.excused);
        self.failures.extend(other.failures);
        self.failures
            .sort_by_key(|failure| (failure.seed, failure.profile));
        self.ranges.extend(other.ranges);
        self.ranges = joined(std::mem::take(&mut self.ranges));
        self.whole.extend(other.whole);
        self.whole = joined(std::mem::take(&mut self.whole));
        Ok(())
    }

    fn check(&self, other: &Self) -> Result<(), MergeError> {
        if self.engine_version != other.engine_version {
            let (one, other) = (self.engine_version, other.engine_version);
            return Err(MergeError::Engine { one, other });
        }
        if self.rule != other.rule {
            let name = |rule: &Option<String>| rule.clone().unwrap_or_default();
            let (one, other) = (name(&self.rule), name(&other.rule));
            return Err(MergeError::Rule { one, other });
        }
        if self.profile != other.profile {
            let (one, other) = (self.profile, other.profile);
            return Err(MergeError::Profile { one, other });
        }
        for &one in &self.ranges {
            for &other in &other.ranges {
                if one.from < other.to && other.from < one.to {
                    return Err(MergeError::Overlap { one, other });
                }
            }
        }
        Ok(())
    }

    /// The seeds in `whole` that are not in `ranges`, in order.
    #[must_use]
    pub fn missing(&self) -> Vec<Range> {
        let mut missing = Vec::new();
        for whole in &self.whole {
            let mut from = whole.from;
            for range in &self.ranges {
                if (whole.from..whole.to).contains(&range.from) {
                    missing.push(Range {
                        from,
                        to: range.from,
                    });
                    from = range.to;
                }
            }
            missing.push(Range { from, to: whole.to });
        }
        missing.retain(|range| !range.is_empty());
        missing
    }
}

fn as_u64(number: usize) -> u64 {
    u64::try_from(number).unwrap_or(u64::MAX)
}

fn add_all<K: Ord>(to: &mut BTreeMap<K, u64>, from: BTreeMap<K, u64>) {
    for (key, times) in from {
        add_to(to.entry(key).or_default(), times);
    }
}

/// Totals from a file may hold any number, so a sum must not overflow.
const fn add_to(sum: &mut u64, more: u64) {
    *sum = sum.saturating_add(more);
}

/// The same seeds in as few ranges as possible, in order.
fn joined(mut ranges: Vec<Range>) -> Vec<Range> {
    ranges.sort_unstable();
    let mut joined: Vec<Range> = Vec::with_capacity(ranges.len());
    for range in ranges {
        match joined.last_mut() {
            Some(last) if last.to >= range.from => last.to = last.to.max(range.to),
            _ => joined.push(range),
        }
    }
    joined
}

#[cfg(test)]
mod tests {
    use super::*;

    fn range(from: u64, to: u64) -> Range {
        Range { from, to }
    }

    fn totals(from: u64, to: u64, acknowledged: impl Fn(u64) -> u64) -> Totals {
        let mut totals = Totals::new(Profile::All, range(from, to));
        for seed in from..to {
            let mut report = SeedReport::new(seed);
            let activity = Activity {
                acknowledged: acknowledged(seed),
                ..Activity::default()
            };
            report.activity.insert(Profile::Store, activity);
            report.events = seed * 10;
            report.faults.insert(FaultKind::Crash, seed);
            report.rare.insert(RareEvent::Restart, 1);
            totals.add(&report);
        }
        totals
    }

    #[test]
    fn the_parts_of_all_machines_are_disjoint_and_complete() {
        for (from, to) in [
            (0, 2_000),
            (7, 8),
            (5, 5),
            (1_000, 1_013),
            (u64::MAX - 9, u64::MAX),
        ] {
            for of in 1..=40 {
                let all = range(from, to);
                let parts: Vec<Range> = (0..of).map(|nth| all.shard(nth, of)).collect();
                assert_eq!(parts[0].from, from);
                assert_eq!(parts.last().map(|part| part.to), Some(to));
                for pair in parts.windows(2) {
                    assert_eq!(pair[0].to, pair[1].from, "{all} by {of}");
                }
                let (least, most) = (all.len() / of, all.len().div_ceil(of));
                assert!(
                    parts
                        .iter()
                        .all(|part| (least..=most).contains(&part.len()))
                );
            }
        }
    }

    #[test]
    fn parts_add_up_to_what_one_machine_would_say() {
        let acknowledged = |seed| seed * 37 % 101;
        let whole = totals(0, 90, acknowledged);
        let mut merged = totals(60, 90, acknowledged);
        merged.merge(totals(0, 25, acknowledged)).expect("apart");
        merged.merge(totals(25, 60, acknowledged)).expect("apart");
        assert_eq!(merged, whole);
        assert_eq!(merged.ranges, [range(0, 90)]);
        let mut all: Vec<u64> = (0..90).map(acknowledged).collect();
        all.sort_unstable();
        assert_eq!(
            merged.activity[&Profile::Store].median_acknowledged(),
            all[44]
        );
    }

    #[test]
    fn seeds_do_not_count_twice() {
        let mut one = totals(0, 10, |_| 1);
        let before = one.clone();
        let error = one
            .merge(totals(9, 12, |_| 1))
            .expect_err("seed 9 is in both");
        assert_eq!(error.to_string(), "the seeds 0..10 and 9..12 overlap");
        assert_eq!(one, before);
    }

    #[test]
    fn other_engines_and_profiles_do_not_add_up() {
        let mut one = totals(0, 10, |_| 1);
        let mut other = totals(10, 20, |_| 1);
        other.engine_version += 1;
        assert!(matches!(one.merge(other), Err(MergeError::Engine { .. })));
        let other = Totals::new(Profile::Raft, range(10, 20));
        assert!(matches!(one.merge(other), Err(MergeError::Profile { .. })));
        let mut other = totals(10, 20, |_| 1);
        other.rule = Some("broken".to_owned());
        let error = one.merge(other).expect_err("another rule").to_string();
        assert!(
            error.contains("`` does not add up with `broken`"),
            "{error}"
        );
    }

    #[test]
    fn seeds_of_a_soak_whose_parts_are_not_all_there_are_missing() {
        let part = |nth| {
            let whole = range(0, 100);
            let mut totals = Totals::new(Profile::Raft, whole.shard(nth, 5));
            totals.whole = vec![whole];
            totals
        };
        let of = |parts: &[u64]| {
            let mut merged = part(parts[0]);
            for nth in &parts[1..] {
                merged.merge(part(*nth)).expect("apart");
            }
            merged.missing()
        };
        assert_eq!(of(&[3, 0, 4, 1, 2]), []);
        assert_eq!(of(&[3, 1]), [range(0, 20), range(40, 60), range(80, 100)]);
        assert_eq!(of(&[0]), [range(20, 100)]);
        // Seeds between two soaks are not missing.
        let mut two = part(4);
        let later = Totals::new(Profile::Raft, range(200, 300));
        two.merge(later).expect("apart");
        assert_eq!(two.missing(), [range(0, 80)]);
    }

    #[test]
    fn counts_of_any_size_add_up_without_an_overflow() {
        let mut all = totals(0, 10, |seed| seed);
        let mut other = totals(10, 20, |seed| seed);
        other.events = u64::MAX;
        other.faults.insert("loss".to_owned(), u64::MAX);
        all.events += 1;
        all.faults.insert("loss".to_owned(), 1);
        all.merge(other).expect("they fit together");
        assert_eq!((all.events, all.faults["loss"]), (u64::MAX, u64::MAX));
    }
}
