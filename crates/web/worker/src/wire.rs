//! The messages between the conductor and its workers: the stores and the replay worker.

use bytes::Bytes;
use cluster::{HistoryEvent, Report, StoreRequest};
use protocol::{AskId, ClusterName, FromConductor, ReplayError, ReplayJob, ReplayResult};
use serde::{Deserialize, Serialize};
use symptoms::Demo;
use types::{
    codec,
    disk::DiskImage,
    id::{Cycle, Incarnation, StoreId},
    io::Stop,
    time::VirtualTime,
    verdict::HistoryCheck,
    view::StoreView,
};

/// The id of a question, to recognise its answer.
pub type Question = u32;

/// A message from the conductor to a store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ToStore {
    /// The first message: the identity of the store and the location of its disk.
    Open(Open),
    /// A call of [`raftstore::Store`]. The store answers it with one [`Report::Answer`].
    Call(StoreRequest),
    /// Like [`ToStore::Call`]. But if the store votes in it, its worker ends before it writes.
    CallAndCrashAtVote(StoreRequest),
    /// Asks for the store's whole state.
    View(Question),
    /// Asks for the hash of the store's memory.
    Hash(Question),
    /// Turns the *disk full* fault on or off. While it is on, the disk refuses every write.
    Fill(bool),
    /// For tests: computes for a while, and may then write a marker row.
    BusyLoop {
        /// For how long, in real milliseconds.
        ms: u32,
        /// Whether to write the row.
        then_write: bool,
    },
    /// For tests: panics.
    Panic,
}

/// The recording that a job of the replay worker is about.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum JobRecording {
    /// The same as in the last job, or the job opens one itself.
    Known,
    /// Another one, as the page downloads it.
    Other(Vec<u8>),
    /// The one of the last job, with later chunks.
    Continued {
        /// The number of the first new chunk.
        next: u32,
        /// The new chunks.
        chunks: Vec<u8>,
    },
}

/// A message from the conductor to the replay worker.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ToReplay {
    /// A job on a recording, answered by [`FromReplay::Done`].
    Job {
        /// Returned with the result.
        ask: AskId,
        /// The job to do.
        job: ReplayJob,
        /// The recording that it is about.
        recording: JobRecording,
    },
    /// A clients' history begins.
    Begin {
        /// Whether the cluster is new, so that its history starts with empty stores.
        is_fresh: bool,
        /// The judge that an earlier worker has saved. The history goes on after its last event.
        judge: Option<Bytes>,
        /// How much memory the program may have before it forgets known moments, in bytes.
        memory_max: u32,
    },
    /// The next events of the clients' history, answered by [`FromReplay::Judged`].
    History(Vec<HistoryEvent>),
    /// For tests: computes for a while.
    BusyLoop {
        /// For how long, in real milliseconds.
        ms: u32,
    },
    /// For tests: panics.
    Panic,
}

/// A message from the replay worker to the conductor.
#[allow(clippy::large_enum_variant, reason = "a message is encoded at once")]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FromReplay {
    /// The worker runs. This is always its first message.
    Announce {
        /// The worker's [`crate::BUILD`].
        build: String,
    },
    /// The result of a job.
    Done {
        /// The id of the job.
        ask: AskId,
        /// The encoded [`FromConductor::Replay`] for the page. The conductor passes it on unread,
        /// so it needs no code that decodes frames.
        answer: Bytes,
        /// Whether the job failed because of its recording.
        is_unusable: bool,
        /// The demonstration in the result, if it has one.
        demo: Option<Box<Demo>>,
    },
    /// How far the worker is with its job, in virtual time.
    At(VirtualTime),
    /// The worker has checked more events of the history.
    Judged {
        /// How many events it has checked since its last message.
        taken: u64,
        /// The result so far.
        check: HistoryCheck,
        /// From time to time: the encoded judge, which replaces all events that it has checked.
        judge: Option<Bytes>,
    },
}

impl FromReplay {
    /// The message with the result of a job.
    #[must_use]
    pub fn done(ask: AskId, result: Result<ReplayResult, ReplayError>) -> Self {
        Self::Done {
            ask,
            is_unusable: matches!(result, Err(ReplayError::Recording { .. })),
            demo: result.as_ref().ok().and_then(|result| result.demo.clone()),
            answer: codec::encode(&FromConductor::Replay { ask, result }).into(),
        }
    }
}

/// The identity of a store and the location of its disk.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Open {
    /// The cluster.
    pub cluster: ClusterName,
    /// The store.
    pub store: StoreId,
    /// The store's incarnation, which grows at each start.
    pub incarnation: Incarnation,
    /// Whether the conductor wants the disk's image.
    pub wants_image: bool,
    /// Its disk.
    pub disk: StoreDisk,
}

/// Where a store's disk is stored.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum StoreDisk {
    /// In a database of its own.
    IndexedDb {
        /// Whether to create a missing database. This is false for a store that has run before:
        /// with an empty disk it could vote twice or lose acknowledged entries.
        may_create: bool,
    },
    /// In the conductor's memory. This is its content.
    Memory(DiskImage),
}

/// A message from a store to the conductor.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FromStore {
    /// The result of loading the disk, or of a call. The write of an answer has been queued.
    Report(Report),
    /// The write of this cycle is durable.
    Durable(Cycle),
    /// The browser has no storage left. The store tries again.
    StorageFull,
    /// The browser refused to read or write. The store tries again.
    DiskRefused {
        /// The browser's error.
        reason: String,
    },
    /// The store cannot continue, because its disk has changed without it.
    Ended(Stop),
    /// The answer to [`ToStore::View`]; absent before the store has booted.
    View(Question, Option<Box<StoreView>>),
    /// The answer to [`ToStore::Hash`]; absent before the store has booted.
    Hash(Question, Option<u64>),
}
