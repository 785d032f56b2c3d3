//! What *Run your own Raft* asks of the playground around it: to show a run on the stage.

use serde::{Deserialize, Serialize};
use types::{action::Action, id::StoreId, time::VirtualTime};

/// A run that plays goes on by at most so many microseconds at a time. More is a jump, and nothing
/// of what it skips is shown.
pub const JUMP_US: u64 = 300_000;

/// A message from *Run your own Raft* to the playground.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FromOwnRaft {
    /// Shows a run, paused at a moment.
    Watch {
        /// The trace of the run; empty if it is in `ownRaft.trace`. Each copy of a long one costs
        /// megabytes that WebAssembly never gives back.
        lines: Vec<u8>,
        /// The moments that explain it, in the order of time.
        moments: Vec<WatchedMoment>,
        /// The moment to show.
        at: VirtualTime,
        /// The server that did something then.
        server: Option<StoreId>,
        /// The index of the entry that the moments are about; 0 for none.
        entry: u64,
        /// The place of its test, and the number of its schedule; absent if nobody can act on its
        /// servers.
        schedule: Option<(u16, u32)>,
    },
    /// Shows so many servers without a test. The user drives them by hand.
    Servers(u32),
    /// Shows a moment, right after what this server did then.
    Go(VirtualTime, Option<StoreId>),
    /// Plays the run from a little before its first moment to the last one.
    Play,
    /// Shows no run any more.
    Close,
    /// Returns to the dialog with the user's log.
    BackToLog,
    /// Acts on the servers of the shown run.
    Act(Action),
}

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
