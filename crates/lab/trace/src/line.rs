//! The events of a trace.

use serde::{Deserialize, Serialize};

use crate::{Answer, Ask, Causes, Code, Disk, FieldNames, Fields, OperationStep, Row, State};

/// A line with its time.
#[derive(Debug, Clone)]
pub struct Timed<'a> {
    /// Virtual microseconds since the run began.
    pub us: u64,
    /// The Raft group, from 0.
    pub group: u32,
    /// What happened.
    pub line: Line<'a>,
}

/// An event: the content of one line of the trace.
#[derive(Debug, Clone)]
pub enum Line<'a> {
    /// The state of a server, after something changed.
    State(State<'a>),
    /// A request leaves.
    Request(Request<'a>),
    /// The way of a request and of its answer.
    Progress {
        /// The number of the request.
        rpc: u64,
        /// How far it came.
        step: Step<'a>,
    },
    /// One direction of a link is cut or mended.
    Link {
        /// Who sends.
        from: u32,
        /// Who receives.
        to: u32,
        /// Whether messages pass now.
        is_up: bool,
        /// The line of the test.
        causes: Causes<'a>,
    },
    /// A server starts.
    Start {
        /// The server.
        server: u32,
        /// Differs for each start.
        life: u64,
        /// How many servers the group has.
        size: u32,
        /// The line of the test.
        causes: Causes<'a>,
    },
    /// A server is stopped.
    Crash {
        /// The server.
        server: u32,
        /// The life that ends.
        life: u64,
        /// The line of the test.
        causes: Causes<'a>,
    },
    /// A leader accepted a command.
    Command {
        /// The server.
        server: u32,
        /// The index that it gave to the command.
        index: u64,
        /// The term that it named.
        term: u64,
        /// The argument of `Start`. A TinyKV does not report it.
        command: Option<&'a str>,
    },
    /// A server sent something to its service.
    Applied {
        /// The server.
        server: u32,
        /// Its life.
        life: u64,
        /// What it sent.
        message: Applied,
    },
    /// A server saves its state.
    Saved {
        /// The server.
        server: u32,
        /// Its life.
        life: u64,
        /// What it saves.
        disk: Disk,
    },
    /// A store of a TinyKV writes to its disk.
    Store(StoreLine<'a>),
    /// A store of a TinyKV responds to a client.
    Response(Response<'a>),
    /// The worker of a store does nothing since a while.
    WaitingWorker(WaitingWorker<'a>),
    /// The worker of a store goes on.
    Moves(u32),
    /// No request to a region has succeeded for a while.
    Unserved(Unserved<'a>),
    /// A request to the region succeeds again.
    Served,
    /// Two peers of a region have the same id, so the trace cannot tell their messages apart.
    SharedId,
    /// The service of a server asks for a snapshot up to this index.
    Snapshot {
        /// The server.
        server: u32,
        /// The last index in the snapshot.
        index: u64,
    },
    /// A leader writes down what a follower has, because of an answer to an older term's request.
    Counted {
        /// The leader.
        server: u32,
        /// Its life.
        life: u64,
        /// Its term.
        term: u64,
        /// The follower.
        follower: u32,
        /// The term of the request.
        of: u64,
        /// The last entry that the leader believes the follower to have.
        index: u64,
        /// The code that writes it down.
        causes: Causes<'a>,
    },
    /// A server restarts its election timer while it handles a request for a vote.
    Timer {
        /// The server.
        server: u32,
        /// Its life.
        life: u64,
        /// The line in the function that handles the request.
        causes: Causes<'a>,
    },
    /// All indexes so far were wrong.
    Shift {
        /// What was missing.
        by: i64,
        /// Whether this is about logs that begin with a snapshot.
        has_snapshot: bool,
    },
    /// The network becomes better or worse.
    Network {
        /// In the tester's words: `Reliable`, `LongDelays`, `LongReordering`.
        setting: &'a str,
        /// Whether it holds now.
        is_on: bool,
        /// The line of the test.
        causes: Causes<'a>,
    },
    /// Where the kit found the state: the names of the student's fields.
    Kit(FieldNames),
    /// A client asks.
    Ask(Ask<'a>),
    /// A client has its answer.
    Answer(Answer<'a>),
    /// A TinyKV peer sends a request to a peer that does not exist.
    Undeliverable {
        /// The type of the message.
        call: &'a str,
    },
    /// A goroutine has held a mutex of a server during two consecutive polls of the kit.
    LockHeld {
        /// Its ID in Go's stack dumps.
        goroutine: u64,
        /// The line that locked the mutex.
        causes: Causes<'a>,
    },
    /// A TinyKV store has started or stopped.
    StoreStatus {
        /// The store.
        store: u32,
        /// Whether it runs from now on.
        is_up: bool,
    },
    /// A TinyKV store writes to one of its two databases.
    DiskWrite {
        /// The store.
        store: u32,
        /// Whether this is the Raft log database rather than the key/value database.
        is_raft: bool,
        /// The changed rows.
        rows: Vec<Row<'a>>,
        /// Whether the database has no other rows.
        is_whole: bool,
    },
    /// An operation that the user submitted to a TinyKV makes progress.
    Operation {
        /// Counts from 1.
        number: usize,
        /// What happened.
        step: OperationStep<'a>,
    },
    /// An event of an unknown kind, or one that lacks a required field.
    Unknown,
}

impl Line<'_> {
    /// Whether the event is outside the Raft groups: it neither changes one nor advances its clock.
    #[must_use]
    pub const fn is_auxiliary(&self) -> bool {
        matches!(
            self,
            Self::Undeliverable { .. }
                | Self::LockHeld { .. }
                | Self::StoreStatus { .. }
                | Self::DiskWrite { .. }
                | Self::Operation { .. }
                | Self::Unknown
        )
    }

    /// The line of the test that started or crashed a server, or changed the network.
    #[must_use]
    pub fn test_code(&self) -> Option<Code> {
        match self {
            Self::Start { causes, .. }
            | Self::Crash { causes, .. }
            | Self::Link { causes, .. }
            | Self::Network { causes, .. } => causes.place(),
            _ => None,
        }
    }
}

/// Where a worker of a TinyKV waits.
#[derive(Debug, Clone)]
pub struct WaitingWorker<'a> {
    /// The store.
    pub store: u32,
    /// Since how many microseconds.
    pub since: u64,
    /// What Go says of it, for example `chan send`.
    pub state: &'a str,
    /// The function of the course that it has called; empty if it waits itself.
    pub calls: &'a str,
    /// The student's line.
    pub causes: Causes<'a>,
}

/// A call of `Callback.Done` in a TinyKV. The trace has only those that prove a mistake.
#[derive(Debug, Clone)]
pub struct Response<'a> {
    /// The number of the peer.
    pub server: u32,
    /// Absent for the first of two responses.
    pub flaw: Option<ResponseFlaw>,
    /// How many microseconds before its line it happened.
    pub ago: u64,
    /// The student's line.
    pub causes: Causes<'a>,
}

/// Why a response cannot be right.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ResponseFlaw {
    /// The request has had one before.
    Second,
    /// The client cannot look for an error.
    NoHeader,
    /// It has not exactly one result of the command's type.
    OtherResults,
    /// The client of a scan has nothing to read from.
    NoTxn,
}

/// How most requests to a region of a TinyKV fail.
#[derive(Debug, Clone)]
pub struct Unserved<'a> {
    /// The store that clients ask.
    pub store: u32,
    /// Since how many microseconds no request has succeeded.
    pub since: u64,
    /// How many requests have failed like this.
    pub times: u64,
    /// The store's error; empty if it does not answer.
    pub error: &'a str,
}

/// What a store of a TinyKV saves about a region.
#[derive(Debug, Clone)]
pub struct StoreLine<'a> {
    /// The number of the peer.
    pub server: u32,
    /// What it saves.
    pub saved: Saved<'a>,
    /// The code that saves it.
    pub causes: Causes<'a>,
}

/// See [`StoreLine`].
#[derive(Debug, Clone)]
pub enum Saved<'a> {
    /// The region.
    Region {
        /// Rises with each split.
        version: u64,
        /// Rises with each change of the members.
        conf: u64,
        /// The first key, and the one after the last, in hexadecimal digits.
        keys: (&'a str, &'a str),
        /// The ids of its peers.
        members: Vec<u64>,
        /// The store of each peer, or `None` in traces of older kits.
        stores: Option<Vec<u64>>,
        /// Whether the peer does not belong to it any more.
        is_removed: bool,
    },
    /// An applied index, or data, or both.
    Applied {
        /// The applied index; absent if only data are saved.
        index: Option<u64>,
        /// The commit index in memory.
        commit: Option<u64>,
        /// How many keys get a value.
        rows: u64,
        /// How many keys the region holds then, and their checksum. Absent unless all committed
        /// entries are applied.
        digest: Option<(u64, u64)>,
        /// Whether keys of another region on this store get a value, too.
        has_strays: bool,
        /// The saved last index. Absent unless it lies before a snapshot that was just saved.
        last: Option<u64>,
    },
}

