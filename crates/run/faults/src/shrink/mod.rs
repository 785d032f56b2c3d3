//! Shrinks a failing run to fewer steps, shorter pauses and fewer stores, as long as it still
//! fails in the same way.

mod list_steps;

use std::{
    fmt,
    mem::{Discriminant, discriminant},
};

use frames::action::Action;
use types::{id::StoreId, time::US_PER_MS};

pub use list_steps::list_steps;

use cluster::{rng::Rng, simulator::ScriptStep};

/// A run as a list of steps, which can be removed or shortened individually. The faults end after
/// the last step.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Reproduction {
    /// Seeds the cluster's latencies, timeouts and all other random choices.
    pub seed: u64,
    pub stores: u64,
    pub steps: Vec<Step>,
}

/// A step of a run, and the pause before it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Step {
    /// The pause before the step, in microseconds. With zero, the events that are due at this
    /// instant are handled first. With `None`, the step follows the previous one directly, so both
    /// take effect in the same simulation round.
    pub pause_us: Option<u64>,
    /// The step to perform, or `None` for a pause without an action. Even such a pause can change a
    /// run, because the host delivers late store outputs whenever nothing else is due.
    pub script_step: Option<ScriptStep>,
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let pause_ms = self.pause_us.unwrap_or_default() / US_PER_MS;
        write!(f, "+{pause_ms} ms ")?;
        match &self.script_step {
            None => f.write_str("nothing"),
            Some(ScriptStep::Act(action)) => write!(f, "{action:?}"),
            Some(ScriptStep::CrashAt { store, point }) => write!(f, "{store}: {}", point.name()),
        }
    }
}

/// The result of shrinking a run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Shrunk {
    pub run: Reproduction,
    /// The number of events until the run fails.
    pub events: u64,
    /// Number of candidate runs that the shrinker executed.
    pub tries: u32,
}

/// Minimum cluster size.
const MIN_STORES: u64 = 3;
/// Number of alternative seeds with which the shrinker reruns the smallest failing run found so
/// far.
const ALTERNATE_SEED_COUNT: u64 = 24;
/// Maximum number of consecutive unsuccessful attempts to remove random steps.
const MAX_FAILED_TRIES: u32 = 60;
/// [`shrink_keeping_times`] tries other seeds only for a run with more steps than this.
const FEW_STEPS: usize = 8;

/// Shrinks the failing run `start`. The callback `fails` runs a candidate and returns the number of
/// events until the run failed in the expected way, or `None` if it did not. It is called at most
/// `budget` times.
///
/// Returns `None` if the failure cannot be reproduced with the seed of `start` or the next few
/// seeds.
pub fn shrink(
    start: Reproduction,
    budget: u32,
    fails: impl FnMut(&Reproduction) -> Option<u64>,
) -> Option<Shrunk> {
    let mut search = Search {
        best: start.clone(),
        events: u64::MAX,
        tries: 0,
        budget,
        keeps_times: false,
        fails,
    };
    if !search.try_candidate(start) {
        search.try_other_seeds();
    }
    if search.events == u64::MAX {
        return None;
    }
    let mut rounds_without_success = 0;
    loop {
        let before = search.events;
        search.remove_stores();
        search.remove_steps_by_kind();
        search.remove_random_steps();
        search.remove_steps();
        search.shorten_pauses();
        search.try_other_seeds();
        // Each round removes different random steps, so allow one more round after a round that
        // made no progress.
        rounds_without_success =
            if search.events < before { 0 } else { rounds_without_success + 1 };
        if rounds_without_success == 2 || search.tries >= search.budget {
            break;
        }
    }
    Some(Shrunk { run: search.best, events: search.events, tries: search.tries })
}

/// Like [`shrink`], for runs that are expensive and have long timeouts. Removing a step does not
/// move the later ones, so no step remains merely because an election needs its pause.
pub fn shrink_keeping_times(
    start: Reproduction,
    budget: u32,
    fails: impl FnMut(&Reproduction) -> Option<u64>,
) -> Option<Shrunk> {
    let mut search = Search {
        best: start.clone(),
        events: u64::MAX,
        tries: 0,
        budget,
        keeps_times: true,
        fails,
    };
    if !search.try_candidate(start) {
        return None;
    }
    let mut before = u64::MAX;
    while search.events < before {
        before = search.events;
        search.remove_steps_by_kind();
        search.remove_steps();
        search.remove_stores();
        if search.events == before && search.best.steps.len() > FEW_STEPS {
            search.remove_random_steps();
        }
    }
    Some(Shrunk { run: search.best, events: search.events, tries: search.tries })
}

struct Search<F> {
    best: Reproduction,
    events: u64,
    tries: u32,
    budget: u32,
    /// Whether the pause of a removed step is added to that of the next step.
    keeps_times: bool,
    fails: F,
}

