//! A failing run after shrinking.

use raft::CORRECT;

use super::{
    BUG_SEARCH_MESSAGES, Failure, InjectedBug, InjectedRaftBug, Profile, preset_of, store,
};
use crate::{
    group::trial::{self, FixedTrial, Trial},
    shrink::{Reproduction, Step},
};

#[derive(Debug, Clone)]
pub struct Small {
    /// The failure of the original run.
    pub before: Failure,
    /// The failure of the small run, which is of the same kind.
    pub after: Failure,
    /// The number of events until the failure: in the original run, and in the small run.
    pub events: (u64, u64),
    /// How many runs were tried.
    pub tries: u32,
    rerun: Rerun,
}

/// A small run, so that it can be repeated.
#[derive(Debug, Clone)]
pub(super) enum Rerun {
    /// A cluster and its faults.
    Stores(Box<store::Plan>, Reproduction),
    /// A raw group and its faults.
    Group(Trial, FixedTrial),
}

/// Makes the failing run of a seed smaller, with at most `budget` tries. `None` if the run does not
/// fail.
///
/// With an injected bug, the small run fails only because of the bug: with the correct rules it
/// passes. `None` if there is no such run.
///
/// `profile` is that of a [`Failure`]. [`Profile::All`] stands for several runs, and gives `None`.
#[must_use]
pub fn shrink(seed: u64, profile: Profile, bug: Option<InjectedBug>, budget: u32) -> Option<Small> {
    match profile {
        Profile::Store | Profile::MultiRaft => store::shrink(seed, profile, bug, budget),
        Profile::Raft => shrink_group(seed, bug, budget),
        Profile::Page | Profile::All => None,
    }
}

fn shrink_group(seed: u64, bug: Option<InjectedBug>, budget: u32) -> Option<Small> {
    let trial = group_of(seed, bug.and_then(|bug| bug.raft));
    let (fixed, shrunk, before) = trial::shrink_trial(&trial, budget)?;
    let events = (before.event.seq, shrunk.events);
    let rerun = Rerun::Group(trial, fixed);
    Small::new(Failure::of_group(&before), events, shrunk.tries, rerun, bug)
}

impl Small {
    /// `None` if the small run does not fail, which shrinking rules out.
    pub(super) fn new(
        before: Failure,
        events: (u64, u64),
        tries: u32,
        rerun: Rerun,
        bug: Option<InjectedBug>,
    ) -> Option<Self> {
        let after = rerun.run(before.seed, bug).err()?;
        Some(Self {
            before,
            after,
            events,
            tries,
            rerun,
        })
    }

    /// Repeats the small run, with the injected bug or with the correct rules.
    ///
    /// # Errors
    ///
    /// The [`Failure`].
    pub fn run_again(&self, bug: Option<InjectedBug>) -> Result<(), Failure> {
        self.rerun.run(self.before.seed, bug)
    }

    /// The remaining steps. After the last one, the cluster is healed.
    #[must_use]
    pub fn steps(&self) -> &[Step] {
        let (Rerun::Stores(_, run) | Rerun::Group(_, FixedTrial { run, .. })) = &self.rerun;
        &run.steps
    }

    /// Describes the cluster in one line.
    #[must_use]
    pub fn cluster(&self) -> String {
        match &self.rerun {
            Rerun::Stores(plan, run) => plan.in_words(run),
            Rerun::Group(trial, fixed) => {
                let (stores, preset) = (fixed.run.stores, trial.preset.name());
                format!("a raw group on {stores} stores (preset {preset})")
            }
        }
    }
}

impl Rerun {
    fn run(&self, seed: u64, bug: Option<InjectedBug>) -> Result<(), Failure> {
        match self {
            Self::Stores(plan, run) => store::run_again(seed, plan, run, bug),
            Self::Group(trial, fixed) => {
                let raft = bug.and_then(|bug| bug.raft);
                let rules = raft.map_or(&CORRECT, |raft| raft.rules);
                let trial = Trial { rules, ..*trial };
                let result = trial::run_again(&trial, fixed);
                result
                    .map(drop)
                    .map_err(|failure| Failure::of_group(&failure))
            }
        }
    }
}

pub(super) fn group_of(seed: u64, bug: Option<InjectedRaftBug>) -> Trial {
    match bug {
        Some(bug) => Trial {
            rules: bug.rules,
            messages: BUG_SEARCH_MESSAGES,
            strict: false,
            ..Trial::new(seed, bug.preset)
        },
        None => Trial::new(seed, preset_of(seed)),
    }
}
