//! A failing run after shrinking.

use super::{Failure, InjectedBug, Profile, store};
use faults::shrink::{Reproduction, Step};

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
    pub(crate) plan: store::Plan,
    pub(crate) run: Reproduction,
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
        Profile::Liveness | Profile::Page | Profile::All => None,
    }
}

impl ShrunkFailure {
    /// Repeats the shrunk run, with the injected bug or with the correct rules.
    ///
    /// # Errors
    ///
    /// Returns the [`Failure`] if the run fails.
    pub fn run_again(&self, bug: Option<InjectedBug>) -> Result<(), Failure> {
        store::run_again(self.before.seed, &self.plan, &self.run, bug)
    }

    /// Returns the steps that remain after shrinking. All faults end after the last step.
    #[must_use]
    pub fn steps(&self) -> &[Step] {
        &self.run.steps
    }

    /// Describes the cluster in one line.
    #[must_use]
    pub fn describe_cluster(&self) -> String {
        self.plan.describe(&self.run)
    }
}