impl<F: FnMut(&Reproduction) -> Option<u64>> Search<F> {
    /// Returns the best run without the steps that `is_removed` selects by index and value.
    fn without(&self, is_removed: impl Fn(usize, &Step) -> bool) -> Reproduction {
        let mut run = self.best.clone();
        let mut nth = 0;
        let mut removed_us = 0;
        run.steps.retain_mut(|step| {
            let is_kept = !is_removed(nth, step);
            nth += 1;
            if !is_kept {
                removed_us += step.pause_us.unwrap_or_default();
            } else if self.keeps_times
                && let Some(pause_us) = &mut step.pause_us
            {
                *pause_us += std::mem::take(&mut removed_us);
            }
            is_kept
        });
        run
    }

    /// Executes the candidate `run`, keeps it if it is better than the best run so far, and returns
    /// whether it was kept. A candidate is better if it fails after fewer events, or has fewer
    /// steps and fails after the same number of events.
    fn try_candidate(&mut self, run: Reproduction) -> bool {
        if self.tries >= self.budget {
            return false;
        }
        self.tries += 1;
        let Some(events) = (self.fails)(&run) else {
            return false;
        };
        let is_smaller = events < self.events
            || events == self.events && run.steps.len() < self.best.steps.len();
        if is_smaller {
            self.best = run;
            self.events = events;
        }
        is_smaller
    }

    /// Removes many random steps at once and tries each result with a new seed. Removing steps one
    /// at a time tends to get stuck, because each removal changes all later random numbers and
    /// therefore the rest of the run.
    fn remove_random_steps(&mut self) {
        let mut failed = 0;
        while failed < MAX_FAILED_TRIES && !self.best.steps.is_empty() && self.tries < self.budget {
            let mut rng = Rng::new(&("leap", self.tries, self.events));
            let mut run = self.best.clone();
            run.seed = rng.below(types::id::MAX_SAFE);
            if rng.chance(500) {
                run.steps = random_slice(&run.steps, &mut rng);
            } else {
                let permille = rng.between(200, 950);
                run.steps.retain(|_| rng.chance(permille));
            }
            for step in &mut run.steps {
                if rng.chance(200) {
                    step.pause_us = step.pause_us.map(halve_pause);
                }
            }
            failed = if self.try_candidate(run) { 0 } else { failed + 1 };
        }
    }

    /// Removes steps by delta debugging: tries to drop each half of the list, then progressively
    /// smaller chunks.
    fn remove_steps(&mut self) {
        let mut size = self.best.steps.len().div_ceil(2);
        while size > 0 {
            let mut from = 0;
            while from < self.best.steps.len() {
                let to = (from + size).min(self.best.steps.len());
                let run = self.without(|nth, _| (from..to).contains(&nth));
                if !self.try_candidate(run) {
                    from = to;
                }
            }
            size /= 2;
        }
    }

    /// Halves all pauses for as long as that shrinks the run, then tries to remove or halve each
    /// pause individually.
    fn shorten_pauses(&mut self) {
        loop {
            let mut run = self.best.clone();
            for step in &mut run.steps {
                step.pause_us = step.pause_us.map(halve_pause);
            }
            if !self.try_candidate(run) {
                break;
            }
        }
        for nth in 0..self.best.steps.len() {
            for shorter in [|_| 0, halve_pause] {
                let mut run = self.best.clone();
                let Some(step) = run.steps.get_mut(nth) else {
                    return;
                };
                if step.pause_us.unwrap_or_default() == 0 {
                    break;
                }
                step.pause_us = step.pause_us.map(shorter);
                if self.try_candidate(run) {
                    break;
                }
            }
        }
    }

    /// For each kind of step, tries to remove all steps of that kind at once.
    fn remove_steps_by_kind(&mut self) {
        let mut nth = 0;
        while let Some(step) = self.best.steps.get(nth) {
            let kind = step_kind(step);
            let is_first = !self.best.steps[..nth].iter().any(|step| step_kind(step) == kind);
            let run = self.without(|_, step| step_kind(step) == kind);
            if !is_first || !self.try_candidate(run) {
                nth += 1;
            }
        }
    }

    fn remove_stores(&mut self) {
        for stores in MIN_STORES..self.best.stores {
            let mut run = self.without(|_, step| !uses_only_stores(step, stores));
            run.stores = stores;
            if self.try_candidate(run) {
                break;
            }
        }
    }

    fn try_other_seeds(&mut self) {
        let first = self.best.seed;
        for nth in 1..=ALTERNATE_SEED_COUNT {
            let mut run = self.best.clone();
            run.seed = first.wrapping_add(nth) & types::id::MAX_SAFE;
            self.try_candidate(run);
        }
    }
}

