//! Follower reads and stale reads, which any replica can serve, and the cost of an operation.

use std::borrow::Cow;

use serde::{Deserialize, Serialize};

use crate::{
    codec,
    id::OperationId,
    raft::ReadId,
    store::{Command, RequestId},
};

/// The guarantee of a [`Command::ReplicaRead`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Consistency {
    /// A follower read: the replica gets a read index from the leader and applies the log up to it
    /// before it responds (thesis, section 6.4).
    Linearizable,
    /// The replica responds from its applied state, which is committed but may be arbitrarily old.
    Stale,
}

impl Consistency {
    pub const ALL: [Self; 2] = [Self::Linearizable, Self::Stale];

    /// The prefix of a read's name, as in `follower-get`.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Linearizable => "follower",
            Self::Stale => "stale",
        }
    }
}

/// Why a replica cannot serve a read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum NotReady {
    #[error("it has no data until its snapshot is installed")]
    AwaitingSnapshot,
    #[error("no leader provided a read index in time")]
    NoReadIndex,
    #[error("it did not apply the read index in time")]
    Lagging,
}

impl Command {
    /// Converts a get or a scan into a replica read. Returns other commands unchanged, because only
    /// a leader can execute them.
    #[must_use]
    pub fn with_consistency(self, consistency: Consistency) -> Self {
        let (cf, key, scan) = match self {
            Self::Get { cf, key } => (cf, key, None),
            Self::Scan { cf, start, end, limit } => (cf, start, Some((end, limit))),
            other => return other,
        };
        Self::ReplicaRead { consistency, cf, key, scan }
    }

    /// The get or scan that a replica read executes. Any other command is returned unchanged.
    #[must_use]
    pub fn plain(&self) -> Cow<'_, Self> {
        let Self::ReplicaRead { cf, key, scan, .. } = self else {
            return Cow::Borrowed(self);
        };
        Cow::Owned(match scan.clone() {
            None => Self::Get { cf: *cf, key: key.clone() },
            Some((end, limit)) => Self::Scan { cf: *cf, start: key.clone(), end, limit },
        })
    }

    /// The consistency of a replica read, or `None` for a command that needs the leader.
    #[must_use]
    pub const fn consistency(&self) -> Option<Consistency> {
        match self {
            Self::ReplicaRead { consistency, .. } => Some(*consistency),
            _ => None,
        }
    }
}

impl RequestId {
    /// The ID under which a peer requests a read index for this request. A per-peer counter would
    /// repeat after a restart, so a delayed response could confirm a new read with an old index.
    #[must_use]
    pub fn read_id(self) -> ReadId {
        ReadId(codec::hash_of(&self))
    }
}

/// How Raft ordered an operation. A stale read does not involve Raft.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ServedBy {
    Log,
    ReadIndex,
    Lease,
    /// A follower or learner got a read index from the leader.
    FollowerRead,
}

/// The cost of one request of the UI's client. A scan sends one request per region.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestCost {
    pub operation: OperationId,
    pub served_by: ServedBy,
    /// The number of Raft messages that the request waited for. This excludes lost messages and
    /// those exchanged with followers that responded after the quorum was reached.
    pub messages: u32,
}
