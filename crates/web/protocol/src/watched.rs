//! A run of the user's own servers on the stage.

use serde::{Deserialize, Serialize};
use types::{id::StoreId, time::VirtualTime};

/// A run that plays goes on by at most so many microseconds at a time. More is a jump, and nothing
/// of what it skips is shown.
pub const JUMP_US: u64 = 300_000;

/// A moment of a run that explains it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct WatchedMoment {
    /// Its number in the list beside the stage.
    pub number: u32,
    /// When it happened.
    pub at: VirtualTime,
    /// The server that did something then; absent if it was none, or if it is unknown.
    pub server: Option<StoreId>,
    /// Whether it is one of those that cannot all be right.
    pub is_proof: bool,
}
