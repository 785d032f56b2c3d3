//! A failing run after shrinking.

use raft::CORRECT;

use super::{
    BUG_SEARCH_MESSAGES, Failure, InjectedBug, InjectedRaftBug, Profile, preset_for_seed, store,
};
use crate::{
    group::trial::{self, Trial},
    shrink::{Reproduction, Step},
};

#[derive(Debug, Clone)]
pub struct ShrunkFailure {
    /// The failure of the original run.
    pub before: Failure,
    /// The failure of the shrunk run. It is of the same kind as `before`.
    pub after: Failure,
    /// The number of events until the failure: in the original run, and in the shrunk run.
    pub events: (u64, u64),
    /// Number of candidate runs that the shrinker executed.
    pub tries: u32,
    rerun: Rerun,
}

/// Everything needed to repeat a shrunk run.
#[derive(Debug, Clone)]
pub(super) enum Rerun {
    /// A cluster and its faults.
    Stores(Box<store::Plan>, Reproduction),
    /// A raw group and its faults.
    Group(Trial, Reproduction),
}

/// Shrinks the failing run of a seed in at most `budget` tries. Returns `None` if the run passes.
///
/// With an injected bug, the shrunk run must pass under the correct rules, so that the bug is the
/// only cause of the failure. Returns `None` if no such run is found.
///
/// Pass the profile of the [`Failure`] as `profile`. [`Profile::All`], [`Profile::Liveness`] and
/// [`Profile::Page`] cannot be shrunk and return `None`.
#[must_use]
pub fn shrink(
    seed: u64,
    profile: Profile,
    bug: Option<InjectedBug>,
    budget: u32,
) -> Option<ShrunkFailure> {
    match profile {
        Profile::Store | Profile::MultiRaft => store::shrink(seed, profile, bug, budget),
        Profile::Raft => shrink_group(seed, bug, budget),
        Profile::Liveness | Profile::Page | Profile::All => None,
    }
}

fn shrink_group(seed: u64, bug: Option<InjectedBug>, budget: u32) -> Option<ShrunkFailure> {
    let trial = group_trial(seed, bug.and_then(|bug| bug.raft));
    let (shrunk, before) = trial::shrink_trial(&trial, budget)?;
    let events = (before.event.seq, shrunk.events);
    let rerun = Rerun::Group(trial, shrunk.run);
    ShrunkFailure::new(Failure::from_group_failure(&before), events, shrunk.tries, rerun, bug)
}

impl ShrunkFailure {
    /// Repeats the shrunk run to record its failure. Returns `None` if the run passes, which should
    /// not happen because the shrinker keeps only failing runs.
    pub(super) fn new(
        before: Failure,
        events: (u64, u64),
        tries: u32,
        rerun: Rerun,
        bug: Option<InjectedBug>,
    ) -> Option<Self> {
        let after = rerun.run(before.seed, bug).err()?;
        Some(Self { before, after, events, tries, rerun })
    }

    /// Repeats the shrunk run, with the injected bug or with the correct rules.
    ///
    /// # Errors
    ///
    /// Returns the [`Failure`] if the run fails.
    pub fn run_again(&self, bug: Option<InjectedBug>) -> Result<(), Failure> {
        self.rerun.run(self.before.seed, bug)
    }

    /// Returns the steps that remain after shrinking. All faults end after the last step.
    #[must_use]
    pub fn steps(&self) -> &[Step] {
        let (Rerun::Stores(_, run) | Rerun::Group(_, run)) = &self.rerun;
        &run.steps
    }

    /// Describes the cluster in one line.
    #[must_use]
    pub fn describe_cluster(&self) -> String {
        match &self.rerun {
            Rerun::Stores(plan, run) => plan.describe(run),
            Rerun::Group(trial, run) => {
                format!("one Raft group on {} stores (preset {})", run.stores, trial.preset.name())
            }
        }
    }
}

impl Rerun {
    fn run(&self, seed: u64, bug: Option<InjectedBug>) -> Result<(), Failure> {
        match self {
            Self::Stores(plan, run) => store::run_again(seed, plan, run, bug),
            Self::Group(trial, run) => {
                let rules = bug.and_then(|bug| bug.raft).map_or(&CORRECT, |raft| raft.rules);
                let trial = Trial { rules, ..*trial };
                trial::run_again(&trial, run)
                    .map(drop)
                    .map_err(|failure| Failure::from_group_failure(&failure))
            }
        }
    }
}

pub(super) fn group_trial(seed: u64, bug: Option<InjectedRaftBug>) -> Trial {
    match bug {
        Some(bug) => Trial {
            rules: bug.rules,
            messages: BUG_SEARCH_MESSAGES,
            strict: false,
            ..Trial::new(seed, bug.preset)
        },
        None => Trial::new(seed, preset_for_seed(seed)),
    }
}
