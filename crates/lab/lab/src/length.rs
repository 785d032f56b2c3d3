//! How much a reader must follow until a run shows its bug.

use log_check::trace::TestActions;
use serde::{Deserialize, Serialize};

use crate::Cause;

/// The part of a run before its bug shows. Fewer faults are shorter, whatever the time: each fault
/// is one more thing to keep in mind.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Length {
    /// How often the test crashed servers, cut links or made the network unreliable.
    pub faults: u32,
    /// Virtual milliseconds.
    pub ms: u64,
}

impl Length {
    /// Up to the last moment that explains the cause, or else to the end of the run.
    pub(crate) fn of(cause: Option<&Cause>, actions: &TestActions, end_ms: u64) -> Self {
        let moments = cause.map_or(&[][..], Cause::moments);
        let last = moments.iter().map(|moment| moment.us).max();
        let us = last.unwrap_or(end_ms.saturating_mul(1_000));
        let faults = actions.until(us).iter();
        let faults = faults.filter(|action| action.fault.is_harmful()).count();
        Self {
            faults: u32::try_from(faults).unwrap_or(u32::MAX),
            ms: us / 1_000,
        }
    }
}
