//! Soak testing: runs many seeds and applies every check. A seed and a profile fully determine a
//! run.
//!
//! A *store run* is a cluster with clients. After a fault phase, at least a quorum of stores (the
//! *core*) is *healed*, meaning that its faults end. The core must then converge and accept new
//! writes. A *multi-raft run* adds a scheduler and many regions that split and move continuously. A
//! *raft run* is a [`crate::group::trial`] of a raw Raft group. A *liveness run* heals nothing.
//!
//! * [`run`] returns a [`SeedReport`], and [`Totals`] aggregates the reports.
//! * [`coverage`] reports the thresholds that a long soak missed.
//! * [`shrink()`] reduces a failing run to a few steps.
//!
//! Threading, file output and the command line are implemented in `cargo xtask soak`.

pub mod coverage;
mod expected_unavailable;
mod failure;
mod history;
mod liveness;
mod metrics;
mod profile;
mod rare;
mod report;
mod shrunk;
mod store;
mod totals;

use raft::Rules;
use types::raft::Preset;

pub use expected_unavailable::ExpectedUnavailable;
pub use failure::Failure;
pub use profile::Profile;
pub use rare::RareEvent;
pub use report::{Activity, SeedReport};
pub use shrunk::{ShrunkFailure, shrink};
pub use totals::{ActivityTotals, Totals};

pub(crate) use failure::first_line;
pub(crate) use metrics::SoakMetrics;
pub(crate) use store::run_and_state_hashes;

use crate::group::trial;
use cluster::RuleRegistries;

/// A deliberately broken rule, used to test that a soak detects it.
#[derive(Debug, Clone, Copy)]
pub struct InjectedBug {
    /// The name for `cargo xtask soak --rule`.
    pub name: &'static str,
    /// The broken Raft rules for raw groups, or `None` if the bug is not in the Raft core.
    pub raft: Option<InjectedRaftBug>,
    /// The registries in which stores and the scheduler look up `name`.
    pub rule_registries: RuleRegistries,
}

#[derive(Debug, Clone, Copy)]
pub struct InjectedRaftBug {
    /// The dialect under which the bug manifests. Store runs also use it.
    pub preset: Preset,
    /// The Raft rule table with the faulty rule substituted.
    pub rules: &'static Rules,
}

impl InjectedBug {
    /// Whether this bug can be injected into a run of `profile`.
    #[must_use]
    pub fn can_run_in(&self, profile: Profile) -> bool {
        let runs_in_raw_group = profile.has_raw_groups() && self.raft.is_some();
        runs_in_raw_group
            || profile
                .profiles_with_clients()
                .any(|cluster| self.affects_stores_or_scheduler(cluster))
    }

    /// Whether the bug applies to the stores or the scheduler of this profile. A single-region
    /// cluster has no scheduler.
    fn affects_stores_or_scheduler(&self, profile: Profile) -> bool {
        self.rule_registries.stores.contains(self.name)
            || profile == Profile::MultiRaft && self.rule_registries.scheduler.contains(self.name)
    }
}

/// Number of messages that a raw group with an injected bug exchanges before healing.
const BUG_SEARCH_MESSAGES: u64 = 4_000;

/// Runs one seed. If `bug` is given, it is active from start to end, and profiles that it cannot
/// affect are skipped.
#[must_use]
pub fn run(seed: u64, profile: Profile, bug: Option<InjectedBug>) -> SeedReport {
    let mut report = SeedReport::new(seed);
    for cluster in profile.profiles_with_clients() {
        if bug.is_none_or(|bug| bug.affects_stores_or_scheduler(cluster)) {
            store::run(seed, cluster, bug, &mut report);
        }
    }
    if profile == Profile::Liveness && bug.is_none() {
        liveness::run(seed, &mut report);
    }
    if profile.has_raw_groups() && bug.is_none_or(|bug| bug.raft.is_some()) {
        match trial::run(&shrunk::group_trial(seed, bug.and_then(|bug| bug.raft))) {
            Ok(stats) => report.add_trial_stats(&stats),
            Err(failure) => report.failures.push(Failure::from_group_failure(&failure)),
        }
    }
    report
}

/// Picks the Raft dialect for a seed, so that consecutive seeds use different dialects.
fn preset_for_seed(seed: u64) -> Preset {
    let all = Preset::PROTOCOLS;
    let nth = seed % u64::try_from(all.len()).unwrap_or(1);
    usize::try_from(nth).map_or(all[0], |nth| all[nth])
}

#[cfg(test)]
mod tests;
