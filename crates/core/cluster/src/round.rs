//! The steps that the conductor gives its host, and the envelopes for the stores.

use serde::{Deserialize, Serialize};
use types::{
    event::EventId,
    frame::Owed,
    id::{Incarnation, StoreId},
    io::{BootConfig, Envelope},
    time::{StoreTime, VirtualTime},
};

/// What the host has to do next.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Next {
    /// A round was opened. Send its deliveries, and give every answer to
    /// [`Conductor::answer`](crate::Conductor::answer). The last answer closes the round. A round
    /// without deliveries is already closed.
    Round(Round),
    /// The clock waits for these answers, writes or loads. Report each as done or late, then ask
    /// again.
    Held(Vec<Owed>),
    /// Nothing is due yet. The clock has advanced to the requested time.
    Idle {
        /// The time of the next event, if there is one.
        next_at: Option<VirtualTime>,
    },
}

/// All events of one instant.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Round {
    pub at: VirtualTime,
    pub first: EventId,
    /// Can be the same as `first`.
    pub last: EventId,
    /// At most one delivery for each store, in the order of store ids.
    pub deliveries: Vec<Delivery>,
}

/// A request to one store in a round.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Delivery {
    pub store: StoreId,
    /// The host must drop answers of other incarnations.
    pub incarnation: Incarnation,
    pub request: StoreRequest,
}

/// A call of a store. It returns one [`Output`](types::io::Output).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum StoreRequest {
    /// Start from the disk. If the disk is unusable, the output contains only `stop`.
    Boot {
        config: Box<BootConfig>,
        /// The time on the store's own clock.
        now: StoreTime,
        event: EventId,
    },
    Handle(Envelope),
}

/// An effect that the host must carry out at once.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum HostEffect {
    /// End the store's process, but keep its disk. The host must drop answers and finished writes
    /// that still arrive from it.
    Crash { store: StoreId },
    /// Start the store's process and load its disk, then report
    /// [`Conductor::loaded`](crate::Conductor::loaded) or
    /// [`Conductor::load_failed`](crate::Conductor::load_failed).
    Load {
        store: StoreId,
        incarnation: Incarnation,
        /// Whether the report must contain the whole disk. This is the case for the store's first
        /// load in a segment, because the recording needs it.
        image: bool,
    },
    /// Refuse all writes of a store, as if its disk were full, or accept them again. Once there is
    /// space, the refused writes are carried out first.
    Fill { store: StoreId, full: bool },
    /// Flip a bit on the disk of a crashed store. [`raftstore::image::with_flipped_bit`] selects
    /// it.
    Corrupt { store: StoreId, nth: u64 },
    /// Wipe the disk of a crashed store, or create an empty one. If a load of `replacement`
    /// follows, the store returns with that id.
    Wipe {
        store: StoreId,
        replacement: StoreId,
    },
}