/// Returns a random slice of between 1/16 and 1/2 of the steps.
fn random_slice(steps: &[Step], rng: &mut Rng) -> Vec<Step> {
    let size = (steps.len() >> rng.between(1, 4)).max(1);
    let from = rng.index(steps.len() - size + 1);
    steps[from..from + size].to_vec()
}

/// Returns a key that identifies the kind of a step, ignoring its parameters.
fn step_kind(step: &Step) -> Option<(Discriminant<ScriptStep>, Option<Discriminant<Action>>)> {
    let script_step = step.script_step.as_ref()?;
    let action = match script_step {
        ScriptStep::Act(action) => Some(discriminant(action)),
        ScriptStep::CrashAt { .. } => None,
    };
    Some((discriminant(script_step), action))
}

/// Half of a pause, rounded down to whole milliseconds.
const fn halve_pause(us: u64) -> u64 {
    us / 2 / US_PER_MS * US_PER_MS
}

/// Whether a step refers only to the stores from 1 to `stores`.
fn uses_only_stores(step: &Step, stores: u64) -> bool {
    let exists = |store: &StoreId| store.get() <= stores;
    match &step.script_step {
        None => true,
        Some(ScriptStep::CrashAt { store, .. }) => exists(store),
        Some(ScriptStep::Act(action)) => match action {
            Action::Partition { groups } => groups.iter().flatten().all(exists),
            Action::Block { links } => links.iter().all(|(from, to)| exists(from) && exists(to)),
            Action::Submit { via, .. } => via.as_ref().is_none_or(exists),
            // Other actions are safe to keep, because the cluster rejects them if their store does
            // not exist.
            _ => true,
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Builds a run with `steps` steps. The steps at the indexes in `essential` are `Heal` actions,
    /// and the others change a setting.
    fn sample_run(steps: usize, essential: &[usize]) -> Reproduction {
        let step = |nth: usize| Step {
            pause_us: Some(8 * US_PER_MS),
            script_step: Some(ScriptStep::Act(if essential.contains(&nth) {
                Action::Heal
            } else {
                Action::Set { name: format!("{nth}"), value: 0 }
            })),
        };
        Reproduction { seed: 1, stores: 5, steps: (0..steps).map(step).collect() }
    }

    fn event_count(run: &Reproduction) -> u64 {
        let pauses = run.steps.iter().filter_map(|step| step.pause_us).sum::<u64>() / US_PER_MS;
        let steps = u64::try_from(run.steps.len()).expect("value fits");
        100 + steps + pauses + run.stores
    }

    fn count_heal_steps(run: &Reproduction) -> usize {
        let heals = |step: &&Step| step.script_step == Some(ScriptStep::Act(Action::Heal));
        run.steps.iter().filter(heals).count()
    }

    #[test]
    fn shrink_keeps_only_essential_steps() {
        let start = sample_run(100, &[13, 57, 90]);
        let shrunk =
            shrink(start, 2_000, |run| (count_heal_steps(run) == 3).then(|| event_count(run)));
        let shrunk = shrunk.expect("run should fail");
        assert_eq!(shrunk.run.steps.len(), 3);
        assert_eq!((shrunk.events, shrunk.run.stores), (106, 3));
        assert!(shrunk.tries < 1_000, "{}", shrunk.tries);
    }

    #[test]
    fn shrink_respects_budget_and_returns_none_for_passing_run() {
        let start = sample_run(100, &[13, 57, 90]);
        let mut tries = 0;
        let shrunk = shrink(start.clone(), 50, |run| {
            tries += 1;
            (count_heal_steps(run) == 3).then(|| event_count(run))
        });
        assert_eq!(shrunk.map(|shrunk| shrunk.tries), Some(tries));
        assert!(tries <= 50);
        assert_eq!(shrink(start, 50, |_| None), None);
    }

    #[test]
    fn shrink_keeping_times_does_not_move_steps() {
        let shrunk = shrink_keeping_times(sample_run(100, &[13, 57]), 200, |run| {
            (count_heal_steps(run) == 2).then_some(run.steps.len() as u64)
        });
        let steps = shrunk.expect("run should fail").run.steps;
        let pauses: Vec<_> = steps.iter().filter_map(|step| step.pause_us).collect();
        assert_eq!(pauses, [14 * 8 * US_PER_MS, 44 * 8 * US_PER_MS]);
    }

    #[test]
    fn shrink_finds_failure_with_nearby_seed() {
        let start = sample_run(10, &[3]);
        let fails = |run: &Reproduction| {
            (run.seed.is_multiple_of(7) && count_heal_steps(run) == 1).then(|| event_count(run))
        };
        let shrunk = shrink(start, 500, fails).expect("a nearby seed should fail");
        assert_eq!(shrunk.run.steps.len(), 1);
    }
}
