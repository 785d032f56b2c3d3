//! The result of one seed.

use std::collections::BTreeMap;

use invariants::Counts;

use super::{ExpectedUnavailable, Failure, Profile, RareEvent};
use crate::{FaultKind, group::trial::TrialStats};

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

    pub(super) fn add_event_count(&mut self, event: RareEvent, times: u64) {
        *self.rare.entry(event).or_default() += times;
    }

    pub(super) fn add_fault_counts(&mut self, faults: &BTreeMap<FaultKind, u64>) {
        for (kind, times) in faults {
            *self.faults.entry(*kind).or_default() += times;
        }
    }

    /// Adds the counts of the rare events that occur both in store clusters and in raw Raft groups.
    pub(super) fn add_common_rare_event_counts(
        &mut self,
        counts: &Counts,
        split_votes: u64,
        entries_lost: u64,
    ) {
        for (event, times) in [
            (RareEvent::LeaderChange, counts.leader_changes),
            (RareEvent::Truncation, counts.truncations),
            (RareEvent::Restart, counts.restarts),
            (RareEvent::SplitVote, split_votes),
            (RareEvent::EntriesLost, entries_lost),
        ] {
            self.add_event_count(event, times);
        }
    }

    pub(super) fn add_trial_stats(&mut self, stats: &TrialStats) {
        self.events += stats.events;
        let activity = Activity {
            virtual_us: stats.faults_us + stats.settled_us,
            leader_us: stats.leader_us,
            acknowledged: stats.requests_done,
        };
        self.activity.insert(Profile::Raft, activity);
        self.add_fault_counts(&stats.effective_faults);
        self.add_common_rare_event_counts(&stats.counts, stats.split_votes, stats.entries_lost);
        self.add_event_count(RareEvent::SnapshotInstall, stats.counts.snapshots);
        self.add_membership_counts(&stats.counts);
        self.run_hash = stats.run_hash;
    }

    /// Adds the counts of joint configurations, leadership transfers and reads, which only raw
    /// groups and multi-region clusters report.
    pub(super) fn add_membership_counts(&mut self, counts: &Counts) {
        for (event, times) in [
            (RareEvent::JointPhase, counts.joint_phases),
            (RareEvent::JointLeaderChange, counts.joint_leader_changes),
            (RareEvent::TransferCompleted, counts.transfers_completed),
            (RareEvent::TransferAborted, counts.transfers_aborted),
            (RareEvent::ReadByRound, counts.reads_by_round),
            (RareEvent::ReadByLease, counts.reads_by_lease),
        ] {
            self.add_event_count(event, times);
        }
    }
}
