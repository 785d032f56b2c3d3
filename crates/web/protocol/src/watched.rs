//! Types for playing back a run of the user's own Raft servers on the stage.

use serde::{Deserialize, Serialize};
use types::{id::StoreId, time::VirtualTime};

/// Maximum playback step in microseconds. A larger step counts as a jump, and the skipped events
/// are not shown.
pub const MAX_PLAYBACK_STEP_US: u64 = 300_000;

/// A moment that helps explain the outcome of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct WatchedMoment {
    /// The moment's number in the list next to the stage.
    pub number: u32,
    /// The virtual time of the moment.
    pub at: VirtualTime,
    /// The server that acted, or `None` if there is none or it is unknown.
    pub server: Option<StoreId>,
    /// Whether this is one of the conflicting moments that prove the violation.
    pub is_proof: bool,
}
