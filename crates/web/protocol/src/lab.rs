//! Types for playing back a run of the user's own Raft servers in the cluster view.

use serde::{Deserialize, Serialize};
use types::{id::StoreId, time::VirtualTime};

/// Maximum advance of the playback position that counts as continuous playback, in microseconds. A
/// larger advance is treated as a seek, and the skipped events are not shown.
pub const MAX_PLAYBACK_STEP_US: u64 = 300_000;

/// A notable event that helps explain why a run of the user's servers passed or failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyMoment {
    /// The event's number in the list next to the cluster view.
    pub number: u32,
    /// The virtual time of the event.
    pub at: VirtualTime,
    /// The server that acted, or `None` if there is none or it is unknown.
    pub server: Option<StoreId>,
    /// Whether this is one of the conflicting events that prove the violation.
    pub is_proof: bool,
}
