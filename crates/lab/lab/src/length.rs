//! Measures how much of a run the user has to follow before the bug appears.

use serde::{Deserialize, Serialize};
use trace_check::TestActions;

use crate::Cause;

/// The length of a run up to the point where its bug appears. Lengths are compared by fault count
/// first, because a run with fewer faults is easier to understand.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Length {
    /// Number of times the test crashed servers, cut links or made the network unreliable.
    pub faults: u32,
    /// The duration in virtual milliseconds.
    pub ms: u64,
}

impl Length {
    /// Measures a run up to the last event of `cause`, or up to `end_ms` if there is no such event.
    pub(crate) fn measure(cause: Option<&Cause>, actions: &TestActions, end_ms: u64) -> Self {
        let moments = cause.map_or(&[][..], Cause::moments);
        let last = moments.iter().map(|moment| moment.us).max();
        let us = last.unwrap_or(end_ms.saturating_mul(1_000));
        let faults =
            actions.actions_until(us).iter().filter(|action| action.fault.is_injection()).count();
        Self { faults: u32::try_from(faults).unwrap_or(u32::MAX), ms: us / 1_000 }
    }
}
