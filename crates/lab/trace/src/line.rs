//! The events of a trace.

use serde::{Deserialize, Serialize};

use crate::{
    Causes, Code, Completion, Disk, FieldNames, Fields, Invocation, ShardEvent, StateLine,
};

/// An event with its timestamp.
#[derive(Debug, Clone)]
pub struct Timed<'a> {
    /// Virtual microseconds since the run began.
    pub us: u64,
    /// The Raft group: the region ID in TinyKV, the group in `shardkv`, and otherwise 0.
    pub group: u32,
    pub line: Line<'a>,
}

/// An event: the content of one line of the trace.
#[derive(Debug, Clone)]
pub enum Line<'a> {
    /// The state of a server after a change.
    State(StateLine<'a>),
    /// A server sends a request.
    Request(Request<'a>),
    /// An RPC reaches a new stage, such as being delivered or lost.
    Progress {
        /// The request ID.
        rpc: u64,
        step: Step<'a>,
    },
    /// One direction of a link is cut or restored.
    Link {
        /// The sending server.
        from: u32,
        /// The receiving server.
        to: u32,
        /// Whether the link now delivers messages.
        is_up: bool,
        /// The line of the test that changed the link.
        causes: Causes<'a>,
    },
    /// A server starts.
    Start {
        server: u32,
        /// The incarnation number, which is different each time a server starts.
        incarnation: u64,
        /// The number of servers in the group.
        size: u32,
        /// The line of the test that started the server.
        causes: Causes<'a>,
    },
    /// A server is killed.
    Crash {
        server: u32,
        /// The incarnation of the server that is killed.
        incarnation: u64,
        /// The line of the test that killed the server.
        causes: Causes<'a>,
    },
    /// A leader accepted a command.
    Command {
        /// The ID of the leader.
        server: u32,
        /// The log index assigned to the command.
        index: u64,
        /// The term that the leader reported.
        term: u64,
        /// The argument of `Start`, or `None` for TinyKV.
        command: Option<&'a str>,
    },
    /// A service received a message from its server's apply channel.
    Applied {
        server: u32,
        /// The server's incarnation.
        incarnation: u64,
        message: Applied,
    },
    /// A server persists its state.
    Saved {
        server: u32,
        /// The server's incarnation.
        incarnation: u64,
        /// The persisted state.
        disk: Disk,
    },
    /// A TinyKV store persists region metadata or applied entries.
    Store(StoreLine<'a>),
    /// A TinyKV store creates a peer with a new region, which may exist only in memory.
    PeerCreated(StoreLine<'a>),
    /// A TinyKV store responds to a client.
    Response(Response<'a>),
    /// A store's Raft worker has stalled.
    WaitingWorker(WaitingWorker<'a>),
    /// The stalled worker of this store has resumed.
    WorkerResumed(u32),
    /// A region is unavailable: all requests to it have failed for several seconds.
    Unserved(Unserved<'a>),
    /// Requests to the region succeed again.
    Served,
    /// Two peers of a region have the same ID, so the trace cannot distinguish their messages.
    SharedId,
    /// A service asks its server to take a snapshot.
    Snapshot {
        server: u32,
        /// The last index in the snapshot.
        index: u64,
    },
    /// A leader updates a follower's match index based on the response to a request from an earlier
    /// term.
    StaleMatch {
        /// The ID of the leader.
        server: u32,
        /// The leader's incarnation.
        incarnation: u64,
        /// The leader's current term.
        term: u64,
        follower: u32,
        /// The term of the request.
        request_term: u64,
        /// The new match index.
        index: u64,
        /// The code that updated the match index.
        causes: Causes<'a>,
    },
    /// A server resets its election timer while handling a vote request.
    Timer {
        server: u32,
        /// The server's incarnation.
        incarnation: u64,
        /// The line in the request handler that reset the timer.
        causes: Causes<'a>,
    },
    /// The kit corrects the log index offset that it inferred earlier. Indexes in later events are
    /// correct.
    Shift {
        /// The offset to add to the earlier indexes.
        by: i64,
        /// Whether the correction applies to logs that start with a snapshot.
        has_snapshot: bool,
    },
    /// A network setting changes.
    Network {
        /// The tester's name for the setting: `Reliable`, `LongDelays` or `LongReordering`.
        setting: &'a str,
        /// Whether the setting is now enabled.
        is_on: bool,
        /// The line of the test that changed the setting.
        causes: Causes<'a>,
    },
    /// The kit reports which of the student's struct fields hold the Raft state.
    Kit(FieldNames),
    /// A client starts a request.
    Invocation(Invocation<'a>),
    /// A client receives the result of a request.
    Completion(Completion<'a>),
    /// An event of the sharding labs.
    Shard(ShardEvent),
    /// A TinyKV peer sends a request to a peer that does not exist.
    Undeliverable {
        /// The type of the message.
        call: &'a str,
    },
    /// A server has restarted with a log that starts after its persisted snapshot ends.
    UnsavedSnapshot {
        server: u32,
        /// The last index that the log has discarded.
        index: u64,
        /// The function that should have persisted the snapshot.
        function: &'a str,
    },
    /// A goroutine has held a server's mutex for a long time, which suggests a deadlock.
    LockHeld {
        /// The goroutine's ID, as shown in Go's stack dumps.
        goroutine: u64,
        /// The source line that locked the mutex.
        causes: Causes<'a>,
    },
    /// The kit has held back a message of a server.
    Delay { server: u32, kind: DelayKind },
    /// A goroutine that a server depends on is blocked when the test fails.
    Blocked {
        /// The goroutine state reported by Go, for example `chan send`.
        state: &'a str,
        causes: Causes<'a>,
    },
    /// A TinyKV store has started or stopped.
    StoreStatus {
        store: u32,
        /// Whether the store is now running.
        is_up: bool,
    },
    /// The program is about to call `log.Fatal`, `t.Fatal` or `os.Exit` at this location.
    Fatal(Causes<'a>),
    /// A TinyKV peer's `Advance` marks an entry as applied that no `Ready` contained.
    Skipped {
        /// The peer number; see [`crate::store_of`].
        server: u32,
        /// The first such entry.
        index: u64,
    },
    /// A TinyKV peer modifies `storeMeta` at this location without holding its lock.
    DataRace(Causes<'a>),
    /// A call in one of TinyKV's unit tests breaks a rule of the course.
    BrokenRule {
        /// The name of the rule, such as `terms-step-down`.
        rule: &'a str,
        /// The type of the message and the role of the peer, or else the name of the function.
        call: &'a str,
        /// The last function that received the message.
        causes: Causes<'a>,
    },
    /// An event of an unknown kind, or one that lacks a required field.
    Unknown,
}

impl Line<'_> {
    /// Whether the event is auxiliary, meaning that it neither changes a Raft group nor advances
    /// the group's clock.
    #[must_use]
    pub const fn is_auxiliary(&self) -> bool {
        matches!(
            self,
            Self::Undeliverable { .. }
                | Self::LockHeld { .. }
                | Self::Delay { .. }
                | Self::Blocked { .. }
                | Self::Fatal(_)
                | Self::DataRace(_)
                | Self::BrokenRule { .. }
                | Self::StoreStatus { .. }
                | Self::Unknown
        )
    }

    /// The line of the test that started or crashed a server, or changed the network.
    #[must_use]
    pub fn test_location(&self) -> Option<Code> {
        match self {
            Self::Start { causes, .. }
            | Self::Crash { causes, .. }
            | Self::Link { causes, .. }
            | Self::Network { causes, .. } => causes.location(),
            _ => None,
        }
    }
}

/// The location at which a TinyKV store's Raft worker is blocked.
#[derive(Debug, Clone)]
pub struct WaitingWorker<'a> {
    pub store: u32,
    /// How long the worker has been stalled, in microseconds.
    pub since: u64,
    /// The goroutine state reported by Go, for example `chan send`.
    pub state: &'a str,
    /// The course-provided function in which the worker is blocked, or empty if the worker is
    /// blocked in the student's code.
    pub calls: &'a str,
    /// The innermost line of the student's code.
    pub causes: Causes<'a>,
}

/// A call to `Callback.Done` in TinyKV. Only calls that indicate a bug are traced.
#[derive(Debug, Clone)]
pub struct Response<'a> {
    /// The peer number; see [`crate::store_of`].
    pub server: u32,
    /// The reason why the response is invalid. `None` for a valid response that is traced only
    /// because the same request was later answered again.
    pub flaw: Option<ResponseFlaw>,
    /// How long before this event the response was sent, in microseconds.
    pub ago: u64,
    /// The line of the student's code that responded.
    pub causes: Causes<'a>,
}

/// The reason why a response is invalid.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ResponseFlaw {
    /// The request has already received a response.
    Second,
    /// The response has no header, so the client cannot check it for an error.
    NoHeader,
    /// The response does not contain exactly one result of the command's type.
    OtherResults,
    /// The response to a scan lacks the database transaction from which the client reads the rows.
    NoTxn,
}

/// An outage of a TinyKV region. If requests failed in several ways, the fields describe the
/// failure on which clients spent the most time.
#[derive(Debug, Clone)]
pub struct Unserved<'a> {
    /// The store that the failed requests were sent to.
    pub store: u32,
    /// The time since requests started failing, in microseconds.
    pub since: u64,
    /// The number of requests to `store` that failed with `error`.
    pub times: u64,
    /// The store's error, or empty if it did not respond.
    pub error: &'a str,
}

/// A write by a TinyKV store that concerns one region.
#[derive(Debug, Clone)]
pub struct StoreLine<'a> {
    /// The peer number; see [`crate::store_of`].
    pub server: u32,
    pub saved: Saved<'a>,
    /// The code that performed the write.
    pub causes: Causes<'a>,
}

/// The data persisted in a [`StoreLine`].
#[derive(Debug, Clone)]
pub enum Saved<'a> {
    /// The region's metadata.
    Region {
        /// The epoch's version, which increases with each split.
        version: u64,
        /// The epoch's configuration version, which increases with each membership change.
        conf: u64,
        /// The hex-encoded start key (inclusive) and end key (exclusive).
        keys: (&'a str, &'a str),
        /// The IDs of the region's peers.
        members: Vec<u64>,
        /// The store ID of each peer, or `None` if the line lacks them.
        stores: Option<Vec<u64>>,
        /// Whether this peer has been removed from the region.
        is_removed: bool,
    },
    /// An applied index, client data, or both.
    Applied {
        /// The applied index, or `None` if only data was written.
        index: Option<u64>,
        /// The in-memory commit index.
        commit: Option<u64>,
        /// The number of keys set.
        rows: u64,
        /// The key count and checksum of the region after the write, or `None` if some committed
        /// entries are not yet applied.
        digest: Option<(u64, u64)>,
        /// Whether the write also sets keys of another region on this store.
        has_strays: bool,
        /// The persisted last log index. It is only present if it is lower than the index of a
        /// snapshot that was just persisted.
        last: Option<u64>,
    },
}

/// What the kit has held back.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DelayKind {
    /// A send on the apply channel, from now on, while the service lacks the server's snapshot.
    Apply,
    /// A reply, until now, when the server has its old role again in a later term.
    Reply,
    /// A request, until now, when the entries that it shares with the log have changed.
    Request,
}

/// A request from one server to another.
#[derive(Debug, Clone)]
pub struct Request<'a> {
    /// The request ID.
    pub rpc: u64,
    /// The sending server.
    pub from: u32,
    /// The receiving server.
    pub to: u32,
    /// The name of the RPC method.
    pub call: &'a str,
    /// The request's arguments.
    pub fields: Fields<'a>,
    /// The code that sent the request.
    pub causes: Causes<'a>,
}

/// A stage in the lifecycle of a request.
#[derive(Debug, Clone)]
pub enum Step<'a> {
    /// The receiver starts handling the request.
    Delivered,
    /// The receiver sends its response before it has persisted the vote or entries that the
    /// response acknowledges.
    Unsaved,
    /// The receiver has responded.
    Responded,
    /// The sender has received the response.
    Returned(Fields<'a>),
    /// The request or its response is lost.
    Lost,
}

/// A message on a server's apply channel.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Applied {
    /// A committed command.
    Command {
        /// The command's log index.
        index: u64,
        /// A hash of the command.
        hash: u64,
    },
    /// A snapshot to install.
    Snapshot {
        /// The last index in the snapshot, or `None` in editions of the lab that do not report it.
        index: Option<u64>,
    },
    /// A message that is neither a command nor a snapshot.
    Other,
}
