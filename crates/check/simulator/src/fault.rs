//! The kinds of faults.

use serde::Serialize;
use strum::{Display, VariantArray};

/// A kind of fault. The order of the variants determines which faults a seed draws.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Display, VariantArray)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum FaultKind {
    /// A store crashes and starts again.
    Crash,
    /// The network is partitioned into two or three groups, and healed.
    Partition,
    Loss,
    /// Messages arrive twice.
    Duplicate,
    /// Messages arrive in another order.
    Reorder,
    /// The network is slow.
    Latency,
    /// Disks are slow.
    Disk,
    /// Some links lose all messages in one direction.
    OneWay,
    /// One link has its own latency, and its own rates of loss, duplication and reordering.
    LinkPlan,
    /// Links carry few bytes in a millisecond.
    Bandwidth,
    /// A link holds all messages and later releases them at once.
    Clog,
    /// A single message is held for a while.
    HoldMessage,
    /// A single message is dropped.
    DropMessage,
    /// A single message is delayed.
    DelayMessage,
    /// A single message arrives twice.
    DoubleMessage,
    /// A store crashes during a simulation round, while the cluster waits for the stores' outputs.
    CrashInRound,
    /// A store delivers its output after the simulation round has stopped waiting for it.
    LateAnswer,
    /// A disk write takes so long that the virtual clock no longer waits for it.
    LateDisk,
    /// The start of a store takes so long that the virtual clock no longer waits for it.
    LateStart,
    /// A store's process is paused for a while.
    Pause,
    /// A store's clock runs at the wrong speed.
    Drift,
    /// A disk is full for a while.
    DiskFull,
    /// A bit of a row flips on the disk of a crashed store.
    CorruptRow,
    /// A disk is wiped, and its machine returns as a new store.
    Wipe,
    /// A process crashes, and the disk write that it had requested is lost.
    CrashBeforeWrite,
    /// A process crashes after its disk write, before it sends the messages that waited for the
    /// write.
    CrashAfterWrite,
    /// A process crashes after it sent the messages that waited for a disk write, before it handles
    /// anything else.
    CrashAfterMessages,
    /// A peer of a raw group crashes while it installs a snapshot.
    SnapshotCrash,
    /// A store crashes while it installs a region's snapshot.
    StoreSnapshotCrash,
    /// A store crashes after it applied a split, before it learns that the split is on disk.
    SplitCrash,
    /// Messages to the scheduler, from it, or both are lost.
    SchedulerUnreachable,
    /// The scheduler crashes and restarts, or is paused for a while.
    SchedulerRestart,
}

impl FaultKind {
    /// The kinds that the golden runs draw from. Another kind here would change their hashes.
    pub const BASIC: [Self; 8] = [
        Self::Crash,
        Self::Partition,
        Self::Loss,
        Self::Duplicate,
        Self::Reorder,
        Self::Latency,
        Self::Disk,
        Self::OneWay,
    ];

    /// The simulated host causes these by itself, without a script.
    pub const OF_HOSTS: [Self; 4] = [
        Self::CrashInRound,
        Self::LateAnswer,
        Self::LateDisk,
        Self::LateStart,
    ];

    /// Faults of single messages. They are chosen while the messages are in flight.
    pub const OF_MESSAGES: [Self; 4] = [
        Self::HoldMessage,
        Self::DropMessage,
        Self::DelayMessage,
        Self::DoubleMessage,
    ];

    /// Further kinds for raw Raft groups, besides [`Self::BASIC`] and [`Self::OF_HOSTS`].
    pub const OF_GROUPS: [Self; 10] = [
        Self::LinkPlan,
        Self::Bandwidth,
        Self::Clog,
        Self::Pause,
        Self::Drift,
        Self::DiskFull,
        Self::CrashBeforeWrite,
        Self::CrashAfterWrite,
        Self::CrashAfterMessages,
        Self::SnapshotCrash,
    ];

    /// Further kinds for clusters with many regions and a scheduler.
    pub const OF_REGIONS: [Self; 4] = [
        Self::StoreSnapshotCrash,
        Self::SplitCrash,
        Self::SchedulerUnreachable,
        Self::SchedulerRestart,
    ];
}
