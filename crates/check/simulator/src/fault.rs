//! The kinds of faults.

use std::fmt;

use serde::{Deserialize, Serialize};

macro_rules! kinds {
    ($($(#[$doc:meta])* $kind:ident: $name:literal;)*) => {
        #[derive(
            Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
        )]
        pub enum FaultKind {
            $($(#[$doc])* $kind,)*
        }

        impl FaultKind {
            pub const ALL: [Self; [$(Self::$kind),*].len()] = [$(Self::$kind),*];

            /// The stable name, in reports and files.
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self { $(Self::$kind => $name,)* }
            }
        }
    };
}

kinds! {
    /// A store crashes and starts again.
    Crash: "crash";
    /// The network is partitioned into two or three groups, and healed.
    Partition: "partition";
    Loss: "loss";
    /// Messages arrive twice.
    Duplicate: "duplicate";
    /// Messages arrive in another order.
    Reorder: "reorder";
    /// The network is slow.
    Latency: "latency";
    /// Disks are slow.
    Disk: "disk latency";
    /// Some links lose all messages in one direction.
    OneWay: "one-way cut";
    /// One link has its own latency, and its own rates of loss, duplication and reordering.
    LinkPlan: "link of its own";
    /// Links carry few bytes in a millisecond.
    Bandwidth: "link bandwidth";
    /// A link holds all messages and later releases them at once.
    Clog: "clogged link";
    /// A single message is held for a while.
    HoldMessage: "message held";
    /// A single message is dropped.
    DropMessage: "message dropped";
    /// A single message is delayed.
    DelayMessage: "message delayed";
    /// A single message arrives twice.
    DoubleMessage: "message doubled";
    /// A store crashes during a simulation round, while the cluster waits for the stores' outputs.
    CrashInRound: "crash in a round";
    /// A store delivers its output after the simulation round has stopped waiting for it.
    LateAnswer: "late answer";
    /// A disk write takes so long that the virtual clock no longer waits for it.
    LateDisk: "late disk";
    /// The start of a store takes so long that the virtual clock no longer waits for it.
    LateStart: "late start";
    /// A store's process is paused for a while.
    Pause: "pause";
    /// A store's clock runs at the wrong speed.
    Drift: "clock drift";
    /// A disk is full for a while.
    DiskFull: "disk full";
    /// A bit of a row flips on the disk of a crashed store.
    CorruptRow: "corrupt row";
    /// A disk is wiped, and its machine returns as a new store.
    Wipe: "wipe";
    /// A process crashes, and the disk write that it had requested is lost.
    CrashBeforeWrite: "crash before the write";
    /// A process crashes after its disk write, before it sends the messages that waited for the
    /// write.
    CrashAfterWrite: "crash after the write";
    /// A process crashes after it sent the messages that waited for a disk write, before it handles
    /// anything else.
    CrashAfterMessages: "crash after the messages";
    /// A peer of a raw group crashes while it installs a snapshot.
    SnapshotCrash: "crash in a snapshot install";
    /// A store crashes while it installs a region's snapshot.
    StoreSnapshotCrash: "crash in a snapshot install of a store";
    /// A store crashes after it applied a split, before it learns that the split is on disk.
    SplitCrash: "crash between the steps of a split";
    /// Messages to the scheduler, from it, or both are lost.
    SchedulerUnreachable: "scheduler unreachable";
    /// The scheduler crashes and restarts, or is paused for a while.
    SchedulerRestart: "scheduler restarted";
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

impl fmt::Display for FaultKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}
