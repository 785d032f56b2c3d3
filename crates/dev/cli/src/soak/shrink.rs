//! `soak --shrink`.

use simulator::soak::{Failure, InjectedBug, shrink};

/// Maximum number of runs per failure.
const BUDGET: u32 = 600;

/// Shrinks a failure, and describes the cluster and the remaining steps.
pub(super) fn report(failure: &Failure, bug: Option<InjectedBug>) -> String {
    let Some(small) = shrink(failure.seed, failure.profile, bug, BUDGET) else {
        return "  cannot be shrunk".to_owned();
    };
    let ((before, after), tries) = (small.events, small.tries);
    let mut lines = vec![
        format!("  shrunk from {before} to {after} events in {tries} runs"),
        small.after.what.clone(),
        small.cluster(),
    ];
    lines.extend(small.steps().iter().map(|step| format!("  {step}")));
    lines.join("\n  ")
}
