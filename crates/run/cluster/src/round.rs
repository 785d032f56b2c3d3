//! The steps, store requests and effects that the conductor passes to its host.

use frames::PendingIo;
use serde::{Deserialize, Serialize};
use types::{
    event::EventId,
    id::{Incarnation, StoreId},
    io::{BootConfig, Envelope},
    time::{StoreTime, VirtualTime},
};

/// What the host has to do next.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Next {
    /// A round was opened. Send its deliveries and pass each output to
    /// [`Conductor::submit_output`](crate::Conductor::submit_output). The last output closes the
    /// round. A round with no deliveries is already closed.
    Round(Round),
    /// The virtual clock is blocked on these store outputs, disk writes or disk loads. The host
    /// must report each as done or late, and then poll again.
    Held(Vec<PendingIo>),
    /// Nothing is due yet. The clock has advanced to the requested time.
    Idle {
        /// The time of the next event, if there is one.
        next_at: Option<VirtualTime>,
    },
}

/// A batch of events that are due at the same instant.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Round {
    /// At most one delivery per store, in store ID order.
    pub deliveries: Vec<Delivery>,
}

/// A request to one store in a round.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Delivery {
    pub store: StoreId,
    /// The target process. The host must drop outputs from other incarnations.
    pub incarnation: Incarnation,
    pub request: StoreRequest,
}

/// A call to a store, which produces one [`Output`](types::io::Output).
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

/// An effect that the host must execute immediately.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum HostEffect {
    /// End the store's process but keep its disk. The host must drop any outputs and write
    /// completions that still arrive from it.
    Crash { store: StoreId },
    /// Start the store's process and load its disk, then report
    /// [`Conductor::on_disk_loaded`](crate::Conductor::on_disk_loaded) or
    /// [`Conductor::on_load_failed`](crate::Conductor::on_load_failed).
    Load {
        store: StoreId,
        incarnation: Incarnation,
        /// Whether the host must pass the full disk image to the conductor. The recording needs it
        /// for the store's first load in a segment.
        image: bool,
    },
    /// Start or stop rejecting a store's writes as if its disk were full. Once there is space, the
    /// rejected writes are performed first.
    Fill { store: StoreId, full: bool },
    /// Flip a bit on the disk of a crashed store. [`raftstore::image::row_with_flipped_bit`]
    /// derives the position of the bit from `nth`.
    Corrupt { store: StoreId, nth: u64 },
    /// Wipe a crashed store's disk, or create an empty one. If a load of `replacement` follows, the
    /// store restarts with that ID.
    Wipe { store: StoreId, replacement: StoreId },
}
