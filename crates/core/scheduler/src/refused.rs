//! The reasons why the scheduler refuses an input.

use serde::{Deserialize, Serialize};

/// Why an input was refused. A refusal changes nothing.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, thiserror::Error,
)]
pub enum Refused {
    /// A region reported an old epoch or term.
    #[error("an outdated heartbeat")]
    StaleHeartbeat,
    #[error("a region without peers")]
    NoPeers,
    /// More than [`crate::heartbeat::PEERS_MAX`].
    #[error("a region with too many peers")]
    TooManyPeers,
    /// Two peers with the same id or on the same store.
    #[error("a region with a peer twice")]
    DoublePeer,
    /// A key range without any key.
    #[error("a region without a key")]
    EmptyRange,
    /// The sender is not the leader's store, or the leader is no voter of the region.
    #[error("a heartbeat from a peer that cannot lead")]
    BadLeader,
    /// A pending peer or a learner is not a member, or a store asks about a peer of another store.
    #[error("a peer that is not a member of the region")]
    UnknownMember,
    /// An id that is zero or above [`crate::ids::SEEN_MAX`], or an epoch that is too large for
    /// JavaScript.
    #[error("an id or an epoch out of range")]
    OutOfRange,
    #[error("a message about an unknown region")]
    UnknownRegion,
    /// A store asks for ids to split a region, but the region's epoch is old.
    #[error("a request for a region with an old epoch")]
    StaleEpoch,
    /// A store asks for ids to split a region, but the key does not divide it.
    #[error("a split key that does not divide the region")]
    BadSplitKey,
    /// No ids are reserved on disk at the moment. The sender must ask again.
    #[error("no ids are reserved on disk yet")]
    NoIds,
    /// A request of a user that cannot be carried out. The response has the reason.
    #[error("a request that cannot be carried out")]
    Impossible,
    /// A disk write was reported as durable, but it is not the write in progress.
    #[error("the completion of a write that is not open")]
    UnknownCycle,
    /// The registry has no rules with this name. The scheduler keeps its current ones.
    #[error("unknown rules")]
    UnknownRules,
    /// Only stores handle this input.
    #[error("an input for stores")]
    NotForMe,
}
