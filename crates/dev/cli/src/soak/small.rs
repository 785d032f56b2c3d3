//! A failing run made small, as people read it.

use simulator::soak::{Failure, InjectedBug, shrink};

/// How many runs a shrinking may take.
const BUDGET: u32 = 600;

/// How few events still break the same, in which cluster, and what is done there: a line for each
/// step.
pub(super) fn lines(failure: &Failure, bug: Option<InjectedBug>) -> Vec<String> {
    let Some(small) = shrink(failure.seed, failure.profile, bug, BUDGET) else {
        return vec!["it cannot be made small".to_owned()];
    };
    let ((before, after), tries) = (small.events, small.tries);
    let mut lines = vec![
        format!("made small in {tries} runs: {after} events of {before}"),
        small.after.what.clone(),
        small.cluster(),
    ];
    lines.extend(small.steps().iter().map(|step| format!("  {step}")));
    lines
}
