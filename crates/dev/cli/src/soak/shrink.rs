//! Implements `soak --shrink`, which reduces a failing run to fewer steps.

use soak::{Failure, InjectedBug, shrink};

/// Maximum number of runs spent on shrinking one failure.
const MAX_RUNS: u32 = 600;

/// Shrinks a failure, and describes the cluster and the remaining steps.
pub(super) fn shrink_and_describe(failure: &Failure, bug: Option<InjectedBug>) -> String {
    let Some(shrunk) = shrink(failure.seed, failure.profile, bug, MAX_RUNS) else {
        return "  cannot be shrunk".to_owned();
    };
    let (before, after) = shrunk.events;
    let mut lines = vec![
        format!("  shrunk from {before} to {after} events in {} runs", shrunk.tries),
        shrunk.after.what.clone(),
        shrunk.describe_cluster(),
    ];
    lines.extend(shrunk.steps().iter().map(|step| format!("  {step}")));
    lines.join("\n  ")
}
