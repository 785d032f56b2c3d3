//! Shrinks a failing store run to fewer faults, stores and clients.
//!
//! Each candidate runs through healing and the history check. A candidate with more events
//! than the smallest run so far is stopped.

use types::{
    settings::Settings,
    time::{US_PER_MS, VirtualTime},
};

use super::{Plan, Reason, SoakRun};
use crate::{Failure, InjectedBug, Profile, SeedReport, shrunk::ShrunkFailure};
use cluster::{ClientLoop, KeyChoice, simulator::HostConfig};
use faults::shrink::{Reproduction, Step, shrink as shrink_steps};

/// Number of parts into which the run budget is divided. The cluster is simplified after each part,
/// and the last part is reserved for removing steps that have no effect.
const BUDGET_PARTS: u32 = 4;

/// Shrinks the failing store run of `seed`. See [`crate::shrink`] for details.
pub(crate) fn shrink(
    seed: u64,
    profile: Profile,
    bug: Option<InjectedBug>,
    budget: u32,
) -> Option<ShrunkFailure> {
    let plan = Plan::for_seed(seed, profile, bug);
    let mut soak_run = SoakRun::new(plan.clone(), bug);
    let reason = soak_run.run_and_check(&mut SeedReport::new(seed)).err()?;
    let before = soak_run.failure(seed, &reason);
    let events = soak_run.moment().event.seq;
    let mut search = ClusterSearch { plan, bug, reason, events, failed_at: None, tries: 0, budget };
    let shrunk = search.shrink(soak_run.to_reproduction())?;
    let run = search.remove_useless_steps(shrunk);
    let after = run_again(seed, &search.plan, &run, bug).err()?;
    let events = (events, search.events);
    Some(ShrunkFailure { before, after, events, tries: search.tries, plan: search.plan, run })
}

/// Repeats a shrunk run.
pub(crate) fn run_again(
    seed: u64,
    plan: &Plan,
    run: &Reproduction,
    bug: Option<InjectedBug>,
) -> Result<(), Failure> {
    let mut soak_run = SoakRun::new(plan.with_faults(run), bug);
    soak_run
        .run_and_check(&mut SeedReport::new(seed))
        .map_err(|reason| soak_run.failure(seed, &reason))
}

struct ClusterSearch {
    /// The cluster configuration. Each candidate run supplies its own faults.
    plan: Plan,
    bug: Option<InjectedBug>,
    /// The original failure. A candidate is accepted only if its failure is of the same kind.
    reason: Reason,
    /// The number of events in the smallest failing run so far.
    events: u64,
    /// The time at which the smallest run fails, or `None` if it fails during the healing phase.
    failed_at: Option<VirtualTime>,
    tries: u32,
    budget: u32,
}

impl ClusterSearch {
    /// Removes the steps and cluster features that are not needed to reproduce the failure. Returns
    /// `None` if no candidate reproduces it.
    fn shrink(&mut self, mut run: Reproduction) -> Option<Reproduction> {
        let share = self.budget.div_ceil(BUDGET_PARTS);
        let mut is_found = false;
        self.simplify_cluster(&run, &SIMPLIFICATIONS);
        while self.tries + share < self.budget {
            let last = self.events;
            let Some(shrunk) =
                shrink_steps(run.clone(), share, |run| self.events_until_failure(run))
            else {
                break;
            };
            is_found = true;
            run = self.truncate_after_failure(shrunk.run);
            self.simplify_cluster(&run, &SIMPLIFICATIONS);
            if self.events == last {
                break;
            }
        }
        is_found.then_some(run)
    }

    /// Runs a candidate and returns the number of events until it reproduces the failure. Returns
    /// `None` if it does not, or if it takes more events than the smallest run so far.
    fn events_until_failure(&mut self, run: &Reproduction) -> Option<u64> {
        self.tries += 1;
        let plan = self.plan.with_faults(run);
        let mut report = SeedReport::new(run.seed);
        let mut soak_run = SoakRun::new(plan.clone(), self.bug);
        soak_run.stops_at = self.events + 1;
        let reason = soak_run.run_and_check(&mut report).err()?;
        let events = soak_run.moment().event.seq;
        if !reason.is_same_kind(&self.reason) || events > self.events {
            return None;
        }
        // A run that also fails with the correct rules does not demonstrate the injected bug.
        if self.bug.is_some() && SoakRun::new(plan, None).run_and_check(&mut report).is_err() {
            return None;
        }
        self.events = events;
        self.failed_at = soak_run.effective_faults.is_none().then(|| soak_run.now());
        Some(events)
    }

    /// Returns the candidate `other` if it still reproduces the failure. Returns the current `run`
    /// if it does not, or if the budget of tries is used up.
    fn choose_candidate_if_failing(
        &mut self,
        other: Reproduction,
        run: Reproduction,
    ) -> Reproduction {
        if self.tries < self.budget && self.events_until_failure(&other).is_some() {
            other
        } else {
            run
        }
    }

