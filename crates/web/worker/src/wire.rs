//! The messages between the conductor and its workers: the stores and the replay worker.

use bytes::Bytes;
use cluster::{HistoryEvent, Report, StoreRequest};
use protocol::{
    ClusterName, FromConductor, JobRun, ReplayError, ReplayJob, ReplayResult, RequestId,
};
use serde::{Deserialize, Serialize};
use types::{
    codec,
    disk::DiskImage,
    id::{Incarnation, StoreId, WriteSeq},
    io::Stop,
    time::VirtualTime,
    verdict::HistoryCheck,
    view::StoreView,
};

/// A query ID that matches a response to its request.
pub type Question = u32;

/// A message from the conductor to a store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ToStore {
    /// The first message: the identity of the store and the location of its disk.
    Open(Open),
    /// Calls into [`raftstore::Store`]. The worker responds with one [`Report::Output`].
    Call(StoreRequest),
    /// Like [`ToStore::Call`], but if the store votes, the worker exits before persisting the vote.
    CallAndCrashAtVote(StoreRequest),
    /// Requests the store's full state.
    View(Question),
    /// Requests a hash of the store's in-memory state.
    Hash(Question),
    /// Enables or disables the disk-full fault, which blocks all writes.
    Fill(bool),
    /// Test hook: blocks the worker in a busy loop.
    BusyLoop {
        /// Duration, in real milliseconds.
        ms: u32,
    },
    /// Test hook: panics.
    Panic,
}

/// The recording that a replay job operates on.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum JobRecording {
    /// No recording is sent: the job uses the one that its run has, or generates its own.
    Known,
    /// A different recording, in the download format.
    Other(#[serde(with = "serde_bytes")] Vec<u8>),
    /// The run's recording, extended with new chunks.
    Continued {
        /// Sequence number of the first new chunk.
        next: u32,
        /// The new chunks, concatenated.
        chunks: Vec<u8>,
    },
}

/// A message from the conductor to the replay worker.
#[allow(clippy::large_enum_variant, reason = "a message is encoded at once")]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ToReplay {
    /// A job on a recording, answered by [`FromReplay::Done`].
    Job {
        /// Request ID, echoed in the result.
        id: RequestId,
        run: JobRun,
        job: ReplayJob,
        recording: JobRecording,
    },
    /// Drops a run.
    Close(JobRun),
    /// Initializes the worker and its linearizability checker.
    Begin {
        /// Whether the cluster is new, so its history starts from empty stores.
        is_fresh: bool,
        /// Checker state saved by a previous worker. The history continues after its last event.
        checker: Option<Bytes>,
        /// Memory usage above which the worker evicts keyframes, in bytes.
        max_memory: u32,
    },
    /// The next client history events. The response is [`FromReplay::Checked`].
    History(Vec<HistoryEvent>),
    /// Test hook: blocks the worker in a busy loop.
    BusyLoop {
        /// Duration, in real milliseconds.
        ms: u32,
    },
    /// Test hook: panics.
    Panic,
}

/// A message from the replay worker to the conductor.
#[allow(clippy::large_enum_variant, reason = "a message is encoded at once")]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FromReplay {
    /// The result of a job.
    Done {
        /// The job's request ID.
        id: RequestId,
        /// The encoded [`FromConductor::Replay`] for the page. The conductor forwards it as is, so
        /// it does not need the frame decoder.
        answer: Bytes,
        /// Whether the job failed because of its recording.
        is_unusable: bool,
    },
    /// Progress of the current job, in virtual time.
    At(VirtualTime),
    /// The worker has checked more events of the history.
    Checked {
        /// Number of events checked since the previous `Checked` message.
        taken: u64,
        /// The result of the linearizability check so far.
        check: HistoryCheck,
        /// A periodic snapshot of the checker state. If set, the conductor can discard the events
        /// checked so far.
        checker: Option<Bytes>,
    },
}

impl FromReplay {
    /// Builds the `Done` message for a job's result.
    #[must_use]
    pub fn done(id: RequestId, result: Result<ReplayResult, ReplayError>) -> Self {
        Self::Done {
            id,
            is_unusable: matches!(result, Err(ReplayError::Recording { .. })),
            answer: codec::encode(&FromConductor::Replay { id, result }).into(),
        }
    }
}

/// The identity of a store and the location of its disk.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Open {
    pub cluster: ClusterName,
    pub store: StoreId,
    /// The store's incarnation number, which increases on every start.
    pub incarnation: Incarnation,
    /// Whether to send the loaded disk image back to the conductor.
    pub wants_image: bool,
    pub disk: StoreDisk,
}

/// Where a store's disk is stored.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum StoreDisk {
    /// The disk is a dedicated IndexedDB database.
    IndexedDb {
        /// Whether to create a missing database. This is false for a store that has run before,
        /// because with an empty disk it could vote twice or lose acknowledged entries.
        may_create: bool,
    },
    /// The disk is kept in the conductor's memory and starts with this image.
    Memory(DiskImage),
}

/// A message from a store to the conductor.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FromStore {
    /// The result of loading the disk or of a call. Any write in the output has been queued.
    Report(Report),
    /// The disk write with this sequence number has been persisted.
    Durable(WriteSeq),
    /// Browser storage is full. The store will retry.
    StorageFull,
    /// Another worker still holds the disk's lock. The store keeps waiting.
    DiskLocked,
    /// A read or write failed. The store will retry.
    DiskRefused {
        /// The browser's error.
        reason: String,
    },
    /// The store has stopped because its disk was modified externally.
    Ended(Stop),
    /// The response to [`ToStore::View`], or `None` if the store has not booted.
    View(Question, Option<Box<StoreView>>),
    /// The response to [`ToStore::Hash`], or `None` if the store has not booted.
    Hash(Question, Option<u64>),
}
