//! Soak testing: runs many seeds and applies every check. A seed and a profile fully determine a
//! run.
//!
//! A *store run* is a cluster with clients. After a fault phase, at least a quorum of stores (the
//! *core*) is *healed*, meaning that its faults end. The core must then converge and accept new
//! writes. A *multi-raft run* adds a scheduler and many regions that split and move continuously. A
//! *liveness run* heals nothing.
//!
//! * [`run`] returns a [`SeedReport`], and [`Totals`] aggregates the reports.
//! * [`coverage`] reports the thresholds that a long soak missed.
//! * [`shrink`] reduces a failing run to a few steps.
//! * [`golden`] defines runs whose hashes must be identical on every platform.
//! * [`check_frame_data`] and [`RequestOracle`] compare what a frame says with the stores.
//!
//! This crate uses no clocks, threads or files; those are in `cargo xtask soak`. See
//! `docs/internals/soak.md`.

#![deny(clippy::float_arithmetic)]

pub mod coverage;
mod expected_unavailable;
mod failure;
mod frame_data;
pub mod golden;
mod history;
mod liveness;
mod metrics;
mod profile;
mod rare;
mod report;
mod request_oracle;
mod runs;
mod shrunk;
mod store;
mod totals;

use types::raft::Preset;

pub use expected_unavailable::ExpectedUnavailable;
pub use failure::Failure;
pub use frame_data::check_frame_data;
pub use profile::Profile;
pub use rare::RareEvent;
pub use report::{Activity, SeedReport};
pub use request_oracle::{RequestOracle, WrongResult};
pub use runs::{effective_faults, random_config, run_hash};
pub use shrunk::{ShrunkFailure, shrink};
pub use totals::{ActivityTotals, Totals};

use metrics::SoakMetrics;

use cluster::RuleRegistries;

/// A deliberately broken rule, used to test that a soak detects it.
#[derive(Debug, Clone, Copy)]
pub struct InjectedBug {
    /// The name for `cargo xtask soak --rule`.
    pub name: &'static str,
    /// The dialect under which the bug manifests, or `None` if any will do.
    pub preset: Option<Preset>,
    /// The registries in which stores and the scheduler look up `name`.
    pub rule_registries: RuleRegistries,
}

impl InjectedBug {
    /// Whether this bug can be injected into a run of `profile`.
    #[must_use]
    pub fn can_run_in(&self, profile: Profile) -> bool {
        profile.profiles_with_clients().any(|cluster| self.affects_stores_or_scheduler(cluster))
    }

    /// Whether the bug applies to the stores or the scheduler of this profile. A single-region
    /// cluster has no scheduler.
    fn affects_stores_or_scheduler(&self, profile: Profile) -> bool {
        self.rule_registries.stores.contains(self.name)
            || profile == Profile::MultiRaft && self.rule_registries.scheduler.contains(self.name)
    }
}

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
    report
}

#[cfg(test)]
mod tests;