    /// Removes the steps after the failure.
    fn truncate_after_failure(&mut self, run: Reproduction) -> Reproduction {
        let Some(failed_at) = self.failed_at else {
            return run;
        };
        let mut remaining_us = failed_at.get() + US_PER_MS;
        let mut short = run.clone();
        short.steps.clear();
        for step in &run.steps {
            let pause_us = step.pause_us.unwrap_or_default();
            if pause_us > remaining_us {
                short.steps.push(Step { pause_us: Some(remaining_us), script_step: None });
                return self.choose_candidate_if_failing(short, run);
            }
            remaining_us -= pause_us;
            short.steps.push(step.clone());
        }
        run
    }

    /// Removes steps that change nothing, and merges unnecessary pauses.
    fn remove_useless_steps(&mut self, mut run: Reproduction) -> Reproduction {
        for nth in (0..run.steps.len()).rev() {
            if run.steps[nth].script_step.is_some() {
                let mut without_step = run.clone();
                without_step.steps[nth].script_step = None;
                run = self.choose_candidate_if_failing(without_step, run);
            }
            if run.steps[nth].script_step.is_none() && nth + 1 < run.steps.len() {
                let mut merged = run.clone();
                let stop = merged.steps.remove(nth);
                let pauses = [stop.pause_us, merged.steps[nth].pause_us];
                merged.steps[nth].pause_us = Some(pauses.into_iter().flatten().sum());
                run = self.choose_candidate_if_failing(merged, run);
            }
        }
        run
    }

    /// Simplifies the cluster by applying all `changes` at once. If the run then no longer fails,
    /// tries each half of `changes` separately.
    fn simplify_cluster(&mut self, run: &Reproduction, changes: &[fn(&mut Plan)]) {
        let mut plan = self.plan.clone();
        for simplify in changes {
            simplify(&mut plan);
        }
        if plan == self.plan || self.tries >= self.budget {
            return;
        }
        let before = std::mem::replace(&mut self.plan, plan);
        if self.events_until_failure(run).is_some() {
            return;
        }
        self.plan = before;
        if changes.len() > 1 {
            let (first, other) = changes.split_at(changes.len() / 2);
            self.simplify_cluster(run, first);
            self.simplify_cluster(run, other);
        }
    }
}

/// Simplifications to try on a cluster. All but the last produce a configuration that a seed could
/// also generate.
const SIMPLIFICATIONS: [fn(&mut Plan); 22] = [
    |plan| plan.config.host = reliable_host(plan.config.host.seed),
    |plan| plan.core.clear(),
    |plan| plan.clients.scan_permille = 0,
    |plan| plan.clients.replica_read_permille = 0,
    |plan| plan.clients.batch_permille = 0,
    |plan| plan.clients.family_permille = 0,
    |plan| plan.clients.delete_permille = 0,
    |plan| plan.clients.compare_and_set_permille = 0,
    |plan| plan.clients.append_permille = 0,
    |plan| plan.clients.client_loop = ClientLoop::Closed,
    |plan| plan.clients.key_choice = KeyChoice::Uniform,
    |plan| plan.clients.keys = plan.clients.keys.min(2),
    |plan| plan.clients.keys = plan.clients.keys.div_ceil(2),
    |plan| plan.clients.clients = 1,
    |plan| plan.clients.clients = plan.clients.clients.div_ceil(2),
    |plan| {
        let settings = &mut plan.config.cluster.settings;
        settings.heartbeat_ticks = 4;
        settings.election_ticks = 8;
    },
    |plan| {
        change_multiraft_settings(plan, |settings| {
            settings.region_heartbeat_ticks = 4;
            settings.store_heartbeat_ticks = 10;
        });
    },
    |plan| {
        change_multiraft_settings(plan, |settings| {
            settings.balance_region = false;
            settings.balance_leader = false;
        });
    },
    |plan| {
        change_multiraft_settings(plan, |settings| {
            settings.repair = false;
            settings.replicas = 3;
        });
    },
    |plan| change_multiraft_settings(plan, |settings| settings.merge_max_bytes = 0),
    |plan| change_multiraft_settings(plan, |settings| settings.max_raft_state_bytes = 0),
    |plan| change_multiraft_settings(plan, |settings| settings.region_max_bytes = 0),
];

/// Returns a host that injects no faults of its own.
fn reliable_host(seed: u64) -> HostConfig {
    HostConfig { observe: true, catch_panics: true, ..HostConfig::new(seed) }
}

/// Applies `change` to the settings of a multi-region plan, and leaves other plans unchanged. Use
/// this for settings that have no effect without a scheduler.
fn change_multiraft_settings(plan: &mut Plan, change: impl Fn(&mut Settings)) {
    if plan.profile == Profile::MultiRaft {
        change(&mut plan.config.cluster.settings);
    }
}