/// A request from one server to another.
#[derive(Debug, Clone)]
pub struct Request<'a> {
    /// The number of the request.
    pub rpc: u64,
    /// Who sends.
    pub from: u32,
    /// Who receives.
    pub to: u32,
    /// The name of the function that it calls.
    pub call: &'a str,
    /// Its fields.
    pub fields: Fields<'a>,
    /// The code that sends it.
    pub causes: Causes<'a>,
}

/// How far a request came.
#[derive(Debug, Clone)]
pub enum Step<'a> {
    /// The receiver begins to handle it.
    There,
    /// The answer leaves before the receiver has saved what it says yes to.
    Unsaved,
    /// The receiver has answered.
    Answered,
    /// It leaves for the other side, which it will reach after so many microseconds. Only told to
    /// somebody who watches.
    Takes(u64),
    /// A person delays it by so many microseconds.
    Later(u64),
    /// A person holds it, or releases it.
    Held(bool),
    /// The sender has the answer.
    Back(Fields<'a>),
    /// The request or its answer is lost.
    Lost,
}

/// What a server sends to its service.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Applied {
    /// A command at an index.
    Command {
        /// The index.
        index: u64,
        /// A hash of the command.
        hash: u64,
    },
    /// A snapshot up to an index.
    Snapshot {
        /// The last index in the snapshot; absent in editions that do not tell it.
        index: Option<u64>,
    },
    /// Anything else.
    Other,
}
