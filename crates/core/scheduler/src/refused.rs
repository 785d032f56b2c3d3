//! The reasons why the scheduler rejects an input.

use serde::{Deserialize, Serialize};

/// The reason why an input was rejected.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, thiserror::Error,
)]
pub enum Refused {
    /// A region heartbeat has a stale epoch or term.
    #[error("a stale heartbeat")]
    StaleHeartbeat,
    /// The region's peer list is empty.
    #[error("a region without peers")]
    NoPeers,
    /// The region has more than [`crate::heartbeat::MAX_PEERS`] peers.
    #[error("a region with too many peers")]
    TooManyPeers,
    /// Two peers have the same ID or are on the same store.
    #[error("a region with a duplicate peer")]
    DuplicatePeer,
    /// The region's key range is empty.
    #[error("a region with an empty range")]
    EmptyRange,
    /// The sender is not the leader's store, or the leader is not a voter in the region.
    #[error("a heartbeat with an invalid leader")]
    BadLeader,
    /// A heartbeat lists a peer that is not a member of the region, or a store asked to validate a
    /// peer that is on another store.
    #[error("a peer that is not a member of the region")]
    UnknownMember,
    /// An ID is zero or above [`crate::ids::MAX_OBSERVED_ID`], or an epoch exceeds 2^53 - 1.
    #[error("an ID or epoch out of range")]
    OutOfRange,
    /// A split request refers to a region that is not in the map.
    #[error("a message about an unknown region")]
    UnknownRegion,
    /// A split request has a stale region epoch.
    #[error("a request with a stale region epoch")]
    StaleEpoch,
    /// The split key is outside the region or equal to its start key.
    #[error("an invalid split key")]
    BadSplitKey,
    /// No IDs are currently reserved on disk. The sender must retry.
    #[error("no IDs are reserved on disk yet")]
    NoIds,
    /// A user request cannot be executed. The response contains the reason.
    #[error("a request that cannot be executed")]
    InvalidRequest,
    /// A disk write was reported as durable, but it is not the write in progress.
    #[error("a completion for an unknown write")]
    UnknownWrite,
    /// No injected bug has the requested name. The current rules stay in effect.
    #[error("an unknown injected bug")]
    UnknownRules,
    /// The input is meant for a store, not for the scheduler.
    #[error("an input meant for a store")]
    StoreInput,
}
