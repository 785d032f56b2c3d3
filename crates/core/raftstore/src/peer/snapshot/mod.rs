//! Snapshots: if a follower needs entries that the leader has already compacted, it gets the state
//! of the region instead.
//!
//! * [`send`]: a leader makes a snapshot and keeps it. Raft's message only has its head, which
//!   describes it.
//! * [`receive`]: the follower fetches one chunk after the other, and stores them in rows.
//! * [`install`]: the complete snapshot replaces the follower's log, data, sessions and region.
//!
//! The follower's states are *idle*, *receiving* and *applying*. After a crash it continues from
//! the rows.

mod install;
mod receive;
mod send;

pub(super) use self::send::Sending;
pub(crate) use self::{
    install::Installing,
    receive::{Receiving, removal},
};
