//! Coverage thresholds, which ensure that a long soak actually exercises the system.

use super::{Profile, RareEvent, Totals};
use faults::FaultKind;

/// Minimum number of seeds for the thresholds to apply.
pub const MIN_COVERAGE_SEEDS: u64 = 1_000;
/// Minimum median number of acknowledged operations per run, for each profile with clients.
pub const MIN_MEDIAN_ACKED_OPS: u64 = 300;
/// Minimum share of virtual time with a leader, in thousandths, for each profile with clients.
pub const MIN_LEADER_PERMILLE: u64 = 500;
/// Each kind of fault must take effect at least this often per [`MIN_COVERAGE_SEEDS`] seeds.
pub const MIN_FAULT_COUNT: u64 = 100;
/// Maximum fraction of seeds, in thousandths, whose cluster may stay unavailable because faults
/// destroyed a quorum.
pub const MAX_UNAVAILABLE_PERMILLE: u64 = 20;

/// A coverage threshold that a soak test did not reach.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CoverageGap {
    #[error(
        "the median {run} run completed {median} operations; the minimum is {MIN_MEDIAN_ACKED_OPS}"
    )]
    Acknowledged { run: Profile, median: u64 },
    #[error(
        "{run} runs had a leader {permille}‰ of the time; the minimum is {MIN_LEADER_PERMILLE}‰"
    )]
    LeaderTime { run: Profile, permille: u64 },
    #[error("the fault {kind} took effect {times} times; the minimum is {expected}")]
    Fault { kind: FaultKind, times: u64, expected: u64 },
    #[error(
        "{unavailable} of {seeds} seeds lost quorum; the maximum is {MAX_UNAVAILABLE_PERMILLE}‰"
    )]
    Unavailable { unavailable: u64, seeds: u64 },
    #[error("the event {event} never occurred")]
    Rare { event: RareEvent },
    #[error("{histories} history checks were inconclusive")]
    Unknown { histories: usize },
}

