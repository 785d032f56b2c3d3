//! Snapshots: if a follower needs entries that the leader has already compacted, it gets the state
//! of the region instead.
//!
//! * [`send`]: the leader generates and caches a snapshot. The Raft message carries only a header
//!   that describes it.
//! * [`receive`]: the follower fetches the chunks sequentially and persists them.
//! * [`install`]: the complete snapshot replaces the follower's log, data, sessions and region.
//!
//! A follower is *idle*, *receiving* or *applying*. After a crash, it resumes from the persisted
//! chunks.

mod install;
mod receive;
mod send;

pub(super) use self::send::Sending;
pub(crate) use self::{
    install::Installing,
    receive::{Receiving, delete_rows_op},
    send::ChunkCopy,
};
