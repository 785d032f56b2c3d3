//! The kinds of faults that the simulator can inject.

use strum::{Display, VariantArray};

/// A kind of fault. Reordering the variants changes which faults a seed generates.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Display, VariantArray)]
#[strum(serialize_all = "kebab-case")]
pub enum FaultKind {
    /// A store crashes and restarts.
    Crash,
    /// The network is partitioned into two or three groups and later healed.
    Partition,
    Loss,
    /// Messages are duplicated.
    Duplicate,
    /// Messages are reordered.
    Reorder,
    /// Network latency increases.
    Latency,
    /// Disk latency increases.
    Disk,
    /// Some links drop all messages in one direction.
    OneWay,
    /// One link gets its own latency and its own loss, duplication and reordering rates.
    LinkPlan,
    /// Link bandwidth is limited.
    Bandwidth,
    /// A link holds all messages and later releases them at once.
    Clog,
    /// A single message is held for a while.
    HoldMessage,
    /// A single message is dropped.
    DropMessage,
    /// A single message is delayed.
    DelayMessage,
    /// A single message is duplicated.
    DoubleMessage,
    /// A store crashes in the middle of a simulation round, while store outputs are being
    /// collected.
    CrashInRound,
    /// A store delivers its output after the simulation round has timed out.
    LateAnswer,
    /// A disk write is so slow that virtual time advances without waiting for it.
    LateDisk,
    /// A store starts so slowly that virtual time advances without waiting for it.
    LateStart,
    /// A store's process is paused for a while.
    Pause,
    /// A store's clock runs fast or slow.
    Drift,
    /// A disk is full for a while.
    DiskFull,
    /// A bit is flipped in a row on a crashed store's disk.
    CorruptRow,
    /// A disk is wiped, and its machine rejoins as a new store.
    Wipe,
    /// A process crashes, and its pending disk write is lost.
    CrashBeforeWrite,
    /// A process crashes after a disk write but before sending the messages that waited for it.
    CrashAfterWrite,
    /// A process crashes immediately after sending the messages that waited for a disk write.
    CrashAfterMessages,
    /// A store's clock runs at half or double speed, the most that the page allows.
    WideDrift,
    /// A store crashes while installing a snapshot.
    SnapshotCrash,
    /// A store crashes after applying a split but before the disk write is confirmed.
    SplitCrash,
    /// Messages between the stores and the scheduler are dropped in one or both directions.
    SchedulerUnreachable,
    /// The scheduler crashes and restarts, or is paused for a while.
    SchedulerRestart,
}

impl FaultKind {
    /// The faults used by the golden runs. Changing this list changes their hashes.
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

    /// Faults that the simulated host injects at random during a run, rather than from the fault
    /// script.
    pub const HOST_FAULTS: [Self; 4] =
        [Self::CrashInRound, Self::LateAnswer, Self::LateDisk, Self::LateStart];

    /// Faults that target a single in-flight message.
    pub const MESSAGE_FAULTS: [Self; 4] =
        [Self::HoldMessage, Self::DropMessage, Self::DelayMessage, Self::DoubleMessage];

    /// The faults of a liveness run.
    pub const LIVENESS_FAULTS: [Self; 6] = [
        Self::Crash,
        Self::Pause,
        Self::Partition,
        Self::OneWay,
        Self::DiskFull,
        Self::SchedulerRestart,
    ];

    /// Additional faults for multi-region clusters with a scheduler.
    pub const REGION_FAULTS: [Self; 3] =
        [Self::SplitCrash, Self::SchedulerUnreachable, Self::SchedulerRestart];
}
