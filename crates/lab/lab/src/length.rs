//! Measures how much of a run the user has to follow before the bug appears.

use log_check::trace::TestActions;
use serde::{Deserialize, Serialize};

use crate::Cause;

/// The length of a run up to its bug. Ordered by fault count first, because each fault is one more
/// thing to keep in mind.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Length {
    /// Number of times the test crashed servers, cut links or made the network unreliable.
    pub faults: u32,
    /// Virtual milliseconds.
    pub ms: u64,
}

impl Length {
    /// Measures up to the last moment of `cause`, or to the end of the run if there is none.
    pub(crate) fn measure(cause: Option<&Cause>, actions: &TestActions, end_ms: u64) -> Self {
        let moments = cause.map_or(&[][..], Cause::moments);
        let last = moments.iter().map(|moment| moment.us).max();
        let us = last.unwrap_or(end_ms.saturating_mul(1_000));
        let faults = actions.actions_until(us).iter();
        let faults = faults.filter(|action| action.fault.is_harmful()).count();
        Self {
            faults: u32::try_from(faults).unwrap_or(u32::MAX),
            ms: us / 1_000,
        }
    }
}