/// Returns the missed thresholds, or an empty list for fewer than [`MIN_COVERAGE_SEEDS`] seeds.
#[must_use]
pub fn find_gaps(totals: &Totals) -> Vec<CoverageGap> {
    let mut missed = Vec::new();
    if totals.seeds < MIN_COVERAGE_SEEDS {
        return missed;
    }
    let page = (totals.profile == Profile::Page).then_some(Profile::Page);
    for run in totals.profile.profiles_with_clients().chain(page) {
        let activity = totals.activity.get(&run).cloned().unwrap_or_default();
        let median = activity.median_acknowledged();
        if median < MIN_MEDIAN_ACKED_OPS {
            missed.push(CoverageGap::Acknowledged { run, median });
        }
        let permille = activity.leader_permille();
        if permille < MIN_LEADER_PERMILLE {
            missed.push(CoverageGap::LeaderTime { run, permille });
        }
    }
    let expected = totals.seeds.saturating_mul(MIN_FAULT_COUNT) / MIN_COVERAGE_SEEDS;
    for (&kind, &times) in &totals.faults {
        if times < expected {
            missed.push(CoverageGap::Fault { kind, times, expected });
        }
    }
    let unavailable = totals.unavailable_seeds;
    let seeds = totals.seeds;
    if u128::from(unavailable) * 1_000 > u128::from(seeds) * u128::from(MAX_UNAVAILABLE_PERMILLE) {
        missed.push(CoverageGap::Unavailable { unavailable, seeds });
    }
    for (&event, &times) in &totals.rare {
        if times == 0 {
            missed.push(CoverageGap::Rare { event });
        }
    }
    if !totals.unknown.is_empty() {
        missed.push(CoverageGap::Unknown { histories: totals.unknown.len() });
    }
    missed
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ActivityTotals;

    const CLIENT_PROFILES: [Profile; 2] = [Profile::Store, Profile::MultiRaft];

    /// Returns totals that exactly meet every threshold.
    fn passing_totals() -> Totals {
        let seeds = 1_000;
        let mut totals = Totals::new(Profile::All);
        totals.seeds = seeds;
        let activity = ActivityTotals {
            virtual_us: 10_000_000,
            leader_us: 5_000_000,
            acknowledged: [(10, 499), (300, 501)].into(),
        };
        totals.activity = CLIENT_PROFILES.map(|run| (run, activity.clone())).into();
        totals.faults.values_mut().for_each(|times| *times = 100);
        totals.rare.values_mut().for_each(|times| *times = 1);
        totals.unavailable_seeds = 20;
        totals
    }

    fn expect_single_gap(change: impl FnOnce(&mut Totals)) -> CoverageGap {
        let mut totals = passing_totals();
        change(&mut totals);
        let mut missed = find_gaps(&totals);
        assert_eq!(missed.len(), 1, "{missed:?}");
        missed.remove(0)
    }

    #[test]
    fn meeting_all_thresholds_reports_no_gaps() {
        assert_eq!(find_gaps(&passing_totals()), []);
    }

    #[test]
    fn median_operations_are_checked_per_profile() {
        for run in CLIENT_PROFILES {
            let few = [(299, 501), (9_000, 499)].into();
            let gap = expect_single_gap(|totals| {
                totals.activity.entry(run).or_default().acknowledged = few;
            });
            assert_eq!(gap, CoverageGap::Acknowledged { run, median: 299 });
        }
    }

    #[test]
    fn page_runs_must_complete_operations_too() {
        let gap = expect_single_gap(|totals| {
            totals.profile = Profile::Page;
            let acknowledged = [(5, 1_000)].into();
            let activity = ActivityTotals { acknowledged, ..totals.activity[&Profile::Store] };
            totals.activity.insert(Profile::Page, activity);
        });
        assert_eq!(gap, CoverageGap::Acknowledged { run: Profile::Page, median: 5 });
    }

    #[test]
    fn leader_time_is_checked_per_profile() {
        for run in CLIENT_PROFILES {
            let gap = expect_single_gap(|totals| {
                totals.activity.entry(run).or_default().leader_us -= 10_000;
            });
            assert_eq!(gap, CoverageGap::LeaderTime { run, permille: 499 });
        }
    }

    #[test]
    fn fault_threshold_scales_with_seeds() {
        let mut totals = passing_totals();
        totals.seeds = 5_000;
        let first = totals.faults.keys().next().copied().expect("profile should have faults");
        totals.faults.values_mut().for_each(|times| *times = 500);
        assert_eq!(find_gaps(&totals), []);
        totals.faults.insert(first, 499);
        let gap = CoverageGap::Fault { kind: first, times: 499, expected: 500 };
        assert_eq!(find_gaps(&totals), [gap]);
    }

    #[test]
    fn too_few_effective_faults_is_a_coverage_gap() {
        for name in passing_totals().faults.keys() {
            let gap = expect_single_gap(|totals| {
                totals.faults.insert(*name, 99);
            });
            assert_eq!(gap, CoverageGap::Fault { kind: *name, times: 99, expected: 100 });
        }
    }

    #[test]
    fn too_many_unavailable_seeds_is_a_coverage_gap() {
        let gap = expect_single_gap(|totals| totals.unavailable_seeds = 21);
        assert_eq!(gap, CoverageGap::Unavailable { unavailable: 21, seeds: 1_000 });
    }

    #[test]
    fn missing_rare_event_is_a_coverage_gap() {
        for name in passing_totals().rare.keys() {
            let gap = expect_single_gap(|totals| {
                totals.rare.insert(*name, 0);
            });
            assert_eq!(gap, CoverageGap::Rare { event: *name });
        }
    }

    #[test]
    fn undecided_history_is_a_coverage_gap() {
        let gap = expect_single_gap(|totals| totals.unknown = vec![7]);
        assert_eq!(gap, CoverageGap::Unknown { histories: 1 });
    }

    #[test]
    fn short_soak_has_no_thresholds() {
        let mut totals = Totals::new(Profile::All);
        totals.seeds = 999;
        assert_eq!(find_gaps(&totals), []);
        totals.seeds += 1;
        assert!(!find_gaps(&totals).is_empty());
    }
}
